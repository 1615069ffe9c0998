package io.nokv.base.codec;

import java.util.Arrays;

/** Bytes where they lie, lent by whoever has the array until it goes on. Not thread-safe. */
public final class Slice {
    private byte[] array = Bytes.EMPTY;
    private int from;
    private int to;

    /** @param end exclusive */
    public void set(byte[] bytes, int start, int end) {
        array = bytes;
        from = start;
        to = end;
    }

    public byte[] array() {
        return array;
    }

    public int from() {
        return from;
    }

    /** Exclusive. */
    public int to() {
        return to;
    }

    public byte[] copy() {
        return Arrays.copyOfRange(array, from, to);
    }
}
