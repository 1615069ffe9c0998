/** The directory leases of a server or a cluster, and their clients, in the simulator. Start at {@code LeaseSimTest}. */
package io.nokv.sim.lease;
