package io.nokv.load.list;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.load.input.TempDirectory;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * A stable sort of key-value pairs by unsigned key bytes, in bounded memory. Pairs are collected in one reused buffer, which is written as a
 * sorted run whenever it is full. All runs share one temporary file and are merged in one pass.
 */
final class ExternalSorter implements AutoCloseable {
    /** The lengths of key and value, which precede each pair. */
    private static final int HEADER_BYTES = 8;
    private static final int MIN_READ_BYTES = 1 << 12;
    private static final int MAX_READ_BYTES = 1 << 17;

    /** A position in the sorted pairs. */
    interface Cursor {
        /** Moves to the next pair, and returns false at the end. */
        boolean next();

        byte[] key();

        byte[] value();
    }

    private final TempDirectory scratch;
    private final int memoryBytes;
    private final List<Long> runEnds = new ArrayList<>();
    private ByteBuffer pairs = ByteBuffer.allocate(MIN_READ_BYTES);
    private int[] offsets = new int[256];
    private int count;
    private @Nullable FileChannel file;

    ExternalSorter(TempDirectory scratch, int memoryBytes) {
        this.scratch = scratch;
        this.memoryBytes = memoryBytes;
    }

    /** Adds the first {@code keyLength} bytes as a key, and the rest up to {@code length} as its value. */
    void add(byte[] bytes, int keyLength, int length) {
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
    Cursor cursor() {
        if (file == null) {
            sortBuffer();
            return new BufferCursor();
        }
        if (count > 0) {
            spill();
        }
        releaseBuffers();
        return new MergeCursor();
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
        try {
            if (file == null) {
                file = scratch.create();
            }
            scratch.checkSize(file.position() + pairs.position());
            OutputStream out = new BufferedOutputStream(Channels.newOutputStream(file), MAX_READ_BYTES);
            for (int i = 0; i < count; i++) {
                int offset = offsets[i];
                out.write(pairs.array(), offset, HEADER_BYTES + pairs.getInt(offset) + pairs.getInt(offset + 4));
            }
            out.flush();
            runEnds.add(file.position());
        } catch (IOException e) {
            throw failure(e);
        }
        pairs.clear();
        count = 0;
    }

    private NokvException failure(IOException cause) {
        return new NokvException(FailureCode.IO_ERROR,
                "cannot sort the list of paths using the temporary directory " + scratch.directory()
                        + ": " + cause,
                cause);
    }

    @Override
    public void close() {
        releaseBuffers();
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private abstract static class PairCursor implements Cursor {
        byte[] key = new byte[0];
        byte[] value = key;

        @Override
        public byte[] key() {
            return key;
        }

        @Override
        public byte[] value() {
            return value;
        }

        /** Copies the pair at {@code offset}, and returns the offset after it. */
        int read(ByteBuffer buffer, int offset) {
            key = new byte[buffer.getInt(offset)];
            value = new byte[buffer.getInt(offset + 4)];
            buffer.get(offset + HEADER_BYTES, key).get(offset + HEADER_BYTES + key.length, value);
            return offset + HEADER_BYTES + key.length + value.length;
        }
    }

    private final class BufferCursor extends PairCursor {
        private int index;

        @Override
        public boolean next() {
            return index < count && read(pairs, offsets[index++]) > 0;
        }
    }

    private final class RunCursor extends PairCursor {
        private final long end;
        private long position;
        private ByteBuffer buffer;

        RunCursor(long start, long end) {
            this.position = start;
            this.end = end;
            this.buffer = ByteBuffer.allocate(Math.clamp(memoryBytes / runEnds.size(), MIN_READ_BYTES, MAX_READ_BYTES))
                    .flip();
        }

        @Override
        public boolean next() {
            if (position == end && !buffer.hasRemaining()) {
                return false;
            }
            require(HEADER_BYTES);
            require(HEADER_BYTES + buffer.getInt(buffer.position()) + buffer.getInt(buffer.position() + 4));
            buffer.position(read(buffer, buffer.position()));
            return true;
        }

        private void require(int bytes) {
            if (buffer.remaining() >= bytes) {
                return;
            }
            buffer = bytes > buffer.capacity() ? ByteBuffer.allocate(bytes).put(buffer) : buffer.compact();
            buffer.limit((int) Math.min(buffer.capacity(), buffer.position() + end - position));
            try {
                while (buffer.hasRemaining()) {
                    int read = Objects.requireNonNull(file).read(buffer, position);
                    if (read < 0) {
                        throw new EOFException();
                    }
                    position += read;
                }
            } catch (IOException e) {
                throw failure(e);
            }
            buffer.flip();
        }
    }

    private final class MergeCursor extends PairCursor {
        /** Equal keys are ordered by run, which keeps the order in which they were added. */
        private final Comparator<RunCursor> order = (a, b) -> {
            int byKey = Arrays.compareUnsigned(a.key, b.key);
            return byKey != 0 ? byKey : Long.compare(a.end, b.end);
        };
        private final PriorityQueue<RunCursor> runs = new PriorityQueue<>(order);
        /** The run of the current pair. It stays out of the queue while it has the smallest keys, as it does in a list that is partly sorted. */
        private @Nullable RunCursor current;

        MergeCursor() {
            long start = 0;
            for (long end : runEnds) {
                advance(new RunCursor(start, end));
                start = end;
            }
        }

        private void advance(RunCursor run) {
            if (run.next()) {
                runs.add(run);
            }
        }

        @Override
        public boolean next() {
            RunCursor run = current;
            if (run == null || !run.next()) {
                run = runs.poll();
            } else if (!runs.isEmpty() && order.compare(run, runs.element()) > 0) {
                runs.add(run);
                run = runs.poll();
            }
            current = run;
            if (run == null) {
                return false;
            }
            key = run.key;
            value = run.value;
            return true;
        }
    }
}
