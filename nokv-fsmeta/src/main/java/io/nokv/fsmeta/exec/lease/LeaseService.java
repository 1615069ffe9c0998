package io.nokv.fsmeta.exec.lease;

import io.nokv.fsmeta.api.DirectoryLease;
import java.util.List;

/** The calls to the process that has the {@link LeaseTable}. Each may be repeated after a lost response. Thread-safe. */
interface LeaseService {
    /**
     * A request for a lease.
     *
     * @param path the directory and its ancestors, if their moves can hide it from the user; otherwise empty
     * @param pathVersion the version at which the path was read
     */
    record Grant(long mount, Caller caller, DirectoryLease lease, List<Long> path, long pathVersion) {
        Directory directory() {
            return new Directory(mount, lease.directory());
        }
    }

    /**
     * Records a lease. The caller then reads the directory at a version that includes every admitted commit.
     *
     * @return {@link LeaseTable#GRANTED}, or the milliseconds before which another request is pointless
     */
    int grant(Grant request);

    /** Registers, extends or ends a holder, and returns its recalled leases. */
    DirectoryLease.Status renew(long mount, long owner, DirectoryLease.Renewal renewal);

    /**
     * Recalls the leases that a rejected commit concerns, and waits until they have ended.
     *
     * @param retryNanos the time for the commit's next attempt, during which those leases are not granted again
     */
    void recall(Footprint commit, long retryNanos);
}
