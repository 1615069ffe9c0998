/**
 * The engine behind {@link io.nokv.sql.api}. {@link io.nokv.sql.engine.NokvSqlEngine} has the plan cache, which all sessions share.
 * {@link io.nokv.sql.engine.SessionExecutor} receives the statements of one session from {@code io.nokv.sql.session}. It plans them with
 * {@code io.nokv.sql.plan}, chooses the version that they read, and runs the operators of {@code io.nokv.sql.exec}. An executor is used by one thread
 * at a time, but any thread may cancel.
 */
package io.nokv.sql.engine;
