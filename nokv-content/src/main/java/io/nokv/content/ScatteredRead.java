package io.nokv.content;

import static io.nokv.content.store.BlobFormat.BLOCK_BYTES;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Extent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/** A read of many small extents. Those in the same or in neighbouring blocks of a blob share a request, and the requests run concurrently. */
final class ScatteredRead {
    private static final int MAX_REQUESTS = 16;

    private final long from;
    private final long maxFetchedBytes;
    /** The extents of each request, ascending in their blob. */
    private final List<List<Extent>> requests = new ArrayList<>();
    private final Map<BlobId, List<Extent>> lastRequests = new HashMap<>();
    private long fetchedBytes;
    private long to;

    /** @param limit the offset of the file before which all extents end */
    ScatteredRead(long from, long limit) {
        this.from = from;
        this.to = from;
        this.maxFetchedBytes = 2 * (limit - from);
    }

    /** Adds the next extent of the file. Returns false if that would take too many requests or bytes. */
    boolean add(Extent extent) {
        List<Extent> request = lastRequests.get(extent.blob());
        long gap = request == null ? -1 : gap(request.get(request.size() - 1), extent);
        long bytes = Math.max(0, gap) + extent.length();
        if (fetchedBytes + bytes > maxFetchedBytes || (gap < 0 && requests.size() == MAX_REQUESTS)) {
            return false;
        }
        if (request == null || gap < 0) {
            request = new ArrayList<>();
            requests.add(request);
            lastRequests.put(extent.blob(), request);
        }
        request.add(extent);
        fetchedBytes += bytes;
        to = extent.end();
        return true;
    }

    /** Returns the distance of two extents in their blob, or a negative number if one request would read a block that neither needs. */
    private static long gap(Extent earlier, Extent later) {
        long end = earlier.blobOffset() + earlier.length();
        return earlier.checksumOffset() == later.checksumOffset()
                && later.blobOffset() / BLOCK_BYTES <= (end - 1) / BLOCK_BYTES + 1 ? later.blobOffset() - end : -1;
    }

    long end() {
        return to;
    }

    ByteSource.Piece toPiece(ExtentReads blobs, Executor executor) {
        return new ByteSource.Piece(from, to, () -> read(blobs, executor), to - from + fetchedBytes);
    }

    private ByteBuffer read(ExtentReads blobs, Executor executor) throws IOException {
        byte[] bytes = new byte[Math.toIntExact(to - from)];
        blobs.readScattered(requests, from, bytes, executor);
        return ByteBuffer.wrap(bytes);
    }
}
