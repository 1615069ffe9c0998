package io.nokv.fsmeta.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The lock table of a database, which all its servers share. Transactions lock rows in it with {@link NamespaceTxn#lockRows}. Thread-safe. */

public interface AdvisoryLockSource {
    /**
     * Returns a new owner of advisory locks. The keys of different mounts are independent.
     *
     * @param session a random number that identifies the caller; see {@link NamespaceTxn#lockAs}
     */
    AdvisoryLocks advisoryLocks(String mount, long session);

    /**
     * Returns the locks of a session of this server. A wait appears after its first tenth of a second.
     *
     * @param contended null to omit the held locks. Otherwise they include the advisory locks, and the locks that conflict with one of these
     */
    SessionLock.State locksOf(long session, @Nullable List<SessionLock> contended);
}
