package io.nokv.sql.exec.tree;

import io.nokv.sql.exec.AccessPath;
import io.nokv.sql.exec.BatchCursor;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Fragment;
import io.nokv.sql.exec.Pushdown;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.ScanExtent;
import io.nokv.sql.exec.StatementFragments;
import io.nokv.sql.exec.column.BatchColumn;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.BlockConditions.Condition;
import io.nokv.sql.exec.column.EntryColumn;
import io.nokv.sql.exec.scan.PathConditions;
import io.nokv.sql.exec.scan.ScannedTree;
import io.nokv.sql.exec.scan.TreeBatches;
import io.nokv.sql.expr.Expr;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A scan of a mount or of a subtree, with the rows that a walk returns in another order. */
public final class TreeScan implements Fragment.EntryScan {
    /**
     * The conditions of a scan.
     *
     * @param prefix returns the text with which all wanted paths start, or null if its condition is no prefix. Null if all paths are wanted
     * @param onEntries the equivalent of the other conditions
     * @param onPaths replaces the prefix and {@code onEntries} in the executions that need it; null if none does
     * @param description identifies the conditions in their statement; null if a region cannot evaluate them
     */
    public record Filter(@Nullable Expr prefix, List<Condition> onEntries, @Nullable PathConditions onPaths,
            List<Fragment.SubQueryValue> subQueries, @Nullable String description) {}

    private final Function<Execution, @Nullable ScannedTree> root;
    private final Filter filter;
    private final TreeBatches.Plan scan;
    private final List<@Nullable BatchColumn> columns;
    private final boolean hasCostlyRows;
    /** The fragments that return rows and entries; null unless the regions can evaluate the conditions. */
    private final @Nullable Fragment fragment;
    private final @Nullable Fragment selection;

    /** @param root returns null if a scan cannot replace the walk of an execution */
    TreeScan(Function<Execution, @Nullable ScannedTree> root, Filter filter, TreeBatches.Plan scan) {
        String description = filter.description;
        List<String> names = scan.reader().names();
        this.root = root;
        this.filter = filter;
        this.scan = scan;
        this.columns = names.stream().<@Nullable BatchColumn>map(EntryColumn::of).toList();
        this.hasCostlyRows = !names.stream().allMatch(BlockConditions::isOfEntry);
        StatementFragments statement = StatementFragments.planned();
        this.fragment = statement == null || description == null
                ? null
                : Fragment.of(statement, this, !scan.conditions().isEmpty() || scan.onPaths() != null,
                        description + names);
        this.selection = fragment == null ? null : fragment.selecting(this::openEntries, "entries");
    }

    /** Returns whether the operator may be opened in an execution. */
    public boolean isAvailable(Execution x) {
        ScannedTree from = isRuledOut(x) ? null : root.apply(x);
        String text = from == null ? null : prefix(from, x);
        return from != null && text != null && from.coversDirectory(text);
    }

    /** Returns whether the scan is unavailable on this server, whatever the parameters are. */
    public boolean isRuledOut(Execution x) {
        return filter.onPaths != null && filter.onPaths.exactPrefix() == null && !x.views().current().hasRegions();
    }

    /**
     * Returns the text with which all wanted paths start, or null if only a walk should check the conditions. A walk gets paths almost for free,
     * so conditions that need them are worth a scan only if the regions run it.
     */
    @Nullable
    String prefix(ScannedTree from, Execution x) {
        PathConditions onPaths = pathConditions(x);
        if (onPaths != null) {
            String start = from.view().hasRegions() ? onPaths.bounds().wholeDirectory(x) : null;
            return start != null && selection != null && from.coversDirectory(start)
                    && TreeBatches.runsInRegions(x, from, scan, selection) ? start : null;
        }
        return filter.prefix == null ? from.base() + "/" : (String) filter.prefix.eval(null, x);
    }

    @Nullable
    PathConditions pathConditions(Execution x) {
        return scan.pathConditions(x);
    }

    Filter filter() {
        return filter;
    }

    @Override
    public List<Fragment.SubQueryValue> subQueries() {
        return filter.subQueries;
    }

    /** Returns whether a row needs more than its entry, such as its path. */
    public boolean hasCostlyRows() {
        return hasCostlyRows;
    }

    @Override
    public List<@Nullable BatchColumn> batchColumns() {
        return columns;
    }

    @Override
    public @Nullable Fragment fragment() {
        return fragment;
    }

    @Override
    public BatchCursor openEntries(Execution x) {
        return TreeBatches.ofSlice(x, Objects.requireNonNull(x.slice(this)), scan, true);
    }

    @Override
    public Cursor open(Execution x, ReadRequest request) {
        ScanExtent.Slice slice = x.slice(this);
        if (slice != null) {
            return TreeBatches.ofSlice(x, slice, scan, false);
        }
        ScannedTree from = Objects.requireNonNull(root.apply(x));
        PathConditions onPaths = pathConditions(x);
        String start = onPaths == null ? prefix(from, x) : onPaths.bounds().wholeDirectory(x);
        return open(x, from, ScanRoots.of(from, Objects.requireNonNull(start), x).all(), request);
    }

    /** Opens the scan below directories that the caller has found. */
    Cursor open(Execution x, ScannedTree from, List<Long> roots, ReadRequest request) {
        AccessPath.SCAN.record(x);
        if (roots.isEmpty()) {
            return Cursor.empty();
        }
        Pushdown offer = request.pushdownTo(this);
        // A region cannot build paths, and must not read attributes, whose rights it does not check.
        boolean accepts = offer != null && (offer.fragment().selectsEntries()
                || (offer.fragment().eager() && !hasCostlyRows));
        return TreeBatches.open(x, from, scan, roots, selection, accepts ? offer : null, request);
    }
}
