package io.nokv.sql.api;

import io.nokv.fsmeta.api.AdvisoryLocks;
import org.jspecify.annotations.Nullable;

/** The advisory locks of a session, counted as in PostgreSQL. Used by the executing thread, unless a method says otherwise. */
public interface SessionLocks {
    /**
     * Takes a lock. Fails with 55P03 after {@code lock_timeout}, and with 40P01 in a deadlock.
     *
     * @param ofTransaction whether the lock ends with the transaction. Otherwise each call needs one {@link #release}.
     * @param whileWaiting runs regularly, and throws to end the wait; null to return false instead of waiting
     */
    boolean acquire(AdvisoryLocks.Lock lock, boolean ofTransaction, @Nullable Runnable whileWaiting);

    /** Undoes one acquisition at session level. Returns false if there is none. */
    boolean release(AdvisoryLocks.Lock lock);

    /** Releases all locks at session level. */
    void releaseAll();

    /** Returns the number of the transaction's locks, which is a mark for {@link #releaseSince}. Callable from any thread. */
    int mark();

    /** Releases the locks that the transaction has taken since a mark. */
    void releaseSince(int mark);

    /** Returns whether the session holds a lock at either level. */
    boolean holdsAny();

    /** Fails if another session may have obtained one of the locks: with 08006 if one is at session level, and otherwise with 40001. */
    void requireNotLost();
}
