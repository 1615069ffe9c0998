/**
 * The life cycle of one cluster node, below SQL and gRPC. It uses only ports, so the server and the simulator run the same classes.
 *
 * <p>{@link io.nokv.cluster.NodeRuntime} builds the node's transactional store and control plane, starts them once the node is admitted, and stops them in
 * order. The process around it implements {@link io.nokv.cluster.NodeNetwork} and {@link io.nokv.cluster.NodeHost}. The decisions are in the subpackages:
 * {@code member} (identity, joining and fencing), {@code region} (the regions as this node knows them), {@code health} (readiness and isolation) and
 * {@code recovery} (a lost majority, and restores).
 *
 * <p>Requests do not pass through this module. They use the store that it has built: see {@code io.nokv.kv.cluster}.
 */
package io.nokv.cluster;
