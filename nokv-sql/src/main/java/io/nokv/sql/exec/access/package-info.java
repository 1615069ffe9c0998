/**
 * The choice of the access path. A plan outlives indexes and serves all users and parameter values, so it offers several ways to read a table, and
 * {@link io.nokv.sql.exec.access.AccessChoice} selects one in each execution. The rows then come from {@code io.nokv.sql.exec.scan} (lookups, scans and
 * counters), {@code io.nokv.sql.exec.tree} (walks) or {@code io.nokv.sql.exec.index}.
 */
package io.nokv.sql.exec.access;
