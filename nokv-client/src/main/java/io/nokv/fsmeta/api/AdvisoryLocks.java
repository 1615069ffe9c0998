package io.nokv.fsmeta.api;

/** The advisory locks of one session: locks on numbers whose meaning the application defines. They are not counted. Used by one thread at a time. */
public interface AdvisoryLocks extends AutoCloseable {
    /**
     * A lock in one mode. An owner can hold a key in both modes.
     *
     * @param pair whether the key consists of two 32-bit numbers. Such keys are distinct from single keys.
     */
    record Lock(long key, boolean pair, boolean shared) {}

    /**
     * Requests a lock.
     *
     * @param wait whether to wait for a fraction of a second. The caller repeats the request to wait longer.
     * @return LOCKED, BUSY or DEADLOCK
     */
    RowLockRequest.Outcome acquire(Lock lock, boolean wait);

    /** Releases a lock. If the lock table is unreachable, the release is repeated in the background. */
    void release(Lock lock);

    /** Returns whether another owner may have obtained one of the locks, because this server could not renew them. It stays true until all are released. */
    boolean isLost();

    /** Releases all locks. */
    @Override
    void close();
}
