package io.nokv.sql.exec.scan;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.exec.BatchCursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.BlockConditions.Condition;
import io.nokv.sql.exec.column.EntryRows;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A scan of the entries below some directories, in place of a walk. The view selects the directories level by level, with the user's rights; see
 * {@link io.nokv.fsmeta.api.NamespaceView#scanBelow}.
 */
public final class LevelEntries implements BatchCursor {
    private final Execution x;
    private final MountEntries.Tree tree;
    private final MountEntries.Plan plan;
    private final List<Condition> conditions;
    private final Rows<EntryBlock> blocks;
    private final EntryRows rows = new EntryRows();
    private int at;

    public LevelEntries(Execution x, MountEntries.Tree tree, MountEntries.Plan plan, List<Long> directories) {
        this.x = x;
        this.tree = tree;
        this.plan = plan;
        this.conditions = BlockConditions.bind(plan.conditions(), x, tree.mount());
        Set<Field> fields = EnumSet.copyOf(plan.reader().needed());
        conditions.forEach(condition -> fields.addAll(condition.needed()));
        this.blocks = tree.view().scanBelow(tree.mount(), directories, fields);
    }

    @Override
    public Object @Nullable [] next() {
        if (at == rows.count() && nextBatch(null) == null) {
            return null;
        }
        x.tick();
        return plan.rows().row(x, tree, rows.block(), rows.places()[at++]);
    }

    @Override
    public @Nullable EntryRows nextBatch(@Nullable Predicate<EntryBlock> unwanted) {
        for (EntryBlock block = read(); block != null; block = read()) {
            x.tick(block.count());
            x.examine(block.count());
            if (unwanted == null || !unwanted.test(block)) {
                rows.choose(block, conditions);
                if (rows.count() > 0) {
                    at = 0;
                    return rows;
                }
            }
        }
        close();
        return null;
    }

    private @Nullable EntryBlock read() {
        try {
            return blocks.next();
        } catch (NamespaceException e) {
            if (e.reason() != Reason.MOUNT_NOT_FOUND) {
                throw e;
            }
            return null;
        }
    }

    @Override
    public Supplier<Object[]> rowAt(int place) {
        EntryBlock entry = rows.block().copyOf(place);
        return () -> plan.rows().row(x, tree, entry, 0);
    }

    @Override
    public void close() {
        at = rows.count();
        blocks.close();
    }
}
