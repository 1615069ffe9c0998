package io.nokv.content;

import io.nokv.content.s3.S3Settings;
import io.nokv.content.store.BlobFormat;
import io.nokv.content.store.BlobStore;
import io.nokv.content.store.DirectoryStore;
import io.nokv.content.store.S3Store;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A server's access to the blob store of one mount, for its clients. It checks no rights, and never reads a location. Thread-safe. */
public final class HostedBlobs implements AutoCloseable {
    private final MountContents contents;
    private final AtomicBoolean isCollecting = new AtomicBoolean();
    /** The last bucket that was found to be the mount's. */
    private volatile @Nullable BlobStore verified;

    /** Opens a mount of a database in this process. */
    public HostedBlobs(Namespace namespace, String mount, S3Settings s3) throws IOException {
        contents = MountContents.open(namespace, mount,
                ContentOptions.DEFAULT.withS3(s3).withAccess(ContentOptions.Access.AUTO));
    }

    /** Returns the mount's latest store, without contacting it. */
    public BlobStore recorded() throws IOException {
        contents.stores().refresh();
        return contents.stores().require();
    }

    /** Returns the mount's latest store if it is accessible here. A directory must have its owner mark, because an empty one may be a mount point. */
    public BlobStore accessible() throws IOException {
        BlobStore store = recorded();
        if (store instanceof DirectoryStore) {
            contents.stores().requireOwned(store);
        } else if (!store.equals(verified)) {
            store = contents.stores().forWriting();
            verified = store;
        }
        return store;
    }

    /** Returns the verified bytes of an extent. A small result does not retain the blocks around it. */
    public ByteBuffer read(BlobStore store, long inode, Extent extent) throws IOException {
        ByteBuffer bytes;
        try {
            bytes = new BlobReads(store, inode, contents.traffic(), contents.uploadArrays(), null).read(extent);
        } catch (MissingBytesException e) {
            throw new NamespaceException(
                    e.kind() == MissingBytesException.Kind.MISSING ? Reason.BLOB_NOT_FOUND : Reason.CORRUPTION,
                    e.detail() + " on the server", e);
        }
        return bytes.capacity() - bytes.remaining() <= bytes.remaining() / 8
                ? bytes
                : ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
    }

    /** Returns an array with arbitrary contents for a blob with this much data. */
    public byte[] newArray(int dataBytes) {
        return contents.uploadArrays().take(dataBytes + (int) BlobFormat.checksumBytes(dataBytes));
    }

    /** Lets later transfers reuse a result of {@link #read} or {@link #newArray}. */
    public void recycle(ByteBuffer bytes) {
        contents.uploadArrays().offer(bytes);
    }

    /**
     * Stores an upload durably. It never changes a stored byte, but completes a write that a crash has interrupted. The caller must not write one blob
     * concurrently.
     *
     * @throws NamespaceException INVALID_ARGUMENT for wrong checksums; ALREADY_EXISTS if the blob has other bytes
     */
    public void write(BlobStore store, BlobId blob, byte[] bytes, int dataBytes) throws IOException {
        byte[] checksums = Arrays.copyOfRange(bytes, dataBytes, bytes.length);
        if (!Arrays.equals(checksums, 0, checksums.length, bytes, dataBytes, BlobFormat.seal(blob, bytes, dataBytes))) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the bytes of blob " + blob + " do not match their checksums");
        }
        if (!(store instanceof S3Store bucket && bucket.tryCreate(blob, bytes, bytes.length))) {
            compareAndWrite(store, blob, bytes);
        }
        // The client cannot delete released blobs, as a gateway with direct access does.
        if (!isCollecting.getAndSet(true)) {
            contents.startCollecting();
        }
    }

    private static void compareAndWrite(BlobStore store, BlobId blob, byte[] bytes) throws IOException {
        long stored = store.size(blob);
        if (stored >= 0 && (stored > bytes.length || !startsWith(bytes, store, blob, (int) stored))) {
            throw new NamespaceException(Reason.ALREADY_EXISTS,
                    "blob " + blob + " already has other bytes; upload these under a new id");
        }
        if (stored >= 0 && store instanceof DirectoryStore directory) {
            directory.rewrite(blob, bytes);
        } else {
            store.write(blob, bytes, bytes.length);
        }
        if (store instanceof S3Store bucket) {
            bucket.learnFrom(blob, bytes, bytes.length);
        }
    }

    private static boolean startsWith(byte[] bytes, BlobStore store, BlobId blob, int length) throws IOException {
        for (int at = 0; at < length; at += BlobTransfers.MAX_MESSAGE_BYTES) {
            byte[] stored = new byte[Math.min(BlobTransfers.MAX_MESSAGE_BYTES, length - at)];
            store.read(blob, at, stored);
            if (!Arrays.equals(stored, 0, stored.length, bytes, at, at + stored.length)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void close() {
        contents.close();
    }
}
