/**
 * Starts NoKV for the benchmarks. {@link io.nokv.benchmark.process.NokvProgram} says which {@code nokv} command to run and with which JVM options,
 * and {@link io.nokv.benchmark.process.ServerProcess} is a running server.
 */
package io.nokv.benchmark.process;
