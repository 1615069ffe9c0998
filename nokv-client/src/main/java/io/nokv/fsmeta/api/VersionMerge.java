package io.nokv.fsmeta.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The three-way merge of versions of a tracked dataset. Each version is a fixed snapshot of the dataset, or the result of another merge.
 *
 * @param directory the live directory
 * @param part the relative path of the only directory to merge; empty for the whole dataset
 * @param winner {@code ORIGIN} for our side, and {@code DRAFT} for theirs
 */
public record VersionMerge(long directory, String part, TreeRef base, TreeRef ours, TreeRef theirs,
        MergeOptions.Winner winner) {
    /** The minimum time for which a result stays readable. */
    public static final long LIFETIME_MILLIS = 3_600_000;

    /** The limit on each list of a {@link Result}. */
    public static final int MAX_LISTED = 1_000;

    /**
     * A path that the sides have changed differently.
     *
     * @param detail empty, or a short text such as "moved to a/b"
     */
    public record Conflict(String path, String detail) {}

    /**
     * The outcome of a merge.
     *
     * @param version null after a conflict. It has an expiry unless it is a published side. It can be read, merged, and be the first parent of a patch
     * @param digest the digest of the merged directory, or empty if a file has no SHA-256
     */
    public record Result(@Nullable SnapshotInfo version, String digest, List<Conflict> conflicts, long conflictCount,
            List<String> notices, List<String> warnings) {
        public Result {
            conflicts = conflicts.stream().limit(MAX_LISTED).toList();
            notices = notices.stream().limit(MAX_LISTED).toList();
            warnings = warnings.stream().limit(MAX_LISTED).toList();
        }
    }
}
