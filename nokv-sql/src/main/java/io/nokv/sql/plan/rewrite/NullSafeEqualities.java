package io.nokv.sql.plan.rewrite;

import io.nokv.sql.parse.FunctionOperator;
import java.util.List;
import org.apache.calcite.plan.RelOptRuleCall;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.rules.FilterJoinRule;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.sql.SqlKind;

/**
 * Keeps the NULL of {@code a = b OR (a IS NULL AND b IS NULL)}. When Calcite builds a join or moves a filter into one,
 * it replaces this expression at any depth by IS NOT DISTINCT FROM, which is false instead of NULL. That is correct only
 * below AND and OR, so every condition passes through {@link #guard} before these steps.
 */
public final class NullSafeEqualities extends RexShuttle {
    private final RexBuilder rex;

    private NullSafeEqualities(RexBuilder rex) {
        this.rex = rex;
    }

    /** Returns an equivalent condition in which Calcite finds the expression only where NULL means false. */
    public static RexNode guard(RexNode condition, RexBuilder rex) {
        if (condition instanceof RexCall call && (call.isA(SqlKind.AND) || call.isA(SqlKind.OR))) {
            List<RexNode> terms = call.getOperands().stream().map(term -> guard(term, rex)).toList();
            return terms.equals(call.getOperands()) ? call : call.clone(call.getType(), terms);
        }
        return condition.accept(new NullSafeEqualities(rex));
    }

    @Override
    public RexNode visitCall(RexCall written) {
        RexNode node = super.visitCall(written);
        if (!(node instanceof RexCall call) || !call.isA(SqlKind.OR) || !call.getType().isNullable()
                || !RelOptUtil.collapseExpandedIsNotDistinctFromExpr(call, rex).isA(SqlKind.IS_NOT_DISTINCT_FROM)) {
            return node;
        }
        return call.clone(call.getType(), call.getOperands().stream()
                .map(term -> term.isA(SqlKind.AND)
                        ? rex.makeCall(term.getType(), FunctionOperator.OPAQUE_TEXT, List.of(term))
                        : term)
                .toList());
    }

    /** Calcite's rule that moves a filter into a join, with a guarded condition. */
    static final class FilterIntoJoin extends FilterJoinRule.FilterIntoJoinRule {
        FilterIntoJoin() {
            super(FilterIntoJoinRuleConfig.DEFAULT);
        }

        @Override
        public void onMatch(RelOptRuleCall call) {
            Filter filter = call.rel(0);
            RexNode condition = guard(filter.getCondition(), filter.getCluster().getRexBuilder());
            perform(call, condition.equals(filter.getCondition())
                    ? filter
                    : filter.copy(filter.getTraitSet(), filter.getInput(), condition), call.rel(1));
        }
    }
}
