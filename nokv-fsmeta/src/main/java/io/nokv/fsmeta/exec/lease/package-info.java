/**
 * The directory leases of a single server. Start at {@link io.nokv.fsmeta.exec.lease.DirectoryLeases}, which serves the calls and is the gate of all
 * commits. {@code Footprint} says which leases a commit concerns, and {@code LeaseTable} has the holders. The protocol is in decision 0780 and in
 * {@code spec/DirectoryLeases.tla}; the client's half is {@code io.nokv.fsmeta.client.lease}.
 */
package io.nokv.fsmeta.exec.lease;
