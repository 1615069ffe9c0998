package io.nokv.fsmeta.exec.column;

import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.exec.read.BlockScan;
import io.nokv.fsmeta.exec.read.EntryBatch;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.ScanMemory;
import io.nokv.fsmeta.exec.read.SpanView;
import io.nokv.fsmeta.exec.read.StoredDirectories;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The access of one view to the column cache. Scans of several directories fill the cache as they read. Listings and lookups only use
 * what is cached, but many misses of tree walks and joins make them fill the cache too. In a cluster, only scans poll for
 * writes, so listings and lookups use the cache only after a scan at their version. Not thread-safe.
 */
public final class ColumnReader {
    /** A view's first misses do not count, so that point queries and short walks never pay for filling. */
    private static final int FREE_MISSES = 256;
    /** Filling starts after this many misses in a mount per row of a page, so that a single join or walk does not pay for it. */
    private static final int MISSES_PER_PAGE_ROW = 32;
    /** A miss costs about half as much as caching this many rows. */
    private static final int FILLED_ROWS_PER_MISS = 64;

    private final @Nullable ColumnCache cache;
    private final ScanMemory.Spare spare = new ScanMemory.Spare();
    private long servedVersion = -1;
    private long misses;

    /** @param cache null to read only the store */
    public ColumnReader(@Nullable ColumnCache cache) {
        this.cache = cache;
    }

    /** Returns the cache, or null if the server has none. */
    public @Nullable ColumnCache cache() {
        return cache;
    }

    /** Returns the cache if it can serve these reads, and otherwise null. */
    private @Nullable ColumnCache cacheFor(NamespaceReads reads) {
        if (cache == null || (reads.view instanceof Txn txn && !txn.isReadOnly())) {
            return null;
        }
        long version = reads.view.version();
        if (version != servedVersion && (cache.runner.hasOverlay(version) || !cache.servesVersion(version))) {
            return null;
        }
        servedVersion = version;
        return cache;
    }

    /** Implements {@link io.nokv.fsmeta.api.NamespaceView#scanBlocks}. */
    public Rows<EntryBlock> scan(NamespaceReads reads, EntryRange range, Set<Field> fields) {
        ColumnCache usable = range.fromName() == null && range.toName() == null ? cacheFor(reads) : null;
        Rows<EntryBlock> blocks = usable == null ? null : scan(usable, reads, range, fields);
        return blocks != null ? blocks : new BlockScan(reads, range, fields, spare);
    }

    private @Nullable Rows<EntryBlock> scan(ColumnCache from, NamespaceReads reads, EntryRange range,
            Set<Field> fields) {
        View scanned = reads.scanned(RowKind.DENTRY);
        if (range.fromParent() != 0 && range.toParent() == range.fromParent() + 1) {
            return scanned instanceof SpanView ? null : list(from, reads, range.fromParent(), fields);
        }
        // Such a scan may build pages.
        WaitFree.requireWaitingThread();
        markUsed(from, reads, fields);
        if (scanned instanceof SpanView spans) {
            return new SpanScan(from, reads, spans, range, fields, spare);
        }
        long first = ColumnScan.firstGroup(range);
        long end = ColumnScan.endGroup(range);
        if (!ColumnCache.isLocal(reads.view, reads.mount, first, end)) {
            return null;
        }
        prepareReplicas(reads, first, end);
        return new ColumnScan(from, reads, range, fields, spare);
    }

    /** Makes this node's replicas of a mount readable in one round, before a reader visits directories that can be in any region. */
    public static void prepareReplicas(NamespaceReads reads) {
        prepareReplicas(reads, Inodes.ROOT_GROUP, ColumnScan.END);
    }

    private static void prepareReplicas(NamespaceReads reads, long from, long to) {
        RemoteReads.Fragments regions = reads.view.regions();
        if (regions != null) {
            regions.prepareReplicas(new Span(Keys.groupPrefix(reads.mount, from), Keys.groupPrefix(reads.mount, to)));
        }
    }

    /** Implements {@link io.nokv.fsmeta.api.NamespaceView#scanDirectories}. */
    public Rows<EntryBlock> scan(NamespaceReads reads, long[] directories, Set<Field> fields) {
        long[] groups = groupsOf(directories);
        if (groups.length == 0 || reads.remote() != null) {
            return new StoredDirectories(reads, groups, 0, groups.length, fields, spare);
        }
        prepareReplicas(reads);
        return scanLocal(reads, groups, ColumnScan.END, fields);
    }

    /**
     * Scans directories that this node stores.
     *
     * @param groups ascending, and at least one
     * @param localEnd the group up to which the scan may cache further directories
     */
    public Rows<EntryBlock> scanLocal(NamespaceReads reads, long[] groups, long localEnd, Set<Field> fields) {
        long last = groups[groups.length - 1];
        ColumnCache usable = last < ColumnScan.END ? cacheFor(reads) : null;
        if (usable == null) {
            return new StoredDirectories(reads, groups, 0, groups.length, fields, spare);
        }
        // The scan may build pages.
        WaitFree.requireWaitingThread();
        markUsed(usable, reads, fields);
        return new DirectoryScan(usable, reads, groups, Math.clamp(localEnd, last + 1, ColumnScan.END), fields, spare);
    }

    /** Returns the distinct groups of the directories among some ascending inode numbers. */
    public static long[] groupsOf(long[] inodes) {
        long[] groups = new long[inodes.length];
        int count = 0;
        for (long inode : inodes) {
            if (Inodes.mayBeDirectory(inode) && (count == 0 || groups[count - 1] < Inodes.group(inode))) {
                groups[count++] = Inodes.group(inode);
            }
        }
        return count == groups.length ? groups : Arrays.copyOf(groups, count);
    }

    @SuppressWarnings("EnumOrdinal") // The ordinals index an array in memory.
    private static void markUsed(ColumnCache cache, NamespaceReads reads, Set<Field> fields) {
        for (Field field : fields) {
            if (!FieldMasks.has(ColumnCache.BASE_FIELDS, field.ordinal())) {
                cache.of(reads.mount).fieldUsedNanos.set(field.ordinal(), cache.nowNanos());
            }
        }
    }

    /** Returns the cached entries of one directory, or null. */
    private @Nullable Rows<EntryBlock> list(ColumnCache from, NamespaceReads reads, long directory, Set<Field> fields) {
        if (!Inodes.mayBeDirectory(directory)) {
            return null;
        }
        long group = Inodes.group(directory);
        MountChunks mount = from.of(reads.mount);
        int mask = FieldMasks.of(fields);
        Chunk chunk = covering(mount.chunks, group, mask);
        boolean isUsable = chunk != null && from.writes().isUnchanged(mount, group, reads.view.version(), chunk.version)
                && loadDirectory(from, chunk, group, mask | FieldMasks.INODE);
        long[] changed = chunk == null || !isUsable
                ? null
                : ChangedDirectories.find(from, mount, chunk, group, group + 1, reads.view,
                        BlockScan.readsDirectories(fields));
        if (chunk == null || changed == null || changed.length > 0) {
            missed(from, reads, fields, 1);
            return null;
        }
        chunk.usedNanos = from.nowNanos();
        markUsed(from, reads, fields);
        PageBlocks blocks = new PageBlocks(from, reads, fields, reads.hidden(true));
        blocks.start(chunk.pages, group, group + 1);
        return blocks;
    }

    private static boolean loadDirectory(ColumnCache cache, Chunk chunk, long group, int mask) {
        for (CachedPage page : chunk.pages) {
            if (page.overlaps(group, group + 1) && resident(cache, chunk, page, mask) == null) {
                return false;
            }
        }
        return true;
    }

    /** Returns a page with its names, or null. It reads the file only if the page can stay in memory, because that costs as much as many lookups. */
    private static @Nullable ColumnPage resident(ColumnCache cache, Chunk chunk, CachedPage page, int mask) {
        ColumnPage columns = page.resident;
        if (columns != null && columns.has(mask, true)) {
            return columns;
        }
        if (page.file == null || page.isDamaged || !cache.hasRoomFor(page.file.diskBytes())) {
            return null;
        }
        chunk.usedNanos = cache.nowNanos();
        return cache.read(page, columns, mask, true);
    }

    private static @Nullable Chunk covering(ChunkList chunks, long group, int mask) {
        Chunk chunk = chunks.atOrAfter(group);
        return chunk != null && chunk.from <= group && FieldMasks.containsAll(chunk.fields, mask) ? chunk : null;
    }

    /** Implements {@link io.nokv.fsmeta.api.NamespaceView#batchLookup(String, List, Set)}. */
    public List<@Nullable Entry> lookUp(NamespaceReads reads, List<EntryKey> keys, Set<Field> fields) {
        ColumnCache from = cacheFor(reads);
        if (from == null) {
            return EntryBatch.entries(reads, EntryBatch.dentries(reads, keys));
        }
        markUsed(from, reads, fields);
        MountChunks mount = from.of(reads.mount);
        ChunkList chunks = mount.chunks;
        int mask = FieldMasks.of(fields) | FieldMasks.INODE;
        boolean withDirectories = BlockScan.readsDirectories(fields);
        long now = from.nowNanos();
        EntryBlock block = null;
        @Nullable
        Entry[] found = new Entry[keys.size()];
        List<EntryKey> missing = new ArrayList<>(keys.size());
        int[] positions = new int[keys.size()];
        for (int i = 0; i < found.length; i++) {
            EntryKey key = keys.get(i);
            Chunk chunk = Inodes.mayBeDirectory(key.parent())
                    ? covering(chunks, Inodes.group(key.parent()), mask)
                    : null;
            block = block == null && chunk != null ? EntryBlock.window(fields) : block;
            if (chunk == null || block == null
                    || !find(from, mount, chunk, key, reads.view.version(), mask, withDirectories, block)) {
                positions[missing.size()] = i;
                missing.add(key);
                continue;
            }
            if (chunk.usedNanos != now) {
                chunk.usedNanos = now;
            }
            found[i] = block.count() == 0 || reads.hides(key.parent())
                    ? null
                    : block.entry(0, key.parent(), key.name());
        }
        if (!missing.isEmpty()) {
            List<Entry> read = EntryBatch.entries(reads, EntryBatch.dentries(reads, missing), withDirectories);
            for (int i = 0; i < read.size(); i++) {
                found[positions[i]] = read.get(i);
            }
            missed(from, reads, fields, missing.size());
        }
        return Arrays.asList(found);
    }

    /** Makes the block show the cached entry, or no entry if there is none. Returns false if the chunk may be stale for this key. */
    private static boolean find(ColumnCache cache, MountChunks mount, Chunk chunk, EntryKey key, long version, int mask,
            boolean withDirectories, EntryBlock block) {
        long group = Inodes.group(key.parent());
        WriteTracker writes = cache.writes();
        if (!writes.isUnchanged(mount, group, version, chunk.version)) {
            return false;
        }
        block.clear();
        if (chunk.pages.isEmpty()) {
            return true;
        }
        byte[] name = key.name().bytes();
        ColumnPage page = resident(cache, chunk, chunk.pageOf(group, name), mask);
        if (page == null) {
            return false;
        }
        int row = page.find(group, name);
        if (row < 0) {
            return true;
        }
        block.show(page, row, 1);
        boolean isIndirect = withDirectories || Arrays.binarySearch(page.linked, (char) row) >= 0;
        return !isIndirect
                || writes.isUnchanged(mount, Inodes.group(page.get(Field.INODE, row)), version, chunk.version);
    }

    /** Counts reads that the cache could not serve, and caches a proportional part of the mount once there have been many. */
    private void missed(ColumnCache into, NamespaceReads reads, Set<Field> fields, int count) {
        if (into.feed == null || WaitFree.isHere()) {
            return;
        }
        misses += count;
        MountChunks mount = into.of(reads.mount);
        long start = (long) MISSES_PER_PAGE_ROW * into.pageRows;
        if (misses <= Math.min(FREE_MISSES, into.pageRows) || mount.misses.addAndGet(count) < start + into.pageRows / 8
                || !mount.filling.tryLock()) {
            return;
        }
        try {
            long rows = Math.max(1, mount.misses.getAndSet(start) - start) * FILLED_ROWS_PER_MISS;
            markUsed(into, reads, fields);
            try (ColumnScan scan = new ColumnScan(into, ColumnScan.hiding(reads, NamespaceReads.NONE),
                    new EntryRange(Inodes.directory(mount.filledTo), null, 0, null), fields, spare)) {
                mount.filledTo = into.hasRoomFor(0) ? scan.fill(rows) : ColumnScan.END;
            }
            if (mount.filledTo == ColumnScan.END) {
                mount.filledTo = 0;
                mount.misses.set(0);
            }
        } finally {
            mount.filling.unlock();
        }
    }
}
