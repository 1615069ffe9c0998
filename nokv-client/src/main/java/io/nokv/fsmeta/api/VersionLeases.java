package io.nokv.fsmeta.api;

import java.util.List;

/** The calls for {@link VersionLease}s. Any user who can read a part of a mount may take leases, and sees only those. Superusers see all. Thread-safe. */
public interface VersionLeases {
    /**
     * Takes a lease.
     *
     * @param version 0 for the latest
     * @param holder a description for administrators
     * @throws NamespaceException VERSION_TOO_OLD; TOO_LARGE if the user has too many leases; UNSUPPORTED while a node runs an earlier release
     */
    VersionLease acquire(String mount, long version, long ttlMillis, String holder);

    /**
     * Starts the TTL of a lease again.
     *
     * @throws NamespaceException NOT_FOUND
     */
    VersionLease renew(String mount, long id);

    /**
     * Ends a lease.
     *
     * @throws NamespaceException NOT_FOUND
     */
    VersionLease end(String mount, long id);

    /** Returns the leases of a mount, the oldest first. */
    List<VersionLease> list(String mount);
}
