package io.nokv.fsmeta.api;

import java.util.List;

/**
 * A source that an import, a load or a follower has scanned into a directory. Times are milliseconds since 1970 by the server's clock.
 *
 * @param number identifies the source in the {@link SourceFacts} of its entries; a mount never reuses one
 * @param startedAtMillis the start of the latest scan, which may be unfinished
 */
public record Import(long number, long directory, String address, Kind kind, long startedAtMillis, Coverage coverage) {
    /** The command that scans a source. The order of the constants is stored. */
    public enum Kind {
        IMPORT, LOAD, FOLLOWER
    }

    /**
     * The result of the last finished scan. A count or a size is {@link #UNKNOWN} if the scan could not determine it.
     *
     * @param startedAtMillis 0 if no scan has finished
     * @param staleEntries the stored entries that the source no longer has
     * @param unreadPaths the first of the unread directories, escaped and relative to the target
     */
    public record Coverage(long startedAtMillis, long entries, long staleEntries, long unreadDirectories,
            List<String> unreadPaths, long capacityBytes, long freeBytes, SourceHealth.AccessTimes accessTimes) {
        public static final long UNKNOWN = -1;
        public static final int MAX_PATHS = 1_000;
        public static final int MAX_PATH_BYTES = 65_536;
        public static final Coverage NONE = new Coverage(0, UNKNOWN, UNKNOWN, 0, List.of(), UNKNOWN, UNKNOWN,
                SourceHealth.AccessTimes.UNKNOWN);

        public Coverage {
            unreadPaths = List.copyOf(unreadPaths);
        }

        public Coverage withStart(long millis) {
            return new Coverage(millis, entries, staleEntries, unreadDirectories, unreadPaths, capacityBytes, freeBytes,
                    accessTimes);
        }

        public Coverage withUnread(long count, List<String> paths) {
            return new Coverage(startedAtMillis, entries, staleEntries, count, paths, capacityBytes, freeBytes,
                    accessTimes);
        }
    }

    public Import withCoverage(Coverage other) {
        return new Import(number, directory, address, kind, startedAtMillis, other);
    }
}
