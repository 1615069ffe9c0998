package io.nokv.sql.exec.scan;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.BlockConditions.Condition;
import io.nokv.sql.exec.column.EntryRows;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A reader that applies the conditions to blocks whose entries all belong to the scan. */
final class FilteredBlocks implements TreeBatches.Reader {
    private final Execution x;
    private final List<Condition> conditions;
    private final Rows<EntryBlock> blocks;
    private final EntryRows rows = new EntryRows();

    /** @param source opens blocks with the given fields */
    FilteredBlocks(Execution x, ScannedTree tree, TreeBatches.Plan plan,
            Function<Set<Field>, Rows<EntryBlock>> source) {
        this.x = x;
        PathConditions onPaths = plan.pathConditions(x);
        this.conditions = onPaths == null
                ? BlockConditions.bind(plan.conditions(), x, tree.mount())
                : onPaths.bind(x, tree.mount(), directory -> directory == Namespace.ROOT_INODE
                        ? "/"
                        : NameEscapes.escape(tree.view().pathOf(tree.mount(), directory)) + "/");
        Set<Field> fields = EnumSet.copyOf(plan.reader().needed());
        conditions.forEach(condition -> fields.addAll(condition.needed()));
        this.blocks = source.apply(fields);
    }

    @Override
    public @Nullable EntryRows next(@Nullable Predicate<EntryBlock> unwanted) {
        for (EntryBlock block = blocks.next(); block != null; block = blocks.next()) {
            x.tick(block.count());
            x.examine(block.count());
            if (unwanted == null || !unwanted.test(block)) {
                rows.choose(block, conditions);
                if (rows.count() > 0) {
                    return rows;
                }
            }
        }
        return null;
    }

    @Override
    public void close() {
        blocks.close();
    }
}
