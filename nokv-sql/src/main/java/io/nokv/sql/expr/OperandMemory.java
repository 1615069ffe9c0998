package io.nokv.sql.expr;

import io.nokv.sql.api.Column;
import io.nokv.sql.limit.RowMemory;
import io.nokv.sql.type.NamedType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.type.SqlTypeName;

/** Wrappers that charge the intermediate values of an expression to its statement's {@link RowMemory}. Calls on short types need none. */
final class OperandMemory {
    private OperandMemory() {}

    /** Returns whether the node computes a value that can be large. */
    static boolean computesLargeValue(RexNode node) {
        return node instanceof RexCall && (isString(node) || isComposite(node));
    }

    /** Returns whether the call keeps a computed operand while it computes another value that can be large. */
    static boolean accumulates(RexCall call) {
        long large = call.getOperands().stream().filter(OperandMemory::computesLargeValue).count();
        return large > 1 || (large == 1 && isComposite(call));
    }

    private static boolean isString(RexNode node) {
        return SqlTypeName.STRING_TYPES.contains(node.getType().getSqlTypeName());
    }

    private static boolean isComposite(RexNode node) {
        return switch (node.getType().getSqlTypeName()) {
            case BOOLEAN, TINYINT, SMALLINT, INTEGER, BIGINT, DECIMAL, FLOAT, REAL, DOUBLE, DATE, TIME, TIMESTAMP,
                    TIMESTAMP_WITH_LOCAL_TIME_ZONE, SYMBOL, NULL ->
                false;
            default -> !isString(node) && NamedType.idOf(node.getType()) != Column.Type.LOCAL_TIMESTAMP
                    && NamedType.idOf(node.getType()) != Column.Type.INTERVAL;
        };
    }

    /** Returns an operand whose value stays charged until its call, which is {@link #releasing}, returns. */
    static Expr held(Expr operand) {
        return (row, frame) -> {
            Object value = operand.eval(row, frame);
            frame.rowMemory().holdOperand(Values.weightIfLarge(value));
            return value;
        };
    }

    static Expr releasing(Expr call) {
        return (row, frame) -> {
            RowMemory memory = frame.rowMemory();
            long mark = memory.markOperands();
            try {
                return call.eval(row, frame);
            } finally {
                memory.releaseOperands(mark);
            }
        };
    }

    /** Returns an expression that charges arrays and JSON values while they grow, if the call deals with any. */
    static Expr building(RexCall call, Expr compiled) {
        return isComposite(call) || call.getOperands().stream().anyMatch(OperandMemory::isComposite)
                ? (row, frame) -> frame.rowMemory().build(() -> compiled.eval(row, frame))
                : compiled;
    }
}
