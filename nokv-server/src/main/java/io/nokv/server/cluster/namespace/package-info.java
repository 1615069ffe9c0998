/**
 * The namespace and the SQL engine of one cluster node.
 *
 * <p>{@link io.nokv.server.cluster.namespace.NodeNamespace} opens the node's executors as soon as the cluster has a leader, and gives clients a namespace
 * of {@code io.nokv.fsmeta.forward}, which is the next package of a create. If another node leads the parent directory's region,
 * {@link io.nokv.server.cluster.namespace.ForwardedCalls} finds that leader, sends the create through {@code io.nokv.server.cluster.transport}, and repeats
 * it under the same request id when the leader changes. {@link io.nokv.server.cluster.namespace.WholeDatabase} adds SQL.
 */
package io.nokv.server.cluster.namespace;
