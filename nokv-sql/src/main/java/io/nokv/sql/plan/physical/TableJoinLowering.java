package io.nokv.sql.plan.physical;

import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.join.AdaptiveJoin;
import io.nokv.sql.exec.join.HashJoin;
import io.nokv.sql.exec.join.JoinKind;
import io.nokv.sql.exec.join.NestedJoin;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.plan.condition.TableAccess;
import io.nokv.sql.plan.rel.LeafQuery;
import io.nokv.sql.plan.rel.Uncorrelated;
import io.nokv.sql.spill.ExternalJoin;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/** The plan of a join that looks up each left row in the indexes of a permanent table. */
final class TableJoinLowering {
    private final Lowering lowering;
    private final PlanNode left;
    private final LeafQuery table;
    private final List<RexNode> conditions;
    private final int slot;
    private final TableLowering inner;
    private final List<RexNode> bounding = new ArrayList<>();

    /** @param conditions over the fields of both sides */
    TableJoinLowering(Lowering lowering, PlanNode left, LeafQuery table, List<RexNode> conditions) {
        this.lowering = lowering;
        this.left = left;
        this.table = table;
        this.conditions = conditions;
        this.slot = lowering.newJoinSlot();
        LeafQuery correlated = JoinLowering.withOuter(left, table, conditions, slot);
        this.inner = new TableLowering(correlated, false);
        List<RexNode> used = inner.bounding();
        for (int i = 0; i < conditions.size(); i++) {
            RexNode condition = correlated.conditions().get(table.conditions().size() + i);
            if (used.contains(condition) && Uncorrelated.names(condition, slot)) {
                bounding.add(conditions.get(i));
            }
        }
    }

    /** Returns the conditions of the join that bound a lookup. */
    List<RexNode> bounding() {
        return bounding;
    }

    TableAccess access() {
        return inner.access();
    }

    /**
     * Returns the plan, or null if no index serves the conditions.
     *
     * @param alone the plan of the table without the conditions of the join
     */
    @Nullable
    PlanNode plan(PlanNode alone, JoinKind kind) {
        if (bounding.isEmpty()) {
            return null;
        }
        PlanNode lookup = inner.plan();
        RelDataTypeFactory.Builder type = lowering.types().builder().addAll(left.type().getFieldList());
        if (kind.showsRight()) {
            type.addAll(lookup.type().getFieldList());
        }
        return new PlanNode("IndexJoin", kind.name().toLowerCase(Locale.ROOT), List.of(left, lookup), type.build(),
                left.rows(), left.ordering(), operator(lookup.operator(), alone.operator(), alone.fields(), kind));
    }

    private Operator operator(Operator lookup, Operator all, int rightFields, JoinKind kind) {
        // The lambdas outlive the planner, so they capture none of its objects.
        int outer = slot;
        int leftFields = left.fields();
        boolean keepsOrder = left.ordering().mustBeKept();
        UnaryOperator<Operator> lookups = rows -> new NestedJoin(rows, lookup, outer, rightFields, kind, null);
        HashKeys keys = HashKeys.ofAll(conditions, leftFields);
        // A hash table cannot narrow by a range or an OR. It is the alternative only if it has a key that the index lacks, or all that it has.
        if (!bounding.stream().allMatch(keys::isKey)
                && conditions.stream().filter(keys::isKey).allMatch(bounding::contains)) {
            return lookups.apply(left.operator());
        }
        HashJoin.Keys compiled = keys.compiled();
        Expr checked = keys.checked().isEmpty() ? null : LeafShape.conjunction(keys.checked(), ExprCompiler.plain());
        return new AdaptiveJoin(left.operator(), lookups, new TableLowering(table, false).reads(),
                new HashJoin(left.operator(), all, null, compiled, leftFields, rightFields, kind, checked, true),
                rows -> new ExternalJoin(rows, all, compiled, leftFields, rightFields, kind, checked, keepsOrder));
    }
}
