/**
 * The server's half of directory leases. Start at {@link io.nokv.fsmeta.exec.lease.DirectoryLeases}, which serves the calls of clients. A commit carries a
 * {@code Footprint} to the process that issues its timestamp, where the {@code LeaseTable} admits or rejects it. {@code LocalLeases} connects that table to a
 * single server, and {@code ClusterLeases} to the leader of a cluster's root region. The protocol is in decisions 0780 and 0860, and in
 * {@code spec/DirectoryLeases.tla}; the client's half is {@code io.nokv.fsmeta.client.lease}.
 */
package io.nokv.fsmeta.exec.lease;
