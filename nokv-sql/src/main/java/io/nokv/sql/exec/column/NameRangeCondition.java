package io.nokv.sql.exec.column;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.FileName;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A condition that a name is in a range. The first eight bytes decide it for most names. */
final class NameRangeCondition implements BlockConditions.Condition {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final byte[] from;
    private final byte @Nullable [] to;
    private final long fromPrefix;
    /** The distance from {@link #fromPrefix} to the prefix of the end, unsigned. */
    private final long prefixSpan;

    /**
     * @param from inclusive; null for no bound
     * @param to exclusive; null for no bound
     */
    NameRangeCondition(@Nullable FileName from, @Nullable FileName to) {
        this.from = from == null ? new byte[0] : from.bytes();
        this.to = to == null ? null : to.bytes();
        this.fromPrefix = (long) LONGS.get(Arrays.copyOf(this.from, Long.BYTES), 0);
        this.prefixSpan = (this.to == null ? -1 : (long) LONGS.get(Arrays.copyOf(this.to, Long.BYTES), 0)) - fromPrefix;
    }

    @Override
    public boolean holds(EntryBlock block, int i) {
        byte[] names = block.names();
        int start = block.nameFrom(i);
        int end = block.nameTo(i);
        if (start + Long.BYTES <= names.length) {
            int unused = Byte.SIZE * Math.max(0, Long.BYTES - (end - start));
            long prefix = (long) LONGS.get(names, start) & (-1L << unused);
            if (Long.compareUnsigned(prefix - fromPrefix, prefixSpan) > 0) {
                return false;
            }
        }
        return Arrays.compareUnsigned(names, start, end, from, 0, from.length) >= 0
                && (to == null || Arrays.compareUnsigned(names, start, end, to, 0, to.length) < 0);
    }

    @Override
    public int select(EntryBlock block, int[] places, int count) {
        // The inherited loop is shared by all conditions, so the compiler could not inline the test into it.
        int left = 0;
        for (int k = 0; k < count; k++) {
            if (holds(block, places[k])) {
                places[left++] = places[k];
            }
        }
        return left;
    }
}
