package io.nokv.sql.plan.condition;

import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.BlockConditions.Condition;
import io.nokv.sql.expr.Conditions;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.expr.Like;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexDynamicParam;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlLikeOperator;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.calcite.util.Sarg;

/** Conditions on one column of an entry and literals that need no row to be decided. */
public final class BlockConditionFinder {
    private static final Set<SqlKind> COMPARISONS = Set.of(SqlKind.EQUALS, SqlKind.NOT_EQUALS, SqlKind.LESS_THAN,
            SqlKind.LESS_THAN_OR_EQUAL, SqlKind.GREATER_THAN, SqlKind.GREATER_THAN_OR_EQUAL);

    private final List<String> columns;

    /** @param columns names, by the fields of the conditions */
    public BlockConditionFinder(List<String> columns) {
        this.columns = columns;
    }

    /** Null for a condition that needs a row. */
    public Condition find(RexNode condition) {
        if (!(condition instanceof RexCall call) || call.getOperands().size() < 2
                || !(call.getOperands().get(0) instanceof RexInputRef ref)) {
            return null;
        }
        String column = columns.get(ref.getIndex());
        if (!(call.getOperands().get(1) instanceof RexLiteral literal)) {
            return comparedAtRunTime(column, call);
        }
        if (literal.isNull() || (SqlTypeUtil.isDatetime(ref.getType()) && call.getKind() != SqlKind.SEARCH
                && literal.getType().getSqlTypeName() != ref.getType().getSqlTypeName())) {
            return null;
        }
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

    /** Returns a comparison with a parameter, or with a timestamp that the execution computes once; null for another condition. */
    private static Condition comparedAtRunTime(String column, RexCall call) {
        RelDataType type = call.getOperands().get(0).getType();
        RexNode operand = call.getOperands().get(1);
        boolean isNumber = SqlTypeUtil.isIntType(type) && SqlTypeUtil.isIntType(operand.getType())
                && RexUtil.removeCast(operand) instanceof RexDynamicParam;
        boolean isTime = type.getSqlTypeName() == SqlTypeName.TIMESTAMP
                && operand.getType().getSqlTypeName() == SqlTypeName.TIMESTAMP
                && RelOptUtil.InputFinder.bits(operand).isEmpty() && RexUtil.isDeterministic(operand);
        SqlKind kind = call.getKind();
        if (!(isNumber || isTime) || !COMPARISONS.contains(kind) || !Portability.isPortable(operand)
                || within(column, 0, 0) == null) {
            return null;
        }
        Expr value = ExprCompiler.plain().compile(operand);
        return BlockConditions.computed(frame -> value.eval(null, frame) instanceof Number number
                ? compared(column, kind, number.longValue())
                : BlockConditions.within(column, new long[0], new long[0]));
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
        LongStream.Builder lows = LongStream.builder();
        LongStream.Builder highs = LongStream.builder();
        boolean equal = kind == SqlKind.EQUALS || kind == SqlKind.LESS_THAN_OR_EQUAL
                || kind == SqlKind.GREATER_THAN_OR_EQUAL;
        boolean less = kind == SqlKind.NOT_EQUALS || kind == SqlKind.LESS_THAN || kind == SqlKind.LESS_THAN_OR_EQUAL;
        boolean greater = kind == SqlKind.NOT_EQUALS || kind == SqlKind.GREATER_THAN
                || kind == SqlKind.GREATER_THAN_OR_EQUAL;
        if (equal) {
            return within(column, less ? Long.MIN_VALUE : value, greater ? Long.MAX_VALUE : value);
        }
        if (less && value != Long.MIN_VALUE) {
            lows.add(Long.MIN_VALUE);
            highs.add(value - 1);
        }
        if (greater && value != Long.MAX_VALUE) {
            lows.add(value + 1);
            highs.add(Long.MAX_VALUE);
        }
        return BlockConditions.within(column, lows.build().toArray(), highs.build().toArray());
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
