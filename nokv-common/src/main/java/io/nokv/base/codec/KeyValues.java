package io.nokv.base.codec;

import java.util.Arrays;

/**
 * Keys with their values side by side, for loops over many of them. The keys are copies; the values lie in one array of
 * whoever filled it in, who says how long they hold. Those it passes through may leave some out and narrow keys and values
 * down. Not thread-safe.
 */
public final class KeyValues {
    /** Enough for most keys; it grows. */
    private static final int KEY_BYTES = 64;

    private final int[] keyFrom;
    private final int[] keyTo;
    private final int[] valueFrom;
    private final int[] valueTo;
    private final long[] versions;
    private byte[] keys;
    private byte[] values = Bytes.EMPTY;
    private int room;
    private int count;

    /** @param capacity how many it has room for at most */
    public KeyValues(int capacity) {
        keyFrom = new int[capacity];
        keyTo = new int[capacity];
        valueFrom = new int[capacity];
        valueTo = new int[capacity];
        versions = new long[capacity];
        keys = new byte[capacity * KEY_BYTES];
        room = capacity;
    }

    /** Empty, and to be filled with {@code most} or fewer. */
    public void clear(int most) {
        count = 0;
        room = Math.min(most, keyFrom.length);
    }

    public int room() {
        return room;
    }

    public int count() {
        return count;
    }

    /** Leaves only the first {@code first}. */
    public void truncate(int first) {
        count = first;
    }

    /** Leaves only those before {@code bound[from, to)}; the keys ascend. */
    public void truncateBefore(byte[] bound, int from, int to) {
        int low = 0;
        int high = count;
        int probe = count - 1;
        while (low < high) {
            if (Arrays.compareUnsigned(keys, keyFrom[probe], keyTo[probe], bound, from, to) < 0) {
                low = probe + 1;
            } else {
                high = probe;
            }
            probe = low + high >>> 1;
        }
        count = low;
    }

    /** The i-th key begins at {@link #keyFrom}{@code [i]} and ends before {@link #keyTo}{@code [i]}. */
    public byte[] keys() {
        return keys;
    }

    public int[] keyFrom() {
        return keyFrom;
    }

    public int[] keyTo() {
        return keyTo;
    }

    /** As {@link #keys}. */
    public byte[] values() {
        return values;
    }

    /** Where all values lie. */
    public void valuesIn(byte[] array) {
        values = array;
    }

    public int[] valueFrom() {
        return valueFrom;
    }

    public int[] valueTo() {
        return valueTo;
    }

    /** Of whoever knows versions. */
    public long[] versions() {
        return versions;
    }

    /** {@link #keys} with room for {@code bytes} at least, the ones that it has kept. */
    public byte[] keysWithRoom(int bytes) {
        if (bytes > keys.length) {
            keys = Arrays.copyOf(keys, Math.max(bytes, 2 * keys.length));
        }
        return keys;
    }
}
