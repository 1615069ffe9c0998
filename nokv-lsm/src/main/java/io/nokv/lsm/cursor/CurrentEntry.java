package io.nokv.lsm.cursor;

import io.nokv.base.codec.Bytes;
import io.nokv.lsm.EntryKind;

/**
 * The fields of the entry that an {@link EntryCursor} shows, valid until it moves. A merge reads them with one call, because each call passes through
 * several cursors of varying classes.
 */
public final class CurrentEntry {
    public byte[] key = Bytes.EMPTY;
    public int keyOffset;
    public int keyLength;
    public long sequence;
    public EntryKind kind = EntryKind.DELETE;
    /** The value or the pointer to it; empty for a tombstone. */
    public byte[] value = Bytes.EMPTY;
    public int valueOffset;
    public int valueLength;
}
