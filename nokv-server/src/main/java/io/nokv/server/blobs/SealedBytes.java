package io.nokv.server.blobs;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.content.MissingBytesException;
import io.nokv.content.WholeBlob;
import io.nokv.content.store.BlobFormat;
import io.nokv.content.store.BlobStore;
import io.nokv.fsmeta.api.BlobId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A stored blob with its checksums, whose read fails with CORRUPTION unless it passes the test of {@link WholeBlob}.
 *
 * @param dataBytes the offset of the checksums
 */
record SealedBytes(BlobStore store, BlobId blob, long dataBytes, Function<IOException, NokvException> failure)
        implements
            BlobBytes {

    /** Returns the offset of the checksums in a blob that ends with them. */
    static long dataBytesOf(long size) {
        return size
                - Math.ceilDiv(size, BlobFormat.BLOCK_BYTES + BlobFormat.CHECKSUM_BYTES) * BlobFormat.CHECKSUM_BYTES;
    }

    @Override
    public long size() {
        return dataBytes + BlobFormat.checksumBytes(dataBytes);
    }

    @Override
    public void read(Consumer<byte[]> next) {
        if (dataBytes <= 0) {
            throw new NokvException(FailureCode.CORRUPTION, "blob " + blob + " is too short to have checksums");
        }
        ByteBuffer checksums = ByteBuffer.allocate(Math.toIntExact(size() - dataBytes));
        long[] offset = {0};
        try {
            WholeBlob.read(store, blob, dataBytes, CHUNK_BYTES, data -> {
                byte[] chunk = new byte[data.remaining()];
                data.get(chunk);
                for (int at = 0; at < chunk.length; at += BlobFormat.BLOCK_BYTES) {
                    checksums.putInt(BlobFormat.checksum(blob, offset[0] + at, chunk, at,
                            Math.min(BlobFormat.BLOCK_BYTES, chunk.length - at)));
                }
                offset[0] += chunk.length;
                next.accept(chunk);
            });
        } catch (MissingBytesException e) {
            throw new NokvException(
                    e.kind() == MissingBytesException.Kind.MISSING
                            ? FailureCode.FILE_NOT_FOUND
                            : FailureCode.CORRUPTION,
                    "blob " + blob + " is missing or does not match its checksums", e);
        } catch (IOException e) {
            throw failure.apply(e);
        }
        next.accept(checksums.array());
    }
}
