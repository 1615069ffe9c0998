/** Benchmarks of a cluster of server processes. Start at {@link io.nokv.benchmark.cluster.ClusterBenchmark}. */
package io.nokv.benchmark.cluster;
