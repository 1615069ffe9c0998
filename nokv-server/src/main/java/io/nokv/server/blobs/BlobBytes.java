package io.nokv.server.blobs;

import java.util.function.Consumer;
import java.util.zip.CRC32C;

/** A blob of any size that can be read from start to end. */
public interface BlobBytes {
    /** The usual size of a chunk. It is a multiple of the size of a block with a checksum. */
    int CHUNK_BYTES = 2 << 20;

    long size();

    /**
     * Passes the chunks to {@code next}, which must not publish them before this returns.
     *
     * @throws NokvException FILE_NOT_FOUND if the blob is missing; CORRUPTION if it is damaged
     */
    void read(Consumer<byte[]> next);

    /** Reads the blob, and returns its CRC32C. */
    default long checksum() {
        CRC32C checksum = new CRC32C();
        read(checksum::update);
        return checksum.getValue();
    }
}
