/**
 * Regions and the log behind each of them. A region is a range of keys whose writes are ordered by one log; it has an
 * epoch that changes with its range and its members, and every request names the epoch it was routed with.
 *
 * <p>Start at {@link io.nokv.raft.region.RegionDescriptor} (what a region is) and {@link io.nokv.raft.node.RaftNode} (a
 * store of a cluster, with its replicated regions). This layer knows write sets; it never learns what a
 * transaction is.
 */
package io.nokv.raft;
