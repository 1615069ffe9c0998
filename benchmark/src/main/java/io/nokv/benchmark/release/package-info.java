/** Runs an earlier release in the benchmark's JVM, so that two releases can be measured in turns. Start at {@link io.nokv.benchmark.release.Release}. */
package io.nokv.benchmark.release;
