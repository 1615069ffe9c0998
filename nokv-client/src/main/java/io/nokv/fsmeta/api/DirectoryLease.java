package io.nokv.fsmeta.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A lease on a directory. No commit of another client changes what it covers until its holder has released it, or the holder's time has run out. It covers
 * the directory's own name, attributes and extended attributes, its names and missing names, and the attributes of its {@linkplain Item#isCovered covered}
 * entries.
 *
 * @param id chosen by the holder; a later lease on the same directory has a greater one
 */
public record DirectoryLease(long directory, long id) {
    /** The time for which one renewal extends the leases of a holder. */
    public static final long TERM_MILLIS = 1_000;
    /** The limit on the entries of one {@link Page}. */
    public static final int MAX_ENTRIES = 1_024;
    /** The limit on the releases of one {@link Renewal}. */
    public static final int MAX_RELEASES = 10_000;

    /**
     * The arguments of {@link Namespace#leaseDirectory}. A request for a lease that the holder already has reads more under it.
     *
     * @param name a name to look up, also if the lease is denied
     * @param after the exclusive lower bound of the listed entries; null for the start
     * @param limit the number of listed entries; 0 for none
     * @param dependsOnAncestors whether a move of a directory above can hide this one. The server sets it for a user with directory grants
     */
    public record Request(long holder, DirectoryLease lease, @Nullable FileName name, @Nullable FileName after,
            int limit, boolean dependsOnAncestors) {
        public Request(long holder, DirectoryLease lease, @Nullable FileName name, @Nullable FileName after,
                int limit) {
            this(holder, lease, name, after, limit, false);
        }
    }

    /**
     * An entry of a {@link Page}.
     *
     * @param isCovered whether the lease covers its attributes. That is false for subdirectories, and for files that have ever had several names
     * @param xattrs null if they are large or not covered
     */
    public record Item(Entry entry, boolean isCovered, @Nullable List<Xattr> xattrs) {}

    /**
     * The state of a directory at one version.
     *
     * @param retryMillis 0 if the lease is granted; otherwise the time before which another request is pointless
     * @param named null if the directory lacks the requested name
     * @param entries in name order; none if the lease is denied
     * @param isComplete whether the directory ends with {@code entries}
     */
    public record Page(int retryMillis, Item directory, @Nullable Item named, List<Item> entries, boolean isComplete) {
        public boolean isGranted() {
            return retryMillis == 0;
        }
    }

    /** The effect of a {@link Renewal} on the leases that it does not release. */
    public enum Action {
        EXTEND,
        /** Only returns the recalls. */
        POLL,
        /** Releases them too, and ends the holder. */
        END
    }

    /**
     * The arguments of {@link Namespace#renewDirectoryLeases}.
     *
     * @param holder 0 registers a new one
     * @param released the leases whose copies the holder has dropped
     * @param waitMillis how long the call waits for a new recall, at most {@link DirectoryLease#TERM_MILLIS}
     */
    public record Renewal(long holder, Action action, List<DirectoryLease> released, int waitMillis) {}

    /**
     * The result of a {@link Renewal}.
     *
     * @param holder 0 if the holder has ended, so that it must drop all its copies
     * @param validNanos for how long after the request was sent the leases other than {@code recalled} are valid
     * @param recalled all leases that are recalled and not yet released
     */
    public record Status(long holder, long validNanos, List<DirectoryLease> recalled) {
        public static final Status ENDED = new Status(0, 0, List.of());
    }
}
