package io.nokv.server.blobs;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.content.store.BlobFormat;
import io.nokv.fsmeta.api.BlobId;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** A blob whose read fails with CORRUPTION unless it ends with the checksums of {@link BlobFormat}. */
record SealedBytes(BlobId blob, BlobBytes bytes) implements BlobBytes {
    @Override
    public long size() {
        return bytes.size();
    }

    @Override
    public void read(Consumer<byte[]> next) {
        long blocks = Math.ceilDiv(size(), BlobFormat.BLOCK_BYTES + BlobFormat.CHECKSUM_BYTES);
        ByteBuffer computed = ByteBuffer.allocate(Math.toIntExact(blocks * BlobFormat.CHECKSUM_BYTES));
        ByteBuffer stored = ByteBuffer.allocate(computed.capacity());
        long dataBytes = size() - stored.capacity();
        long[] offset = {0};
        bytes.read(chunk -> {
            int data = Math.clamp(dataBytes - offset[0], 0, chunk.length);
            for (int at = 0; at < data; at += BlobFormat.BLOCK_BYTES) {
                computed.putInt(BlobFormat.checksum(blob, offset[0] + at, chunk, at,
                        Math.min(BlobFormat.BLOCK_BYTES, data - at)));
            }
            stored.put(chunk, data, chunk.length - data);
            offset[0] += chunk.length;
            next.accept(chunk);
        });
        if (dataBytes <= 0 || !computed.flip().equals(stored.flip())) {
            throw new NokvException(FailureCode.CORRUPTION, "blob " + blob + " does not match its checksums");
        }
    }
}
