package io.nokv.sql.plan;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.Literals;
import java.util.List;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexExecutor;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexVisitorImpl;

/**
 * Evaluates constant expressions at planning time with the same closures that run later. What fails stays as it is, and so
 * does what depends on the session's zone, for sessions share plans.
 */
final class ConstantFolder implements RexExecutor {

    private final Frame frame;

    /** @param checkPoint called now and then; throws when planning takes too long */
    ConstantFolder(Runnable checkPoint) {
        frame = new PlanningFrame(checkPoint);
    }

    @Override
    public void reduce(RexBuilder rex, List<RexNode> constants, List<RexNode> reduced) {
        for (RexNode constant : constants) {
            reduced.add(fold(rex, constant));
        }
    }

    private RexNode fold(RexBuilder rex, RexNode node) {
        if (node instanceof RexLiteral || isDynamic(node)) {
            return node;
        }
        try {
            Object value = ExprCompiler.plain().compile(node).eval(null, frame);
            RexNode literal = Literals.of(rex, value, node.getType());
            return literal == null ? node : literal;
        } catch (SqlFailure _) {
            return node;
        }
    }

    private static boolean isDynamic(RexNode node) {
        boolean[] found = new boolean[1];
        node.accept(new RexVisitorImpl<Void>(true) {
            @Override
            public Void visitCall(RexCall call) {
                found[0] |= call.getOperator().isDynamicFunction() || !call.getOperator().isDeterministic()
                        || ExprCompiler.usesZone(call);
                return super.visitCall(call);
            }

            @Override
            public Void visitDynamicParam(org.apache.calcite.rex.RexDynamicParam parameter) {
                found[0] = true;
                return null;
            }
        });
        return found[0];
    }
}
