package io.nokv.fsmeta.api;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A column that a {@link ColumnIndex} can have, and the encoding of its values. Encoded values sort as the values do, and none is a prefix of another.
 * The names of the constants are stored.
 */
public enum IndexedColumn {
    NAME, EXTENSION, SIZE,
    /** In nanoseconds. */
    MTIME, UID, GID;

    /** The first byte of an encoded text or time. */
    public static final byte PRESENT = 1;
    /** The only byte of an encoded NULL. */
    public static final byte ABSENT = 2;

    /** Returns whether the values are text that is derived from the name. The others are numbers that belong to the inode. */
    public boolean isText() {
        return this == NAME || this == EXTENSION;
    }

    /** Encodes a number, which may be negative only for {@link #MTIME}. */
    public byte[] encode(long value) {
        ByteWriter out = new ByteWriter(1 + Long.BYTES);
        return (this == MTIME ? out.u8(PRESENT).u64(value ^ Long.MIN_VALUE) : out.orderedUnsigned(value)).toBytes();
    }

    /** Encodes a text that contains no NUL. */
    public static byte[] encodeText(byte @Nullable [] text) {
        return text == null
                ? new byte[]{ABSENT}
                : new ByteWriter(text.length + 2).u8(PRESENT).raw(text).u8(0).finish();
    }

    /** Returns the bytes after the last dot of a file's name, or null if the name has no extension. */
    public static byte @Nullable [] extensionOf(byte[] name) {
        int dot = name.length - 1;
        while (dot > 0 && name[dot] != '.') {
            dot--;
        }
        return dot == 0 || dot == name.length - 1 ? null : Arrays.copyOfRange(name, dot + 1, name.length);
    }

    /** Advances {@code in} past one encoded value. */
    public void skip(ByteReader in) {
        if (this == MTIME) {
            in.u8();
            in.u64();
        } else if (!isText()) {
            in.orderedUnsigned();
        } else if (in.u8() == PRESENT) {
            int next = in.u8();
            while (next != 0) {
                next = in.u8();
            }
        }
    }
}
