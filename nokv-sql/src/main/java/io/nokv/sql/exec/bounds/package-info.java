/**
 * Which part of a table a scan reads. The planner creates {@link io.nokv.sql.exec.bounds.KeyBounds} from conditions, and each execution evaluates them to
 * {@link io.nokv.sql.exec.bounds.KeyRanges}.
 */
package io.nokv.sql.exec.bounds;
