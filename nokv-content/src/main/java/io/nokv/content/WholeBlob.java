package io.nokv.content;

import io.nokv.content.store.BlobStore;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Extent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * The test of whether a stored blob is intact, for checks, backups, moves and repairs. It reads all data as a file's reader does, so each block must match
 * its checksum. Bytes after the checksums are ignored.
 */
public final class WholeBlob {

    private WholeBlob() {}

    /**
     * Passes the verified data of a blob to {@code next}, which must not keep the buffers.
     *
     * @param dataBytes the offset of the checksums
     * @param chunkBytes a multiple of the size of a block
     * @throws MissingBytesException if the blob is missing or damaged
     */
    public static void read(BlobStore store, BlobId blob, long dataBytes, int chunkBytes, Consumer<ByteBuffer> next)
            throws IOException {
        read(new BlobReads(store, 0, new BlobTraffic()), blob, dataBytes, chunkBytes, next);
    }

    static void read(BlobReads reads, BlobId blob, long dataBytes, int chunkBytes, Consumer<ByteBuffer> next)
            throws IOException {
        for (long at = 0; at < dataBytes; at += chunkBytes) {
            next.accept(reads.read(new Extent(0, Math.min(chunkBytes, dataBytes - at), blob, at, dataBytes)));
        }
    }
}
