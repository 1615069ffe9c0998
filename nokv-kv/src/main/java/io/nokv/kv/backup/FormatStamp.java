package io.nokv.kv.backup;

import io.nokv.kv.gc.SafePoints;

/**
 * The reader of a stamp: the storage format of a backup, encoded as the safe point of a key range. The servers of 0.8.0
 * and 0.9.0 send it, and the backup commands before 0.8.0 have stored it unchanged.
 */
public final class FormatStamp {
    /** The newest format that the backup command of a release before 0.7.0 records. */
    public static final int LAST_UNSTATED_FORMAT = 6;
    private static final long UNREADABLE = 9_000_000_000_000_000_000L;

    private FormatStamp() {}

    static SafePoints remove(SafePoints safePoints) {
        return new SafePoints(safePoints.readable(),
                safePoints.later().stream().filter(range -> formatOf(range.version().value()) == 0).toList());
    }

    /** Returns the format in the stamp, or 0 without one. */
    static int formatOf(SafePoints safePoints) {
        return safePoints.later().stream().mapToInt(range -> formatOf(range.version().value())).max().orElse(0);
    }

    /** Returns the format that a safe point encodes, or 0 for a real version. */
    public static int formatOf(long safePoint) {
        return Math.toIntExact(
                safePoint > UNREADABLE ? safePoint - UNREADABLE : safePoint <= LAST_UNSTATED_FORMAT ? safePoint : 0);
    }
}
