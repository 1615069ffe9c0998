package io.nokv.fsmeta.exec.lock;

import java.util.List;

/** An owner in the lock table. In a distributed store, {@link RowLocks} renews its lease from a background task. */
interface Leaseholder {
    /** Returns the number of locks that the table should have. */
    int count();

    /** Returns the held locks. Callable from any thread. */
    List<LockService.Lock> all();

    /**
     * Handles the result of a renewal.
     *
     * @param complete whether the table had at least {@link #count} locks. Otherwise the owner reclaims them.
     * @param sentNanos the time before the renewal was sent
     */
    void renewed(LockService table, boolean complete, long sentNanos);
}
