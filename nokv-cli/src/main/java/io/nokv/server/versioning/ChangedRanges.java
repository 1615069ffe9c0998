package io.nokv.server.versioning;

import io.nokv.content.ContentReader;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Extent;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A stream of a stored file that downloads only the ranges which a local copy of another version lacks. Blobs never
 * change, so two extents of the same range of a blob have the same bytes. The caller verifies the result. Not
 * thread-safe.
 */
final class ChangedRanges extends InputStream {
    /** A range of the wanted file that the local file has at {@code from}. */
    record Shared(long offset, long length, long from) {}

    private final Deque<Shared> shared;
    private final ContentReader remote;
    private final FileChannel local;
    private long position;
    private long downloadedBytes;

    ChangedRanges(List<Shared> shared, ContentReader remote, Path localFile) throws IOException {
        this.shared = new ArrayDeque<>(shared);
        this.remote = remote;
        this.local = FileChannel.open(localFile, LinkOption.NOFOLLOW_LINKS);
    }

    /** Returns the ranges of {@code wanted} that {@code earlier} has too, in their order. */
    static List<Shared> between(Content earlier, Content wanted) {
        Map<BlobId, List<Extent>> byBlob = earlier.extents().stream()
                .sorted(Comparator.comparingLong(Extent::blobOffset)).collect(Collectors.groupingBy(Extent::blob));
        List<Shared> found = new ArrayList<>();
        for (Extent extent : wanted.extents()) {
            long next = extent.blobOffset();
            for (Extent old : byBlob.getOrDefault(extent.blob(), List.of())) {
                long start = Math.max(next, old.blobOffset());
                long end = Math.min(extent.blobOffset() + extent.length(), old.blobOffset() + old.length());
                if (start < end) {
                    found.add(new Shared(extent.offset() + start - extent.blobOffset(), end - start,
                            old.offset() + start - old.blobOffset()));
                    next = end;
                }
            }
        }
        return found;
    }

    long downloadedBytes() {
        return downloadedBytes;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        Shared next = shared.peek();
        int count;
        if (position == remote.size()) {
            return -1;
        } else if (next != null && position >= next.offset) {
            long left = next.offset + next.length - position;
            count = local.read(ByteBuffer.wrap(into, offset, (int) Math.min(length, left)),
                    next.from + position - next.offset);
            if (count == left) {
                shared.remove();
            }
        } else {
            long end = next == null ? remote.size() : next.offset;
            remote.limitReadAhead(end);
            remote.seek(position);
            count = remote.read(into, offset, (int) Math.min(length, end - position));
            downloadedBytes += Math.max(0, count);
        }
        position += Math.max(0, count);
        return count;
    }

    /** Closes the local file. The caller closes the stored one. */
    @Override
    public void close() throws IOException {
        local.close();
    }
}
