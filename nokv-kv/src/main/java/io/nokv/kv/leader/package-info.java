/**
 * The state of a region on its leader. {@link io.nokv.kv.leader.Leadership} opens a {@link io.nokv.kv.leader.LedRegion} when this node is elected, and
 * closes it when the leadership ends.
 *
 * <p>A commit enters at {@link io.nokv.kv.leader.RegionWrites#commit}. {@code CommitQueue} fetches its timestamp from the root region's leader
 * ({@code io.nokv.control.time}), checks it for conflicts ({@code io.nokv.kv.percolator}), and submits its rows as one batch to
 * {@code io.nokv.kv.replica}.
 */
package io.nokv.kv.leader;
