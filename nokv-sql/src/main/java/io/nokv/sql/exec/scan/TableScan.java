package io.nokv.sql.exec.scan;

import io.nokv.fsmeta.api.DirectoryCount;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.exec.AccessPath;
import io.nokv.sql.exec.BatchCursor;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Fragment;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.ScanExtent;
import io.nokv.sql.exec.bounds.EntryEdge;
import io.nokv.sql.exec.bounds.KeyBounds;
import io.nokv.sql.exec.bounds.KeyRanges;
import io.nokv.sql.exec.column.BatchColumn;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.BlockConditions.Condition;
import io.nokv.sql.exec.column.BlockReader;
import io.nokv.sql.exec.column.EntryColumn;
import io.nokv.sql.exec.column.EntryRows;
import io.nokv.sql.expr.Expr;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reads a table within bounds, in key order. A table keyed by mount is read mount by mount, in the order of their names;
 * a mount that does not exist has no rows.
 */
public final class TableScan implements Fragment.RangeScan {
    /** Into which the rest of a scan is divided: more than threads, so that all end at about the same time. */
    private static final int PARTS = 16;
    /** Among the key's columns: when it is bounded, entries may be looked up one by one. */
    private static final int NAME = 2;

    /** By which columns the rows are found. */
    public enum Way {
        /** The primary key. */
        KEY,
        /** Entries by mount and inode. */
        INODE
    }

    private final NamespaceTable table;
    private final Way way;
    private final AccessPath accessPath;
    private final KeyBounds bounds;
    private final KeyBounds wanted;
    private final TableColumn.Reader[] readers;
    private final List<Condition> conditions;
    private final Expr residual;
    private final Expr asOf;
    private final BlockReader blocks;
    private final List<BatchColumn> batchColumns;
    /** Of directories instead of entries. */
    private final boolean counts;
    private final boolean bytes;
    /** Whether one count may cover many directories. */
    private final boolean merged;

    /**
     * @param bounds of the columns that {@code way} says
     * @param wanted of the names in each directory, when {@code bounds} has none: a scan may skip the others
     * @param columns of the rows, as indexes into the table's columns
     * @param conditions of entries, when no names bound them
     * @param residual over the rows; null: none
     * @param asOf a time; null: the statement's version
     */
    public TableScan(NamespaceTable table, Way way, KeyBounds bounds, KeyBounds wanted, int[] columns,
            List<Condition> conditions,
            Expr residual, Expr asOf) {
        this.table = table;
        this.way = way;
        this.accessPath = isLookup(table, way, bounds) ? AccessPath.LOOKUP : AccessPath.SCAN;
        this.bounds = bounds;
        this.wanted = wanted;
        this.readers = RowReader.readers(table.columns(), columns);
        this.conditions = conditions;
        this.residual = residual;
        this.asOf = asOf;
        this.blocks = table.hasEntries() && way == Way.KEY
                ? new BlockReader(table.columns(), columns)
                : null;
        this.batchColumns = blocks != null && bounds.parts().size() <= NAME && bounds.pairs().isEmpty()
                ? Arrays.stream(columns)
                        .<BatchColumn>mapToObj(i -> EntryColumn.of(i < 0 ? "" : table.columns().get(i).name()))
                        .toList()
                : null;
        this.counts = false;
        this.bytes = false;
        this.merged = false;
    }

    private TableScan(KeyBounds bounds, boolean bytes, boolean merged, Expr asOf) {
        this.table = NamespaceTable.ENTRIES;
        this.way = Way.KEY;
        this.accessPath = AccessPath.TOTALS;
        this.bounds = bounds;
        this.wanted = KeyBounds.ALL;
        this.readers = CountSource.COLUMNS;
        this.conditions = List.of();
        this.residual = null;
        this.asOf = asOf;
        this.blocks = null;
        this.batchColumns = null;
        this.counts = true;
        this.bytes = bytes;
        this.merged = merged;
    }

    /**
     * Rows (mount, parent, entries, bytes) for the directories of {@code entries}, which bounds of mount and parent let through.
     *
     * @param bytes whether anybody looks at them
     * @param byDirectory whether each row must cover only its own directory
     */
    public static TableScan ofCounts(KeyBounds bounds, boolean bytes, boolean byDirectory, Expr asOf) {
        return new TableScan(bounds, bytes, !byDirectory && bounds.parts().size() <= 1, asOf);
    }

    /** Returns the counts of a whole mount from its subtree totals, or null if its directories must be scanned. */
    @Override
    public Rows<DirectoryCount> totals(Execution x, NamespaceView view, String mount) {
        return merged && view.grantedDirectories(mount) == null
                ? view.totalsBelow(mount, Namespace.ROOT_INODE, bytes, x::tick)
                : null;
    }

    /** Returns whether bounds name the rows of a table one by one. */
    public static boolean isLookup(NamespaceTable table, Way way, KeyBounds bounds) {
        return way == Way.INODE
                || (bounds.parts().size() == table.keyColumns() && bounds.parts().getLast().isPoints());
    }

    @Override
    public AccessPath accessPath() {
        return accessPath;
    }

    @Override
    public List<BatchColumn> batchColumns() {
        return batchColumns;
    }

    /** Returns the rows that this scans, or null if it looks them up or they are not spread over regions. */
    @Override
    public RegionScans.Table regionTable() {
        if (way != Way.KEY || !bounds.pairs().isEmpty()) {
            return null;
        }
        return counts ? RegionScans.Table.COUNTS : switch (table) {
            case DENTRIES, ENTRIES ->
                bounds.parts().size() > NAME && bounds.parts().get(NAME).isPoints() ? null : RegionScans.Table.ENTRIES;
            case INODES ->
                bounds.parts().size() > 1 && bounds.parts().get(1).isPoints() ? null : RegionScans.Table.INODES;
            case XATTRS -> RegionScans.Table.XATTRS;
            default -> null;
        };
    }

    @Override
    public boolean filters() {
        return residual != null || !conditions.isEmpty();
    }

    /** Evaluates the view and the bounds of a scan that has a {@link #regionTable}. */
    @Override
    public ScanExtent.Slice wholeSlice(Execution x) {
        NamespaceView view = x.views().tables(asOf, x);
        return new ScanExtent.Slice(view,
                KeyRanges.mounts(bounds, x, view).stream().map(mount -> extent(x, mount)).toList(), true);
    }

    private ScanExtent extent(Execution x, String mount) {
        List<KeyRanges.Longs> inodes = KeyRanges.longs(bounds, 1, null, x);
        return blocks == null
                ? new ScanExtent(mount, inodes, List.of(KeyRanges.Names.ALL), EntryEdge.Window.ALL, KeyRanges.Names.ALL)
                : new ScanExtent(mount, inodes, KeyRanges.names(bounds, NAME, null, x),
                        EntryEdge.window(bounds.edges(), mount, x),
                        KeyRanges.around(KeyRanges.names(wanted, NAME, null, x)));
    }

    private Source source(Execution x, NamespaceView view, ScanExtent extent) {
        String mount = extent.mount();
        Rows<DirectoryCount> totals = totals(x, view, mount);
        if (totals != null) {
            return new CountSource(x, view, mount, List.of(totals).iterator(), bytes);
        }
        if (counts) {
            return new CountSource(x, view, mount, extent.inodes().stream()
                    .map(range -> view.countEntries(mount, range.from(),
                            range.to() == Long.MAX_VALUE ? 0 : range.to() + 1))
                    .iterator(), bytes);
        }
        return switch (table) {
            case INODES -> new InodeSource(view, mount, extent.inodes());
            case XATTRS -> RangeScanSource.byInode(view::scanXattrs, mount, extent.inodes());
            default -> new EntrySource(view, mount, extent.inodes(), extent.names(), extent.window(), extent.wanted(),
                    blocks, bound(extent, x));
        };
    }

    /** Returns the conditions of one execution. The cached entries of a scan include the names that are not wanted. */
    private List<Condition> bound(ScanExtent extent, Execution x) {
        List<Condition> bound = BlockConditions.bind(conditions, x, extent.mount());
        return extent.wanted().equals(KeyRanges.Names.ALL)
                ? bound
                : Stream.concat(Stream.of(BlockConditions.nameWithin(extent.wanted())), bound.stream()).toList();
    }

    @Override
    public Cursor open(Execution x, ReadRequest request) {
        ScanExtent.Slice slice = x.slice(this);
        // The operator that has divided a scan among regions reports it.
        if (slice == null || slice.isWhole()) {
            accessPath().record(x);
        }
        if (slice != null) {
            Iterator<ScanExtent> extents = slice.extents().iterator();
            return scan(x, slice.extents().stream().map(ScanExtent::mount).iterator(),
                    _ -> source(x, slice.view(), extents.next()), slice.isWhole() ? request.parts() : null);
        }
        NamespaceView view = x.views().tables(asOf, x);
        if (table == NamespaceTable.MOUNTS) {
            List<String> mounts = KeyRanges.texts(bounds, 0, null, x);
            return scan(x, List.of("").iterator(), _ -> SmallTables.mounts(view, mounts), null);
        }
        Iterator<String> each = KeyRanges.mounts(bounds, x, view).iterator();
        return scan(x, each, mount -> source(x, view, mount), request.parts());
    }

    private Cursor scan(Execution x, Iterator<String> mounts, MountReader reader, Consumer<List<Operator>> whenLong) {
        return batchColumns == null
                ? new Scan(x, mounts, reader, whenLong)
                : new BatchScan(x, mounts, reader, whenLong);
    }

    private Source source(Execution x, NamespaceView view, String mount) {
        if (counts) {
            return source(x, view, extent(x, mount));
        }
        return switch (way) {
            case KEY -> byKey(x, view, mount);
            case INODE -> new NameSource(view, mount, KeyRanges.longs(bounds, 1, null, x));
        };
    }

    private Source byKey(Execution x, NamespaceView view, String mount) {
        return switch (table) {
            case MOUNTS, FILES, CHANGES -> throw new AssertionError(table);
            case JOURNALS -> Source.of(Stream.ofNullable(view.journals().info(mount)).toList());
            case SET_ASIDE_CHANGES -> ChangeScan.setAside(view, mount);
            case CONSUMERS -> Source.of(view.journals().consumers(mount));
            case DENTRIES, ENTRIES -> bounds.pairs().isEmpty()
                    ? source(x, view, extent(x, mount))
                    : new ListedEntrySource(view, mount, bounds.pairs(), x);
            case INODES, XATTRS -> source(x, view, extent(x, mount));
            case CONTENTS -> RangeScanSource.byInode(view::scanContents, mount, KeyRanges.longs(bounds, 1, null, x));
            case EXTENTS -> RangeScanSource.byInode(view::scanExtents, mount, KeyRanges.longs(bounds, 1, null, x));
            case INDEXES -> SmallTables.indexes(view, mount);
            case QUOTAS -> SmallTables.quotas(view, mount, false);
            case OWNER_QUOTAS -> SmallTables.quotas(view, mount, true);
            case SNAPSHOTS -> SmallTables.snapshots(x.namespace(), view, mount);
            case SESSIONS -> Source.of(view.sessions(mount));
            case SOURCES -> SmallTables.sources(view, mount, x);
            case IMPORTS -> SmallTables.imports(view, mount, x);
            case UNREAD_DIRECTORIES -> SmallTables.unreadDirectories(view, mount, x);
            case KEPT_ATTRIBUTES -> SmallTables.keptAttributes(view, mount, x);
            case SUBTREES -> Source.of(view.authorities(mount));
            case OPEN_FILES -> Source.of(view.openFiles(mount));
            case LOCKS -> SmallTables.locks(view, mount);
        };
    }

    private interface MountReader {
        Source open(String mount);
    }

    private class Scan implements Cursor {
        final Execution x;
        private final Iterator<String> mounts;
        private final MountReader reader;
        private String mount;
        /** The source of the current mount; null between mounts. */
        Source source;
        /** Null once the scan is divided, or if it may not be. */
        private Consumer<List<Operator>> whenLong;

        Scan(Execution x, Iterator<String> mounts, MountReader reader, Consumer<List<Operator>> whenLong) {
            this.x = x;
            this.mounts = mounts;
            this.reader = reader;
            this.whenLong = whenLong;
        }

        @Override
        public Object[] next() {
            while (hasSource()) {
                Object[] values = nextOrNull();
                x.examine((values == null || values == EntrySource.PASSED ? 0 : 1)
                        + (source instanceof EntrySource entries ? entries.takeRejected() : 0));
                if (values == null) {
                    closeSource();
                    continue;
                }
                divideIfLong();
                if (values != EntrySource.PASSED && (residual == null || residual.holds(values, x))) {
                    return values;
                }
            }
            return null;
        }

        /** Opens the next mount unless one is open. Returns false after the last one. */
        final boolean hasSource() {
            x.tick();
            while (source == null && mounts.hasNext()) {
                mount = mounts.next();
                source = openOrNull();
                x.tick();
            }
            return source != null;
        }

        final void divideIfLong() {
            if (whenLong != null && source instanceof EntrySource entries && entries.seen() >= x.longScan()) {
                divide(entries);
            }
        }

        /** The directories behind the one that it is in, as scans of their own. */
        private void divide(EntrySource entries) {
            Consumer<List<Operator>> rest = whenLong;
            whenLong = null;
            if (mounts.hasNext()) {
                return;
            }
            String ofMount = mount;
            long version = entries.version();
            List<Operator> parts = entries.handOver(PARTS).stream().map(range -> (Operator) part -> {
                NamespaceView view = part.views().tablesAt(version);
                return scan(part, List.of(ofMount).iterator(), _ -> entries.over(view, range), null);
            }).toList();
            if (!parts.isEmpty()) {
                rest.accept(parts);
            }
        }

        private Source openOrNull() {
            try {
                return reader.open(mount);
            } catch (NamespaceException e) {
                return noMount(e);
            }
        }

        private Object[] nextOrNull() {
            try {
                return source.row(readers, mount);
            } catch (NamespaceException e) {
                return noMount(e);
            }
        }

        final void closeSource() {
            if (source != null) {
                source.close();
                source = null;
            }
        }

        @Override
        public void close() {
            closeSource();
            while (mounts.hasNext()) {
                mounts.next();
            }
        }
    }

    /** A scan of entries that looks up no names. */
    private final class BatchScan extends Scan implements BatchCursor {
        BatchScan(Execution x, Iterator<String> mounts, MountReader reader, Consumer<List<Operator>> whenLong) {
            super(x, mounts, reader, whenLong);
        }

        @Override
        public EntryRows nextBatch(Predicate<EntryBlock> unwanted) {
            while (hasSource()) {
                EntrySource entries = (EntrySource) source;
                entries.skipBlocks(unwanted);
                EntryRows rows = nextRowsOrNull(entries);
                x.examine(entries.takeRejected() + (rows == null ? 0 : rows.count()));
                if (rows == null) {
                    closeSource();
                    continue;
                }
                divideIfLong();
                if (residual != null) {
                    rows.retain(place -> {
                        x.tick();
                        return residual.holds(entries.rowAt(place), x);
                    });
                }
                if (rows.count() > 0) {
                    return rows;
                }
            }
            return null;
        }

        private EntryRows nextRowsOrNull(EntrySource entries) {
            try {
                return entries.nextRows();
            } catch (NamespaceException e) {
                return noMount(e);
            }
        }

        @Override
        public Supplier<Object[]> rowAt(int place) {
            Object[] row = ((EntrySource) source).rowAt(place);
            return () -> row;
        }
    }

    private static <T> T noMount(NamespaceException e) {
        if (e.reason() == Reason.MOUNT_NOT_FOUND) {
            return null;
        }
        throw e;
    }
}
