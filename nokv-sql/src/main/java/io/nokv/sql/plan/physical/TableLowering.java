package io.nokv.sql.plan.physical;

import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.exec.scan.StoredScan;
import io.nokv.sql.exec.scan.TempScan;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.plan.condition.TableAccess;
import io.nokv.sql.plan.condition.TableAccess.Direction;
import io.nokv.sql.plan.condition.TableConditions;
import io.nokv.sql.plan.rel.ExprText;
import io.nokv.sql.plan.rel.LeafQuery;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/** The plan of filters and projections over one temporary or permanent table. Every condition is checked on the rows, even if it bounds the scan. */
final class TableLowering {
    private final LeafQuery query;
    private final LeafQuery.UserTableLeaf leaf;
    private final TableAccess access;
    private final Direction direction;

    /** Plans a query of a {@link LeafQuery.UserTableLeaf} whose rows may come in any order. */
    TableLowering(LeafQuery query, boolean plain) {
        this(query, plain, null, false);
    }

    /**
     * @param plain whether to read all rows, whatever the conditions are
     * @param order the wanted order of the result, or null
     * @param isLimited whether the consumer probably stops after a few rows
     */
    TableLowering(LeafQuery query, boolean plain, @Nullable RowOrder order, boolean isLimited) {
        this.query = query;
        this.leaf = (LeafQuery.UserTableLeaf) query.leaf();
        RowOrder ofColumns = plain || order == null ? null : overColumns(order);
        this.access = TableAccess.choose(leaf.relation().table(), plain
                ? TableConditions.opaque(leaf.rowType(), query.conditions())
                : TableConditions.analyze(leaf.rowType(), query.conditions(), 0), ofColumns, isLimited);
        this.direction = ofColumns == null ? Direction.NONE : access.direction(ofColumns);
    }

    /** Returns null if the order has a computed field. */
    private @Nullable RowOrder overColumns(RowOrder order) {
        if (query.projects() == null) {
            return order;
        }
        List<RowOrder.Key> keys = new ArrayList<>();
        for (RowOrder.Key key : order.keys()) {
            if (!(query.projects().get(key.field()) instanceof RexInputRef column)) {
                return null;
            }
            keys.add(new RowOrder.Key(column.getIndex(), key.descending(), key.nullsFirst()));
        }
        return new RowOrder(keys);
    }

    TableAccess access() {
        return access;
    }

    /** Returns whether the plan returns its rows in the wanted order. */
    boolean isOrdered() {
        return direction != Direction.NONE;
    }

    PlanNode plan() {
        ImmutableBitSet result = query.projects() == null
                ? query.needed()
                : RelOptUtil.InputFinder.bits(query.projects(), null);
        List<RexNode> conditions = query.conditions();
        PlanNode node = scan(result == null
                ? null
                : result.union(RelOptUtil.InputFinder.bits(conditions, null)).toBitSet());
        if (!conditions.isEmpty()) {
            String shown = ExprText.of(leaf.rowType().getFieldNames()).all(conditions, " and ");
            node = Lowering.filter(node, conditions.size() == 1 ? shown : "(" + shown + ")",
                    LeafShape.conjunction(conditions, ExprCompiler.plain()));
        }
        return query.projects() == null ? node : Lowering.project(node, query.projects(), query.type());
    }

    /** Returns the scan of a permanent table that reads the rows of the access, but none of their columns. */
    StoredScan extent() {
        return storedScan(new BitSet());
    }

    private StoredScan storedScan(@Nullable BitSet wanted) {
        return new StoredScan(leaf.relation(), wanted, access.index(), access.bounds(), direction == Direction.BACKWARD,
                leaf.asOf() == null ? null : ExprCompiler.plain().compile(leaf.asOf()));
    }

    private PlanNode scan(@Nullable BitSet wanted) {
        TableDefinition table = access.table();
        TableDefinition.Index index = access.index();
        if (table.isTemporary() || leaf.relation().form() == TableDefinition.Form.CURRENT) {
            TempScan.Key key = index == null || !table.isTemporary()
                    ? null
                    : new TempScan.Key(table.uniqueIndexes().indexOf(index), access.key());
            return node(key == null ? "TempScan" : "TempLookup",
                    table.name() + (key == null || index == null ? "" : " using " + index.name()), RowOrdering.NONE,
                    new TempScan(leaf.relation(), wanted, key));
        }
        ExprText text = ExprText.of(leaf.rowType().getFieldNames());
        boolean usesIndex = !access.parts().isEmpty() || isOrdered();
        String detail = table.name() + (index != null && usesIndex ? " using " + index.name() : "")
                + (access.parts().isEmpty() ? "" : " key[" + text.all(access.used(), " and ") + "]")
                + (direction == Direction.BACKWARD ? " backward" : "")
                + (leaf.asOf() == null ? "" : " as of " + text.of(leaf.asOf()));
        RowOrdering ordering = new RowOrdering(direction == Direction.BACKWARD
                ? List.of()
                : access.orderedColumns().stream().takeWhile(column -> !table.columns().get(column).nullable())
                        .toList(),
                ImmutableBitSet.of());
        return node(access.isLookup() ? "TableLookup" : index != null && usesIndex ? "TableIndexScan" : "TableScan",
                detail, ordering, storedScan(wanted));
    }

    private PlanNode node(String name, String detail, RowOrdering ordering, Operator operator) {
        return new PlanNode(name, detail, List.of(), leaf.rowType(), access.rows(), ordering, operator);
    }
}
