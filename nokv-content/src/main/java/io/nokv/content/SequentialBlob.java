package io.nokv.content;

import io.nokv.content.store.BlobFormat;
import io.nokv.fsmeta.api.Extent;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A buffer of consecutive {@link PendingWrites} that is uploaded in the background as soon as it is full. Its bytes never change. Not thread-safe. */
final class SequentialBlob {
    private final MountContents contents;
    private final BlobWriter writer;
    private final long offset;
    private final int capacity;
    private final byte[] bytes;
    private int filled;
    private @Nullable Transfer<Extent> upload;
    /** False while another thread may read the array. */
    private boolean isReusable = true;

    SequentialBlob(MountContents contents, long inode, long offset, int capacity) {
        this.contents = contents;
        this.writer = new BlobWriter(contents, inode);
        this.offset = offset;
        this.capacity = capacity;
        this.bytes = contents.uploadArrays().take(capacity + (int) BlobFormat.checksumBytes(capacity));
    }

    /** Returns the array whose first {@link #filled} bytes are the file up to {@link #end}. */
    byte[] bytes() {
        return bytes;
    }

    int filled() {
        return filled;
    }

    long end() {
        return offset + filled;
    }

    int room() {
        return capacity - filled;
    }

    /** Records that the caller has put further bytes into the array. */
    void advance(int count) {
        filled += count;
        if (filled == capacity) {
            isReusable = false;
            upload = new Transfer<>(() -> writer.writeBlob(offset, bytes, capacity));
            contents.background().transfers().execute(upload);
        }
    }

    /** Returns whether an upload has started, and has been neither committed nor aborted. */
    boolean hasUpload() {
        return upload != null;
    }

    /** Waits until the blob is durable, and returns its extent. */
    Extent await() throws IOException {
        if (upload == null) {
            throw new IllegalStateException("the blob at offset " + offset + " has no upload");
        }
        Extent extent = upload.await();
        isReusable = true;
        return extent;
    }

    void committed() {
        writer.committed();
        upload = null;
    }

    /** Releases the blob unless a file refers to it. The bytes stay readable. */
    void abort() {
        if (upload == null) {
            return;
        }
        try {
            await(); // A blob that appeared after its release would never be deleted.
        } catch (IOException | RuntimeException e) {
            // The blob is abandoned anyway.
        }
        if (upload.isDone()) {
            writer.close();
        }
        upload = null;
    }

    /** Aborts the upload, and frees the array. */
    void close() {
        abort();
        if (isReusable) {
            contents.uploadArrays().offer(ByteBuffer.wrap(bytes));
        }
    }
}
