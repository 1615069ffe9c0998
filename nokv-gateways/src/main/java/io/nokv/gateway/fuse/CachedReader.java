package io.nokv.gateway.fuse;

import io.nokv.content.ContentReader;
import io.nokv.content.MissingBytesException;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The reader of an open file, which is kept while the file is unchanged. Thread-safe. */
final class CachedReader {
    /** The source of the readers of one file. */
    interface Opener {
        /** Opens the content that belongs to these attributes, or a later one. */
        ContentReader open(Attributes file) throws IOException;
    }

    private volatile @Nullable ReadStreams streams;
    /** The version of the attributes for which the streams were opened. */
    private long version;

    /**
     * Fills a buffer with the stored bytes from {@code offset}, or puts fewer at the end of the file.
     *
     * @param handle the descriptor, or {@link ReadStreams#NO_HANDLE}
     */
    void read(Opener opener, Attributes file, long handle, long offset, ByteBuffer into) throws IOException {
        int start = into.position();
        try {
            current(opener, file).read(handle, offset, into);
        } catch (MissingBytesException | NamespaceException e) {
            // A server that carries the bytes does not reveal whether a range is outdated or forbidden.
            if (e instanceof NamespaceException rejected && rejected.reason() != Reason.VERSION_TOO_OLD
                    && rejected.reason() != Reason.NOT_PERMITTED) {
                throw e;
            }
            close(); // The extents may be older than the retention period.
            current(opener, file).read(handle, offset, into.position(start));
        }
    }

    private synchronized ReadStreams current(Opener opener, Attributes file) throws IOException {
        ReadStreams current = streams;
        if (current == null || version != file.version()) {
            close();
            current = new ReadStreams(opener.open(file));
            streams = current;
            version = file.version();
        }
        return current;
    }

    /** Frees the read-ahead of a descriptor. */
    void release(long handle) {
        ReadStreams current = streams;
        if (current != null) {
            current.release(handle);
        }
    }

    /** Frees the buffers. Reads in flight complete. */
    synchronized void close() {
        ReadStreams current = streams;
        if (current != null) {
            current.close();
            streams = null;
        }
    }
}
