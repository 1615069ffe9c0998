/**
 * The forwarding of namespace calls to the node that leads their rows. Start at {@link io.nokv.fsmeta.forward.ForwardingNamespace}; the server
 * implements {@link io.nokv.fsmeta.forward.Leaders}.
 */
package io.nokv.fsmeta.forward;
