package io.nokv.sql.exec.tree;

import io.nokv.sql.exec.AccessPath;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.StreamingOperator;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.EntryColumn;
import io.nokv.sql.exec.scan.MountEntries;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A scan of a whole mount in key order, with the rows that a walk from its root returns in another order. */
public final class TreeScan implements StreamingOperator {
    private final Function<Execution, MountEntries.@Nullable Tree> tree;
    private final MountEntries.Plan scan;
    private final List<@Nullable EntryColumn> columns;
    private final boolean hasCostlyRows;

    /** @param tree returns null if an execution does not read exactly one whole mount */
    TreeScan(Function<Execution, MountEntries.@Nullable Tree> tree, MountEntries.Plan scan) {
        List<String> names = scan.reader().names();
        this.tree = tree;
        this.scan = scan;
        this.columns = names.stream().<@Nullable EntryColumn>map(EntryColumn::of).toList();
        this.hasCostlyRows = !names.stream().allMatch(BlockConditions::isOfEntry);
    }

    /** Returns whether the operator may be opened in an execution. */
    public boolean isAvailable(Execution x) {
        return tree.apply(x) != null;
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
        return new MountEntries(x, Objects.requireNonNull(tree.apply(x)), scan, request);
    }
}
