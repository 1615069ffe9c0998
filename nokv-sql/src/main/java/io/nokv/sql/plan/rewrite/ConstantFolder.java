package io.nokv.sql.plan.rewrite;

import io.nokv.base.memory.MemoryExhausted;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.Literals;
import io.nokv.sql.expr.Values;
import java.math.BigDecimal;
import java.util.List;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexExecutor;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexVisitorImpl;
import org.apache.calcite.sql.type.SqlTypeName;

/**
 * Evaluates constant expressions at planning time with the same closures that run later. What fails stays as it is, and so
 * does what depends on the session's zone, for sessions share plans.
 */
public final class ConstantFolder implements RexExecutor {

    private final Frame frame;
    private final PlanningMemory memory;

    /** @param checkPoint called now and then; throws when planning takes too long */
    public ConstantFolder(Runnable checkPoint, PlanningMemory memory) {
        this.memory = memory;
        frame = new PlanningFrame(checkPoint, memory.values());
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
            long bytes = value instanceof String || value instanceof byte[] || value instanceof BigDecimal
                    ? Values.weightIfLarge(value)
                    : 0;
            if (bytes > 0 && !memory.tryFold(bytes - literalBytes(node))) {
                return node;
            }
            RexNode literal = Literals.of(rex, value, node.getType());
            return literal == null ? node : literal;
        } catch (SqlFailure | MemoryExhausted _) {
            return node;
        }
    }

    /** Returns the size of the long strings in an expression. */
    private static long literalBytes(RexNode node) {
        return switch (node) {
            case RexCall call -> call.getOperands().stream().mapToLong(ConstantFolder::literalBytes).sum();
            case RexLiteral literal when SqlTypeName.STRING_TYPES.contains(literal.getType().getSqlTypeName()) ->
                Values.weightIfLarge(ExprCompiler.value(literal));
            default -> 0;
        };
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
