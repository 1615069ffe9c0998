package io.nokv.content;

import io.nokv.content.store.BlobFormat;
import io.nokv.content.store.BlobStore;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.Extent;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Predicate;

/**
 * A packer of ascending ranges of a file into new blobs. It uploads full blobs while it fills the next one. After a failure it can only be closed.
 * Closing it aborts the uploads that were not {@link #committed}. Not thread-safe.
 */
final class BlobWriter implements AutoCloseable {
    /** The size of the one buffer with which a writer continues when memory is short. */
    private static final int SMALL_BYTES = 1 << 20;
    private static final int FIRST_BYTES = 8 << 10;
    private static final int MAX_IN_FLIGHT = 4;
    private static final byte[] NO_BUFFER = {};

    /** A range of the file that follows the previous one in the buffer. */
    private record Run(long offset, int length) {}

    private record Upload(Transfer<BlobId> transfer, ByteBuffer bytes, int capacity) {}

    private final MountContents contents;
    private final long near;
    private final Predicate<Path> isSyncedLater;
    private final MemoryAccount memory = MemoryAccount.forWrites();
    private final List<Run> runs = new ArrayList<>();
    private final Queue<Upload> inFlight = new ArrayDeque<>();
    private final List<Extent> extents = new ArrayList<>();
    private final List<BlobId> leased = new ArrayList<>();
    /** Has room for the checksums after {@link #capacity}. */
    private byte[] buffer = NO_BUFFER;
    private int capacity;
    private int filled;
    /** The memory that stays reserved until the writer is closed. */
    private int admittedBytes;
    /** The capacity of the buffer and of the uploads in flight. The account holds this or {@link #admittedBytes}, whichever is more. */
    private long bufferBytes;
    private boolean isUsable = true;

    /** @param near the file or directory that will use the blobs, or 0 */
    BlobWriter(MountContents contents, long near) {
        this(contents, near, directory -> false);
    }

    /** @param isSyncedLater as for {@link MountContents#stage(long, Predicate)} */
    BlobWriter(MountContents contents, long near, Predicate<Path> isSyncedLater) {
        this.isSyncedLater = isSyncedLater;
        this.contents = contents;
        this.near = near;
    }

    /** Implements {@link StagedContent#admit}. */
    void admit(long expectedBytes) throws IOException {
        int bytes = (int) Math.max(1, Math.min(Math.min(SMALL_BYTES, contents.options().blobBytes()), expectedBytes));
        memory.admit(bytes);
        admittedBytes = bytes;
        resize(bytes);
    }

    void write(long fileOffset, byte[] bytes, int offset, int length) throws IOException {
        begin();
        for (int done = 0; done < length;) {
            if (filled == capacity) {
                makeRoom(length - done);
            }
            int count = Math.min(length - done, capacity - filled);
            System.arraycopy(bytes, offset + done, buffer, filled, count);
            Run last = runs.isEmpty() ? null : runs.get(runs.size() - 1);
            if (last != null && last.offset + last.length == fileOffset + done) {
                runs.set(runs.size() - 1, new Run(last.offset, last.length + count));
            } else {
                runs.add(new Run(fileOffset + done, count));
            }
            filled += count;
            done += count;
        }
        isUsable = true;
    }

    /** Uploads the start of an array as one blob, without copying it. The writer must be empty, and the array needs room for the checksums. */
    Extent writeBlob(long fileOffset, byte[] bytes, int length) throws IOException {
        buffer = bytes;
        filled = length;
        runs.add(new Run(fileOffset, length));
        return flush().get(0);
    }

    /** Writes the next {@code length} bytes of a stream. */
    void copy(long fileOffset, InputStream in, long length) throws IOException {
        byte[] piece = new byte[(int) Math.min(length, BlobFormat.BLOCK_BYTES)];
        for (long done = 0; done < length;) {
            int count = in.read(piece, 0, (int) Math.min(piece.length, length - done));
            if (count < 0) {
                throw new IOException("the source of a copy ended after " + done + " of " + length + " bytes");
            }
            write(fileOffset + done, piece, 0, count);
            done += count;
        }
    }

    /** Marks the writer as failed until the current call has succeeded. */
    private void begin() throws IOException {
        if (!isUsable) {
            throw new IOException("cannot write: the stream is closed, or an earlier write has failed");
        }
        isUsable = false;
    }

    private void makeRoom(int needed) throws IOException {
        int limit = contents.options().blobBytes();
        if (Math.max(4L * capacity, (long) filled + needed) > ServedBlobs.CALL_BYTES
                && contents.stores().served() != null) {
            limit = Math.max(capacity, Math.min(limit, ServedBlobs.CALL_BYTES));
        }
        int wanted = (int) Math.min(limit, Math.max(Math.max(FIRST_BYTES, 4L * capacity), (long) filled + needed));
        if (wanted == capacity || !resize(wanted)) {
            if (filled > 0 && capacity >= Math.min(limit, SMALL_BYTES)) {
                upload(true);
            }
            while (!resize(wanted)) {
                if (inFlight.isEmpty()) {
                    wanted = SMALL_BYTES;
                } else {
                    awaitOldest();
                }
            }
        }
    }

    private boolean resize(int newCapacity) {
        long total = bufferBytes + newCapacity - capacity;
        long missing = total - memory.bytes();
        if (missing > 0 && total <= SMALL_BYTES) {
            // A caller without an admission limits its own streams, or commits to free memory, so it cannot wait.
            memory.charge(missing);
        } else if (missing > 0 && !memory.tryReserve(missing)) {
            return false;
        }
        bufferBytes = total;
        byte[] larger = contents.uploadArrays().take(newCapacity + (int) BlobFormat.checksumBytes(newCapacity));
        System.arraycopy(buffer, 0, larger, 0, filled);
        buffer = larger;
        capacity = newCapacity;
        return true;
    }

    private void upload(boolean inBackground) throws IOException {
        Stores stores = contents.stores();
        while (inFlight.size() >= MAX_IN_FLIGHT
                && (inFlight.size() >= ServedBlobs.LARGE_CALLS || stores.served() == null)) {
            awaitOldest();
        }
        String address = stores.storage().blobStore();
        ServedBlobs served = stores.served();
        BlobStore store = served == null ? stores.forWriting() : null;
        BlobId blob = contents.leases().begin(near, address);
        leased.add(blob);
        // A move aborts all earlier leases, but this thread may have waited for its end before taking this one.
        if (store != null && !address.isEmpty() && !address.equals(stores.storage().blobStore())) {
            leased.remove(blob);
            contents.leases().abort(List.of(blob));
            upload(inBackground);
            return;
        }
        long blobOffset = 0;
        for (Run run : runs) {
            extents.add(new Extent(run.offset, run.length, blob, blobOffset, filled));
            blobOffset += run.length;
        }
        byte[] bytes = buffer;
        int dataBytes = filled;
        Transfer<BlobId> transfer = new Transfer<>(() -> {
            int length = BlobFormat.seal(blob, bytes, dataBytes);
            contents.traffic().countWrite(length);
            BlobTransfers.Write write = new BlobTransfers.Write(blob, dataBytes, bytes, length);
            if (served != null) {
                served.write(write);
                return blob;
            }
            try {
                Objects.requireNonNull(store).write(blob, bytes, length, isSyncedLater);
            } catch (IOException e) {
                stores.servedAfter(e).write(write);
            }
            return blob;
        });
        inFlight.add(new Upload(transfer, ByteBuffer.wrap(bytes), capacity));
        if (inBackground) {
            contents.background().transfers().execute(transfer);
        }
        runs.clear();
        buffer = NO_BUFFER;
        capacity = 0;
        filled = 0;
    }

    private void awaitOldest() throws IOException {
        Upload oldest = inFlight.element();
        oldest.transfer.await();
        inFlight.remove();
        bufferBytes -= oldest.capacity;
        memory.release(memory.bytes() - Math.max(admittedBytes, bufferBytes));
        if (oldest.capacity == contents.options().blobBytes() || oldest.capacity == ServedBlobs.CALL_BYTES) {
            contents.uploadArrays().offer(oldest.bytes);
        }
    }

    /** Returns the number of extents of the blobs that were filled since the last flush. */
    int extentCount() {
        return extents.size();
    }

    /** Returns whether every byte since the last flush is still in the buffer, and there are at most {@code limit}. */
    boolean buffersAll(int limit) {
        return isUsable && extents.isEmpty() && filled <= limit;
    }

    byte[] buffered() {
        return Arrays.copyOf(buffer, filled);
    }

    /** Makes the bytes since the last flush durable, and returns their extents. */
    List<Extent> flush() throws IOException {
        begin();
        if (filled > 0) {
            upload(false);
        }
        // The caller uploads the last blob while the earlier ones finish.
        inFlight.forEach(upload -> upload.transfer.run());
        while (!inFlight.isEmpty()) {
            awaitOldest();
        }
        List<Extent> durable = List.copyOf(extents);
        extents.clear();
        isUsable = true;
        return durable;
    }

    /** Records that a file refers to all flushed blobs, which has ended their leases. */
    void committed() {
        contents.leases().committed(leased);
        leased.clear();
    }

    @Override
    public void close() {
        isUsable = false;
        // A blob that appeared after its release would never be deleted.
        for (Upload upload : inFlight) {
            try {
                upload.transfer.await();
            } catch (IOException | RuntimeException e) {
                // The blob is abandoned anyway.
            }
        }
        inFlight.clear();
        buffer = NO_BUFFER;
        memory.releaseAll();
        contents.leases().abort(List.copyOf(leased));
        leased.clear();
    }
}
