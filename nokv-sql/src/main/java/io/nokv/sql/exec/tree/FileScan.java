package io.nokv.sql.exec.tree;

import com.google.common.collect.Lists;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.catalog.FileRow;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.bounds.KeyBounds;
import io.nokv.sql.exec.bounds.KeyRanges;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.BlockConditions.Condition;
import io.nokv.sql.exec.column.BlockReader;
import io.nokv.sql.exec.scan.EntrySource;
import io.nokv.sql.exec.scan.MountEntries;
import io.nokv.sql.exec.scan.RowReader;
import io.nokv.sql.exec.scan.TableScan;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.PathGlob;
import io.nokv.sql.expr.TextOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A scan of the table {@code files}, mount by mount. Rows come in the order of their paths unless they are found by inode or by an index. */
public final class FileScan implements Operator {
    private static final int FIRST_BATCH = 16;
    private static final int MAX_BATCH = 512;

    private static final int XATTRS = NamespaceTable.FILES.column("xattrs");

    /**
     * The limits of a walk. They may include too much, because all conditions are still checked on each row. Null is no limit.
     *
     * @param ranges returns a list of sorted, disjoint {@link PathRange}s
     * @param parent the only directory to list
     */
    public record Bounds(@Nullable Expr ranges, @Nullable Expr glob, @Nullable Expr maxDepth, @Nullable Expr parent) {
        public static final Bounds NONE = new Bounds(null, null, null, null);
    }

    /**
     * The columns and conditions of a scan.
     *
     * @param columns indexes into the table's columns; -1 for a field that stays NULL
     * @param early the conditions that are checked before the extended attributes are read
     * @param late the other conditions
     */
    @SuppressWarnings("ArrayRecordComponent") // Plans are never compared.
    public record Output(int[] columns, @Nullable Expr early, @Nullable Expr late) {}

    private final TableScan.Way way;
    private final KeyBounds key;
    private final Bounds bounds;
    private final List<FilesByXattr> indexed;
    private final Output output;
    private final @Nullable Expr asOf;
    private final TableColumn.Reader[] readers;
    private final boolean withXattrs;
    private final FileColumns needed;
    private final EntryFilter filter;

    /**
     * @param key the mounts, and optionally the paths or inodes to look up
     * @param indexed conditions of which the first that has an index replaces the walk
     */
    public FileScan(TableScan.Way way, KeyBounds key, Bounds bounds, List<FilesByXattr> indexed, Output output,
            @Nullable Expr asOf) {
        this(way, key, bounds, indexed, output, asOf, EntryFilter.UNKNOWN);
    }

    private FileScan(TableScan.Way way, KeyBounds key, Bounds bounds, List<FilesByXattr> indexed, Output output,
            @Nullable Expr asOf, EntryFilter filter) {
        this.filter = filter;
        this.indexed = indexed;
        this.way = way;
        this.key = key;
        this.bounds = bounds;
        this.output = output;
        this.asOf = asOf;
        this.readers = RowReader.readers(NamespaceTable.FILES.columns(), output.columns);
        this.withXattrs = readsXattrs(output.columns);
        this.needed = new FileColumns(output.columns);
    }

    /** Returns an operator with the same rows that applies the conditions to entries first, and that may scan the mount instead of walking it. */
    public Operator filtered(EntryFilter entries) {
        FileScan walk = new FileScan(way, key, bounds, indexed, output, asOf, entries);
        MountEntries.Plan scan = walk.scanOfMount();
        return scan == null ? walk : new WalkOrScan(walk, walk::wholeMount, scan, needed.names());
    }

    /** Returns a scan of entries with the rows of the walk of one mount, or null if the walk has bounds or its conditions need paths. */
    private MountEntries.@Nullable Plan scanOfMount() {
        boolean isUnbounded = way == TableScan.Way.KEY && key.parts().size() <= 1 && indexed.isEmpty()
                && bounds.equals(Bounds.NONE);
        if (!isUnbounded || filter.complete() == null) {
            return null;
        }
        BlockReader reader = needed.reader();
        return new MountEntries.Plan(reader, filter.complete(), needed.areOfEntry()
                ? (_, tree, block, i) -> reader.read(tree.mount(), block, i)
                : (x, tree, block, i) -> {
                    FileReader files = FileReader.of(this, x, tree.view(), tree.mount());
                    Entry entry = block.entry(i, block.number(Field.PARENT, i), block.name(i));
                    List<@Nullable FileRow> row = new ArrayList<>(files.rowsOf(List.of(entry), needed));
                    if (withXattrs) {
                        files.addXattrs(row);
                    }
                    return RowReader.read(readers, tree.mount(), row.getFirst());
                });
    }

    private MountEntries.@Nullable Tree wholeMount(Execution x) {
        NamespaceView view = x.tables(asOf);
        List<String> named = KeyRanges.texts(key, 0, null, x);
        return named != null && named.size() == 1 && MountEntries.canReplaceWalk(view, named.getFirst())
                ? new MountEntries.Tree(view, named.getFirst(), "")
                : null;
    }

    public static boolean readsXattrs(int[] columns) {
        return Arrays.stream(columns).anyMatch(column -> column == XATTRS);
    }

    @Override
    public Cursor open(Execution x) {
        NamespaceView view = x.tables(asOf);
        List<String> named = KeyRanges.texts(key, 0, null, x);
        return RowOperators.unionAll((named != null
                ? named.stream()
                : view.mounts().stream().map(Mount::name).sorted(TextOrder::compare))
                .<Operator>map(mount -> _ -> new MountCursor(x, view, mount)).toList()).open(x);
    }

    private final class MountCursor implements Cursor {
        private final Execution x;
        private final NamespaceView view;
        private final String mount;
        private final ArrayDeque<FileRow> ready = new ArrayDeque<>();
        private @Nullable Rows<FileRow> source;
        private int batch = FIRST_BATCH;
        private boolean ended;

        MountCursor(Execution x, NamespaceView view, String mount) {
            this.x = x;
            this.view = view;
            this.mount = mount;
        }

        @Override
        public Object @Nullable [] next() {
            try {
                while (true) {
                    FileRow file = withXattrs ? nextWithXattrs() : nextFile();
                    if (file == null) {
                        return null;
                    }
                    Object[] row = RowReader.read(readers, mount, file);
                    if (output.late == null || output.late.holds(row, x)) {
                        return row;
                    }
                }
            } catch (NamespaceException e) {
                if (e.reason() != Reason.MOUNT_NOT_FOUND) {
                    throw e;
                }
                close();
                return null;
            }
        }

        private FileReader reader() {
            return FileReader.of(FileScan.this, x, view, mount);
        }

        private @Nullable FileRow nextFile() {
            while (!ended) {
                x.tick();
                source = source == null ? source() : source;
                FileRow file = source.next();
                ended = file == null;
                if (!ended && (output.early == null || output.early.holds(RowReader.read(readers, mount, file), x))) {
                    return file;
                }
            }
            return null;
        }

        private @Nullable FileRow nextWithXattrs() {
            if (ready.isEmpty()) {
                List<@Nullable FileRow> files = new ArrayList<>();
                for (FileRow file = nextFile(); file != null; file = files.size() < batch ? nextFile() : null) {
                    files.add(file);
                }
                if (!files.isEmpty()) {
                    batch = reader().addXattrs(files) > FileReader.MAX_BATCH_BYTES
                            ? FIRST_BATCH
                            : Math.min(2 * batch, MAX_BATCH);
                    ready.addAll(files);
                }
            }
            return ready.poll();
        }

        private Rows<FileRow> source() {
            FileReader reader = reader();
            if (way == TableScan.Way.INODE) {
                return batched(KeyRanges.longs(key, 1, null, x).stream().map(KeyRanges.Longs::from).toList(),
                        inodes -> view.namesOf(mount, inodes).stream().map(reader::rowOf).toList());
            }
            if (key.parts().size() > 1) {
                return batched(KeyRanges.texts(key, 1, null, x), paths -> reader.lookUp(paths, needed));
            }
            for (FilesByXattr condition : indexed) {
                Rows<FileRow> found = condition.open(x, view, mount, reader);
                if (found != null) {
                    return found;
                }
            }
            PathGlob glob = value(bounds.glob) instanceof String pattern ? new PathGlob(pattern) : null;
            long depth = value(bounds.maxDepth) instanceof Number limit ? limit.longValue() : Long.MAX_VALUE;
            Map<String, Long> roots = reader.roots();
            if (bounds.parent != null) {
                long parent = value(bounds.parent) instanceof Number inode ? inode.longValue() : 0;
                Attributes found = parent <= 0 ? null : view.batchGetAttr(mount, List.of(parent)).getFirst();
                String path = found != null && found.isDirectory() ? reader.pathOf(parent) : null;
                roots = path == null ? Map.of() : Map.of(path, parent);
                depth = path == null ? 0 : Math.min(depth, FileRow.depth(path) + 1L);
            }
            MountEntries.Plan scan = scanOfMount();
            if (scan != null && !scan.conditions().isEmpty() && MountEntries.canReplaceWalk(view, mount)) {
                return new RareFiles(x, new MountEntries.Tree(view, mount, ""), scan,
                        entries -> new FileWalk(view, mount, Namespace.ROOT_INODE, "", PathRange.ALL,
                                options(entries, null, Long.MAX_VALUE), x::tick),
                        entries -> reader.rowsOf(entries, needed));
            }
            List<Condition> cheap = BlockConditions.bind(filter.cheap(), x, mount);
            return walk(roots, options((block, i) -> BlockConditions.allHold(cheap, block, i), glob, depth));
        }

        private FileWalk.Options options(FileWalk.Filter entries, @Nullable PathGlob glob, long depth) {
            return new FileWalk.Options(needed.fields(), needed.hasTarget(), entries, glob, depth);
        }

        private @Nullable Object value(@Nullable Expr bound) {
            return bound == null ? null : bound.eval(null, x);
        }

        private Rows<FileRow> walk(Map<String, Long> roots, FileWalk.Options options) {
            List<?> ranges = value(bounds.ranges) instanceof List<?> given ? given : List.of(PathRange.ALL);
            return FileRows.concat(ranges.iterator(),
                    range -> FileRows.merge(roots.entrySet().stream().<Rows<FileRow>>map(root -> new FileWalk(view,
                            mount, root.getValue(), root.getKey(), (PathRange) range, options, x::tick)).toList()));
        }

        @Override
        public void close() {
            ended = true;
            ready.clear();
            if (source != null) {
                source.close();
            }
        }
    }

    private static <K> Rows<FileRow> batched(List<K> keys, Function<List<K>, List<@Nullable FileRow>> read) {
        return FileRows.concat(Lists.partition(keys, EntrySource.BATCH).iterator(),
                part -> FileRows.of(read.apply(part)));
    }
}
