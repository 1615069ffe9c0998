package io.nokv.server.console;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.BlobService;
import io.nokv.server.http.HttpAnswer;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads of a file's bytes for downloads and previews. Blobs are read through the user's {@link BlobService}, and a location is never read. */
final class FileBytes {
    /** The limit on one response, which the server holds in memory. */
    static final int MAX_BYTES = 2 << 20;

    private FileBytes() {}

    /**
     * Returns a range of a file, which is shorter than {@code length} only at the end of the file. The headers have the file's size and the version that
     * was read. They also forbid a browser to render the bytes.
     */
    static HttpAnswer read(NamespaceView view, BlobService blobs, String mount, String path, long offset, long length) {
        if (length > MAX_BYTES) {
            throw new NamespaceException(Reason.TOO_LARGE,
                    "parameter \"length\" must be at most " + MAX_BYTES + ", not " + length);
        }
        Attributes file = EscapedPaths.lookup(view, mount, path).attributes();
        if (file.type() != FileType.FILE) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "not a regular file: " + path);
        }
        long start = Math.min(offset, file.size());
        byte[] bytes = new byte[(int) Math.min(length, file.size() - start)];
        // A length of 0 would select the rest of the file.
        long end = start + Math.max(1, bytes.length);
        long next = start;
        do {
            ContentPage page = view.content(mount, file.inode(), next, end - next, BlobTransfers.MAX_ITEMS);
            Content content = page.content();
            String obstacle = whyNotStored(content);
            if (obstacle != null) {
                throw new NamespaceException(Reason.UNSUPPORTED, "cannot read " + path + ": " + obstacle);
            }
            if (start < content.data().length) {
                System.arraycopy(content.data(), (int) start, bytes, 0,
                        (int) Math.min(bytes.length, content.data().length - start));
            }
            if (bytes.length > 0 && !content.extents().isEmpty()) {
                copy(blobs, mount, content.extents().stream()
                        .map(extent -> new BlobTransfers.Range(file.inode(), view.version(), extent.clip(start, end)))
                        .toList(), start, bytes);
            }
            next = page.next();
        } while (next != 0);
        return new HttpAnswer(200, "application/octet-stream", bytes,
                Map.of("Content-Disposition", "attachment", "Content-Security-Policy", "default-src 'none'; sandbox",
                        "Cross-Origin-Resource-Policy", "same-origin", "X-NoKV-Size", Long.toString(file.size()),
                        "X-NoKV-Version", Long.toString(view.version())));
    }

    /** Returns why NoKV does not have the bytes of a content, or null if it has them. */
    static @Nullable String whyNotStored(Content content) {
        return content.size() == 0 ? null : switch (content.kind()) {
            case INLINE, EXTENTS -> null;
            case NONE -> "NoKV has only the metadata of this file";
            case LOCATION -> "the bytes are stored at the file's location, which the server never reads";
        };
    }

    private static void copy(BlobService blobs, String mount, List<BlobTransfers.Range> ranges, long start,
            byte[] into) {
        Iterator<BlobTransfers.Range> received = ranges.iterator();
        try {
            blobs.read(mount, ranges, buffer -> {
                Extent extent = received.next().extent();
                buffer.get(buffer.position(), into, (int) (extent.offset() - start), (int) extent.length());
            });
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NamespaceException(Reason.OVERLOADED, "the server is shutting down", e);
        }
    }
}
