package io.nokv.sql.plan.rewrite;

import java.util.List;
import java.util.Objects;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.plan.RelOptPredicateList;
import org.apache.calcite.rel.RelHomogeneousShuttle;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexSimplify;
import org.apache.calcite.rex.RexVisitorImpl;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.util.Util;

/**
 * Keeps conditions with hundreds of terms from Calcite's rules that simplify each term by what the others say, whose time grows with the cube
 * of their number. What compares one column with many values becomes one term before, which costs little; what is still long stays as it is.
 */
public final class LongConditions extends RelHomogeneousShuttle {
    public static final int MOST_TERMS = 32;

    private final RexSimplify simplify;

    LongConditions(RelOptCluster cluster) {
        simplify = new RexSimplify(cluster.getRexBuilder(), RelOptPredicateList.EMPTY,
                Objects.requireNonNull(cluster.getPlanner().getExecutor()));
    }

    @Override
    public RelNode visit(RelNode rel) {
        return switch (super.visit(rel)) {
            case LogicalFilter filter when !isShort(filter.getCondition()) ->
                filter.copy(filter.getTraitSet(), filter.getInput(), simpler(filter.getCondition()));
            case LogicalJoin join when !isShort(join.getCondition()) -> join.copy(join.getTraitSet(),
                    simpler(join.getCondition()), join.getLeft(), join.getRight(), join.getJoinType(), false);
            case RelNode other -> other;
        };
    }

    private RexNode simpler(RexNode condition) {
        RexNode simpler = simplify.simplifyFilterPredicates(List.of(condition));
        return simpler == null ? condition : simpler;
    }

    static boolean areShort(List<RexNode> expressions) {
        return expressions.stream().allMatch(LongConditions::isShort);
    }

    /** Whether the simplification by the other terms takes no time to speak of. */
    static boolean isShort(RexNode expression) {
        try {
            expression.accept(new RexVisitorImpl<Void>(true) {
                private int terms;

                @Override
                public Void visitCall(RexCall call) {
                    if (call.getKind() == SqlKind.AND || call.getKind() == SqlKind.OR) {
                        terms += call.getOperands().size() - 1;
                        if (terms > MOST_TERMS) {
                            throw Util.FoundOne.NULL;
                        }
                    }
                    return super.visitCall(call);
                }
            });
            return true;
        } catch (Util.FoundOne _) {
            return false;
        }
    }
}
