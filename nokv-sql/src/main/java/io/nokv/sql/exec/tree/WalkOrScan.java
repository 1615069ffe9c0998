package io.nokv.sql.exec.tree;

import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.StreamingOperator;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.EntryColumn;
import io.nokv.sql.exec.scan.MountEntries;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A walk of a tree that turns into a scan in key order if the tree is a whole mount and the consumer ignores the order. */
final class WalkOrScan implements StreamingOperator {
    private final Operator walk;
    private final Function<Execution, MountEntries.@Nullable Tree> tree;
    private final MountEntries.Plan scan;
    private final List<@Nullable EntryColumn> columns;
    private final boolean hasCostlyRows;

    /**
     * @param tree returns null if an execution must walk
     * @param columns the names of the fields; empty for a field that is not read
     */
    WalkOrScan(Operator walk, Function<Execution, MountEntries.@Nullable Tree> tree, MountEntries.Plan scan,
            List<String> columns) {
        this.walk = walk;
        this.tree = tree;
        this.scan = scan;
        this.columns = columns.stream().<@Nullable EntryColumn>map(EntryColumn::of).toList();
        this.hasCostlyRows = !columns.stream().allMatch(BlockConditions::isOfEntry);
    }

    @Override
    public List<@Nullable EntryColumn> entryColumns() {
        return columns;
    }

    @Override
    public Cursor open(Execution x, ReadRequest request) {
        // A walk gets the paths of all rows almost for free.
        boolean walks = request.form() == ReadRequest.Form.ORDERED_ROWS
                || (request.form() == ReadRequest.Form.UNORDERED_ROWS && hasCostlyRows);
        MountEntries.Tree whole = walks ? null : tree.apply(x);
        return whole == null ? walk.open(x) : new MountEntries(x, whole, scan, request);
    }
}
