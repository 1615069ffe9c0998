package io.nokv.fsmeta.api;

/**
 * The bytes of deleted or overwritten files that one cause keeps from being released. When it ends, a later cause can take them over.
 *
 * @param untilMillis the time at which the cause ends for the last of these bytes; 0 if it has no known end
 * @param isLowerBound whether some blobs were not counted, or have an unknown size
 */
public record RetainedBytes(Cause cause, long bytes, long untilMillis, boolean isLowerBound) {
    /** The causes, in the order in which they keep a blob. */
    public enum Cause {
        /** Files in the trash. Their sizes count, even if they share blobs or have none. */
        TRASH,
        /** Historical versions within the retention period. */
        HISTORY,
        /** Snapshots, including retired ones in a held backup, drafts, and running clones or restores. */
        SNAPSHOTS,
        /** The holds of backups. */
        BACKUPS
    }
}
