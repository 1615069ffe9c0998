package io.nokv.sql.plan;

import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.sql.exec.BlockConditions;
import io.nokv.sql.exec.BlockConditions.Condition;
import io.nokv.sql.expr.Conditions;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.expr.Like;
import java.util.Arrays;
import java.util.List;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlLikeOperator;
import org.apache.calcite.util.Sarg;

/** Conditions on one column of an entry and literals that need no row to be decided. */
final class BlockConditionFinder {
    private final List<String> columns;

    /** @param columns names, by the fields of the conditions */
    BlockConditionFinder(List<String> columns) {
        this.columns = columns;
    }

    /** Null for a condition that needs a row. */
    Condition find(RexNode condition) {
        if (!(condition instanceof RexCall call) || call.getOperands().size() < 2
                || !(call.getOperands().get(0) instanceof RexInputRef ref)
                || !(call.getOperands().get(1) instanceof RexLiteral literal) || literal.isNull()) {
            return null;
        }
        String column = columns.get(ref.getIndex());
        return switch (call.getKind()) {
            case LIKE -> column.equals("name") ? like(call) : null;
            case EQUALS, NOT_EQUALS, LESS_THAN, LESS_THAN_OR_EQUAL, GREATER_THAN, GREATER_THAN_OR_EQUAL ->
                column.equals("type")
                        ? type(call)
                        : ExprCompiler.value(literal) instanceof Number n && (n instanceof Long || n instanceof Integer)
                                ? compared(column, call.getKind(), n.longValue())
                                : null;
            case SEARCH -> column.equals("type") ? type(call) : search(column, literal);
            default -> null;
        };
    }

    private static Condition like(RexCall call) {
        List<RexNode> o = call.getOperands();
        SqlLikeOperator operator = (SqlLikeOperator) call.getOperator();
        if (!operator.isCaseSensitive()
                || o.size() == 3 && !(o.get(2) instanceof RexLiteral escape && !escape.isNull())) {
            return null;
        }
        Like like = Like.of((String) ExprCompiler.value((RexLiteral) o.get(1)),
                o.size() == 2 ? null : (String) ExprCompiler.value((RexLiteral) o.get(2)), false);
        if (like.isPrefixOnly() && isPlain(like.prefix())) {
            return BlockConditions.startsWith(like.prefix(), operator.isNegated());
        }
        return like.suffix() != null && isPlain(like.suffix())
                ? BlockConditions.endsWith(like.suffix(), operator.isNegated())
                : null;
    }

    private static boolean isPlain(String text) {
        return text.chars().allMatch(c -> c <= Byte.MAX_VALUE && NameEscapes.isPlain((byte) c));
    }

    /** There are so few types that each is tried. */
    private static Condition type(RexCall call) {
        Expr condition = new ExprCompiler(_ -> 0).compile(call);
        return BlockConditions.isOneOf(Arrays.stream(FileType.values())
                .filter(type -> condition.holds(new Object[]{type.name()}, null)).toList());
    }

    private static Condition compared(String column, SqlKind kind, long value) {
        if (value == Long.MIN_VALUE || value == Long.MAX_VALUE) {
            return null;
        }
        return switch (kind) {
            case EQUALS -> within(column, value, value);
            case NOT_EQUALS -> BlockConditions.within(column, new long[]{Long.MIN_VALUE, value + 1},
                    new long[]{value - 1, Long.MAX_VALUE});
            case LESS_THAN -> within(column, Long.MIN_VALUE, value - 1);
            case LESS_THAN_OR_EQUAL -> within(column, Long.MIN_VALUE, value);
            case GREATER_THAN -> within(column, value + 1, Long.MAX_VALUE);
            default -> within(column, value, Long.MAX_VALUE);
        };
    }

    private static Condition within(String column, long low, long high) {
        return BlockConditions.within(column, new long[]{low}, new long[]{high});
    }

    private static Condition search(String column, RexLiteral literal) {
        List<Conditions.Interval> intervals = Conditions.intervals(literal.getValueAs(Sarg.class));
        long[] lows = new long[intervals.size()];
        long[] highs = new long[intervals.size()];
        for (int i = 0; i < lows.length; i++) {
            Conditions.Interval interval = intervals.get(i);
            if (!isBound(interval.low()) || !isBound(interval.high())) {
                return null;
            }
            lows[i] = interval.low() == null
                    ? Long.MIN_VALUE
                    : ((Number) interval.low()).longValue() + (interval.lowIncluded() ? 0 : 1);
            highs[i] = interval.high() == null
                    ? Long.MAX_VALUE
                    : ((Number) interval.high()).longValue() - (interval.highIncluded() ? 0 : 1);
        }
        return BlockConditions.within(column, lows, highs);
    }

    /** Whole, and not at the end of the numbers. */
    private static boolean isBound(Object value) {
        return value == null || value instanceof Integer
                || value instanceof Long n && n != Long.MIN_VALUE && n != Long.MAX_VALUE;
    }
}
