package io.nokv.sql.exec.tree;

import com.google.common.collect.Lists;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.catalog.FileRow;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.exec.AccessPath;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.InodeRows;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.StatementFragments;
import io.nokv.sql.exec.StatementPaths;
import io.nokv.sql.exec.bounds.ColumnRange;
import io.nokv.sql.exec.bounds.KeyBounds;
import io.nokv.sql.exec.bounds.KeyRanges;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.exec.bounds.WalkBounds;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.BlockConditions.Condition;
import io.nokv.sql.exec.column.BlockReader;
import io.nokv.sql.exec.scan.EntrySource;
import io.nokv.sql.exec.scan.RowReader;
import io.nokv.sql.exec.scan.ScannedTree;
import io.nokv.sql.exec.scan.TreeBatches;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.PathGlob;
import io.nokv.sql.expr.TextOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A scan of the table {@code files}, mount by mount. A {@link Finder} supplies the files, and the scan adds their attributes and filters them. */
public final class FileScan implements Operator {
    private static final int FIRST_BATCH = 16;
    private static final int MAX_BATCH = 512;

    private static final int XATTRS = NamespaceTable.FILES.column("xattrs");

    /** A way to find the files of one mount. It may return files that fail the conditions. */
    public interface Finder {
        Rows<FileRow> open(Target at);
    }

    /** The mount that a finder reads in one execution. */
    public record Target(Execution execution, NamespaceView view, String mount, FileReader reader,
            FileColumns columns, boolean mayStopEarly) {
        /** Tests an entry of a walk. It counts a rejected entry as examined, and the scan counts the others. */
        boolean accepts(List<Condition> conditions, BlockListing listing) {
            if (BlockConditions.allHold(conditions, listing.block(), listing.index())) {
                return true;
            }
            execution.examine(1);
            return false;
        }

        FileWalk.Options walkOptions(FileWalk.Filter entries, @Nullable PathGlob glob, long maxDepth) {
            return new FileWalk.Options(columns.fields(), columns.lookups(), entries, glob, maxDepth, mayStopEarly);
        }
    }

    /**
     * The columns and conditions of a scan.
     *
     * @param columns indexes into the table's columns; -1 for a field that stays NULL
     * @param early the conditions that are checked before the extended attributes are read
     * @param late the other conditions
     * @param ofEarly the rows that the early conditions read
     * @param ofLate the rows that the other conditions and the consumer read
     */
    @SuppressWarnings("ArrayRecordComponent") // Plans are never compared.
    public record Output(int[] columns, @Nullable Expr early, @Nullable Expr late, InodeRows ofEarly,
            InodeRows ofLate) {}

    private final KeyBounds key;
    private final Finder finder;
    private final Output output;
    private final @Nullable Expr asOf;
    private final TableColumn.Reader[] readers;
    private final boolean withXattrs;
    private final FileColumns needed;
    private final BooleanSupplier hasLimit = StatementFragments.limitOfPlanned();

    /** @param key its first part has the mounts */
    public FileScan(KeyBounds key, Finder finder, Output output, @Nullable Expr asOf) {
        this.key = key;
        this.finder = finder;
        this.output = output;
        this.asOf = asOf;
        this.readers = RowReader.readers(NamespaceTable.FILES.columns(), output.columns);
        this.withXattrs = readsXattrs(output.columns);
        this.needed = new FileColumns(output.columns);
    }

    /** Returns a finder of the inodes in the second part of some bounds. */
    public static Finder byInode(KeyBounds key) {
        return at -> lookUp(at,
                KeyRanges.longs(key, 1, null, at.execution).stream().map(KeyRanges.Longs::from).toList(),
                at.reader::lookUpInodes);
    }

    /** Returns a finder of the paths in the second part of some bounds, in order. */
    public static Finder byPath(KeyBounds key) {
        return at -> lookUp(at, KeyRanges.texts(key, 1, null, at.execution),
                paths -> at.reader.lookUp(paths, at.columns));
    }

    private static <K> Rows<FileRow> lookUp(Target at, List<K> keys, Function<List<K>, List<@Nullable FileRow>> read) {
        AccessPath.LOOKUP.record(at.execution);
        return FileRows.concat(Lists.partition(keys, EntrySource.BATCH).iterator(),
                part -> FileRows.of(read.apply(part)));
    }

    /**
     * Returns a finder that walks the tree in the order of the paths.
     * @param realPaths the ranges of {@code source_path}; single values are looked up instead
     * @param filter is checked on the entries before their paths are built
     */
    public static Finder byWalk(WalkBounds bounds, List<ColumnRange> realPaths, List<Condition> filter) {
        return at -> {
            Execution x = at.execution;
            List<PathRange> ranges = ranges(at, bounds, realPaths);
            // No condition may fail on a row outside the other bounds.
            List<String> points = realPaths.isEmpty() || bounds.glob() != null || bounds.parent() != null
                    || !bounds.depths().isEmpty() ? null : RealPathRanges.points(ranges);
            if (points != null) {
                return lookUp(at, points, paths -> at.reader.lookUp(paths, at.columns));
            }
            AccessPath.WALK.record(x);
            PathGlob glob = bounds.pattern(x);
            long depth = bounds.maxDepth(x);
            Map<String, Long> roots = at.reader.roots();
            if (bounds.parent() != null) {
                long parent = bounds.parent().eval(null, x) instanceof Number inode ? inode.longValue() : 0;
                Attributes found = parent <= 0 ? null : at.view.batchGetAttr(at.mount, List.of(parent)).getFirst();
                String path = found != null && found.isDirectory() ? at.reader.pathOf(parent) : null;
                roots = path == null ? Map.of() : Map.of(path, parent);
                depth = path == null ? 0 : Math.min(depth, FileRow.depth(path) + 1L);
            }
            List<Condition> bound = BlockConditions.bind(filter, x, at.mount);
            Map<String, Long> starts = roots;
            FileWalk.Options options = at.walkOptions(listing -> at.accepts(bound, listing), glob, depth);
            return FileRows.concat(ranges.iterator(), range -> walk(at, starts, range, options));
        };
    }

    private static List<PathRange> ranges(Target at, WalkBounds bounds, List<ColumnRange> realPaths) {
        Execution x = at.execution;
        if (realPaths.isEmpty()) {
            return bounds.ranges(x);
        }
        return PathRange.intersection(bounds.ranges(x), RealPathRanges.toPaths(WalkBounds.intersection(realPaths, x),
                StatementPaths.sourcePaths(x, at.view.version(), at.mount).prefixes(), x::tick));
    }

    /** Returns the rows below some directories, which are given by their paths. Only the walks of nested directories need to be merged. */
    static Rows<FileRow> walk(Target at, Map<String, Long> roots, PathRange range, FileWalk.Options options) {
        Function<String, Rows<FileRow>> walk = path -> new FileWalk(at.view, at.mount,
                Objects.requireNonNull(roots.get(path)), path, range, options, at.execution::tick);
        if (roots.size() == 1) {
            return walk.apply(roots.keySet().iterator().next());
        }
        List<List<String>> nests = new ArrayList<>();
        for (String path : roots.keySet().stream().sorted(Comparator.comparing(each -> each + "/", TextOrder::compare))
                .toList()) {
            if (nests.isEmpty() || !path.startsWith(nests.getLast().getFirst() + "/")) {
                nests.add(new ArrayList<>());
            }
            nests.getLast().add(path);
        }
        return FileRows.concat(nests.iterator(), nest -> FileRows.merge(nest.stream().map(walk).toList()));
    }

    /** Returns a scan of entries with the rows of a walk that meet a filter. */
    public TreeScan asScan(TreeScan.Filter filter) {
        BlockReader reader = needed.reader();
        InodeRows further = output.ofLate == InodeRows.NONE
                && (withXattrs || needed.lookups() != FileColumns.Lookups.NONE)
                        ? InodeRows.ATTRIBUTES
                        : output.ofLate;
        TreeBatches.Loader loader = FileReader.loader(this, further);
        return new TreeScan(this::root, filter, needed.areOfEntry()
                ? TreeBatches.Plan.ofEntries(reader, filter.onEntries(), filter.onPaths())
                        .with(further == InodeRows.NONE
                                ? null
                                : (x, tree, _, inodes) -> further.prefetch(tree.view(), tree.mount(), inodes))
                : new TreeBatches.Plan(reader, filter.onEntries(), filter.onPaths(), this::rowWithPath, loader));
    }

    private Object[] rowWithPath(Execution x, ScannedTree tree, EntryBlock block, int i) {
        FileReader files = FileReader.of(this, x, tree.view(), tree.mount());
        Entry entry = block.entry(i, block.number(Field.PARENT, i), block.name(i));
        List<@Nullable FileRow> row = new ArrayList<>(files.rowsOf(List.of(entry), needed));
        if (withXattrs) {
            files.addXattrs(row);
        }
        return RowReader.read(readers, tree.mount(), row.getFirst());
    }

    private @Nullable ScannedTree root(Execution x) {
        NamespaceView view = x.views().tables(asOf, x);
        List<String> named = KeyRanges.texts(key, 0, null, x);
        return named != null && named.size() == 1
                ? ScannedTree.of(view, named.getFirst())
                : null;
    }

    /** Returns whether the columns include the extended attributes. */
    public static boolean readsXattrs(int[] columns) {
        return Arrays.stream(columns).anyMatch(column -> column == XATTRS);
    }

    @Override
    public Cursor open(Execution x) {
        NamespaceView view = x.views().tables(asOf, x);
        return RowOperators.unionAll(KeyRanges.mounts(key, x, view).stream()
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
                    FileRow file = withXattrs || prefetches(output.ofLate) ? nextOfBatch() : nextFile();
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

        private boolean prefetches(InodeRows rows) {
            return rows != InodeRows.NONE && InodeRows.mayBeRemote(view);
        }

        private Rows<FileRow> openSource() {
            Rows<FileRow> found = finder.open(new Target(x, view, mount, reader(), needed, hasLimit.getAsBoolean()));
            return prefetches(output.ofEarly)
                    ? FileRows.inBatches(found, FIRST_BATCH, MAX_BATCH,
                            files -> reader().prefetch(files, output.ofEarly))
                    : found;
        }

        private @Nullable FileRow nextFile() {
            while (!ended) {
                x.tick();
                source = source == null ? openSource() : source;
                FileRow file = source.next();
                ended = file == null;
                x.examine(ended ? 0 : 1);
                if (!ended && (output.early == null || output.early.holds(RowReader.read(readers, mount, file), x))) {
                    return file;
                }
            }
            return null;
        }

        private @Nullable FileRow nextOfBatch() {
            if (ready.isEmpty()) {
                List<@Nullable FileRow> files = new ArrayList<>();
                for (FileRow file = nextFile(); file != null; file = files.size() < batch ? nextFile() : null) {
                    files.add(file);
                }
                if (!files.isEmpty()) {
                    reader().prefetch(files, output.ofLate);
                    batch = withXattrs && reader().addXattrs(files) > XattrBatch.MAX_BYTES
                            ? FIRST_BATCH
                            : Math.min(2 * batch, MAX_BATCH);
                    ready.addAll(files);
                }
            }
            return ready.poll();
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
}
