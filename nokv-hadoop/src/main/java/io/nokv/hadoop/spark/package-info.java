/**
 * Spark's catalog for NoKV's tables. Start with {@link io.nokv.hadoop.spark.NokvCatalog}. A read is a {@code TableScan} at a {@code QueryVersions} version,
 * and a write is a {@code StagedWrite}. Both move rows with binary {@code COPY}, over {@link io.nokv.hadoop.SqlServers}.
 */
package io.nokv.hadoop.spark;
