/**
 * Who may do what. Start at {@link io.nokv.fsmeta.access.AccessControl}, which gives each user the namespace as he may see and change it:
 * every protocol works on that, and so decides nothing itself. {@link io.nokv.fsmeta.access.Rights} has the rules.
 *
 * <p>A create gets its user attached here, so that the rights are checked inside its transaction. On a cluster node it continues in
 * {@code io.nokv.server.cluster.namespace}, and on a single server in {@code io.nokv.fsmeta.exec}.
 */
package io.nokv.fsmeta.access;
