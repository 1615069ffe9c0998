package io.nokv.base.codec;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Varints of which eight bytes are read at once, for loops over many: no branch for each byte. A word is good for all varints
 * that end in it.
 */
public final class VarintWord {
    /** Bytes that {@link #at} reads. */
    public static final int BYTES = Long.BYTES;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long STOPS = 0x8080808080808080L;

    private VarintWord() {}

    /** The bytes from {@code at} on; there must be {@link #BYTES} in the array, also when the varint is shorter. */
    public static long at(byte[] bytes, int at) {
        return (long) LONGS.get(bytes, at);
    }

    /** Bytes of the first varint in the word; more than {@link #BYTES} when it does not end there. */
    public static int length(long word) {
        return (Long.numberOfTrailingZeros(~word & STOPS) >>> 3) + 1;
    }

    /** Bytes of the first three varints in the word; more than {@link #BYTES} when they do not end there. */
    public static int lengthOfThree(long word) {
        long stops = ~word & STOPS;
        stops &= stops - 1;
        stops &= stops - 1;
        return (Long.numberOfTrailingZeros(stops) >>> 3) + 1;
    }

    /** The first varint in the word, which has {@code length} bytes, {@link #BYTES} at most. */
    public static long value(long word, int length) {
        long sevens = word & 0x7F7F7F7F7F7F7F7FL & -1L >>> 64 - 8 * length;
        long fourteens = sevens & 0x007F007F007F007FL | (sevens & 0x7F007F007F007F00L) >>> 1;
        long more = fourteens & 0x00003FFF00003FFFL | (fourteens & 0x3FFF00003FFF0000L) >>> 2;
        return more & 0x0FFFFFFFL | (more & 0x0FFFFFFF00000000L) >>> 4;
    }
}
