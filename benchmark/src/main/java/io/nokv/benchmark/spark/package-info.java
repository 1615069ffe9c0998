/**
 * The comparisons of {@code nokv://} with {@code s3a://}, and of Spark's catalog with its JDBC source. {@link io.nokv.benchmark.spark.SparkBenchmark}
 * starts the servers and creates the data, and the PySpark programs {@code measure.py} and {@code catalog.py} take the times.
 */
package io.nokv.benchmark.spark;
