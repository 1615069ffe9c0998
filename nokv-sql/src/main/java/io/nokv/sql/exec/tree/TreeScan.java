package io.nokv.sql.exec.tree;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.sql.exec.AccessPath;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.StreamingOperator;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.EntryColumn;
import io.nokv.sql.exec.scan.LevelEntries;
import io.nokv.sql.exec.scan.MountEntries;
import io.nokv.sql.exec.scan.SubtreeEntries;
import io.nokv.sql.expr.Expr;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A scan of a mount or of a subtree, with the rows that a walk returns in another order. */
public final class TreeScan implements StreamingOperator {
    private final Function<Execution, MountEntries.@Nullable Tree> root;
    private final @Nullable Expr prefix;
    private final MountEntries.Plan scan;
    private final List<@Nullable EntryColumn> columns;
    private final boolean hasCostlyRows;

    /**
     * @param root returns null if a scan cannot replace the walk of an execution
     * @param prefix returns the text with which all wanted paths start, or null if its condition is no prefix. Null if all paths are wanted
     */
    TreeScan(Function<Execution, MountEntries.@Nullable Tree> root, @Nullable Expr prefix, MountEntries.Plan scan) {
        List<String> names = scan.reader().names();
        this.root = root;
        this.prefix = prefix;
        this.scan = scan;
        this.columns = names.stream().<@Nullable EntryColumn>map(EntryColumn::of).toList();
        this.hasCostlyRows = !names.stream().allMatch(BlockConditions::isOfEntry);
    }

    /** Returns whether the operator may be opened in an execution. */
    public boolean isAvailable(Execution x) {
        MountEntries.Tree from = root.apply(x);
        String text = from == null ? null : prefix(from, x);
        return from != null && text != null && from.coversDirectory(text);
    }

    private @Nullable String prefix(MountEntries.Tree from, Execution x) {
        return prefix == null ? from.base() + "/" : (String) prefix.eval(null, x);
    }

    /** Returns whether a row needs more than its entry, such as its path. */
    public boolean hasCostlyRows() {
        return hasCostlyRows;
    }

    @Override
    public List<@Nullable EntryColumn> entryColumns() {
        return columns;
    }

    @Override
    public Cursor open(Execution x, ReadRequest request) {
        AccessPath.SCAN.record(x);
        MountEntries.Tree from = Objects.requireNonNull(root.apply(x));
        boolean isRestricted = from.isRestricted();
        List<Long> roots = ScanRoots.of(from, Objects.requireNonNull(prefix(from, x)), x).all();
        if (roots.isEmpty()) {
            return Cursor.empty();
        }
        if (!isRestricted && roots.contains(Namespace.ROOT_INODE)) {
            return new MountEntries(x, from, scan, request);
        }
        // One pass over ranges needs all rights, and directories that are numbered after their parents. A cluster spreads the numbers.
        // With an external store, each gap between the numbers would cost a round trip.
        return isRestricted || from.view().hasRegions() || from.view().hasExternalStore()
                ? new LevelEntries(x, from, scan, roots)
                : new SubtreeEntries(x, from, scan, roots.getFirst());
    }
}
