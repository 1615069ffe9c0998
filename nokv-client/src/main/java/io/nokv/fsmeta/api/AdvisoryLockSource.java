package io.nokv.fsmeta.api;

/** The lock table of a database, which all its servers share. Transactions lock rows in it with {@link NamespaceTxn#lockRows}. Thread-safe. */
@FunctionalInterface
public interface AdvisoryLockSource {
    /**
     * Returns a new owner of advisory locks. The keys of different mounts are independent.
     *
     * @param session a random number that identifies the caller; see {@link NamespaceTxn#lockAs}
     */
    AdvisoryLocks advisoryLocks(String mount, long session);
}
