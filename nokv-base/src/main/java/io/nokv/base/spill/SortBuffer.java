package io.nokv.base.spill;

import io.nokv.base.memory.MemoryPool;
import io.nokv.base.memory.Reservation;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The key-value pairs of one run of an {@link ExternalSorter}, in one array that grows while the memory budget has room. Not thread-safe. */
final class SortBuffer implements AutoCloseable {
    /** The lengths of key and value, which precede each pair. */
    private static final int HEADER_BYTES = 8;
    /** This much needs no reservation, so that a sort progresses even if the budget is used up. */
    static final int ALLOWANCE_BYTES = 256 << 10;
    /** The offsets and the sort's own arrays take at most about as much memory as the pairs. */
    private static final int HEAP_BYTES_PER_BYTE = 2;

    private final Reservation memory;
    private final int maxBytes;
    private ByteBuffer pairs = ByteBuffer.allocate(1 << 12);
    private int[] offsets = new int[256];
    private int count;

    SortBuffer(MemoryPool pool, int maxBytes) {
        this.memory = new Reservation(pool, ALLOWANCE_BYTES);
        this.maxBytes = maxBytes;
    }

    int count() {
        return count;
    }

    /** Makes room for a pair of this size. Returns false if the buffer cannot grow; an empty one always can. */
    boolean makeRoom(int bytes) {
        int needed = pairs.position() + HEADER_BYTES + bytes;
        if (needed > pairs.capacity()) {
            int capacity = Math.max(needed, Math.min(maxBytes, 2 * pairs.capacity()));
            long heapBytes = (long) HEAP_BYTES_PER_BYTE * capacity;
            if (count == 0) {
                memory.overdraw(heapBytes);
            } else if (capacity > maxBytes || (heapBytes > ALLOWANCE_BYTES && memory.pool().isUnderPressure())
                    || !memory.tryResize(heapBytes)) {
                return false;
            }
            pairs = ByteBuffer.allocate(capacity).put(pairs.flip());
        }
        return count < OffsetSort.MAX_COUNT;
    }

    void add(byte[] key, int keyLength, byte[] value, int valueOffset, int valueLength) {
        if (count == offsets.length) {
            offsets = Arrays.copyOf(offsets, 2 * count);
        }
        offsets[count++] = pairs.position();
        pairs.putInt(keyLength).putInt(valueLength).put(key, 0, keyLength).put(value, valueOffset, valueLength);
    }

    void sort() {
        OffsetSort.sort(pairs.array(), HEADER_BYTES, offsets, count);
    }

    byte[] key(int index) {
        int start = offsets[index] + HEADER_BYTES;
        return Arrays.copyOfRange(pairs.array(), start, start + pairs.getInt(offsets[index]));
    }

    byte[] value(int index) {
        int start = offsets[index] + HEADER_BYTES + pairs.getInt(offsets[index]);
        return Arrays.copyOfRange(pairs.array(), start, start + pairs.getInt(offsets[index] + Integer.BYTES));
    }

    /** Moves the pairs to a sorted run. Each record is the length of the key, the key and the value. */
    void moveTo(SortedRuns<?> runs) {
        sort();
        for (int i = 0; i < count; i++) {
            int keyLength = pairs.getInt(offsets[i]);
            int start = offsets[i] + Integer.BYTES;
            int length = Integer.BYTES + keyLength + pairs.getInt(start);
            runs.append(pairs.putInt(start, keyLength).array(), start, length);
        }
        runs.endRun();
        pairs.clear();
        count = 0;
    }

    @Override
    public void close() {
        pairs = ByteBuffer.allocate(0);
        offsets = new int[1];
        count = 0;
        memory.close();
    }
}
