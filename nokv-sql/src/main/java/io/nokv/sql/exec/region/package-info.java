/**
 * Parts of a plan that run where the rows are. {@link io.nokv.sql.exec.region.RegionScan} sends a {@link io.nokv.sql.exec.Fragment} to the stores of a
 * cluster and merges their results. {@link io.nokv.sql.exec.region.FragmentRunner} runs it there, on the operators of {@code io.nokv.sql.exec.scan}.
 */
package io.nokv.sql.exec.region;
