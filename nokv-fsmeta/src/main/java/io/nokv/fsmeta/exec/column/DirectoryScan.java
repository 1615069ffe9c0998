package io.nokv.fsmeta.exec.column;

import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.exec.read.BlockScan;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.ScanMemory;
import io.nokv.fsmeta.exec.read.StoredDirectories;
import io.nokv.fsmeta.record.Inodes;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A scan of a list of directories in key order. Like {@link ColumnScan}, it takes unchanged directories from the cache, and caches the missing ones.
 *
 * <p>A chunk also holds the directories between the wanted ones, which can be of any size. The scan therefore has a <em>credit</em> of rows that it may
 * read for them. The credit grows with the wanted directories and entries, so these bound the cost of the scan. Not thread-safe.
 */
final class DirectoryScan implements Rows<EntryBlock> {
    /** The credit for each wanted directory. Reading a small one from the store costs about as much. */
    private static final int CREDIT_PER_DIRECTORY = 64;
    /** The number of uncached directories that are read from the store before the credit is checked again. */
    private static final int STORED_STEP = 256;
    /** Building continues over a gap of this many groups, so that it leaves no small holes between chunks. */
    private static final int MAX_BRIDGED_GROUPS = 256;

    private final ColumnCache cache;
    private final MountChunks mount;
    private final NamespaceReads reads;
    private final long[] groups;
    /** The end of the groups that this node stores. */
    private final long localEnd;
    private final Set<Field> fields;
    private final int mask;
    private final ScanMemory.Spare spare;
    private final long version;
    private final PageBlocks cached;
    /** The index of the first group for which no source has been chosen. */
    private int at;
    /** The index at which {@link #isUnwanted} has ended its last search. */
    private int searched;
    private long credit;
    private boolean hasCounted;
    private boolean hasPolled;
    private @Nullable StoredDirectories stored;
    private @Nullable ChunkBuilder builder;
    private int buildStart;
    private @Nullable Chunk chunk;
    /** The changed groups of the chunk. A range of cached pages must not span one even if it is unwanted; see {@link PageBlocks}. */
    private long[] changed = ChangedDirectories.NONE;
    private int nextChanged;

    /** @param groups ascending, and at least one */
    DirectoryScan(ColumnCache cache, NamespaceReads reads, long[] groups, long localEnd, Set<Field> fields,
            ScanMemory.Spare spare) {
        this.localEnd = localEnd;
        this.cache = cache;
        this.mount = cache.of(reads.mount);
        this.reads = reads;
        this.groups = groups;
        this.fields = fields;
        this.mask = FieldMasks.of(fields);
        this.spare = spare;
        this.version = reads.view.version();
        this.credit = (long) CREDIT_PER_DIRECTORY * groups.length;
        this.cached = new PageBlocks(cache, reads, fields, directory -> isUnwanted(Inodes.group(directory)));
    }

    /** Tests a group. Successive calls are mostly for ascending groups, and then need no search. */
    private boolean isUnwanted(long group) {
        if (searched < groups.length && groups[searched] < group) {
            searched++;
        }
        if ((searched < groups.length && groups[searched] < group) || (searched > 0 && groups[searched - 1] >= group)) {
            searched = indexOf(group);
        }
        return searched == groups.length || groups[searched] != group;
    }

    /** Returns the index of the first wanted group that is at least {@code group}. */
    private int indexOf(long group) {
        int found = Arrays.binarySearch(groups, group);
        return found < 0 ? -found - 1 : found;
    }

    @Override
    public @Nullable EntryBlock next() {
        try {
            while (true) {
                EntryBlock block = cached.next();
                block = block == null && stored != null ? stored.next() : block;
                if (block != null) {
                    credit += stored != null || builder != null ? block.count() : 0;
                    return block;
                }
                if (stored != null) {
                    stored = null;
                } else if (builder != null) {
                    build(builder);
                } else if (at == groups.length) {
                    return null;
                } else if (chunk != null && groups[at] < chunk.to) {
                    continueIn(chunk);
                } else {
                    enter(mount.chunks.atOrAfter(groups[at]));
                }
            }
        } catch (NokvException e) {
            throw NamespaceException.of(e);
        }
    }

    private void enter(@Nullable Chunk found) {
        chunk = null;
        if (found == null || found.from > groups[at]) {
            enterGap(found == null ? localEnd : Math.min(localEnd, found.from));
            return;
        }
        if (!hasPolled && !pollWrites()) {
            readStore(groups.length);
            return;
        }
        found.usedNanos = cache.nowNanos();
        int past = indexOf(found.to);
        boolean hasFields = FieldMasks.containsAll(found.fields, mask);
        long[] written = hasFields && !found.isDamaged()
                ? ChangedDirectories.find(cache, mount, found, groups[at], groups[past - 1] + 1, reads.view,
                        BlockScan.readsDirectories(fields))
                : null;
        changed = written == null ? Arrays.copyOfRange(groups, at, past) : written;
        long[] stale = changed.length == 0
                ? changed
                : Arrays.stream(changed).filter(group -> !isUnwanted(group)).toArray();
        // A reader of an older version must not replace what the readers of the latest version need.
        boolean mayReplace = version >= found.version && (hasFields || cache.canGrow());
        if (mayReplace && stale.length > 0 && found.addRereads(ColumnScan.cost(found, stale))) {
            credit += found.rows;
            startBuilding(found.from, found.to, found);
        } else {
            chunk = found;
            nextChanged = 0;
        }
    }

    /** Polls all remaining groups at once. Returns false if that fails, or if it would cost more than the store. */
    private boolean pollWrites() {
        long end = groups[groups.length - 1] + 1;
        hasPolled = true;
        return (cache.feed != null || costsAtLeast(Math.max(cache.pageRows, mount.chunks.count(groups[at], end))))
                && cache.writes().catchUp(mount, groups[at], end, version);
    }

    /** Returns whether reading the remaining groups from the store costs at least as much as so many rows. */
    private boolean costsAtLeast(long rows) {
        long cost = 0;
        for (int i = at; i < groups.length && cost < rows; i++) {
            Chunk around = mount.chunks.atOrAfter(groups[i]);
            cost += ColumnScan.SEEK_ROWS + (around == null ? 0 : around.rowsOf(groups[i]));
        }
        return cost >= rows;
    }

    private void enterGap(long end) {
        boolean canGrow = cache.canGrow();
        if (canGrow && !hasCounted && (long) CREDIT_PER_DIRECTORY * groups.length < cache.pageRows) {
            // A few directories can be large enough to be cached.
            hasCounted = true;
            for (int i = at; i < groups.length; i++) {
                NamespaceReads.FoundDirectory found = reads.directory(Inodes.directory(groups[i]));
                credit += found == null ? 0 : found.state().entries();
            }
        }
        if (canGrow && credit >= cache.pageRows) {
            startBuilding(groups[at], end, null);
        } else {
            readStore(Math.min(indexOf(end), at + STORED_STEP));
        }
    }

    private void startBuilding(long from, long to, @Nullable Chunk replaced) {
        buildStart = at;
        NamespaceReads committed = new NamespaceReads(cache.runner.viewAt(version), reads.mount, reads.mountName);
        builder = new ChunkBuilder(cache, ColumnScan.hiding(committed, NamespaceReads.NONE), from, to, mask, replaced,
                to == localEnd);
    }

    /** Builds one page. It can stop after a chunk, or in a large directory that is not wanted. */
    private void build(ChunkBuilder from) {
        long before = from.reached();
        ColumnPage page = from.next();
        long reached = from.reached();
        boolean stops = true;
        if (page != null) {
            credit -= page.rows();
            cached.start(page, groups[at], ColumnScan.END);
            long last = page.groups[page.groups.length - 1];
            if (reached > before) {
                int next = indexOf(reached);
                stops = credit + page.rows() < 0 || next == groups.length
                        || groups[next] - reached > MAX_BRIDGED_GROUPS;
            } else {
                stops = credit < 0 && isUnwanted(last);
                reached = stops ? last + 1 : reached;
            }
        }
        at = Math.max(at, indexOf(reached));
        if (stops) {
            from.close();
            builder = null;
            if (at == buildStart) {
                // The cache may have rejected the chunk, so another attempt could end at the same place.
                readStore(at + 1);
            }
        }
    }

    private void continueIn(Chunk current) {
        int past = at;
        while (nextChanged < changed.length && past < groups.length && changed[nextChanged] <= groups[past]) {
            past += changed[nextChanged++] == groups[past] ? 1 : 0;
        }
        if (past > at) {
            readStore(past);
        } else {
            past = indexOf(nextChanged < changed.length ? changed[nextChanged] : current.to);
            cached.start(current.pages, groups[at], groups[past - 1] + 1);
            at = past;
        }
    }

    private void readStore(int past) {
        stored = new StoredDirectories(reads, groups, at, past, fields, spare);
        at = past;
    }

    @Override
    public void close() {
        at = groups.length;
        cached.close();
        if (stored != null) {
            stored.close();
            stored = null;
        }
        if (builder != null) {
            builder.close();
            builder = null;
        }
    }
}
