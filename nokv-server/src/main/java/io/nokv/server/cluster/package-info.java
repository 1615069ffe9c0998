/**
 * A cluster node as a server process.
 *
 * <p>{@link io.nokv.server.cluster.NodeDatabase} opens the data directory, and connects the node of {@code io.nokv.cluster} to three subpackages:
 * {@code transport} (gRPC between nodes), {@code namespace} (the database that clients use) and {@code admin} (the services for operators).
 * {@link io.nokv.server.cluster.DirectoryDeployment} chooses between a node and a single server, and turns the second into the first.
 * {@link io.nokv.server.cluster.ClusterNode} is the handle of a running node.
 *
 * <p>A create passes through these packages. The comment of each one names the next:
 *
 * <ol>
 * <li>{@code io.nokv.server.supervisor} and {@code io.nokv.fsmeta.grpc} receive and decode it, and {@code io.nokv.fsmeta.access} attaches the user's rights.
 * <li>{@code io.nokv.server.cluster.namespace} and {@code io.nokv.fsmeta.forward} send it to the leader of the parent directory's region.
 * <li>{@code io.nokv.fsmeta.exec} runs it in a transaction, whose rows {@code io.nokv.fsmeta.runtime} hands to the store.
 * <li>{@code io.nokv.kv.cluster} routes the commit, {@code io.nokv.kv.leader} validates it, and {@code io.nokv.kv.replica} proposes it.
 * <li>{@code io.nokv.raft.store} replicates it, and every replica applies it to the engine of {@code io.nokv.lsm}.
 * </ol>
 */
package io.nokv.server.cluster;
