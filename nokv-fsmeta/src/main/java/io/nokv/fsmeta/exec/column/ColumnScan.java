package io.nokv.fsmeta.exec.column;

import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.exec.read.BlockScan;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.ScanMemory;
import io.nokv.fsmeta.record.Inodes;
import java.util.Set;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A scan of several directories in key order. It takes unchanged directories from the cache, reads changed ones from the store, and caches
 * the ranges that are missing. Not thread-safe.
 */
final class ColumnScan implements Rows<EntryBlock> {
    /** The first group that is never cached. The roots of the trash follow, whose entries no scan of several directories returns. */
    static final long END = Inodes.group(Inodes.ORPHANS);
    /** The cost of starting a scan of the store, in rows. */
    static final int SEEK_ROWS = 32;

    private final ColumnCache cache;
    private final MountChunks mount;
    private final NamespaceReads reads;
    private final EntryRange hints;
    private final Set<Field> fields;
    private final int mask;
    private final ScanMemory.Spare spare;
    private final long version;
    private final long end;
    private final PageBlocks cached;
    /** The first group for which no source has been chosen. */
    private long position;
    private @Nullable BlockScan stored;
    private @Nullable ChunkBuilder builder;
    private long buildEnd;
    private @Nullable Chunk chunk;
    private long[] changed = ChangedDirectories.NONE;
    private int nextChanged;
    /** The group up to which the writes have been polled; 0 before the first chunk. */
    private long polledTo;
    private long builtRows;
    private long maxBuiltRows = Long.MAX_VALUE;

    /** @param range has no bounds on the names of its first and last directory */
    ColumnScan(ColumnCache cache, NamespaceReads reads, EntryRange range, Set<Field> fields, ScanMemory.Spare spare) {
        LongPredicate hidden = reads.hidden(false);
        this.cache = cache;
        this.mount = cache.of(reads.mount);
        this.reads = hiding(reads, hidden);
        this.hints = range;
        this.fields = fields;
        this.mask = FieldMasks.of(fields);
        this.spare = spare;
        this.version = reads.view.version();
        this.position = firstGroup(range);
        this.end = endGroup(range);
        this.cached = new PageBlocks(cache, reads, fields, hidden);
        cached.wantNames(range.wantedFrom(), range.wantedTo());
    }

    static long firstGroup(EntryRange range) {
        return Math.max(Inodes.ROOT_GROUP, groupAtOrAfter(range.fromParent()));
    }

    static long endGroup(EntryRange range) {
        return range.toParent() == 0 ? END : groupAtOrAfter(range.toParent());
    }

    /** Returns a range of groups with the wanted names and numbers of another range. */
    static EntryRange narrowed(EntryRange hints, long from, long to) {
        return new EntryRange(Inodes.directory(from), null, Inodes.directory(to), null, hints.wantedFrom(),
                hints.wantedTo(), hints.wantedNumbers());
    }

    private static long groupAtOrAfter(long inode) {
        return inode <= 0 ? 0 : Math.min(END, Inodes.group(inode - 1) + 1);
    }

    static NamespaceReads hiding(NamespaceReads reads, LongPredicate hidden) {
        return new NamespaceReads(reads.view, reads.mount, reads.mountName) {
            @Override
            public LongPredicate hidden(boolean one) {
                return hidden;
            }
        };
    }

    /** Caches about this many more rows, and returns the group at which to continue. The scan is useless afterwards. */
    long fill(long rows) {
        maxBuiltRows = rows;
        while (builtRows < rows || builder != null) {
            if (next() == null) {
                return END;
            }
            if (stored != null) {
                stored.close();
                stored = null;
            }
        }
        return position;
    }

    @Override
    public @Nullable EntryBlock next() {
        try {
            while (true) {
                EntryBlock block = stored != null ? stored.next() : cached.next();
                if (block != null) {
                    return block;
                }
                if (stored != null) {
                    stored = null;
                } else if (builder != null) {
                    build(builder);
                } else if (position >= end) {
                    return null;
                } else if (chunk != null && position < chunk.to) {
                    continueIn(chunk);
                } else {
                    enter(mount.chunks.atOrAfter(position));
                }
            }
        } catch (NokvException e) {
            throw NamespaceException.of(e);
        }
    }

    private void build(ChunkBuilder from) {
        long before = from.reached();
        ColumnPage page = from.next();
        if (page != null) {
            builtRows += page.rows();
            cached.start(page, position, end);
        }
        if (page == null || (builtRows >= maxBuiltRows && from.reached() > before)) {
            position = Math.max(position, from.reached());
            from.close();
            builder = null;
        }
        if (page == null && position < buildEnd) {
            // The cache has become full.
            readStore(buildEnd);
        }
    }

    private void enter(@Nullable Chunk found) {
        chunk = null;
        if (found == null || found.from > position) {
            long to = found == null ? end : Math.min(end, found.from);
            if (cache.canGrow()) {
                startBuilding(position, to, null);
            } else {
                readStore(to);
            }
            return;
        }
        found.usedNanos = cache.nowNanos();
        long to = Math.min(end, found.to);
        if (!pollWrites(to)) {
            readStore(end);
            return;
        }
        boolean hasFields = FieldMasks.containsAll(found.fields, mask);
        long[] groups = hasFields && !found.isDamaged()
                ? ChangedDirectories.find(cache, mount, found, position, to, reads.view,
                        BlockScan.readsDirectories(fields))
                : null;
        // A reader of an older version must not replace what the readers of the latest version need.
        boolean mayReplace = version >= found.version && (hasFields || cache.canGrow());
        if (mayReplace && (groups == null || (groups.length > 0 && found.addRereads(cost(found, groups))))) {
            startBuilding(found.from, found.to, found);
        } else if (groups == null) {
            readStore(to);
        } else if (maxBuiltRows != Long.MAX_VALUE) {
            // Filling needs no cached rows.
            position = to;
        } else {
            chunk = found;
            changed = groups;
            nextChanged = 0;
        }
    }

    /** Polls the first chunk alone, because the reader may want only a few rows, and then all others at once. */
    private boolean pollWrites(long chunkEnd) {
        if (chunkEnd <= polledTo) {
            return true;
        }
        polledTo = polledTo == 0 ? chunkEnd : end;
        return cache.writes().catchUp(mount, position, polledTo, version);
    }

    /** Returns the cost, in rows, of reading some groups of a chunk from the store. It stops above the size of the chunk. */
    static long cost(Chunk chunk, long[] groups) {
        long rows = 0;
        for (int i = 0; i < groups.length && rows <= chunk.rows; i++) {
            rows += SEEK_ROWS + chunk.rowsOf(groups[i]);
        }
        return rows;
    }

    private void startBuilding(long from, long to, @Nullable Chunk replaced) {
        buildEnd = Math.min(end, to);
        NamespaceReads committed = new NamespaceReads(cache.runner.viewAt(version), reads.mount, reads.mountName);
        builder = new ChunkBuilder(cache, hiding(committed, NamespaceReads.NONE), from, to, mask, replaced,
                to == end && maxBuiltRows != Long.MAX_VALUE);
    }

    private void continueIn(Chunk current) {
        if (nextChanged < changed.length && changed[nextChanged] == position) {
            long to = position;
            while (nextChanged < changed.length && changed[nextChanged] == to) {
                nextChanged++;
                to++;
            }
            readStore(to);
        } else {
            long to = nextChanged < changed.length ? changed[nextChanged] : Math.min(end, current.to);
            cached.start(current.pages, position, to);
            position = to;
        }
    }

    private void readStore(long to) {
        stored = new BlockScan(reads, narrowed(hints, position, to), fields, spare);
        position = to;
    }

    @Override
    public void close() {
        position = end;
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
