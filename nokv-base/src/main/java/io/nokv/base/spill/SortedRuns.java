package io.nokv.base.spill;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.vfs.VfsFile;
import io.nokv.base.vfs.VfsIo;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The runs of an external sort, and their merge. The caller sorts each run in memory and appends its encoded records. The merge is stable: equal
 * records keep the order in which they were appended. All runs share one temporary file, which is created only when they outgrow the write buffer.
 * After a failure the runs can only be closed. Not thread-safe.
 */
public final class SortedRuns<T> implements AutoCloseable {
    private final TemporarySpace space;
    private final int writeBytes;
    private final Function<ByteReader, T> decoder;
    private final Comparator<T> order;
    private Records records;

    /**
     * @param writeBytes the size of the write buffer
     * @param decoder reads one whole record; its result must not refer to the reader's array
     */
    public SortedRuns(TemporarySpace space, int writeBytes, Function<ByteReader, T> decoder, Comparator<T> order) {
        this.space = space;
        this.writeBytes = writeBytes;
        this.decoder = decoder;
        this.order = order;
        this.records = new Records(space, writeBytes);
    }

    /** Appends a record to the current run. It must not sort before the previous one. */
    public void append(byte[] bytes, int offset, int length) {
        records.append(bytes, offset, length);
    }

    public void endRun() {
        records.endRun();
    }

    public int runCount() {
        return records.runEnds.size();
    }

    /**
     * Merges groups of runs into longer runs until at most {@code width} are left.
     *
     * @param readBytes the size of each run's read buffer, which grows for a larger record
     * @param tick runs for each record, and may throw to cancel the sort
     */
    public void reduceTo(int width, int readBytes, Runnable tick) {
        while (runCount() > width) {
            try (Records shorter = records) {
                records = new Records(space, writeBytes);
                for (int first = 0; first < shorter.runEnds.size(); first += width) {
                    Merge merge = new Merge(shorter, first, Math.min(shorter.runEnds.size(), first + width), readBytes);
                    for (Run run = merge.advance(); run != null; run = merge.advance()) {
                        tick.run();
                        records.append(run.buffer.array(), run.buffer.position() - run.length, run.length);
                    }
                    records.endRun();
                }
            }
        }
    }

    /** Returns a new cursor over the records of all runs. No record may be appended afterwards. */
    public Merge merge(int readBytes) {
        return new Merge(records, 0, runCount(), readBytes);
    }

    @Override
    public void close() {
        records.close();
    }

    /** A cursor over merged runs. It keeps one record of each run, both encoded and decoded. */
    public final class Merge {
        private final PriorityQueue<Run> waiting = new PriorityQueue<>();
        /** The run of the current record. It stays out of the queue while it has the smallest records, as it does in partly sorted input. */
        private @Nullable Run current;

        private Merge(Records from, int firstRun, int endRun, int readBytes) {
            for (int i = firstRun; i < endRun; i++) {
                Run run = new Run(from, i == 0 ? 0 : from.runEnds.get(i - 1), from.runEnds.get(i), readBytes);
                if (run.advance()) {
                    waiting.add(run);
                }
            }
        }

        /** Returns the next record, or null at the end. */
        public @Nullable T next() {
            Run run = advance();
            return run == null ? null : run.head;
        }

        private @Nullable Run advance() {
            Run run = current;
            if (run == null || !run.advance()) {
                run = waiting.poll();
            } else if (!waiting.isEmpty() && run.compareTo(waiting.element()) > 0) {
                waiting.add(run);
                run = waiting.poll();
            }
            current = run;
            return run;
        }
    }

    private final class Run implements Comparable<Run> {
        private final Records from;
        private final long end;
        private final int readBytes;
        private long position;
        private ByteBuffer buffer = ByteBuffer.allocate(0);
        /** The current record. Its {@link #length} bytes end at the position of the buffer. */
        private @Nullable T head;
        private int length;

        Run(Records from, long start, long end, int readBytes) {
            this.from = from;
            this.position = start;
            this.end = end;
            this.readBytes = (int) Math.min(readBytes, end - start);
        }

        boolean advance() {
            head = null;
            if (position == end && !buffer.hasRemaining()) {
                return false;
            }
            require(Integer.BYTES);
            length = buffer.getInt();
            require(length);
            head = decoder.apply(new ByteReader(buffer.array(), buffer.position(), length));
            buffer.position(buffer.position() + length);
            return true;
        }

        private void require(int bytes) {
            if (buffer.remaining() < bytes) {
                int capacity = Math.max(bytes, readBytes);
                buffer = capacity == buffer.capacity() ? buffer.compact() : ByteBuffer.allocate(capacity).put(buffer);
                int count = (int) Math.min(buffer.remaining(), end - position);
                from.read(position, buffer.limit(buffer.position() + count));
                position += count;
                buffer.flip();
            }
        }

        @Override
        public int compareTo(Run other) {
            int byRecord = order.compare(head, other.head);
            return byRecord != 0 ? byRecord : Long.compare(end, other.end);
        }
    }

    /** A sequence of records, each preceded by its length. The bytes after those of the file are in the write buffer. */
    private static final class Records implements AutoCloseable {
        private final TemporarySpace space;
        private final ByteBuffer tail;
        private final List<Long> runEnds = new ArrayList<>();
        private @Nullable VfsFile file;
        private long fileBytes;

        Records(TemporarySpace space, int writeBytes) {
            this.space = space;
            this.tail = ByteBuffer.allocate(writeBytes);
        }

        void append(byte[] bytes, int offset, int length) {
            if (tail.remaining() < Integer.BYTES + (long) length) {
                flush();
            }
            tail.putInt(length);
            if (tail.remaining() >= length) {
                tail.put(bytes, offset, length);
            } else {
                flush();
                write(ByteBuffer.wrap(bytes, offset, length));
            }
        }

        void endRun() {
            runEnds.add(fileBytes + tail.position());
        }

        private void flush() {
            write(tail.flip());
            tail.clear();
        }

        private void write(ByteBuffer bytes) {
            file = file == null ? space.create() : file;
            long offset = fileBytes;
            fileBytes += bytes.remaining();
            VfsIo.writeFully(file, offset, bytes);
        }

        void read(long position, ByteBuffer into) {
            int stored = Math.clamp(fileBytes - position, 0, into.remaining());
            if (stored > 0) {
                VfsIo.readFully(Objects.requireNonNull(file), position, into.slice(into.position(), stored));
                into.position(into.position() + stored);
            }
            into.put(tail.array(), (int) Math.max(0, position - fileBytes), into.remaining());
        }

        @Override
        public void close() {
            VfsFile open = file;
            file = null;
            if (open != null) {
                open.close();
            }
        }
    }
}
