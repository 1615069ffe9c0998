package io.nokv.gateway.fuse;

import io.nokv.content.ContentReader;
import io.nokv.content.MemoryBudget;
import io.nokv.content.MissingBytesException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The sequential reads of one version of a file, each with its own read-ahead. A descriptor has several, because threads may share it. Other reads
 * fetch only their range.
 *
 * <p>A stream belongs to the descriptor that has last continued it. Descriptors share the kernel's pages, so the requests of programs that read the same
 * range arrive as one sequence with changing descriptors. Thread-safe.
 */
final class ReadStreams {
    /** Marks a read by the mount itself, which has no read-ahead. */
    static final long NO_HANDLE = 0;

    /** The kernel's requests for a sequential read overtake each other by less than this. */
    private static final int REORDERING_BYTES = 1 << 20;
    private static final int MAX_STREAMS_PER_HANDLE = 16;
    private static final int MAX_STARTS = 256;

    /** A sequence of reads. Its fields are guarded by the enclosing object. */
    private static final class Stream {
        final long start;
        long handle;
        long end;
        /** Null until the reads are known to be sequential. Its monitor guards its use. */
        @Nullable
        ContentReader reader;
        int readsInFlight;

        Stream(long start) {
            this.start = start;
        }

        boolean isContinuedBy(long offset, int length) {
            return reader == null
                    ? offset == end || offset + length == start
                    : Math.abs(offset - end) < REORDERING_BYTES;
        }
    }

    private final ContentReader file;
    /** The streams, with the most recently used one last. */
    private final List<Stream> streams = new ArrayList<>();
    /** The offsets at which sequential reads have begun. Read-ahead stops there, because the kernel has the following pages. */
    private final NavigableSet<Long> starts = new TreeSet<>();
    private boolean isClosed;

    ReadStreams(ContentReader file) {
        this.file = file;
    }

    void read(long handle, long offset, ByteBuffer into) throws IOException {
        int start = into.position();
        boolean isWholeFile = offset == 0 && into.remaining() >= file.size();
        Stream stream = handle == NO_HANDLE || isWholeFile ? null : begin(handle, offset, into.remaining());
        if (stream != null) {
            try {
                if (readInSequence(Objects.requireNonNull(stream.reader), offset, into)) {
                    return;
                }
            } catch (MissingBytesException _) {
                // The stream fetches more than this range, and the range itself may be intact.
            } finally {
                finish(stream);
            }
        }
        file.readFully(offset, into.position(start));
    }

    /** Returns false, without reading, if the stream has passed the offset or there is no memory for its buffer. */
    private boolean readInSequence(ContentReader reader, long offset, ByteBuffer into) throws IOException {
        long limit = nextStart(offset + into.remaining());
        synchronized (reader) {
            long position = reader.position();
            if (!reader.hasRequested(offset) && (offset < position || !MemoryBudget.allowsReadBuffers())) {
                return false;
            }
            reader.seek(offset);
            reader.limitReadAhead(limit);
            reader.readFully(into);
            reader.seek(Math.max(position, reader.position()));
            if (reader.position() >= reader.size()) {
                reader.unbuffer();
            }
            return true;
        }
    }

    private synchronized long nextStart(long offset) {
        return Objects.requireNonNullElse(starts.ceiling(offset), Long.MAX_VALUE);
    }

    /** Records a read, and returns its stream if it is sequential. */
    private synchronized @Nullable Stream begin(long handle, long offset, int length) {
        if (isClosed) {
            return null;
        }
        Stream stream = null;
        for (Stream other : streams) {
            if (other.isContinuedBy(offset, length)
                    && (stream == null || Math.abs(other.end - offset) <= Math.abs(stream.end - offset))) {
                stream = other;
            }
        }
        boolean isSequential = stream != null || offset == 0;
        if (stream == null) {
            makeRoom(handle);
            stream = new Stream(offset);
        }
        streams.remove(stream);
        streams.add(stream);
        stream.handle = handle;
        stream.end = Math.max(stream.end, offset + length);
        if (!isSequential) {
            return null;
        } else if (stream.reader == null) {
            stream.reader = file.duplicate();
            if (starts.size() == MAX_STARTS) {
                starts.clear();
            }
            starts.add(Math.min(offset, stream.start));
        }
        stream.readsInFlight++;
        return stream;
    }

    private synchronized void finish(Stream stream) {
        stream.readsInFlight--;
        if (!streams.contains(stream)) {
            remove(stream);
        }
    }

    private void makeRoom(long handle) {
        List<Stream> own = streamsOf(handle);
        if (own.size() >= MAX_STREAMS_PER_HANDLE) {
            remove(own.getFirst());
        }
    }

    private List<Stream> streamsOf(long handle) {
        return streams.stream().filter(stream -> stream.handle == handle).toList();
    }

    /** Removes a stream. The last read in flight frees its buffers. */
    private void remove(Stream stream) {
        streams.remove(stream);
        if (stream.reader != null && stream.readsInFlight == 0) {
            stream.reader.close();
        }
    }

    synchronized void release(long handle) {
        streamsOf(handle).forEach(this::remove);
    }

    /** Frees the buffers. Reads still succeed, without read-ahead. */
    synchronized void close() {
        isClosed = true;
        List.copyOf(streams).forEach(this::remove);
    }
}
