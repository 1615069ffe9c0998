package io.nokv.fsmeta.exec.index;

import io.nokv.base.memory.MemoryPool;
import io.nokv.base.memory.Reservation;
import io.nokv.base.spill.OffsetSort;
import io.nokv.base.spill.SortedRuns;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;

/** The keys of index entries in one buffer, which grows while the memory budget has room. Not thread-safe. */
final class SortedEntries implements AutoCloseable {
    /** This much needs no reservation, so that a build progresses even if the budget is used up. */
    private static final int ALLOWANCE_BYTES = 256 << 10;
    /** The offsets and the sort's own arrays take at most about as much memory as the keys. */
    private static final int HEAP_BYTES_PER_BYTE = 2;
    /** More than the longest entry, which has a name and an extension. */
    private static final int MAX_ENTRY_BYTES = 4 << 10;

    private final Reservation memory;
    private final int maxBytes;
    private ByteBuffer keys = ByteBuffer.allocate(ALLOWANCE_BYTES / HEAP_BYTES_PER_BYTE);
    private int[] offsets = new int[256];
    private int count;

    SortedEntries(MemoryPool pool, int maxBytes) {
        this.memory = new Reservation(pool, ALLOWANCE_BYTES);
        this.maxBytes = maxBytes;
    }

    /** Makes room for another entry. Returns false if the buffer cannot grow. */
    boolean makeRoom() {
        if (keys.remaining() < MAX_ENTRY_BYTES) {
            int capacity = 2 * keys.capacity();
            if (capacity > maxBytes || memory.pool().isUnderPressure()
                    || !memory.tryResize((long) HEAP_BYTES_PER_BYTE * capacity)) {
                return false;
            }
            keys = ByteBuffer.allocate(capacity).put(keys.flip());
        }
        return count < OffsetSort.MAX_COUNT;
    }

    void add(byte[] key) {
        if (count == offsets.length) {
            offsets = Arrays.copyOf(offsets, 2 * count);
        }
        offsets[count++] = keys.position();
        keys.putInt(key.length).put(key);
    }

    int count() {
        return count;
    }

    void sort() {
        OffsetSort.sort(keys.array(), Integer.BYTES, offsets, count);
    }

    /** Returns the keys, which must have been sorted. */
    Iterator<byte[]> iterator() {
        return IntStream.range(0, count).mapToObj(this::key).iterator();
    }

    /** Appends the keys, which must have been sorted, as one run. */
    void writeRun(SortedRuns<byte[]> runs) {
        for (int i = 0; i < count; i++) {
            runs.append(keys.array(), offsets[i] + Integer.BYTES, keys.getInt(offsets[i]));
        }
        runs.endRun();
    }

    private byte[] key(int index) {
        int start = offsets[index] + Integer.BYTES;
        return Arrays.copyOfRange(keys.array(), start, start + keys.getInt(offsets[index]));
    }

    /** Returns at most {@code maxCount} keys from a position on, and stops once they have {@code maxBatchBytes}. */
    List<byte[]> batch(int from, int maxCount, int maxBatchBytes) {
        List<byte[]> batch = new ArrayList<>();
        for (int i = from, bytes = 0; i < count && batch.size() < maxCount && bytes < maxBatchBytes; i++) {
            batch.add(key(i));
            bytes += batch.getLast().length;
        }
        return batch;
    }

    @Override
    public void close() {
        memory.close();
    }
}
