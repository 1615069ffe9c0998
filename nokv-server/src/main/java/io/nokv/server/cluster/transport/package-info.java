/**
 * The gRPC connections between the nodes of a cluster. They translate messages and decide nothing.
 *
 * <p>{@link io.nokv.server.cluster.transport.Nodes} has the channels to the other nodes. It carries status polls, joins and forwarded namespace calls.
 * {@link io.nokv.server.cluster.transport.GrpcNodeCalls} carries the calls of the store and the control plane. A forwarded create arrives at the leader in
 * {@code io.nokv.fsmeta.grpc} ({@code PassedCalls}), and continues in {@code io.nokv.fsmeta.exec}. Raft has its own connections, in
 * {@code io.nokv.raft.transport}.
 */
package io.nokv.server.cluster.transport;
