package io.nokv.fsmeta.exec.column;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.exec.read.BlockScan;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.ScanMemory;
import io.nokv.fsmeta.record.Inodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A scan of the store that returns the entries of a range of groups as pages, and caches them. A chunk ends at the first directory
 * boundary after a page's worth of entries. Not thread-safe.
 */
final class ChunkBuilder implements AutoCloseable {
    private final ColumnCache cache;
    private final MountChunks mount;
    private final long version;
    private final int fields;
    /** The fields that stay in memory if a page has a file. */
    private final int wanted;
    private final long to;
    private final boolean isReplacement;
    private final boolean endsRegion;
    private final BlockScan scan;
    private final PageBuffer buffer;
    private final List<CachedPage> pages = new ArrayList<>();
    /** Negative while the chunk is smaller than the one that it replaces. */
    private long addedBytes;
    private boolean fits = true;
    private boolean hasFullPage;
    private long chunkFrom;
    private @Nullable EntryBlock block;
    private int at;
    private boolean ended;

    /**
     * @param committed reads that hide nothing and see no uncommitted write
     * @param wanted the {@linkplain FieldMasks mask} of the fields that the reader needs
     * @param replaced the chunk that covers this range now
     * @param endsRegion whether the groups from {@code to} on may be stored by another node
     */
    ChunkBuilder(ColumnCache cache, NamespaceReads committed, long from, long to, int wanted,
            @Nullable Chunk replaced, boolean endsRegion) {
        this.endsRegion = endsRegion;
        this.cache = cache;
        this.mount = cache.of(committed.mount);
        this.version = committed.view.version();
        this.fields = wanted | (replaced == null ? ColumnCache.BASE_FIELDS : replaced.fields);
        this.wanted = wanted;
        this.to = to;
        this.isReplacement = replaced != null;
        this.chunkFrom = from;
        this.addedBytes = replaced == null ? 0 : -replaced.residentBytes();
        Set<Field> all = FieldMasks.fields(fields);
        this.buffer = new PageBuffer(all);
        this.scan = new BlockScan(committed, new EntryRange(Inodes.directory(from), null, Inodes.directory(to), null),
                all, new ScanMemory.Spare());
    }

    /** Returns the group before which all entries have been returned. */
    long reached() {
        return chunkFrom;
    }

    /** Returns the next page, or null at the end of the range or when the cache has become full. */
    @Nullable
    ColumnPage next() {
        while (!ended) {
            if (block == null || at == block.count()) {
                block = scan.next();
                at = 0;
            }
            if (block == null) {
                return finishRange();
            }
            long[] parents = block.numbers(Field.PARENT);
            boolean isLongEnough = hasFullPage || buffer.rows() >= cache.pageRows;
            if (isLongEnough && buffer.rows() > 0 && parents[at] != buffer.lastParent()) {
                ColumnPage page = finishPage();
                finishChunk(Inodes.group(parents[at]));
                ended = !cache.canGrow();
                return page;
            }
            if (buffer.rows() == 2 * cache.pageRows) {
                hasFullPage = true;
                return finishPage();
            }
            int end = Math.min(block.count(), at + (isLongEnough ? 2 : 1) * cache.pageRows - buffer.rows());
            while (isLongEnough && parents[end - 1] != parents[at]) {
                end--;
            }
            buffer.add(block, at, end, scan.linked());
            at = end;
        }
        return null;
    }

    private @Nullable ColumnPage finishRange() {
        ended = true;
        boolean isSmall = !hasFullPage && buffer.rows() < cache.pageRows / 4;
        long past = buffer.rows() == 0 ? chunkFrom : Inodes.group(buffer.lastParent()) + 1;
        // A small last chunk is cached only if it closes a gap. Otherwise short scans and new directories would fragment the cache.
        fits &= to == ColumnScan.END
                ? !isSmall && buffer.rows() > 0
                : !isSmall || isReplacement || endsRegion || isFollowedByChunk();
        ColumnPage page = buffer.rows() == 0 ? null : finishPage();
        finishChunk(to == ColumnScan.END ? past : to);
        chunkFrom = to;
        return page;
    }

    private boolean isFollowedByChunk() {
        Chunk next = mount.chunks.atOrAfter(to);
        return next != null && next.from == to;
    }

    private ColumnPage finishPage() {
        ColumnPage page = buffer.finish();
        if (fits) {
            keep(page);
        }
        return page;
    }

    private void keep(ColumnPage page) {
        PageFile file = cache.store(page);
        ColumnPage resident = file == null ? page : page.withOnly(wanted, false);
        long bytes = addedBytes + resident.bytes();
        if ((file == null && !hasFullPage) || bytes <= 0 || cache.hasRoomFor(bytes)) {
            addedBytes = bytes;
            pages.add(new CachedPage(page, file, resident));
        } else if (file != null) {
            pages.add(new CachedPage(page, file, null));
        } else {
            fits = false;
            discardPages();
        }
    }

    private void discardPages() {
        cache.deleteFiles(pages);
        pages.clear();
    }

    private void finishChunk(long end) {
        if (fits) {
            cache.publish(mount, new Chunk(chunkFrom, end, version, fields, pages, cache.nowNanos()));
            pages.clear();
        }
        discardPages();
        addedBytes = 0;
        fits = true;
        hasFullPage = false;
        chunkFrom = end;
    }

    @Override
    public void close() {
        ended = true;
        discardPages();
        scan.close();
    }
}
