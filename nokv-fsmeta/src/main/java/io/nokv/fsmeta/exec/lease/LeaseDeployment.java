package io.nokv.fsmeta.exec.lease;

import io.nokv.fsmeta.txn.CommitGate;
import io.nokv.fsmeta.txn.View;
import org.jspecify.annotations.Nullable;

/** The parts of directory leases that differ between a single server and a cluster: the place of the table, and the record that it is in use. Thread-safe. */
interface LeaseDeployment {
    LeaseService service();

    /** Returns a condition that holds only while no lease can be valid, so that a commit needs no footprint. Returns null if leases are in use. */
    CommitGate.@Nullable Condition whileUnused();

    /** Returns a durable view with every commit that the table has admitted before this call. */
    View latest();

    /** Sets the limit on the entries of this process's table. It is 0 at first. */
    void limit(int maxWeight);

    /** Returns the number of entries in this process's table. */
    int weight();

    void close();
}
