/**
 * The contract of the executor, and the operators that look at one row at a time. An {@link io.nokv.sql.exec.Operator} is an immutable part of a cached
 * plan. Each execution opens it with an {@link io.nokv.sql.exec.Execution}, which holds the parameters, views, memory accounts, memos and
 * cancellation of that run, and pulls rows from the resulting {@link io.nokv.sql.exec.Cursor}. A {@link io.nokv.sql.exec.ReadRequest} lets an input
 * return its rows in any order, in parts, or in column batches ({@link io.nokv.sql.exec.BatchCursor}). Operators that keep rows charge them to the budget. One thread runs
 * an execution; a cancellation may come from any thread.
 *
 * <p>The subpackages hold the other operators by job: {@code aggregate}, {@code join}, {@code sort}, {@code subquery} and {@code window}. Rows enter a
 * plan in {@code io.nokv.sql.exec.scan} (tables in key order), {@code io.nokv.sql.exec.tree} (paths) and {@code io.nokv.sql.exec.index}. To follow a
 * {@code SELECT}, continue with {@code io.nokv.sql.exec.access}, which chooses among them.
 */
package io.nokv.sql.exec;
