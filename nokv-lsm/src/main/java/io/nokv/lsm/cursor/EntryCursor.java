package io.nokv.lsm.cursor;

import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.KeyValues;
import io.nokv.lsm.EntryKind;

/**
 * Moves over the entries of one family in (key ascending, sequence descending) order. Starts invalid. A cursor moves in
 * the direction it was positioned for: {@link #next()} after {@link #seekToFirst()} or {@link #seek}, {@link #prev()}
 * after {@link #seekToLast()} or {@link #seekBefore}; turning around takes a new seek. Arrays it exposes belong to it
 * and hold until it moves or is closed. Not thread-safe.
 */
public interface EntryCursor {
    /** Greater than every sequence number in use. */
    long MAX_SEQUENCE = Long.MAX_VALUE;

    boolean isValid();

    void seekToFirst();

    void seekToLast();

    /** The first entry at or after ({@code key}, {@code sequence}). */
    void seek(byte[] key, long sequence);

    /** The last entry before ({@code key}, {@code sequence}). */
    void seekBefore(byte[] key, long sequence);

    void next();

    void prev();

    byte[] keyArray();

    int keyOffset();

    int keyLength();

    long sequence();

    EntryKind kind();

    default boolean isTombstone() {
        return kind() == EntryKind.DELETE;
    }

    /** The value, or the pointer to it; undefined for a tombstone. */
    byte[] valueArray();

    int valueOffset();

    int valueLength();

    /** Stores the fields of the entry in {@code into}. */
    default void read(CurrentEntry into) {
        into.key = keyArray();
        into.keyOffset = keyOffset();
        into.keyLength = keyLength();
        into.sequence = sequence();
        into.kind = kind();
        boolean hasValue = into.kind != EntryKind.DELETE;
        into.value = hasValue ? valueArray() : Bytes.EMPTY;
        into.valueOffset = hasValue ? valueOffset() : 0;
        into.valueLength = hasValue ? valueLength() : 0;
    }

    /**
     * Puts the entries behind the one shown into {@code ahead}, without moving, as long as they have values of their own, other
     * keys than the one before them and no sequence number above {@code sequence}, and lie together; it may be none. Only on
     * the way forward. The values hold as long as the cursor does not move further.
     */
    default void lookAhead(KeyValues ahead, long sequence) {
        ahead.truncate(0);
    }

    /** Does what {@code steps} times {@link #next} does, over entries that {@link #lookAhead} showed. */
    default void pass(int steps) {
        for (int i = 0; i < steps; i++) {
            next();
        }
    }

    /** Gives up what the cursor holds; it is invalid then, and a seek holds anew. Not needed where nothing is shared. */
    default void close() {}
}
