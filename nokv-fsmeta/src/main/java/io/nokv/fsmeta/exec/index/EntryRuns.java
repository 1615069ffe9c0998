package io.nokv.fsmeta.exec.index;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.Bytes;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.base.spill.SortedRuns;
import io.nokv.base.spill.TemporarySpace;
import java.util.Iterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The external sort of the entries of one pass. Another thread sorts each full buffer and writes it to a temporary file, while the caller fills the
 * next one. Not thread-safe.
 */
final class EntryRuns implements AutoCloseable {
    /** With less free disk space, the pass ends instead of writing another run. */
    private static final long MIN_FREE_BYTES = 4L << 30;
    private static final int IO_BYTES = 32 << 10;

    private final Ports ports;
    private final int bufferBytes;
    private final int maxRuns;
    private SortedEntries buffer;
    private @Nullable SortedRuns<byte[]> runs;
    /** The run that is being written. Its job owns {@link #runs} until it ends. */
    private @Nullable Promise<Boolean> writing;
    private int runCount;

    /** @param maxRuns 1 keeps the entries in memory */
    EntryRuns(Ports ports, int bufferBytes, int maxRuns) {
        this.ports = ports;
        this.bufferBytes = bufferBytes;
        this.maxRuns = maxRuns;
        this.buffer = newBuffer();
    }

    private SortedEntries newBuffer() {
        return new SortedEntries(ports.memory().operators(), bufferBytes);
    }

    /** Makes room for another entry. Returns false if the pass is full. */
    boolean makeRoom() {
        if (buffer.makeRoom()) {
            return true;
        }
        // The next buffer becomes a run too.
        if (runCount + 2 > maxRuns || !hasDiskSpace()) {
            return false;
        }
        spill();
        return true;
    }

    private boolean hasDiskSpace() {
        long free = ports.vfs().freeTemporaryBytes();
        // The files of an in-memory database are on the heap. Its file system reports unlimited space.
        return free >= MIN_FREE_BYTES && free < Long.MAX_VALUE / 2;
    }

    void add(byte[] key) {
        buffer.add(key);
    }

    private void spill() {
        awaitRun();
        if (runs == null) {
            runs = new SortedRuns<>(TemporarySpace.of(ports, ports.memory().operators(), 0), IO_BYTES, ByteReader::rest,
                    Bytes.ORDER);
        }
        SortedRuns<byte[]> target = runs;
        SortedEntries full = buffer;
        SortedEntries next = newBuffer();
        writing = ports.scheduler().offload("index-sort", () -> {
            try (full) {
                full.sort();
                full.writeRun(target);
                return true;
            }
        });
        buffer = next;
        runCount++;
    }

    private void awaitRun() {
        Promise<Boolean> last = writing;
        writing = null;
        if (last != null) {
            last.await();
        }
    }

    /** Returns the unsorted entries, or null if some are in the file. */
    @Nullable
    SortedEntries inMemory() {
        return runs == null ? buffer : null;
    }

    /** Returns all entries in key order. None may be added afterwards. */
    Iterator<byte[]> sorted() {
        SortedRuns<byte[]> spilled = runs;
        if (spilled == null) {
            buffer.sort();
            return buffer.iterator();
        }
        spill();
        awaitRun();
        SortedRuns<byte[]>.Merge merge = spilled.merge(IO_BYTES);
        return new Iterator<>() {
            private byte @Nullable [] next = merge.next();

            @Override
            public boolean hasNext() {
                return next != null;
            }

            @Override
            public byte[] next() {
                byte[] key = Objects.requireNonNull(next);
                next = merge.next();
                return key;
            }
        };
    }

    /** Returns the next keys, until they have {@code maxBytes}. */
    static Iterator<byte[]> limit(Iterator<byte[]> keys, int maxBytes) {
        return new Iterator<>() {
            private int bytes;

            @Override
            public boolean hasNext() {
                return bytes < maxBytes && keys.hasNext();
            }

            @Override
            public byte[] next() {
                byte[] key = keys.next();
                bytes += key.length;
                return key;
            }
        };
    }

    @Override
    public void close() {
        try {
            awaitRun();
        } finally {
            buffer.close();
            if (runs != null) {
                runs.close();
            }
        }
    }
}
