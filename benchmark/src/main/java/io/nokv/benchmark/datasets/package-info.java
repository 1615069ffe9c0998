/** The benchmark of dataset versions: epochs over a snapshot, drafts and merges. Start at {@link io.nokv.benchmark.datasets.DatasetsBenchmark}. */
package io.nokv.benchmark.datasets;
