package io.nokv.kv.mvcc;

import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.lsm.Cursor;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;

/**
 * The keys of a range that have a version above one timestamp, up to another, in their order. Tables in which everything is older are not
 * read, so this costs what was written since, and what has come to lie beside it. Not thread-safe.
 */
public final class ChangedKeys implements KeyCursor {
    /** Steps over unwanted versions before seeking past them. */
    private static final int STEPS_BEFORE_SEEK = 4;

    private final Cursor cursor;
    private final long after;
    private final long last;
    private final StoredKey stored = new StoredKey();
    private boolean begun;

    /** @param to null: no end */
    public ChangedKeys(Engine engine, byte[] from, byte[] to, Timestamp after, Timestamp last) {
        this.after = after.value();
        this.last = last.value();
        // Tails are inverted timestamps.
        this.cursor = engine.cursorOfTails(Family.WRITE, VersionedKey.versionsBetween(from, to), ~after.next().value());
    }

    /** The next key, which may be deleted; the array belongs to the caller. Null at the end. */
    @Override
    public byte[] next() {
        if (begun) {
            skipRest();
        } else {
            cursor.seekToFirst();
            begun = true;
        }
        while (cursor.isValid()) {
            stored.set(cursor);
            long timestamp = stored.timestamp();
            if (timestamp <= after) {
                skipRest();
            } else if (timestamp > last) {
                cursor.next();
            } else {
                return stored.userKey();
            }
        }
        return null;
    }

    /** Moves past all versions of the key. */
    private void skipRest() {
        for (int i = 0; i < STEPS_BEFORE_SEEK; i++) {
            cursor.next();
            if (!cursor.isValid() || !stored.hasSameUserKey(cursor)) {
                return;
            }
        }
        cursor.seek(VersionedKey.withTimestamp(VersionedKey.prefixOf(stored.copy()), Timestamp.ZERO));
        if (cursor.isValid() && stored.hasSameUserKey(cursor)) {
            cursor.next();
        }
    }

    @Override
    public void close() {
        cursor.close();
    }
}
