/**
 * The ways to a new cluster from the remains of an old one.
 *
 * <p>While a node runs, {@link io.nokv.cluster.recovery.ReplicaSync} stores the version up to which its replicas are complete. After a region has lost its
 * majority, {@link io.nokv.cluster.recovery.ClusterRecovery} writes a {@link io.nokv.cluster.recovery.NodeReport} on each stopped survivor.
 * {@link io.nokv.cluster.recovery.RecoveryLayout} derives the new regions and one consistent version from all reports, and each survivor applies that.
 * {@link io.nokv.cluster.recovery.RestoreLayout} divides a backup among the nodes of a new cluster. The rows are rewritten by {@code io.nokv.kv.replica}.
 */
package io.nokv.cluster.recovery;
