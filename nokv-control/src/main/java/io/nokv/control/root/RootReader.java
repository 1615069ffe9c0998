package io.nokv.control.root;

import io.nokv.lsm.Cursor;
import java.util.ArrayList;
import java.util.List;

/** Reads the root log of a replica, as far as that has applied it. Each answer is of one moment. Thread-safe. */
public final class RootReader {
    private final RootRows rows;

    public RootReader(RootRows rows) {
        this.rows = rows;
    }

    /** Whether a key of family LOCAL belongs to the root log. */
    public static boolean isOwn(byte[] key) {
        return RootKeys.ALL.contains(key);
    }

    /** Of the last event; 0 when there is none. */
    public long revision() {
        try (Cursor cursor = rows.cursor(RootKeys.tailFrom(0))) {
            return last(cursor);
        }
    }

    private static long last(Cursor cursor) {
        cursor.seekToLast();
        return cursor.isValid() ? RootEvent.decode(cursor.value()).revision() : 0;
    }

    /** The checkpoint at the last revision. */
    public RootState state() {
        List<RootEvent> checkpoint = new ArrayList<>();
        try (Cursor cursor = rows.cursor(RootKeys.ALL)) {
            for (cursor.seekToFirst(); cursor.isValid() && cursor.key()[1] == RootKeys.CHECKPOINT; cursor.next()) {
                checkpoint.add(RootEvent.decode(cursor.value()));
            }
            return new RootState(last(cursor), checkpoint);
        }
    }

    /** The first {@code limit} retained events above {@code revision}. They begin later than right after it when the tail has been cut since. */
    public List<RootEvent> after(long revision, int limit) {
        List<RootEvent> events = new ArrayList<>();
        try (Cursor cursor = rows.cursor(RootKeys.tailFrom(revision + 1))) {
            for (cursor.seekToFirst(); cursor.isValid() && events.size() < limit; cursor.next()) {
                events.add(RootEvent.decode(cursor.value()));
            }
        }
        return events;
    }
}
