package io.nokv.kv.mvcc;

import io.nokv.base.codec.Bytes;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.lsm.Cursor;

/**
 * The deleted rows that one scan passes: it leaves the runs that {@link DeadRows} knows, and makes known those that it had to walk through. Not
 * thread-safe.
 */
final class PassedRows implements AutoCloseable {
    /** To look for a known run costs as much as some rows. */
    private static final int ROWS_PER_LOOK = 8;
    private static final int ROWS_PER_EXTENSION = 12;

    private final DeadRows known;
    private final long position;
    private final long timestamp;
    private final StoredKey first = new StoredKey();
    /** Rows of the run the scan is in, those it walked through, and the newest version of any. */
    private long rows;
    private long walked;
    private long since;
    private int untilLook = 1;
    private DeadRows.Lesson lesson;
    private boolean isTooLate;

    /** To be made before the cursor is opened that the scan reads. */
    PassedRows(DeadRows known, long timestamp) {
        this.known = known;
        this.position = known.position();
        this.timestamp = timestamp;
    }

    /** The known run around the deleted row {@code stored}, to be left by a seek, or null. */
    DeadRows.Run look(StoredKey stored) {
        if (--untilLook > 0) {
            return null;
        }
        DeadRows.Run run = known.around(stored.copy(), timestamp);
        // Where one run ends, because something was written there, another often begins.
        untilLook = run == null ? ROWS_PER_LOOK : 1;
        return run;
    }

    /** Going up, the row under {@code cursor} has been deleted since {@code version}. Returns what {@link #look} does. */
    DeadRows.Run add(StoredKey stored, Cursor cursor, long version) {
        if (rows == 0) {
            first.set(cursor);
            since = version;
        }
        rows++;
        walked++;
        known.walked(first, walked);
        since = Math.max(since, version);
        if (isWorthLearning() && lesson == null && !isTooLate) {
            lesson = known.begin(position);
            isTooLate = lesson == null;
        }
        DeadRows.Run run = look(stored);
        if (run != null) {
            rows += run.rows();
            since = Math.max(since, run.since());
        }
        return run;
    }

    /** Going up, the run ends before {@code next}. */
    void endBefore(StoredKey next) {
        if (isWorthLearning() && lesson != null) {
            learned(VersionedKey.prefixOf(next.copy()));
        }
        rows = 0;
        walked = 0;
    }

    /** Going up, nothing follows up to {@code to}; null: at all. */
    void endAt(byte[] to, StoredKey last) {
        if (isWorthLearning() && lesson != null) {
            learned(to == null ? Bytes.prefixEnd(VersionedKey.prefixOf(last.copy())) : to);
        }
        rows = 0;
        walked = 0;
    }

    /** A known run is extended early, because the run at the head of a queue grows all the time and every claim passes it. */
    private boolean isWorthLearning() {
        return walked >= (rows > walked ? Math.min(ROWS_PER_EXTENSION, known.leastRows()) : known.leastRows());
    }

    private void learned(byte[] to) {
        known.learned(lesson, new DeadRows.Run(VersionedKey.prefixOf(first.copy()), to, since, rows));
    }

    @Override
    public void close() {
        if (lesson != null) {
            known.end(lesson);
            lesson = null;
        }
    }
}
