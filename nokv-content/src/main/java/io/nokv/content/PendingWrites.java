package io.nokv.content;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Extent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The writes at any offsets of a file since its last commit, in memory. {@link #seal} them, commit the extents as a {@code ContentChange.Write}, call
 * {@link #committed}, and close this. Long sequences of writes are uploaded while further writes arrive. Only reads may run concurrently.
 */
public final class PendingWrites implements AutoCloseable {
    /** The size up to which writes need no reservation. */
    private static final int SMALL_BYTES = 1 << 20;
    /** The memory of a write apart from its bytes. */
    private static final int OVERHEAD_BYTES = 112;
    /** The limit on ranges that do not touch. Each becomes an extent. */
    private static final int MAX_RUNS = Content.MAX_EXTENTS / 2;
    /** The number of {@link SequentialBlob}s that fill a commit. */
    private static final int BLOBS_PER_COMMIT = 4;

    /** The bytes from {@code offset} of the file, which are a range of an array. That array belongs to {@code blob}, if there is one. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Run(long offset, byte[] bytes, int start, int length, @Nullable SequentialBlob blob) {
        long end() {
            return offset + length;
        }

        Run clip(long from, long to) {
            long first = Math.max(offset, from);
            return new Run(first, bytes, start + (int) (first - offset), (int) (Math.min(end(), to) - first), blob);
        }
    }

    private final MountContents contents;
    private final long inode;
    private final MemoryAccount memory = MemoryAccount.forWrites();
    /** Disjoint runs by offset. */
    private final NavigableMap<Long, Run> runs = new TreeMap<>();
    private final List<SequentialBlob> blobs = new ArrayList<>();
    /** The blobs to which the last seal refers. */
    private final Set<SequentialBlob> sealedBlobs = new HashSet<>();
    /** The range of the latest consecutive writes that are in no {@link SequentialBlob}. */
    private long sequenceFrom;
    private long sequenceTo;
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
        return MemoryBudget.usedBytes() > MemoryBudget.limitBytes();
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
        // A write within an uploaded blob splits its extent.
        separateRuns += !blobs.isEmpty() && offset < end() && offset != sequenceTo ? 2 : 0;
        separateRuns += offset > 0 && overlapping(offset - 1, offset).stream().anyMatch(run -> run.end() >= offset)
                ? 0
                : 1;
        sealed = null;
        bytesHeld += Math.max(length, OVERHEAD_BYTES);
        while (bytes.hasRemaining()) {
            long at = offset + length - bytes.remaining();
            SequentialBlob blob = blobAt(at, bytes.remaining());
            if (blob == null) {
                writeSeparately(bytes, at);
            } else {
                int count = Math.min(bytes.remaining(), blob.room());
                bytes.get(blob.bytes(), blob.filled(), count);
                extend(blob, count);
            }
        }
    }

    /** Returns the blob that a write continues or begins. Returns null if the write is in no long sequence, or memory is short. */
    private @Nullable SequentialBlob blobAt(long offset, int length) {
        SequentialBlob last = blobs.isEmpty() ? null : blobs.get(blobs.size() - 1);
        if (last != null && last.room() > 0) {
            return last.end() == offset ? last : null;
        }
        int capacity = contents.options().blobBytes() / BLOBS_PER_COMMIT;
        boolean followsBlob = last != null && last.end() == offset;
        long earlier = offset == sequenceTo && !followsBlob ? sequenceTo - sequenceFrom : 0;
        if ((!followsBlob && earlier + length <= capacity / 4) || earlier >= capacity || !memory.tryReserve(capacity)) {
            return null;
        }
        SequentialBlob blob = new SequentialBlob(contents, inode, offset - earlier, capacity);
        blobs.add(blob);
        if (earlier > 0) {
            overlay(ByteBuffer.wrap(blob.bytes(), 0, (int) earlier), offset - earlier);
            extend(blob, (int) earlier);
        }
        sequenceFrom = sequenceTo;
        return blob;
    }

    /** Adds the bytes that have been copied to the end of a blob. */
    private void extend(SequentialBlob blob, int count) {
        Map.Entry<Long, Run> before = runs.lowerEntry(blob.end());
        int joined = before != null && blob.equals(before.getValue().blob) && before.getValue().end() == blob.end()
                ? before.getValue().length
                : 0;
        replace(new Run(blob.end() - joined, blob.bytes(), blob.filled() - joined, joined + count, blob));
        blob.advance(count);
    }

    private void writeSeparately(ByteBuffer bytes, long offset) {
        Run added = new Run(offset, new byte[bytes.remaining()], 0, bytes.remaining(), null);
        bytes.get(added.bytes);
        replace(added);
        sequenceFrom = offset == sequenceTo ? sequenceFrom : offset;
        sequenceTo = added.end();
        int size = Math.max(added.length, OVERHEAD_BYTES);
        if (bytesHeld <= SMALL_BYTES || !memory.tryReserve(size)) {
            memory.charge(size);
            isOutOfMemory |= bytesHeld > SMALL_BYTES;
        }
    }

    /** Adds a run, and removes the bytes that it overwrites. */
    private void replace(Run added) {
        long offset = added.offset;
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
        overlay(ByteBuffer.wrap(bytes), offset);
    }

    /** Copies the pending bytes over a buffer, which holds the file from {@code offset} between index 0 and its limit. */
    public void overlay(ByteBuffer bytes, long offset) {
        long end = offset + bytes.limit();
        for (Run whole : overlapping(offset, end)) {
            if (whole.end() > offset) {
                Run run = whole.clip(offset, end);
                bytes.put((int) (run.offset - offset), run.bytes, run.start, run.length);
            }
        }
    }

    /** Makes the bytes durable in the order of the file, and returns their extents. It can be repeated, also after a failure or further writes. */
    public List<Extent> seal() throws IOException {
        if (sealed == null) {
            try {
                sealed = upload();
            } catch (IOException | RuntimeException e) {
                unseal();
                throw e;
            }
        }
        return sealed;
    }

    private List<Extent> upload() throws IOException {
        abortUploads();
        BlobWriter attempt = new BlobWriter(contents, inode);
        writer = attempt;
        for (Run run : runs.values()) {
            if (run.blob == null || !run.blob.hasUpload()) {
                attempt.write(run.offset, run.bytes, run.start, run.length);
            }
        }
        List<Extent> extents = new ArrayList<>(attempt.flush());
        for (Run run : runs.values()) {
            if (run.blob != null && run.blob.hasUpload()) {
                extents.add(run.blob.await().clip(run.offset, run.end()));
                sealedBlobs.add(run.blob);
            }
        }
        extents.sort(Comparator.comparingLong(Extent::offset));
        return extents;
    }

    /** Makes the next {@link #seal} upload the bytes again, because a commit has found that their leases have ended. */
    public void unseal() {
        blobs.forEach(SequentialBlob::abort);
        sealedBlobs.clear();
        sealed = null;
    }

    /** Records that the file refers to the extents of the last seal. */
    public void committed() {
        sealedBlobs.forEach(SequentialBlob::committed);
        if (writer != null) {
            writer.committed();
        }
    }

    private void abortUploads() {
        sealedBlobs.clear();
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
        blobs.forEach(SequentialBlob::close);
        blobs.clear();
        sealed = null;
        memory.releaseAll();
    }
}
