/**
 * Rows in temporary files: {@link io.nokv.sql.scratch.RowLog} stores temporary tables and intermediate results, and
 * {@link io.nokv.sql.scratch.RowSet} and {@link io.nokv.sql.scratch.RankedRows} store what a changing statement must remember. The rows are encoded by
 * {@link io.nokv.sql.expr.ValueCodec}, and the files come from {@link io.nokv.base.spill}.
 */
package io.nokv.sql.scratch;
