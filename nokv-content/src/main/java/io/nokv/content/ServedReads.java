package io.nokv.content;

import static io.nokv.content.store.BlobFormat.BLOCK_BYTES;

import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.Extent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The reads of a file through the server, which returns only bytes of that file. The disk cache therefore gets only the blocks that an extent covers. */
record ServedReads(ServedBlobs server, long inode, long version, BlobTraffic traffic, PieceArrays arrays,
        @Nullable DiskCache disk) implements ExtentReads {
    @Override
    public int maxReadBytes() {
        return ServedBlobs.CALL_BYTES;
    }

    @Override
    public ByteBuffer read(Extent part, Extent whole) throws IOException {
        long end = part.blobOffset() + part.length();
        long from = part.offset() - part.blobOffset() % BLOCK_BYTES;
        long to = part.end() + Math.min(part.checksumOffset() - end, Math.floorMod(-end, BLOCK_BYTES));
        if (disk == null || part.checksumOffset() < end || from < whole.offset() || to > whole.end()) {
            return ByteBuffer.wrap(fetch(part));
        }
        Extent blocks = whole.clip(from, to);
        byte[] bytes = arrays.take(Math.toIntExact(blocks.length()));
        disk.readThrough(blocks.blob(), blocks.blobOffset(), bytes, arrays, (start, stop) -> fetch(
                blocks.clip(from + (start - blocks.blobOffset()), from + (stop - blocks.blobOffset()))));
        return ByteBuffer.wrap(bytes, (int) (part.offset() - from), (int) part.length());
    }

    private byte[] fetch(Extent extent) throws IOException {
        byte[] bytes = arrays.take(Math.toIntExact(extent.length()));
        for (long at = extent.offset(); at < extent.end(); at += BlobTransfers.MAX_BYTES) {
            read(List.of(extent.clip(at, at + Math.min(extent.end() - at, BlobTransfers.MAX_BYTES))),
                    extent.offset(), bytes);
        }
        return bytes;
    }

    /** Makes one call, because the server reads the extents of a call concurrently. */
    @Override
    public void readScattered(List<List<Extent>> neighbors, long from, byte[] into, Executor executor)
            throws IOException {
        read(neighbors.stream().flatMap(List::stream).toList(), from, into);
    }

    private void read(List<Extent> extents, long from, byte[] into) throws IOException {
        traffic.countRead(extents.stream().mapToLong(Extent::length).sum());
        server.read(inode, version, extents, from, into);
    }
}
