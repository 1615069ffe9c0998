package io.nokv.content;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Extent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The writes at any offsets of a file since its last commit, in memory. {@link #seal} them, commit the extents as a {@code ContentChange.Write}, call
 * {@link #committed}, and close this. Only reads may run concurrently.
 */
public final class PendingWrites implements AutoCloseable {
    /** The size up to which writes need no reservation. */
    private static final int SMALL_BYTES = 1 << 20;
    /** The memory of a write apart from its bytes. */
    private static final int OVERHEAD_BYTES = 112;
    /** The limit on ranges that do not touch. Each becomes an extent. */
    private static final int MAX_RUNS = Content.MAX_EXTENTS / 2;

    /** The bytes from {@code offset} of the file, which are a range of an array. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Run(long offset, byte[] bytes, int start, int length) {
        long end() {
            return offset + length;
        }

        Run clip(long from, long to) {
            long first = Math.max(offset, from);
            return new Run(first, bytes, start + (int) (first - offset), (int) (Math.min(end(), to) - first));
        }
    }

    private final MountContents contents;
    private final long inode;
    private final MemoryAccount memory = MemoryAccount.forWrites();
    /** The bytes for which {@link #memory} has no reservation. */
    private final MemoryAccount unreserved = MemoryAccount.forSmallWrites();
    /** Disjoint runs by offset. */
    private final NavigableMap<Long, Run> runs = new TreeMap<>();
    private long bytesHeld;
    /** An upper bound on the number of extents, apart from those that the ends of blobs add. */
    private int separateRuns;
    private boolean isOutOfMemory;
    private @Nullable BlobWriter writer;
    private @Nullable List<Extent> sealed;

    PendingWrites(MountContents contents, long inode) {
        this.contents = contents;
        this.inode = inode;
    }

    /** Returns the offset after the last byte written, or 0. */
    public long end() {
        return runs.isEmpty() ? 0 : runs.lastEntry().getValue().end();
    }

    /** Returns whether the caller must commit these writes before it adds another. */
    public boolean isFull() {
        return isOutOfMemory || bytesHeld >= contents.options().blobBytes() || separateRuns >= MAX_RUNS;
    }

    /** Returns whether the writes of all files in the process use too much memory. The caller must then commit some before it adds another. */
    public static boolean exceedMemory() {
        return MemoryAccount.smallWritesExceedLimit();
    }

    /** Copies the remaining bytes of the buffer to an offset of the file. */
    public void write(ByteBuffer bytes, long offset) {
        int length = bytes.remaining();
        if (offset < 0 || offset > Long.MAX_VALUE - length) {
            throw new IllegalArgumentException("cannot write " + length + " bytes at offset " + offset);
        }
        if (length == 0) {
            return;
        }
        Run added = new Run(offset, new byte[length], 0, length);
        bytes.get(added.bytes);
        separateRuns += offset > 0 && overlapping(offset - 1, offset).stream().anyMatch(run -> run.end() >= offset)
                ? 0
                : 1;
        for (Run old : List.copyOf(overlapping(offset, added.end()))) {
            if (old.end() > offset) {
                runs.remove(old.offset);
                if (old.offset < offset) {
                    put(old.clip(0, offset));
                }
                if (old.end() > added.end()) {
                    put(old.clip(added.end(), Long.MAX_VALUE));
                }
            }
        }
        put(added);
        sealed = null;
        bytesHeld += Math.max(length, OVERHEAD_BYTES);
        isOutOfMemory |= bytesHeld > SMALL_BYTES && !memory.tryReserve(Math.max(length, OVERHEAD_BYTES));
        if (bytesHeld <= SMALL_BYTES || isOutOfMemory) {
            unreserved.charge(Math.max(length, OVERHEAD_BYTES));
        }
    }

    private void put(Run run) {
        runs.put(run.offset, run);
    }

    /** Returns the runs that start before {@code to}, from the last one that starts at or before {@code from}. */
    private Collection<Run> overlapping(long from, long to) {
        Map.Entry<Long, Run> first = runs.floorEntry(from);
        return runs.subMap(first == null ? from : first.getKey(), to).values();
    }

    /** Copies the pending bytes over {@code bytes}, which holds the file from {@code offset}. */
    public void overlay(byte[] bytes, long offset) {
        long end = offset + bytes.length;
        for (Run whole : overlapping(offset, end)) {
            if (whole.end() > offset) {
                Run run = whole.clip(offset, end);
                System.arraycopy(run.bytes, run.start, bytes, (int) (run.offset - offset), run.length);
            }
        }
    }

    /** Makes the bytes durable in the order of the file, and returns their extents. It can be repeated, also after a failure or further writes. */
    public List<Extent> seal() throws IOException {
        if (sealed == null) {
            abortUploads();
            BlobWriter attempt = new BlobWriter(contents, inode);
            writer = attempt;
            for (Run run : runs.values()) {
                attempt.write(run.offset, run.bytes, run.start, run.length);
            }
            sealed = attempt.flush();
        }
        return sealed;
    }

    /** Makes the next {@link #seal} upload the bytes again, because a commit has found that their leases have ended. */
    public void unseal() {
        sealed = null;
    }

    /** Records that the file refers to the extents of the last seal. */
    public void committed() {
        if (writer != null) {
            writer.committed();
        }
    }

    private void abortUploads() {
        if (writer != null) {
            writer.close();
            writer = null;
        }
    }

    /** Discards the writes, unless the file refers to them. */
    @Override
    public void close() {
        abortUploads();
        runs.clear();
        sealed = null;
        memory.releaseAll();
        unreserved.releaseAll();
    }
}
