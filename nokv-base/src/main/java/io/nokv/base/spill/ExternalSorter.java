package io.nokv.load.tree;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.Bytes;
import io.nokv.base.spill.OffsetSort;
import io.nokv.base.spill.SortedRuns;
import io.nokv.base.spill.TemporarySpace;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A stable sort of key-value pairs by unsigned key bytes, in bounded memory. Pairs are collected in one reused buffer, which is written as a
 * sorted run whenever it is full. All runs are merged in one pass.
 */
public final class ExternalSorter implements AutoCloseable {
    /** The lengths of key and value, which precede each pair. */
    private static final int HEADER_BYTES = 8;
    private static final int MIN_READ_BYTES = 1 << 12;
    private static final int MAX_READ_BYTES = 1 << 17;

    /** A position in the sorted pairs. */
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
    private ByteBuffer pairs = ByteBuffer.allocate(MIN_READ_BYTES);
    private int[] offsets = new int[256];
    private int count;
    private @Nullable SortedRuns<Pair> runs;

    public ExternalSorter(TemporarySpace scratch, int memoryBytes) {
        this.scratch = scratch;
        this.memoryBytes = memoryBytes;
    }

    /** Adds the first {@code keyLength} bytes as a key, and the rest up to {@code length} as its value. */
    public void add(byte[] bytes, int keyLength, int length) {
        int needed = HEADER_BYTES + length;
        if (count == OffsetSort.MAX_COUNT || (count > 0 && pairs.position() + needed > memoryBytes)) {
            spill();
        }
        if (pairs.remaining() < needed) {
            int capacity = Math.max(pairs.position() + needed, Math.min(memoryBytes, 4 * pairs.capacity()));
            pairs = ByteBuffer.allocate(capacity).put(pairs.flip());
        }
        if (count == offsets.length) {
            offsets = Arrays.copyOf(offsets, 2 * count);
        }
        offsets[count++] = pairs.position();
        pairs.putInt(keyLength).putInt(length - keyLength).put(bytes, 0, length);
    }

    /** Returns a new cursor before the first pair. No pair may be added afterwards. */
    public Cursor cursor() {
        SortedRuns<Pair> spilled = runs;
        if (spilled == null) {
            sortBuffer();
            int[] index = {0};
            return new PairCursor(() -> index[0] == count ? null : buffered(offsets[index[0]++]));
        }
        if (count > 0) {
            spill();
        }
        releaseBuffers();
        int readBytes = Math.clamp(memoryBytes / spilled.runCount(), MIN_READ_BYTES, MAX_READ_BYTES);
        return new PairCursor(spilled.merge(readBytes)::next);
    }

    private Pair buffered(int offset) {
        ByteReader in = new ByteReader(pairs.array(), offset + HEADER_BYTES, pairs.position() - offset - HEADER_BYTES);
        return new Pair(in.raw(pairs.getInt(offset)), in.raw(pairs.getInt(offset + Integer.BYTES)));
    }

    private void releaseBuffers() {
        pairs = ByteBuffer.allocate(0);
        offsets = new int[0];
    }

    private void sortBuffer() {
        OffsetSort.sort(pairs.array(), HEADER_BYTES, offsets, count);
    }

    private void spill() {
        sortBuffer();
        if (runs == null) {
            runs = new SortedRuns<>(scratch, MAX_READ_BYTES, Pair::read,
                    (a, b) -> Arrays.compareUnsigned(a.key, b.key));
        }
        for (int i = 0; i < count; i++) {
            int offset = offsets[i];
            int keyLength = pairs.getInt(offset);
            int start = offset + Integer.BYTES;
            int length = Integer.BYTES + keyLength + pairs.getInt(start);
            // A run stores the length of each record, so the record needs only that of its key.
            runs.append(pairs.putInt(start, keyLength).array(), start, length);
        }
        runs.endRun();
        pairs.clear();
        count = 0;
    }

    @Override
    public void close() {
        releaseBuffers();
        if (runs != null) {
            runs.close();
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
