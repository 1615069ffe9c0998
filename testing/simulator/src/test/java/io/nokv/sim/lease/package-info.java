/** The directory leases of a single server and its clients in the simulator. Start at {@code LeaseSimTest}. */
package io.nokv.sim.lease;
