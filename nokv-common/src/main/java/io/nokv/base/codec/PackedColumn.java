package io.nokv.base.codec;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/** An immutable array of numbers, stored as bit-packed differences from the minimum without their common trailing zeros. */
public final class PackedColumn {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    /** A wider value might not fit into one word after the shift within its first byte, so it takes 64 bits. */
    private static final int MAX_PACKED_BITS = 56;
    private static final int OVERHEAD_BYTES = 64;
    /** The encoded form ends with the minimum, the maximum, the shift and the width. */
    private static final int TRAILER_BYTES = 2 * Long.BYTES + 2;

    public final long min;
    public final long max;
    private final int shift;
    private final int bits;
    private final long mask;
    private final byte[] data;

    /** Packs the first {@code count} values, of which there is at least one. */
    public PackedColumn(long[] values, int count) {
        long low = values[0];
        long high = values[0];
        long differing = 0;
        for (int i = 1; i < count; i++) {
            low = Math.min(low, values[i]);
            high = Math.max(high, values[i]);
            differing |= values[i] ^ values[0];
        }
        min = low;
        max = high;
        shift = differing == 0 ? 0 : Long.numberOfTrailingZeros(differing);
        int needed = Long.SIZE - Long.numberOfLeadingZeros((high - low) >>> shift);
        bits = needed > MAX_PACKED_BITS ? Long.SIZE : needed;
        mask = bits == Long.SIZE ? -1 : (1L << bits) - 1;
        data = new byte[(count * bits + Byte.SIZE - 1) / Byte.SIZE + Long.BYTES];
        long word = 0;
        int filled = 0;
        int at = 0;
        for (int i = 0; i < count && bits > 0; i++) {
            long value = (values[i] - low) >>> shift;
            word |= value << filled;
            filled += bits;
            if (filled >= Long.SIZE) {
                LONGS.set(data, at, word);
                at += Long.BYTES;
                filled -= Long.SIZE;
                word = filled == 0 ? 0 : value >>> (bits - filled);
            }
        }
        LONGS.set(data, at, word);
    }

    private PackedColumn(byte[] encoded) {
        int trailer = encoded.length - TRAILER_BYTES;
        min = (long) LONGS.get(encoded, trailer);
        max = (long) LONGS.get(encoded, trailer + Long.BYTES);
        shift = encoded[encoded.length - 2];
        bits = encoded[encoded.length - 1];
        mask = bits == Long.SIZE ? -1 : (1L << bits) - 1;
        data = encoded;
    }

    /** Returns the column whose {@link #encode} returned this array, which it keeps. */
    public static PackedColumn decode(byte[] encoded) {
        return new PackedColumn(encoded);
    }

    public byte[] encode() {
        byte[] encoded = Arrays.copyOf(data, data.length + TRAILER_BYTES);
        LONGS.set(encoded, data.length, min);
        LONGS.set(encoded, data.length + Long.BYTES, max);
        encoded[encoded.length - 2] = (byte) shift;
        encoded[encoded.length - 1] = (byte) bits;
        return encoded;
    }

    public long get(int index) {
        int bit = index * bits;
        return min + ((((long) LONGS.get(data, bit >>> 3) >>> (bit & 7)) & mask) << shift);
    }

    /** Decodes {@code count} values to the start of {@code into}. */
    public void read(int from, int count, long[] into) {
        if (bits == 0) {
            Arrays.fill(into, 0, count, min);
            return;
        }
        for (int i = 0; i < count; i++) {
            into[i] = get(from + i);
        }
    }

    public long bytes() {
        return (long) data.length + OVERHEAD_BYTES;
    }
}
