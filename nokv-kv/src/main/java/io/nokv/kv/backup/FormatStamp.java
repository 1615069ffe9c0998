package io.nokv.kv.backup;

import io.nokv.control.time.Timestamp;
import io.nokv.kv.gc.ReadableVersions;
import io.nokv.kv.gc.SafePoints;
import io.nokv.raft.region.KeyRange;
import java.util.List;
import java.util.stream.Stream;

/**
 * The storage format of a backup, encoded as the safe point of a key range. The backup commands of releases before 0.7.0 record a format of their own, but
 * they store safe points unchanged. For a format after theirs, the safe point is far in the future, so they cannot read the range in a restore.
 */
public final class FormatStamp {
    /** The newest format that the backup command of a release before 0.7.0 records. */
    public static final int LAST_UNSTATED_FORMAT = 6;
    private static final long UNREADABLE = 9_000_000_000_000_000_000L;

    private FormatStamp() {}

    /** Returns the safe points with a stamp on ranges of engine keys. */
    public static SafePoints add(SafePoints safePoints, List<KeyRange> ranges, int format) {
        Timestamp version = new Timestamp(format > LAST_UNSTATED_FORMAT ? UNREADABLE + format : format);
        return new SafePoints(safePoints.readable(), Stream.concat(safePoints.later().stream(),
                ranges.stream().map(range -> new SafePoints.OfRange(range, ReadableVersions.from(version)))).toList());
    }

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
