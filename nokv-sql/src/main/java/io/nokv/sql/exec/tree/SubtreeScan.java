package io.nokv.sql.exec.tree;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.sql.catalog.FileRow;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.AccessPath;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.InodeRows;
import io.nokv.sql.exec.NamespacePath;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.SnapshotPaths;
import io.nokv.sql.exec.StatementFragments;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.exec.bounds.WalkBounds;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.BlockConditions.Condition;
import io.nokv.sql.exec.column.BlockReader;
import io.nokv.sql.exec.column.PathStart;
import io.nokv.sql.exec.scan.CountSource;
import io.nokv.sql.exec.scan.RowReader;
import io.nokv.sql.exec.scan.ScannedTree;
import io.nokv.sql.exec.scan.SourceCursor;
import io.nokv.sql.exec.scan.TreeBatches;
import io.nokv.sql.expr.Expr;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The table function SUBTREE, as a walk. It also provides the other ways to get its rows or their totals. */
public final class SubtreeScan implements Operator {
    private final List<Expr> arguments;
    private final WalkBounds bounds;
    private final List<Condition> filter;
    private final @Nullable Expr residual;
    private final TableColumn.Reader[] readers;
    private final BlockReader blocks;
    private final BooleanSupplier hasLimit = StatementFragments.limitOfPlanned();

    /**
     * The directory that a call names.
     *
     * @param depth 0 for no limit
     */
    private record Subtree(NamespaceView view, NamespacePath path, long root, int depth) {
        /** @param arguments path, max_depth and snapshot */
        static Subtree of(Execution x, List<Expr> arguments) {
            Object[] values = FunctionScans.values(arguments, x);
            NamespaceView view = x.views().ofSnapshot(values[2]);
            NamespacePath path = NamespacePath.parse(FunctionScans.path(values[0]), x.mount());
            Entry root = SnapshotPaths.of(x).directory(path, view);
            long depth = values[1] == null ? 0 : FunctionScans.number(values[1], "max_depth");
            if (depth < 0) {
                throw SqlState.INVALID_PARAMETER.failure("max_depth must not be negative: " + depth);
            }
            return new Subtree(view, path, root.inode(), (int) Math.min(depth, Integer.MAX_VALUE));
        }

        ScannedTree tree() {
            return new ScannedTree(view, path.mount(), path.base(), root, false);
        }
    }

    /**
     * @param columns indexes into the function's columns; -1 for a field that stays NULL
     * @param filter is checked on the entries before their rows are built
     */
    public SubtreeScan(List<Expr> arguments, int[] columns, WalkBounds bounds, List<Condition> filter,
            @Nullable Expr residual) {
        this.arguments = arguments;
        this.bounds = bounds;
        this.filter = filter;
        this.residual = residual;
        this.readers = RowReader.readers(TableFunction.SUBTREE.columns(), columns);
        this.blocks = new BlockReader(TableFunction.SUBTREE.columns(), columns);
    }

    @Override
    public Cursor open(Execution x) {
        Subtree tree = Subtree.of(x, arguments);
        AccessPath.WALK.record(x);
        long limit = Math.min(bounds.maxDepth(x), tree.depth == 0 ? Long.MAX_VALUE : tree.depth);
        List<PathRange> ranges = bounds.ranges(x);
        if (limit == 0 || ranges.isEmpty()) {
            return Cursor.empty();
        }
        String mount = tree.path.mount();
        // The order of names differs from that of paths, so the ranges cannot be walked one after the other.
        PathRange all = new PathRange(ranges.getFirst().from(), ranges.getLast().to());
        return new SourceCursor(x, mount, new SubtreeSource(tree.view, mount, tree.root, tree.path.base(),
                limit >= Integer.MAX_VALUE ? 0 : (int) limit, all, bounds.pattern(x), blocks,
                BlockConditions.bind(filter, x, mount), hasLimit.getAsBoolean(),
                () -> {
                    x.tick();
                    x.examine(1);
                }),
                readers, residual);
    }

    /** Returns a scan of entries with the rows of a walk that meet a filter. */
    public TreeScan asScan(TreeScan.Filter wanted) {
        List<Condition> conditions = wanted.onEntries();
        boolean hasPaths = !blocks.names().stream().allMatch(BlockConditions::isOfEntry);
        return new TreeScan(this::scannedRoot, wanted, hasPaths
                ? new TreeBatches.Plan(blocks, conditions, null, this::rowWithPath,
                        FileReader.loader(this, InodeRows.NONE))
                : TreeBatches.Plan.ofEntries(blocks, conditions, null));
    }

    /** The call's path may lead through symlinks, so a row's path is that text followed by the names below its directory. */
    private Object[] rowWithPath(Execution x, ScannedTree tree, EntryBlock block, int i) {
        FileReader files = FileReader.of(this, x, tree.view(), tree.mount());
        String below = Objects.requireNonNull(files.pathOf(block.number(Field.PARENT, i)))
                .substring(Objects.requireNonNull(files.pathOf(tree.root())).length());
        return blocks.read(tree.mount(), block, i, new PathStart(tree.base() + below + "/"), FileRow.depth(below) + 1);
    }

    private @Nullable ScannedTree scannedRoot(Execution x) {
        Subtree tree = Subtree.of(x, arguments);
        return tree.depth == 0 && (tree.root == Namespace.ROOT_INODE || !isInTrash(tree)) ? tree.tree() : null;
    }

    private static boolean isInTrash(Subtree tree) {
        return tree.root == Namespace.TRASH_INODE
                || tree.view.withoutTrash().batchGetAttr(tree.path.mount(), List.of(tree.root)).getFirst() == null;
    }

    /**
     * Returns rows (mount, parent, entries, bytes) that add up to all rows of a call.
     *
     * @param bytes whether the query needs the sizes
     * @param byDirectory whether each row must cover only its own directory
     */
    public static Operator counts(List<Expr> arguments, boolean bytes, boolean byDirectory) {
        return x -> {
            Subtree tree = Subtree.of(x, arguments);
            String mount = tree.path.mount();
            AccessPath.TOTALS.record(x);
            return new SourceCursor(x, mount, tree.depth == 0 && !byDirectory
                    ? CountSource.ofSubtree(x, tree.view, mount, tree.root, bytes).merged()
                    : new CountSource(x, tree.view, mount,
                            List.of(tree.view.countBelow(mount, tree.root, tree.depth)).iterator(), bytes),
                    CountSource.COLUMNS, null);
        };
    }

    /** Returns the counts of the rows of a call whose paths start with a prefix. */
    public static FileCounts countsBelow(List<Expr> arguments, Expr prefix, boolean bytes) {
        return new FileCounts(x -> {
            Subtree tree = Subtree.of(x, arguments);
            return tree.depth == 0 ? List.of(tree.tree()) : null;
        }, prefix, bytes);
    }
}
