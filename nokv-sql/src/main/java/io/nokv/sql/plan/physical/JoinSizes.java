package io.nokv.sql.plan.physical;

import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.join.JoinChoice;
import io.nokv.sql.expr.OuterValue;
import io.nokv.sql.plan.condition.Restriction;
import io.nokv.sql.plan.condition.TableConditions;
import io.nokv.sql.plan.rel.LeafQuery;
import java.util.List;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/** The operators with which a {@link JoinChoice} measures its inputs. */
final class JoinSizes {
    /** The columns of built-in tables whose conditions bound a read. Any other condition could make a few rows take a whole scan. */
    private static final List<String> KEY_COLUMNS = List.of("mount", "path", "parent", "inode");

    private JoinSizes() {}

    /** Returns whether a query reads a permanent table in the same way each time that it is opened. */
    static boolean isPermanent(@Nullable LeafQuery query) {
        return query != null && query.leaf() instanceof LeafQuery.UserTableLeaf leaf
                && !leaf.relation().table().isTemporary() && leaf.relation().form() != TableDefinition.Form.CURRENT
                && !LeafLowering.isCorrelated(query) && (leaf.asOf() == null || !OuterValue.isIn(leaf.asOf()));
    }

    /** Returns an operator with one row for each row that an input reads, or null if the input is not one built-in or permanent table. */
    static @Nullable Operator extent(RelNode input, LeafLowering leaves) {
        LeafQuery table = LeafQuery.ofUserTable(input);
        if (table != null) {
            return isPermanent(table) ? new TableLowering(table, false).extent() : null;
        }
        LeafQuery query = leaves.queryOf(input);
        if (query == null || !(query.leaf() instanceof LeafQuery.TableLeaf) || LeafLowering.isCorrelated(query)) {
            return null;
        }
        TableConditions conditions = leaves.conditionsOf(query);
        List<RexNode> bounds = KEY_COLUMNS.stream().map(conditions::column)
                .flatMap(column -> column < 0 ? Stream.empty() : conditions.on(column).stream())
                .filter(Restriction::isDeterministic).map(Restriction::condition).distinct().toList();
        return leaves.lowerInner(new LeafQuery(query.leaf(), bounds, null, ImmutableBitSet.of(),
                query.leaf().rowType())).operator();
    }
}
