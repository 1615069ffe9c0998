package io.nokv.sql.plan.physical;

import io.nokv.fsmeta.api.RowLockRequest.Mode;
import io.nokv.fsmeta.api.RowLockRequest.Policy;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.StreamingOperator;
import io.nokv.sql.exec.join.CallJoin;
import io.nokv.sql.exec.subquery.SharedRows;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.lock.LockRows;
import io.nokv.sql.lock.LockRows.Target;
import io.nokv.sql.plan.rel.ComputedCount;
import io.nokv.sql.plan.rel.EffectCall;
import io.nokv.sql.plan.rel.ExprText;
import io.nokv.sql.plan.rel.LockingRel;
import io.nokv.sql.plan.rel.NumberedRows;
import io.nokv.sql.plan.rel.VolatileColumns;
import io.nokv.sql.plan.rel.WithQuery;
import io.nokv.sql.plan.rel.WithScope;
import io.nokv.sql.spill.SortedRows;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/** The operators of the nodes that no rule moves past: volatile expressions, calls with effects, WITH queries that run once, and row locks. */
final class BarrierLowering {
    /** The estimate of a limited result. Changes then look up the claimed rows instead of scanning for them. */
    private static final double CLAIMED_ROWS = 2;

    private BarrierLowering() {}

    /** The operator is not divided between threads, so a seed determines its values. */
    static PlanNode lower(Lowering lowering, VolatileColumns node, @Nullable ImmutableBitSet needed) {
        RelNode input = node.getInput();
        List<RexNode> expressions = node.expressions();
        int width = input.getRowType().getFieldCount();
        PlanNode rows = lowering.lower(input,
                needed == null ? null : needed.get(0, width).union(RelOptUtil.InputFinder.bits(expressions, null)));
        List<RexNode> fields = new ArrayList<>(node.getCluster().getRexBuilder().identityProjects(input.getRowType()));
        fields.addAll(expressions);
        // An input may return one array several times, and the calls recognize a row by its array.
        Operator copies = SortedRows.mapped(rows.operator(), _ -> Object[]::clone);
        return new PlanNode("Volatile", ExprText.of(rows.type().getFieldNames()).all(expressions, ", "), List.of(rows),
                node.getRowType(), rows.rows(), rows.ordering(),
                RowOperators.project(copies, ExprCompiler.plain().compileAll(fields)));
    }

    static PlanNode lower(Lowering lowering, EffectCall node) {
        PlanNode rows = lowering.lower(node.getLeft());
        PlanNode call = lowering.lower(node.getRight());
        return new PlanNode("Call", node.options().isOuter() ? "left" : "inner", List.of(rows, call), node.getRowType(),
                rows.rows() * call.rows(),
                call.ordering().mustBeKept() ? rows.ordering().asRequested() : rows.ordering(),
                new CallJoin(rows.operator(), call.operator(), call.fields(), node.options()));
    }

    static PlanNode lower(Lowering lowering, NumberedRows node) {
        PlanNode rows = lowering.lower(node.getInput());
        return new PlanNode("Number", "", List.of(rows), node.getRowType(), rows.rows(), rows.ordering(),
                SortedRows.numbered(rows.operator()));
    }

    static PlanNode lower(Lowering lowering, WithQuery node, @Nullable ImmutableBitSet needed) {
        WithQuery.Item item = node.item();
        if (!item.isReread()) {
            return lowering.lower(node.getInput(), needed);
        }
        // A plan with a slot is not divided between threads, each of which would run the query.
        lowering.newSlot();
        PlanNode query = lowering.lower(node.getInput());
        return new PlanNode("Materialize", item.name(), List.of(query), node.getRowType(), query.rows(),
                query.ordering(),
                item.rows().reader(query.operator()));
    }

    static PlanNode lower(Lowering lowering, WithScope node, @Nullable ImmutableBitSet needed) {
        List<WithQuery.Item> items = node.items();
        PlanNode body = lowering.lower(node.getInput(), needed);
        Operator rows = body.operator();
        List<SharedRows> stored = items.stream().map(WithQuery.Item::rows).toList();
        return new PlanNode("With", String.join(", ", items.stream().map(WithQuery.Item::name).toList()), List.of(body),
                node.getRowType(),
                body.rows(), body.ordering(), (StreamingOperator) (x, request) -> {
                    stored.forEach(each -> each.discard(x));
                    return rows.open(x, request);
                });
    }

    static PlanNode lower(Lowering lowering, LockingRel node) {
        List<Target> targets = node.targets();
        RexNode offset = node.offset();
        RexNode fetch = node.fetch();
        PlanNode rows = lowering.lowerCandidates(node.getInput(), fetch);
        ExprText text = ExprText.of(List.of());
        String detail = String.join(", ", targets.stream().map(BarrierLowering::shown).distinct().toList())
                + (fetch == null ? "" : " fetch " + text.of(ComputedCount.unwrap(fetch)))
                + (offset == null ? "" : " offset " + text.of(ComputedCount.unwrap(offset)));
        return new PlanNode("LockRows", detail, List.of(rows), node.getRowType(),
                fetch == null ? rows.rows() : Math.min(rows.rows(), CLAIMED_ROWS), rows.ordering(),
                new LockRows(rows.operator(), targets, compiled(offset), compiled(fetch)));
    }

    private static String shown(Target target) {
        return (target.mode() == Mode.SHARE ? "for share" : "for update")
                + (target.policy() == Policy.SKIP ? " skip locked" : target.policy() == Policy.NOWAIT ? " nowait" : "");
    }

    private static @Nullable Expr compiled(@Nullable RexNode count) {
        return count == null ? null : ExprCompiler.plain().compile(ComputedCount.unwrap(count));
    }
}
