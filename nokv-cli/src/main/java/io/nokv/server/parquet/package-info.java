/**
 * Writes Parquet files for {@code nokv export} and {@code nokv sql}. The types are those that DuckDB, pandas and Spark all read: times have
 * microseconds, and there are no unsigned integers.
 */
package io.nokv.server.parquet;
