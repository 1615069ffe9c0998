/**
 * The readiness and the isolation of a node.
 *
 * <p>{@link io.nokv.cluster.health.NodeHealth} decides both, from the polls of {@link io.nokv.cluster.health.PeerMonitor} and from the node's regions.
 * {@link io.nokv.cluster.health.LeadershipHandOver} gives the node's leaderships away when it stops, or when
 * {@link io.nokv.cluster.health.StorageWatch} finds that it cannot commit.
 */
package io.nokv.cluster.health;
