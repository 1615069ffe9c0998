package io.nokv.base.spill;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.Bytes;
import io.nokv.base.memory.Reservation;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A stable sort of key-value pairs by unsigned key bytes, in bounded memory. It collects pairs in one buffer, and writes that to a temporary file as a
 * sorted run whenever it is full. Not thread-safe.
 */
public final class ExternalSorter implements AutoCloseable {
    private static final int MIN_READ_BYTES = 1 << 12;
    private static final int MAX_READ_BYTES = 1 << 17;

    /** A position in the sorted pairs. The caller owns the arrays. */
    public interface Cursor {
        /** Moves to the next pair, and returns false at the end. */
        boolean next();

        byte[] key();

        byte[] value();
    }

    @SuppressWarnings("ArrayRecordComponent") // Pairs are never compared for equality.
    private record Pair(byte[] key, byte[] value) {
        static Pair read(ByteReader in) {
            return new Pair(in.raw(in.u32()), in.rest());
        }
    }

    private final TemporarySpace scratch;
    private final int memoryBytes;
    private final @Nullable Scheduler background;
    private final Reservation mergeMemory;
    private SortBuffer buffer;
    private @Nullable SortedRuns<Pair> runs;
    /** The run that another thread is writing. That job owns {@link #runs} until it ends. */
    private @Nullable Promise<Boolean> writing;
    private int runCount;
    private long count;

    /** @param memoryBytes the size of the buffer, if the space's memory budget has that much room */
    public ExternalSorter(TemporarySpace scratch, int memoryBytes) {
        this(scratch, memoryBytes, null);
    }

    /** @param background sorts and writes each full buffer while the caller fills a second one; null to do that in the caller's thread */
    public ExternalSorter(TemporarySpace scratch, int memoryBytes, @Nullable Scheduler background) {
        this.scratch = scratch;
        this.memoryBytes = memoryBytes;
        this.background = background;
        this.buffer = new SortBuffer(scratch.memory(), memoryBytes);
        this.mergeMemory = new Reservation(scratch.memory(), SortBuffer.ALLOWANCE_BYTES);
    }

    /** Returns the number of pairs. */
    public long count() {
        return count;
    }

    /** Returns the number of buffers that were moved to the file. */
    public int runCount() {
        return runCount;
    }

    /** Returns whether a pair of this size can be added without writing a run. */
    public boolean hasRoom(int bytes) {
        return buffer.makeRoom(bytes);
    }

    public void add(byte[] key, byte[] value) {
        add(key, key.length, value, 0, value.length);
    }

    /** Adds the first {@code keyLength} bytes as a key, and the rest up to {@code length} as its value. */
    public void add(byte[] bytes, int keyLength, int length) {
        add(bytes, keyLength, bytes, keyLength, length - keyLength);
    }

    private void add(byte[] key, int keyLength, byte[] value, int valueOffset, int valueLength) {
        while (!buffer.makeRoom(keyLength + valueLength)) {
            writeRun();
        }
        buffer.add(key, keyLength, value, valueOffset, valueLength);
        count++;
    }

    /** Empties the buffer into the file. */
    public void writeRun() {
        awaitRun();
        SortedRuns<Pair> target = runs != null
                ? runs
                : new SortedRuns<>(scratch, MAX_READ_BYTES, Pair::read, (a, b) -> Arrays.compareUnsigned(a.key, b.key));
        runs = target;
        runCount++;
        SortBuffer full = buffer;
        if (background == null) {
            full.moveTo(target);
            return;
        }
        writing = background.offload("external-sort", () -> {
            try (full) {
                full.moveTo(target);
                return true;
            }
        });
        buffer = new SortBuffer(scratch.memory(), memoryBytes);
    }

    private void awaitRun() {
        Promise<Boolean> last = writing;
        writing = null;
        if (last != null) {
            last.await();
        }
    }

    /** Returns a new cursor before the first pair. No pair may be added afterwards. */
    public Cursor cursor() {
        return cursor(() -> {});
    }

    /**
     * Returns the pairs in key order.
     *
     * @param tick runs for each pair while runs are merged into fewer, and may throw to cancel the sort
     */
    public Cursor cursor(Runnable tick) {
        SortedRuns<Pair> spilled = runs;
        if (spilled == null) {
            buffer.sort();
            int[] index = {-1};
            return new PairCursor(
                    () -> ++index[0] >= buffer.count() ? null : new Pair(buffer.key(index[0]), buffer.value(index[0])));
        }
        if (buffer.count() > 0) {
            writeRun();
        }
        awaitRun();
        buffer.close();
        int readBytes = Math.clamp(memoryBytes / spilled.runCount(), MIN_READ_BYTES, MAX_READ_BYTES);
        if (!mergeMemory.tryResize((long) readBytes * spilled.runCount())) {
            readBytes = MIN_READ_BYTES;
            spilled.reduceTo(SortBuffer.ALLOWANCE_BYTES / readBytes, readBytes, tick);
        }
        return new PairCursor(spilled.merge(readBytes)::next);
    }

    @Override
    public void close() {
        try {
            awaitRun();
        } finally {
            buffer.close();
            mergeMemory.close();
            if (runs != null) {
                runs.close();
            }
        }
    }

    private static final class PairCursor implements Cursor {
        private final Supplier<@Nullable Pair> source;
        private Pair current = new Pair(Bytes.EMPTY, Bytes.EMPTY);

        PairCursor(Supplier<@Nullable Pair> source) {
            this.source = source;
        }

        @Override
        public boolean next() {
            Pair next = source.get();
            current = next == null ? current : next;
            return next != null;
        }

        @Override
        public byte[] key() {
            return current.key;
        }

        @Override
        public byte[] value() {
            return current.value;
        }
    }
}
