package io.nokv.sql.exec.tree;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.EntryColumn;
import io.nokv.sql.exec.column.EntryRows;
import io.nokv.sql.exec.scan.MountEntries;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A walk of a tree that turns into a scan in key order if the tree is a whole mount and the consumer {@linkplain Cursor#ignoreOrder ignores the order}. */
final class WalkOrScan implements Operator {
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
    public Cursor open(Execution x) {
        return new Choice(x, walk.open(x));
    }

    private final class Choice implements Cursor {
        private final Execution x;
        private Cursor rows;
        private @Nullable Consumer<List<Operator>> whenLong;
        private boolean scans;

        Choice(Execution x, Cursor rows) {
            this.x = x;
            this.rows = rows;
        }

        @Override
        public void ignoreOrder(boolean buildsAllRows) {
            // A walk gets the paths of all rows almost for free.
            MountEntries.Tree whole = buildsAllRows && hasCostlyRows ? null : tree.apply(x);
            if (whole != null) {
                rows.close();
                rows = new MountEntries(x, whole, scan);
                scans = true;
                if (whenLong != null) {
                    rows.whenLong(whenLong);
                }
            }
        }

        @Override
        public void whenLong(Consumer<List<Operator>> rest) {
            whenLong = rest;
        }

        @Override
        public boolean hasOnlyRows() {
            return !scans;
        }

        @Override
        public Object @Nullable [] next() {
            return rows.next();
        }

        @Override
        public @Nullable EntryRows nextEntries() {
            return rows.nextEntries();
        }

        @Override
        public Supplier<Object[]> rowAt(int place) {
            return rows.rowAt(place);
        }

        @Override
        public void skipBlocks(Predicate<EntryBlock> unwanted) {
            rows.skipBlocks(unwanted);
        }

        @Override
        public void close() {
            rows.close();
        }
    }
}
