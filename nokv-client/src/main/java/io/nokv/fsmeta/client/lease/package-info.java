/**
 * A client's copies of leased directories, which the FUSE mount uses. Start at {@link io.nokv.fsmeta.client.lease.LeasedDirectories}. Time and threads
 * come from a {@link io.nokv.fsmeta.client.lease.LeaseHost}, so the simulator runs these classes too. The protocol is in decision 0780.
 */
package io.nokv.fsmeta.client.lease;
