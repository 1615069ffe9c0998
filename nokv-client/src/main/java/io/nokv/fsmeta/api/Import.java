package io.nokv.fsmeta.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A source that an import, a load or a follower has scanned into a directory. Times are milliseconds since 1970 by the server's clock.
 *
 * @param number identifies the source in the {@link SourceFacts} of its entries; a mount never reuses one
 * @param startedAtMillis the start of the latest scan, which may be unfinished
 * @param host the machine that scanned a file tree last; empty for another source, and if the address is hidden
 */
public record Import(long number, long directory, String address, Kind kind, long startedAtMillis, Coverage coverage,
        String host) {
    /** The address of a source for a user who may not see it. */
    public static final String HIDDEN = "(hidden)";

    /** Creates a source without a host. */
    public Import(long number, long directory, String address, Kind kind, long startedAtMillis, Coverage coverage) {
        this(number, directory, address, kind, startedAtMillis, coverage, "");
    }

    /** The command that scans a source. The order of the constants is stored. */
    public enum Kind {
        IMPORT, LOAD, FOLLOWER
    }

    /**
     * The result of the last finished scan. A count or a size is {@link #UNKNOWN} if the scan could not determine it.
     *
     * @param startedAtMillis 0 if no scan has finished
     * @param staleEntries 0 if the scan has deleted the entries that the source no longer has, and otherwise {@link #UNKNOWN}
     * @param unreadPaths the first of the unread directories, escaped and relative to the target
     * @param rejectedKeys the keys of a bucket, or the rows of a list, that have no entry
     * @param noncurrentBytes the bytes of a bucket's noncurrent versions, which no entry counts
     */
    public record Coverage(long startedAtMillis, long entries, long staleEntries, long unreadDirectories,
            List<String> unreadPaths, long capacityBytes, long freeBytes, SourceHealth.AccessTimes accessTimes,
            long rejectedKeys, long noncurrentBytes) {
        public static final long UNKNOWN = -1;
        public static final int MAX_PATHS = 1_000;
        public static final int MAX_PATH_BYTES = 65_536;
        public static final Coverage NONE = new Coverage(0, UNKNOWN, UNKNOWN, 0, List.of(), UNKNOWN, UNKNOWN,
                SourceHealth.AccessTimes.UNKNOWN);

        public Coverage {
            unreadPaths = List.copyOf(unreadPaths);
        }

        /** Creates a coverage whose rejected keys and noncurrent bytes are unknown. */
        public Coverage(long startedAtMillis, long entries, long staleEntries, long unreadDirectories,
                List<String> unreadPaths, long capacityBytes, long freeBytes, SourceHealth.AccessTimes accessTimes) {
            this(startedAtMillis, entries, staleEntries, unreadDirectories, unreadPaths, capacityBytes, freeBytes,
                    accessTimes, UNKNOWN, UNKNOWN);
        }

        /** Returns the coverage with other counts of the data that has no entries. */
        public Coverage withOmitted(long keys, long bytes) {
            return new Coverage(startedAtMillis, entries, staleEntries, unreadDirectories, unreadPaths, capacityBytes,
                    freeBytes, accessTimes, keys, bytes);
        }

        public Coverage withStart(long millis) {
            return new Coverage(millis, entries, staleEntries, unreadDirectories, unreadPaths, capacityBytes, freeBytes,
                    accessTimes, rejectedKeys, noncurrentBytes);
        }

        public Coverage withUnread(long count, List<String> paths) {
            return new Coverage(startedAtMillis, entries, staleEntries, count, paths, capacityBytes, freeBytes,
                    accessTimes, rejectedKeys, noncurrentBytes);
        }
    }

    public Import withCoverage(Coverage other) {
        return new Import(number, directory, address, kind, startedAtMillis, other, host);
    }

    /**
     * Returns the real path or URL of the target directory, without a final slash. It is empty for the root of a file system.
     *
     * @return null for a list, and for an address that is hidden or was too long to be stored
     */
    public @Nullable String realPath() {
        if (kind == Kind.LOAD || !address.endsWith("/")) {
            return null;
        }
        return address.substring(0, address.length() - 1).replaceFirst("^file://[^/]*", "");
    }
}
