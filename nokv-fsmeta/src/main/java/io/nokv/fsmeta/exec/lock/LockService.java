package io.nokv.fsmeta.exec.lock;

import io.nokv.fsmeta.api.RowLockRequest.Mode;
import io.nokv.fsmeta.api.RowLockRequest.Outcome;
import io.nokv.fsmeta.api.RowLockRequest.Policy;
import java.util.List;
import java.util.Map;

/** The calls of the lock table. Each may be repeated after a lost response. An owner is a transaction or a session; see {@link LockIds}. Thread-safe. */
interface LockService {
    record Lock(long mount, long inode, Mode mode) {}

    /** A request of an owner that reads at {@code version}. */
    record Request(long owner, long version, long mount, List<Long> inodes, Mode mode, Policy policy, int wanted) {
        List<Lock> locks() {
            return inodes.stream().map(inode -> new Lock(mount, inode, mode)).toList();
        }
    }

    /**
     * Returns the outcomes for the first inodes of the request. Returns none if the request is for WRITE locks and no transaction uses other locks;
     * nothing is then held.
     */
    List<Outcome> acquire(Request request);

    /** Restores locks that an earlier leader has granted, or whose lease has expired. Returns false if another owner has taken one. */
    boolean reclaim(long owner, List<Lock> locks);

    void release(long owner, List<Lock> locks);

    /**
     * Releases all locks of an owner.
     *
     * @param commitVersion 0 unless the owner has committed changes
     */
    void releaseAll(long owner, long commitVersion);

    /**
     * Extends the leases of owners.
     *
     * @param held the number of locks of each owner
     * @return the owners for which the table has fewer
     */
    List<Long> renew(Map<Long, Integer> held);
}
