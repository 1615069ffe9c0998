package io.nokv.content;

import static io.nokv.content.store.BlobFormat.BLOCK_BYTES;

import io.nokv.content.store.BlobFormat;
import io.nokv.fsmeta.api.BlobId;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * A bounded cache of verified blocks of blobs on a local disk of Linux. The file {@code ID.N} has a slot for each block of MiB number N of a blob. A slot
 * holds the block's length, its {@linkplain BlobFormat checksum} and its bytes. Nothing is synced, because an absent, torn or damaged slot is a miss. A
 * failure of the disk is logged, and never fails a read. Thread-safe.
 */
public final class DiskCache implements AutoCloseable {
    private static final Logger LOG = System.getLogger(DiskCache.class.getName());
    static final int SEGMENT_BYTES = 1 << 20;
    private static final long MIN_BYTES = 2L * SEGMENT_BYTES;
    private static final int HEADER_BYTES = 2 * Integer.BYTES;
    private static final Pattern NAMES = Pattern.compile("[0-9a-f]{32}\\.\\d+");
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final CacheDirectory directory;
    private long warnedAtNanos = System.nanoTime() - WARNING_NANOS;

    private DiskCache(CacheDirectory directory) {
        this.directory = directory;
    }

    /**
     * Opens a cache, and creates its directory if necessary.
     *
     * @throws IOException if the limit is below 2 MiB, other users can access the directory, or another cache uses it
     */
    public static DiskCache open(Path directory, long limitBytes) throws IOException {
        String failure = "cannot use " + directory + " as a cache: ";
        if (limitBytes < MIN_BYTES) {
            throw new IOException(failure + "its size must be at least 2 MiB, not " + limitBytes + " bytes");
        }
        try {
            return new DiskCache(new CacheDirectory(directory, limitBytes, NAMES));
        } catch (IOException e) {
            throw new IOException(failure + (e instanceof AccessDeniedException ? "permission denied" : e.getMessage()),
                    e);
        }
    }

    /** Fills an array with whole blocks of a blob from {@code from}. Returns the indexes of the array's blocks that are not cached. */
    BitSet read(BlobId blob, long from, byte[] into) {
        BitSet missing = new BitSet();
        missing.set(0, (into.length + BLOCK_BYTES - 1) / BLOCK_BYTES);
        long to = from + into.length;
        for (long start = from; start < to; start = segmentEnd(start, to)) {
            try (FileChannel file = directory.openForReading(name(blob, start))) {
                for (long at = start; file != null && at < segmentEnd(start, to); at += BLOCK_BYTES) {
                    int offset = (int) (at - from);
                    missing.set(offset / BLOCK_BYTES, !readBlock(file, blob, at, into, offset));
                }
            } catch (IOException e) {
                warn("read", e);
            }
        }
        return missing;
    }

    private static boolean readBlock(FileChannel file, BlobId blob, long at, byte[] into, int offset)
            throws IOException {
        int length = Math.min(BLOCK_BYTES, into.length - offset);
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
        long count = file.position(slot(at)).read(new ByteBuffer[]{header, ByteBuffer.wrap(into, offset, length)});
        return count == HEADER_BYTES + (long) length && header.getInt(0) == length
                && header.getInt(Integer.BYTES) == BlobFormat.checksum(blob, at, into, offset, length);
    }

    /** Stores the verified blocks between two offsets of a blob, with which the array begins. */
    void write(BlobId blob, long from, long to, byte[] bytes) {
        for (long start = from; start < to; start = segmentEnd(start, to)) {
            long end = segmentEnd(start, to);
            long fileBytes = slot(end - 1) + HEADER_BYTES + (end - 1) % BLOCK_BYTES + 1;
            try (FileChannel file = directory.openForWriting(name(blob, start), fileBytes)) {
                for (long at = start; file != null && at < end; at += BLOCK_BYTES) {
                    writeBlock(file, blob, at, bytes, (int) (at - from), (int) Math.min(BLOCK_BYTES, end - at));
                }
            } catch (IOException e) {
                warn("write", e);
                return;
            }
        }
    }

    private static void writeBlock(FileChannel file, BlobId blob, long at, byte[] bytes, int offset, int length)
            throws IOException {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).putInt(length)
                .putInt(BlobFormat.checksum(blob, at, bytes, offset, length)).flip();
        ByteBuffer block = ByteBuffer.wrap(bytes, offset, length);
        file.position(slot(at));
        while (block.hasRemaining()) {
            file.write(new ByteBuffer[]{header, block});
        }
    }

    private static String name(BlobId blob, long offset) {
        return blob + "." + offset / SEGMENT_BYTES;
    }

    private static long segmentEnd(long offset, long limit) {
        return offset + Math.min(limit - offset, SEGMENT_BYTES - offset % SEGMENT_BYTES);
    }

    private static long slot(long offset) {
        return offset % SEGMENT_BYTES / BLOCK_BYTES * (HEADER_BYTES + BLOCK_BYTES);
    }

    private synchronized void warn(String action, IOException failure) {
        long now = System.nanoTime();
        if (now - warnedAtNanos >= WARNING_NANOS) {
            warnedAtNanos = now;
            LOG.log(Level.WARNING,
                    "cannot " + action + " the cache " + directory + "; reads use the blob store: " + failure);
        }
    }

    /** A reader of verified blocks of one blob. */
    interface BlockSource {
        /** Returns an array that starts with the bytes between two offsets. */
        byte[] fetch(long from, long to) throws IOException;
    }

    /** Fills an array with blocks from the cache, and fetches the range from the first to the last missing one. */
    void readThrough(BlobId blob, long from, byte[] into, PieceArrays arrays, BlockSource source) throws IOException {
        BitSet missing = read(blob, from, into);
        if (!missing.isEmpty()) {
            int start = missing.nextSetBit(0) * BLOCK_BYTES;
            int end = Math.min(into.length, missing.length() * BLOCK_BYTES);
            byte[] fetched = source.fetch(from + start, from + end);
            write(blob, from + start, from + end, fetched);
            System.arraycopy(fetched, 0, into, start, end - start);
            arrays.offer(ByteBuffer.wrap(fetched));
        }
    }

    @Override
    public void close() throws IOException {
        directory.close();
    }
}
