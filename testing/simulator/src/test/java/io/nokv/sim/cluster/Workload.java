package io.nokv.sim.cluster;

import java.util.List;
import java.util.Map;

/** Clients that use a cluster during a fault-injection run, and the checks of what they saw. All methods run on the driver's flow. */
interface Workload {
    void start();

    /** Returns the user keys at which a region may begin; at least one. */
    List<byte[]> boundaries();

    /** Waits until the clients have ended. The faults are over. */
    void stop();

    /** Fails if an invariant was broken. */
    void check();

    /** Returns how often each kind of thing happened. */
    Map<String, Integer> tally();
}
