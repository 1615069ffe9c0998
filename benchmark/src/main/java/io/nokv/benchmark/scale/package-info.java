/**
 * Measures one mount on a growing number of server processes: throughput under equal CPU caps, capacity, growth, the cost of idle regions,
 * pauses after a kill, and the latency of a transaction over two regions. Start at {@link io.nokv.benchmark.scale.ScaleBenchmark}.
 */
package io.nokv.benchmark.scale;
