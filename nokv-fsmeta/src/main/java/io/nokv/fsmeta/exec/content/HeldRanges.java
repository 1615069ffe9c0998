package io.nokv.fsmeta.exec.content;

import io.nokv.fsmeta.api.BackupHold;
import java.util.List;

/**
 * The ranges of versions whose blobs backups hold. A held blob waits in the rows of pinned blobs, under a marker that stands for the end of a range.
 * Markers are above all pins. Immutable.
 */
record HeldRanges(List<BackupHold> holds) {
    static final long FIRST_MARKER = 1L << 62;

    /** Returns the marker of the last range with a version that is at least {@code from} and below {@code to}, or 0. */
    long markerFor(long from, long to) {
        long marker = 0;
        for (BackupHold hold : holds) {
            if (covers(hold, from, to)) {
                marker = Math.max(marker, FIRST_MARKER + hold.toVersion());
            }
        }
        return marker;
    }

    static boolean covers(BackupHold hold, long from, long to) {
        return from <= hold.toVersion() && hold.fromVersion() < to;
    }

    static boolean isMarker(long version) {
        return version >= FIRST_MARKER;
    }

    boolean has(long marker) {
        return holds.stream().anyMatch(hold -> FIRST_MARKER + hold.toVersion() == marker);
    }
}
