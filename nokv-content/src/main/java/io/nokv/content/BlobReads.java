package io.nokv.content;

import static io.nokv.content.store.BlobFormat.BLOCK_BYTES;
import static io.nokv.content.store.BlobFormat.CHECKSUM_BYTES;

import io.nokv.content.store.BlobFormat;
import io.nokv.content.store.BlobStore;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Extent;
import java.io.EOFException;
import java.io.IOException;
import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The verified, direct reads of blobs for one file. It caches the checksums and the last small range of a few blobs. Thread-safe. */
final class BlobReads implements ExtentReads {
    private static final int CACHED_BLOBS = 32;
    private static final int MAX_CACHED_DATA_BYTES = 2 * BLOCK_BYTES;
    /** Checksums are read in units of this size, which cover 64 MiB of data. */
    private static final int CHECKSUM_PAGE_BYTES = 4_096;

    /** A range of a blob. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Region(long from, long to, byte[] bytes) {
        ByteBuffer slice(long offset, long length) {
            return ByteBuffer.wrap(bytes, (int) (offset - from), (int) length);
        }
    }

    private final BlobStore store;
    private final long inode;
    private final PieceArrays arrays;
    private final BlobTraffic traffic;
    private final @Nullable DiskCache disk;
    /** Soft references, because these caches are outside the {@link MemoryBudget}. */
    private final Map<BlobId, SoftReference<Region>> data = new LinkedHashMap<>();
    private final Map<BlobId, SoftReference<Region>> checksums = new LinkedHashMap<>();

    /** Creates reads that bypass the disk cache. */
    BlobReads(BlobStore store, long inode, BlobTraffic traffic) {
        this(store, inode, traffic, new PieceArrays(), null);
    }

    BlobReads(BlobStore store, long inode, BlobTraffic traffic, PieceArrays arrays, @Nullable DiskCache disk) {
        this.traffic = traffic;
        this.disk = disk;
        this.arrays = arrays;
        this.store = store;
        this.inode = inode;
    }

    @Override
    public ByteBuffer read(Extent part, Extent whole) throws IOException {
        return read(part);
    }

    @Override
    public void readScattered(List<List<Extent>> neighbors, long from, byte[] into, Executor executor)
            throws IOException {
        List<Transfer<byte[]>> transfers = neighbors.stream().map(extents -> new Transfer<>(() -> {
            readNeighbors(extents, from, into);
            return into;
        })).toList();
        transfers.stream().skip(1).forEach(executor::execute);
        try {
            for (Transfer<byte[]> transfer : transfers) {
                transfer.await();
            }
        } finally {
            transfers.forEach(transfer -> transfer.cancel(false));
        }
    }

    private void readNeighbors(List<Extent> extents, long from, byte[] into) throws IOException {
        Extent first = extents.get(0);
        Extent last = extents.get(extents.size() - 1);
        ByteBuffer range = read(new Extent(0, last.blobOffset() + last.length() - first.blobOffset(),
                first.blob(), first.blobOffset(), first.checksumOffset()));
        for (Extent extent : extents) {
            range.get(range.position() + (int) (extent.blobOffset() - first.blobOffset()), into,
                    (int) (extent.offset() - from), (int) extent.length());
        }
    }

    @Override
    public int maxReadBytes() {
        return store.maxReadBytes();
    }

    /** Returns the bytes of an extent that fits into memory. The caller must not change them. */
    ByteBuffer read(Extent extent) throws IOException {
        long from = extent.blobOffset();
        long to = from + extent.length();
        Region region = cached(data, extent.blob(), from, to);
        if (region == null) {
            region = extent.checksumOffset() == 0 ? fetch(extent.blob(), from, to) : verified(extent, from, to);
            if (region.to - region.from <= MAX_CACHED_DATA_BYTES) {
                cache(data, extent.blob(), region);
            }
        }
        return region.slice(from, extent.length());
    }

    private Region verified(Extent extent, long wantedFrom, long wantedTo) throws IOException {
        BlobId blob = extent.blob();
        long dataEnd = extent.checksumOffset();
        long tableBytes = BlobFormat.checksumBytes(dataEnd);
        if (dataEnd < wantedTo || dataEnd > Long.MAX_VALUE - tableBytes) {
            throw damaged(blob, "cannot have its checksums at offset " + dataEnd);
        }
        long from = wantedFrom - wantedFrom % BLOCK_BYTES;
        long to = wantedTo + Math.min(dataEnd - wantedTo, Math.floorMod(-wantedTo, BLOCK_BYTES));
        return disk == null ? fetchBlocks(blob, dataEnd, from, to) : readThrough(disk, blob, dataEnd, from, to);
    }

    private Region readThrough(DiskCache cache, BlobId blob, long dataEnd, long from, long to) throws IOException {
        byte[] bytes = arrays.take(Math.toIntExact(to - from));
        cache.readThrough(blob, from, bytes, arrays, (start, end) -> fetchBlocks(blob, dataEnd, start, end).bytes);
        return new Region(from, to, bytes);
    }

    /** Fetches whole blocks from the store, and verifies them. */
    private Region fetchBlocks(BlobId blob, long dataEnd, long from, long to) throws IOException {
        long tableBytes = BlobFormat.checksumBytes(dataEnd);
        long first = from / BLOCK_BYTES * CHECKSUM_BYTES;
        long last = BlobFormat.checksumBytes(to);
        Region sums = cached(checksums, blob, dataEnd + first, dataEnd + last);
        Region region;
        if (sums != null) {
            region = fetch(blob, from, to);
        } else if (to == dataEnd && tableBytes <= CHECKSUM_PAGE_BYTES) {
            region = fetch(blob, from, dataEnd + tableBytes);
            sums = new Region(dataEnd, region.to,
                    Arrays.copyOfRange(region.bytes, (int) (dataEnd - from), region.bytes.length));
        } else {
            sums = fetch(blob, dataEnd + first - first % CHECKSUM_PAGE_BYTES,
                    dataEnd + Math.min(tableBytes, last + Math.floorMod(-last, CHECKSUM_PAGE_BYTES)));
            region = fetch(blob, from, to);
        }
        ByteBuffer expected = sums.slice(dataEnd + first, last - first);
        for (long at = from; at < to; at += BLOCK_BYTES) {
            if (expected.getInt() != BlobFormat.checksum(blob, at, region.bytes, (int) (at - from),
                    (int) Math.min(BLOCK_BYTES, to - at))) {
                throw damaged(blob, "does not match its checksum at offset " + at);
            }
        }
        cache(checksums, blob, sums);
        return new Region(from, to, region.bytes);
    }

    private Region fetch(BlobId blob, long from, long to) throws IOException {
        try {
            byte[] bytes = arrays.take(Math.toIntExact(to - from));
            traffic.countRead(bytes.length);
            store.read(blob, from, bytes);
            return new Region(from, to, bytes);
        } catch (NoSuchFileException e) {
            throw missing(blob);
        } catch (EOFException e) {
            throw damaged(blob, "is truncated");
        }
    }

    MissingBytesException missing(BlobId blob) {
        return new MissingBytesException(MissingBytesException.Kind.MISSING, inode,
                "blob " + blob + " is not in " + store);
    }

    MissingBytesException damaged(BlobId blob, String problem) {
        return new MissingBytesException(MissingBytesException.Kind.DAMAGED, inode,
                "blob " + blob + " in " + store + " " + problem);
    }

    private synchronized @Nullable Region cached(Map<BlobId, SoftReference<Region>> cache, BlobId blob, long from,
            long to) {
        SoftReference<Region> reference = cache.get(blob);
        Region region = reference == null ? null : reference.get();
        return region != null && region.from <= from && to <= region.to ? region : null;
    }

    private synchronized void cache(Map<BlobId, SoftReference<Region>> cache, BlobId blob, Region region) {
        cache.remove(blob);
        cache.put(blob, new SoftReference<>(region));
        if (cache.size() > CACHED_BLOBS) {
            cache.remove(cache.keySet().iterator().next());
        }
    }
}
