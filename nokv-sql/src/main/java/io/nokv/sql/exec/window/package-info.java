/**
 * Window functions and their frames. {@link io.nokv.sql.exec.window.PartitionEvaluator} computes the results of one sorted partition row by row,
 * whether its rows are in memory or in a file. {@link io.nokv.sql.exec.window.Window} is the operator for rows that fit into memory. If they do not,
 * the statement continues with {@code io.nokv.sql.spill.ExternalWindow}. Aggregates come from {@link io.nokv.sql.exec.aggregate}.
 */
package io.nokv.sql.exec.window;
