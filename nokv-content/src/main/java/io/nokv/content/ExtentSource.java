package io.nokv.content;

import io.nokv.content.store.BlobFormat;
import io.nokv.fsmeta.api.Extent;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The bytes of a file with extents. A file without any needs no blob store. */
final class ExtentSource implements ByteSource {
    /** A smaller extent is read together with its neighbours. */
    private static final int LARGE_EXTENT_BYTES = 1 << 20;
    private static final int MAX_SCATTERED_BYTES = 8 << 20;

    private final MountContents contents;
    private final long inode;
    private final ExtentPages extents;
    private final @Nullable DiskCache cache;
    private final PieceArrays arrays = new PieceArrays();
    private volatile @Nullable ExtentReads blobs;

    ExtentSource(MountContents contents, long inode, ExtentPages extents) {
        this(contents, inode, extents, contents.cache());
    }

    ExtentSource(MountContents contents, long inode, ExtentPages extents, @Nullable DiskCache cache) {
        this.cache = cache;
        this.contents = contents;
        this.inode = inode;
        this.extents = extents;
    }

    @Override
    public Piece plan(long from, long to) throws IOException {
        Extent extent = extents.atOrAfter(from);
        if (extent == null || extent.offset() > from) {
            return new Piece(from, extent == null ? to : Math.min(to, extent.offset()), null);
        }
        Extent wanted = extent.clip(from, to);
        ExtentReads reads = blobs();
        if (wanted.end() < to && wanted.length() < LARGE_EXTENT_BYTES) {
            ScatteredRead scattered = gather(wanted, from + Math.min(to - from, MAX_SCATTERED_BYTES));
            if (scattered.end() > wanted.end()) {
                return scattered.toPiece(reads, contents.background().transfers());
            }
        }
        // The rest of the last block is read anyway, and the next piece then starts at a block.
        long rest = Math.floorMod(-(wanted.blobOffset() + wanted.length()), BlobFormat.BLOCK_BYTES);
        Extent piece = extent.clip(from, wanted.end() + Math.min(rest, extent.end() - wanted.end()));
        return new Piece(from, piece.end(), () -> reads.read(piece, extent),
                (cache == null ? 1 : 2) * piece.length());
    }

    private ScatteredRead gather(Extent first, long to) {
        ScatteredRead scattered = new ScatteredRead(first.offset(), to);
        Extent next = first;
        while (next != null && next.offset() < to && next.length() < LARGE_EXTENT_BYTES
                && scattered.add(next.clip(scattered.end(), to))) {
            next = scattered.end() < to ? extents.atOrAfter(scattered.end()) : null;
        }
        return scattered;
    }

    @Override
    public ByteSource duplicate() {
        return new ExtentSource(contents, inode, extents.duplicate(), cache);
    }

    private synchronized ExtentReads blobs() throws IOException {
        ExtentReads reads = blobs;
        if (reads == null) {
            reads = ExtentReads.of(contents, inode, extents.version(), arrays, cache);
            blobs = reads;
        }
        return reads;
    }

    @Override
    public PieceArrays arrays() {
        return arrays;
    }

    @Override
    public int maxPieceBytes() {
        ExtentReads reads = blobs;
        return reads == null ? ContentOptions.MAX_BLOB_BYTES : reads.maxReadBytes();
    }
}
