/**
 * The forwarding of namespace calls to the server that leads their rows.
 *
 * <p>{@link io.nokv.fsmeta.forward.ForwardingNamespace} is the namespace that the clients of a cluster node use. For a create, it picks a key of the
 * parent directory ({@link io.nokv.fsmeta.forward.HomeKeys}). If this node leads that key's region, the create runs here. Otherwise the port
 * {@link io.nokv.fsmeta.forward.Leaders}, which the server implements, sends it to the leader as one of the five
 * {@link io.nokv.fsmeta.forward.ForwardedOperations}.
 *
 * <p>On either node, the create continues in {@code io.nokv.fsmeta.exec}.
 */
package io.nokv.fsmeta.forward;
