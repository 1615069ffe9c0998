/** The function TABLE_RANGES, which divides a table for parallel readers. Start with {@link io.nokv.sql.exec.range.TableRanges}. */
package io.nokv.sql.exec.range;
