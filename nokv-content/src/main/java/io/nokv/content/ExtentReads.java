package io.nokv.content;

import io.nokv.content.store.BlobStore;
import io.nokv.fsmeta.api.Extent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The verified reads of the extents of one version of a file. Thread-safe. */
interface ExtentReads {
    /**
     * Returns the reads for the way in which the client accesses the mount's blobs.
     *
     * @param disk the cache of blocks, or null
     */
    static ExtentReads of(MountContents contents, long inode, long version, PieceArrays arrays,
            @Nullable DiskCache disk) throws IOException {
        Stores stores = contents.stores();
        ServedBlobs served = stores.servedTo(contents.namespace());
        if (served != null) {
            return new ServedReads(served, inode, version, contents.traffic(), arrays, disk);
        }
        BlobStore store = stores.find();
        if (store == null) {
            throw new MissingBytesException(MissingBytesException.Kind.MISSING, inode, stores.noStore());
        }
        return new BlobReads(store, inode, contents.traffic(), arrays, disk);
    }

    /** Returns the size of the largest read that is worth its memory. */
    int maxReadBytes();

    /** Returns the bytes of a part of the extent {@code whole}. The caller must not change them. */
    ByteBuffer read(Extent part, Extent whole) throws IOException;

    /**
     * Reads small extents concurrently into an array that starts at offset {@code from} of the file.
     *
     * @param neighbors lists of extents that are close to each other in one blob, ascending
     */
    void readScattered(List<List<Extent>> neighbors, long from, byte[] into, Executor executor) throws IOException;
}
