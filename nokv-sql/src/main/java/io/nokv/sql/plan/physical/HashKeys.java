package io.nokv.sql.plan.physical;

import io.nokv.sql.api.Column;
import io.nokv.sql.exec.join.HashJoin;
import io.nokv.sql.exec.join.JoinRange;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.plan.rel.ExprText;
import io.nokv.sql.type.NamedType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.calcite.util.ImmutableBitSet;

/** The conditions of a join by which rows find each other in a hash table: equal columns, or where there are none, equal expressions. */
final class HashKeys {
    private final List<RexNode> conditions;
    private final int width;
    private final List<RexNode> left = new ArrayList<>();
    private final List<RexNode> right = new ArrayList<>();
    private final List<RexNode> rest;
    private boolean computed;
    private boolean usesRange = true;

    private HashKeys(List<RexNode> conditions, int width) {
        this.conditions = conditions;
        this.width = width;
        this.rest = new ArrayList<>(conditions);
    }

    /**
     * @param width the number of fields of the left side
     * @param plain whether there are to be none
     */
    static HashKeys of(List<RexNode> conditions, int width, boolean plain) {
        HashKeys keys = new HashKeys(conditions, width);
        keys.usesRange = !plain;
        if (!plain && !keys.take((a, b) -> a instanceof RexInputRef && b instanceof RexInputRef)) {
            keys.computed = keys.take(HashKeys::hashAlike);
        }
        return keys;
    }

    /** Returns all equalities as keys, whether they compare columns or expressions. */
    static HashKeys ofAll(List<RexNode> conditions, int width) {
        HashKeys keys = new HashKeys(conditions, width);
        keys.take(HashKeys::areHashable);
        keys.computed = !Stream.concat(keys.left.stream(), keys.right.stream()).allMatch(RexInputRef.class::isInstance);
        return keys;
    }

    /** Returns whether a hash table can decide the equality of two expressions. */
    static boolean areHashable(RexNode a, RexNode b) {
        return (a instanceof RexInputRef && b instanceof RexInputRef) || hashAlike(a, b);
    }

    boolean isKey(RexNode condition) {
        return !rest.contains(condition);
    }

    /** Returns the conditions of a join. USING casts both sides of a text column to their common type, which would hide the columns from every key. */
    static List<RexNode> conditionsOf(Join join) {
        return conditionsOf(join.getCondition());
    }

    static List<RexNode> conditionsOf(RexNode conjunction) {
        List<RexNode> conditions = RelOptUtil.conjunctions(conjunction);
        conditions.replaceAll(condition -> condition instanceof RexCall call && call.isA(SqlKind.EQUALS)
                ? call.clone(call.getType(), call.getOperands().stream().map(HashKeys::withoutWidening).toList())
                : condition);
        return conditions;
    }

    private static RexNode withoutWidening(RexNode node) {
        return node instanceof RexCall cast && cast.isA(SqlKind.CAST)
                && cast.getType().getSqlTypeName() == SqlTypeName.VARCHAR
                && cast.getType().getPrecision() == RelDataType.PRECISION_NOT_SPECIFIED
                && cast.getOperands().getFirst() instanceof RexInputRef column
                && column.getType().getSqlTypeName() == SqlTypeName.VARCHAR
                && Set.of(Column.Type.VARCHAR, Column.Type.TEXT).contains(NamedType.idOf(column.getType()))
                        ? column
                        : node;
    }

    private static boolean hashAlike(RexNode a, RexNode b) {
        return RexUtil.isDeterministic(a) && RexUtil.isDeterministic(b)
                && (SqlTypeUtil.isExactNumeric(a.getType()) && SqlTypeUtil.isExactNumeric(b.getType())
                        || a.getType().getSqlTypeName() == b.getType().getSqlTypeName()
                                && (a.getType().getSqlTypeName() == SqlTypeName.VARCHAR
                                        || SqlTypeUtil.isDatetime(a.getType())));
    }

    private boolean take(BiPredicate<RexNode, RexNode> wanted) {
        for (RexNode condition : conditions) {
            if (condition.getKind() == SqlKind.EQUALS) {
                RexNode a = ((RexCall) condition).getOperands().get(0);
                RexNode b = ((RexCall) condition).getOperands().get(1);
                if (wanted.test(a, b) && (add(a, b) || add(b, a))) {
                    rest.remove(condition);
                }
            }
        }
        return !isEmpty();
    }

    private boolean areOfSides(RexNode ofLeft, RexNode ofRight) {
        ImmutableBitSet fields = RelOptUtil.InputFinder.bits(ofLeft);
        return !fields.isEmpty() && fields.length() <= width
                && RelOptUtil.InputFinder.bits(ofRight).nextSetBit(0) >= width;
    }

    /** Returns the lesser and the greater operand of an inequality that can narrow a join, and otherwise an empty list. */
    static List<RexNode> ascendingOperands(RexNode condition) {
        if (!(condition instanceof RexCall call) || !RexUtil.isDeterministic(call)) {
            return List.of();
        }
        return switch (call.getKind()) {
            case LESS_THAN, LESS_THAN_OR_EQUAL -> call.getOperands();
            case GREATER_THAN, GREATER_THAN_OR_EQUAL -> List.copyOf(call.getOperands()).reversed();
            default -> List.of();
        };
    }

    private JoinRange range() {
        List<JoinRange.Bound> bounds = new ArrayList<>();
        for (RexNode condition : rest) {
            List<RexNode> operands = ascendingOperands(condition);
            for (int side = 0; side < operands.size(); side++) {
                RexNode ofLeft = operands.get(side);
                RexNode ofRight = operands.get(1 - side);
                if (areOfSides(ofLeft, ofRight)) {
                    bounds.add(new JoinRange.Bound(ExprCompiler.plain().compile(ofLeft), JoinSizes.fieldOf(ofLeft),
                            new ExprCompiler(field -> field - width).compile(ofRight), JoinSizes.fieldOf(ofRight),
                            side == 1));
                }
            }
        }
        return JoinRange.of(bounds);
    }

    private boolean add(RexNode ofLeft, RexNode ofRight) {
        boolean fits = areOfSides(ofLeft, ofRight);
        if (fits) {
            left.add(ofLeft);
            right.add(ofRight);
        }
        return fits;
    }

    boolean isEmpty() {
        return left.isEmpty();
    }

    HashJoin.Keys compiled() {
        return new HashJoin.Keys(ExprCompiler.plain().compileAll(left),
                new ExprCompiler(field -> field - width).compileAll(right), computed, usesRange ? range() : null);
    }

    /** The conditions that are keys, when these are equal columns; else none. */
    List<RexNode> ofColumns() {
        return computed ? List.of() : conditions.stream().filter(condition -> !rest.contains(condition)).toList();
    }

    /** What is asked of each pair of rows that have found each other. */
    List<RexNode> checked() {
        return computed ? conditions : rest;
    }

    /** For EXPLAIN. */
    String shown(ExprText text) {
        String equal = IntStream.range(0, left.size())
                .mapToObj(i -> text.of(left.get(i)) + " = " + text.of(right.get(i)))
                .collect(Collectors.joining(" and "));
        return (isEmpty() ? "" : " on(" + equal + ")")
                + (rest.isEmpty() ? "" : " filter(" + text.all(rest, " and ") + ")");
    }
}
