package io.nokv.sql.exec.scan;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.bounds.EntryEdge;
import io.nokv.sql.exec.bounds.KeyRanges;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.EntryRows;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A reader of all entries of a mount in key order. A long scan divides its rest between threads. */
final class MountEntries implements TreeBatches.Reader {
    private static final int PARTS = 16;

    private final Execution x;
    private final ScannedTree tree;
    private final TreeBatches.Plan plan;
    private final EntrySource source;
    private @Nullable Consumer<List<Operator>> whenLong;

    /** @param whenLong as {@link io.nokv.sql.exec.ReadRequest#parts} */
    MountEntries(Execution x, ScannedTree tree, TreeBatches.Plan plan, @Nullable Consumer<List<Operator>> whenLong) {
        this(x, tree, plan, new KeyRanges.Longs(1, Long.MAX_VALUE));
        this.whenLong = whenLong;
    }

    private MountEntries(Execution x, ScannedTree tree, TreeBatches.Plan plan, KeyRanges.Longs parents) {
        this.x = x;
        this.tree = tree;
        this.plan = plan;
        this.source = new EntrySource(tree.view(), tree.mount(), List.of(parents), List.of(KeyRanges.Names.ALL),
                EntryEdge.Window.ALL, KeyRanges.Names.ALL, plan.reader(),
                BlockConditions.bind(plan.conditions(), x, tree.mount()));
    }

    @Override
    public @Nullable EntryRows next(@Nullable Predicate<EntryBlock> unwanted) {
        source.skipBlocks(unwanted);
        EntryRows rows;
        do {
            x.cancellation().tickOfBlock();
            rows = source.nextRows();
            x.examine(source.takeRejected() + (rows == null ? 0 : rows.count()));
            if (rows != null && whenLong != null && source.seen() >= x.longScan()) {
                divide(whenLong);
            }
        } while (rows != null && rows.count() == 0);
        return rows;
    }

    private void divide(Consumer<List<Operator>> rest) {
        whenLong = null;
        long version = tree.view().version();
        List<Operator> parts = source.handOver(PARTS).stream().<Operator>map(range -> part -> {
            ScannedTree own = new ScannedTree(part.views().tablesAt(version), tree.mount(), tree.base(), tree.root(),
                    tree.isTable());
            return new TreeBatches(part, own, plan, new MountEntries(part, own, plan, range));
        }).toList();
        if (!parts.isEmpty()) {
            rest.accept(parts);
        }
    }

    @Override
    public void close() {
        source.close();
    }
}
