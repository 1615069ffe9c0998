package io.nokv.content;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentPage;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A seekable stream of one version of a file. It returns only verified bytes, and zeros for holes. The longer it is read in sequence, the further it
 * reads ahead. Only the reads at a given offset and {@link #duplicate} are thread-safe.
 */
public final class ContentReader extends InputStream {
    /** The size of the first request after a seek. A piece of this size needs no reservation. */
    private static final int MIN_PIECE_BYTES = 256 << 10;
    /** The read-ahead, in pieces of the largest size. */
    private static final int LARGE_PIECES_AHEAD = 3;
    private static final int MAX_PIECES_AHEAD = 16;
    private static final byte[] ZEROS = new byte[8 << 10];

    /** A piece that has been requested. The transfer is null for a hole. */
    private record Request(long from, long to, @Nullable Transfer<ByteBuffer> transfer, long reservedBytes) {}

    private final ByteSource source;
    private final Executor executor;
    private final ContentPage first;
    private final long end;
    private final MemoryAccount memory = MemoryAccount.forReads();
    /** Consecutive pieces. */
    private final Deque<Request> requests = new ArrayDeque<>();
    /** The bytes from {@link #currentFrom} to {@link #currentTo}; null for a hole. */
    private @Nullable ByteBuffer current;
    private long currentFrom;
    private long currentTo;
    private long position;
    /** The offset from which the stream has been read in sequence. */
    private long sequenceFrom;
    private long readAheadLimit = Long.MAX_VALUE;
    private volatile boolean isClosed;

    ContentReader(ByteSource source, Executor executor, ContentPage first, long from, long to) {
        this.source = source;
        this.executor = executor;
        this.first = first;
        this.end = Math.min(to, first.content().size());
        this.position = from;
        this.sequenceFrom = from;
    }

    /** Returns another stream of the same version, at offset 0. It sends no request. */
    public ContentReader duplicate() {
        return new ContentReader(source.duplicate(), executor, first, 0, end);
    }

    /** Requests no bytes beyond an offset before they are read. */
    public void limitReadAhead(long offset) {
        readAheadLimit = offset;
    }

    /** Returns whether the byte at an offset is buffered or being fetched. */
    public boolean hasRequested(long offset) {
        return !requests.isEmpty() && requests.getFirst().from <= offset && offset < requests.getLast().to;
    }

    /** Returns the content with its first page of extents. */
    public Content content() {
        return first.content();
    }

    /** Returns the size of the whole file. */
    public long size() {
        return first.content().size();
    }

    /** Returns the version that is read. */
    public long version() {
        return first.version();
    }

    public long position() {
        return position;
    }

    /** Moves to an offset of the file, which may be beyond its end. It sends no request. */
    public void seek(long offset) throws IOException {
        requireOpen(offset);
        position = offset;
    }

    private void requireOpen(long offset) throws IOException {
        if (isClosed) {
            throw new IOException("cannot read: the stream is closed");
        } else if (offset < 0) {
            throw new EOFException("cannot read at the negative offset " + offset);
        }
    }

    @Override
    public long skip(long count) throws IOException {
        long skipped = Math.max(0, Math.min(count, end - position));
        seek(position + skipped);
        return skipped;
    }

    @Override
    public int available() {
        return position < currentFrom ? 0 : (int) Math.max(0, Math.min(currentTo - position, Integer.MAX_VALUE));
    }

    @Override
    public int read() throws IOException {
        if (!fill(1)) {
            return -1;
        }
        int at = (int) (position++ - currentFrom);
        return current == null ? 0 : current.get(current.position() + at) & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, into.length);
        if (length == 0) {
            return 0;
        } else if (!fill(length)) {
            return -1;
        }
        return take(ByteBuffer.wrap(into, offset, length));
    }

    /** Fills a buffer from the stream, or puts fewer bytes at the end of the file. */
    public void readFully(ByteBuffer into) throws IOException {
        while (into.hasRemaining() && fill(into.remaining())) {
            take(into);
        }
    }

    /** Copies from the current piece, and returns the number of bytes. */
    private int take(ByteBuffer into) {
        int count = (int) Math.min(into.remaining(), currentTo - position);
        copy(current, position - currentFrom, into, count);
        position += count;
        return count;
    }

    /** Writes the rest of the stream from its own buffers, which {@code out} must neither change nor keep. It reads ahead from the start. */
    @Override
    public long transferTo(OutputStream out) throws IOException {
        long start = position;
        while (fill(end - position)) {
            int count = (int) Math.min(currentTo - position, current == null ? ZEROS.length : MIN_PIECE_BYTES);
            if (current == null) {
                out.write(ZEROS, 0, count);
            } else {
                out.write(current.array(), current.arrayOffset() + current.position() + (int) (position - currentFrom),
                        count);
            }
            position += count;
        }
        return position - start;
    }

    /** Reads at an offset without moving the stream. Returns {@code length}, fewer at the end of the file, or -1 beyond it. */
    public int read(long fileOffset, byte[] into, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, into.length);
        requireOpen(fileOffset);
        if (length > 0 && fileOffset >= end) {
            return -1;
        }
        ByteBuffer buffer = ByteBuffer.wrap(into, offset, length);
        readFully(fileOffset, buffer);
        return buffer.position() - offset;
    }

    /** Fills a buffer from an offset without moving the stream, or puts fewer bytes at the end of the file. */
    public void readFully(long fileOffset, ByteBuffer into) throws IOException {
        requireOpen(fileOffset);
        int total = (int) Math.max(0, Math.min(into.remaining(), end - fileOffset));
        for (int done = 0; done < total;) {
            long from = fileOffset + done;
            ByteSource.Piece piece = source.plan(from, from + Math.min(total - done, source.maxPieceBytes()));
            int count = (int) Math.min(total - done, piece.to() - from);
            Callable<ByteBuffer> bytes = piece.bytes();
            copy(bytes == null ? null : new Transfer<>(bytes).await(), 0, into, count);
            done += count;
        }
    }

    private static void copy(@Nullable ByteBuffer from, long skipped, ByteBuffer into, int count) {
        if (from != null) {
            into.put(from.array(), from.arrayOffset() + from.position() + (int) skipped, count);
            return;
        }
        for (int left = count; left > 0; left -= ZEROS.length) {
            into.put(ZEROS, 0, Math.min(left, ZEROS.length));
        }
    }

    /** Makes the piece at the position current, and returns false at the end. {@code wanted} is the number of bytes that the caller needs now. */
    boolean fill(long wanted) throws IOException {
        requireOpen(position);
        if (position >= end) {
            return false;
        } else if (currentFrom <= position && position < currentTo) {
            return true;
        }
        if (current != null) {
            source.arrays().offer(current);
            current = null;
            currentTo = currentFrom;
        }
        boolean isSequential = !requests.isEmpty() && requests.getFirst().from <= position
                && position <= requests.getLast().to;
        while (!requests.isEmpty() && (!isSequential || requests.getFirst().to <= position)) {
            dropFirst();
        }
        sequenceFrom = isSequential ? Math.min(sequenceFrom, position) : position;
        try {
            long pieceBytes = Math.max(Math.max(MIN_PIECE_BYTES, wanted), 4 * (position - sequenceFrom));
            while (requests.isEmpty() && !request(position, pieceBytes)) {
                pieceBytes = Math.max(MIN_PIECE_BYTES, Math.min(pieceBytes, source.maxPieceBytes()) / 4);
            }
            readAhead(pieceBytes, wanted);
            Request piece = requests.getFirst();
            current = piece.transfer == null ? null : piece.transfer.await();
            currentFrom = piece.from;
            currentTo = Math.min(piece.to, end);
            return true;
        } catch (IOException | RuntimeException e) {
            unbuffer(); // The next call sends a new request.
            throw e;
        }
    }

    private void readAhead(long pieceBytes, long wanted) throws IOException {
        long sequence = position - sequenceFrom;
        long currentEnd = requests.getFirst().to;
        long distance = Math.min((long) LARGE_PIECES_AHEAD * source.maxPieceBytes(),
                Math.max(wanted - (currentEnd - position), sequence < MIN_PIECE_BYTES ? 0 : 4 * sequence));
        for (long next = requests.getLast().to; next < Math.min(end, readAheadLimit) && next - currentEnd < distance
                && requests.size() <= MAX_PIECES_AHEAD && request(next, pieceBytes); next = requests.getLast().to) {
            Transfer<ByteBuffer> transfer = requests.getLast().transfer;
            if (transfer != null) {
                executor.execute(transfer);
            }
        }
    }

    /** Adds a piece, and returns false if there is no memory for it. */
    private boolean request(long from, long bytes) throws IOException {
        long limit = from < readAheadLimit ? Math.min(end, readAheadLimit) : end;
        ByteSource.Piece piece = source.plan(from,
                from + Math.min(limit - from, Math.min(bytes, source.maxPieceBytes())));
        Callable<ByteBuffer> read = piece.bytes();
        long reserved = piece.memoryBytes();
        if (read == null || (requests.isEmpty() && Math.min(bytes, piece.to() - from) <= MIN_PIECE_BYTES)) {
            memory.charge(reserved);
        } else if (!memory.tryReserve(reserved)) {
            return false;
        }
        requests.add(new Request(from, piece.to(), read == null ? null : new Transfer<>(read), reserved));
        return true;
    }

    private void dropFirst() {
        Request dropped = requests.removeFirst();
        if (dropped.transfer != null) {
            dropped.transfer.cancel(false);
        }
        memory.release(dropped.reservedBytes);
        current = null;
        currentTo = currentFrom;
    }

    /** Frees the buffers. The stream stays usable. */
    public void unbuffer() {
        while (!requests.isEmpty()) {
            dropFirst();
        }
        source.arrays().clear();
        memory.releaseAll();
    }

    @Override
    public void close() {
        isClosed = true;
        unbuffer();
    }
}
