package io.nokv.gateway.fuse;

import io.nokv.content.ContentReader;
import io.nokv.content.MissingBytesException;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The reader of an open file, which is kept while the file is unchanged. Sequential reads share its stream, and so its read-ahead. Other reads run in
 * parallel and fetch only their range. Thread-safe.
 */
final class CachedReader {
    /** The source of the readers of one file. */
    interface Opener {
        /** Opens the content that belongs to these attributes, or a later one. */
        ContentReader open(Attributes file) throws IOException;
    }

    /** The kernel's requests for a sequential read overtake each other by less than this. */
    private static final int REORDERING_BYTES = 1 << 20;

    private @Nullable ContentReader reader;
    /** The version of the attributes for which the reader was opened. */
    private long version;
    /** The end of the last read that did not use the stream, or -1. */
    private long randomEnd = -1;

    /** Returns {@code length} bytes of the stored file, or fewer at its end. */
    byte[] read(Opener opener, Attributes file, long offset, int length) throws IOException {
        try {
            return readOnce(opener, file, offset, length);
        } catch (MissingBytesException | NamespaceException e) {
            if (e instanceof NamespaceException rejected && rejected.reason() != Reason.VERSION_TOO_OLD) {
                throw e;
            }
            close(); // The extents may be older than the retention period.
            return readOnce(opener, file, offset, length);
        }
    }

    private byte[] readOnce(Opener opener, Attributes file, long offset, int length) throws IOException {
        ContentReader current;
        byte[] bytes;
        synchronized (this) {
            if (reader == null || version != file.version()) {
                close();
                reader = opener.open(file);
                version = file.version();
            }
            current = reader;
            bytes = new byte[Math.clamp(current.size() - offset, 0, length)];
            long skipped = offset - current.position();
            if ((skipped >= 0 && skipped < REORDERING_BYTES)
                    || (offset == randomEnd && Math.abs(skipped) > REORDERING_BYTES)) {
                try {
                    current.seek(offset);
                    var _ = current.readNBytes(bytes, 0, bytes.length);
                    if (current.position() >= current.size()) {
                        current.unbuffer();
                    }
                    return bytes;
                } catch (MissingBytesException _) {
                    // The stream fetches more than this range, and the range itself may be intact.
                }
            }
            randomEnd = offset + length;
        }
        var _ = current.read(offset, bytes, 0, bytes.length);
        return bytes;
    }

    /** Frees the buffers. Reads in flight complete. */
    synchronized void close() {
        if (reader != null) {
            reader.unbuffer();
            reader = null;
        }
    }
}
