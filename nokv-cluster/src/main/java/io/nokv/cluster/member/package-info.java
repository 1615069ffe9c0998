/**
 * The identity of a node, and how it becomes and remains a member of its cluster.
 *
 * <p>{@link io.nokv.cluster.member.NodeStart} reads or creates the {@link io.nokv.cluster.member.NodeIdentity} of the data directory, and joins an
 * existing cluster. {@link io.nokv.cluster.member.Membership} founds a new one, and then follows the members in the root region.
 * {@link io.nokv.cluster.member.ClusterMigration} precedes both for a directory of an earlier format.
 * {@link io.nokv.cluster.member.ClusterFence} stops a node whose cluster was replaced by a recovered one. All of them reach other nodes through the port
 * {@link io.nokv.cluster.member.Peers}. The other side of a join is decided in {@code io.nokv.control.coordinator}.
 */
package io.nokv.cluster.member;
