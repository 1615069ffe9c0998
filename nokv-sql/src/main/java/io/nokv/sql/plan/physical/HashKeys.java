package io.nokv.sql.plan.physical;

import io.nokv.sql.api.Column;
import io.nokv.sql.exec.join.HashJoin;
import io.nokv.sql.exec.join.JoinRange;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.expr.Values;
import io.nokv.sql.plan.rel.ExprText;
import io.nokv.sql.type.NamedType;
import io.nokv.sql.typing.Computed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.util.ImmutableBitSet;

/** The conditions of a join by which rows find each other in a hash table: all equalities, and up to two inequalities. */
final class HashKeys {
    /** A key that is equal for two values if they are not distinct, even for NULL. */
    private static final Computed NULL_SAFE_KEY = new Computed("NOKV_HASH", false, (_, operands) -> {
        Expr value = operands.getFirst();
        return (row, frame) -> Values.hash(value.eval(row, frame));
    });

    private final List<RexNode> conditions;
    private final int width;
    private final List<RexNode> left = new ArrayList<>();
    private final List<RexNode> right = new ArrayList<>();
    private final List<RexNode> rest;
    private boolean computed;
    private JoinRange range;
    private final List<RexNode> ofRange = new ArrayList<>();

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
        if (!plain) {
            keys.takeEqualities();
            keys.takeRange();
        }
        keys.computed = !Stream.concat(keys.left.stream(), keys.right.stream()).allMatch(RexInputRef.class::isInstance);
        return keys;
    }

    /** Returns whether a condition is an equality that a hash table can decide. Both use {@link Values#same}, whatever the type is. */
    static boolean isHashable(RexNode condition) {
        return condition.isA(SqlKind.EQUALS) && RexUtil.isDeterministic(condition);
    }

    /** Returns whether a condition limits the pairs that the join compares. */
    boolean narrowsBy(RexNode condition) {
        return isKey(condition) || ofRange.contains(condition);
    }

    boolean isKey(RexNode condition) {
        return !rest.contains(condition);
    }

    /** Returns the conjuncts of a join's condition, and the equalities that they imply: those in all branches of an OR, and IS NOT DISTINCT FROM. */
    static List<RexNode> withImplied(RexNode condition, RexBuilder rex) {
        List<RexNode> terms = new ArrayList<>();
        for (RexNode term : conditionsOf(condition)) {
            List<RexNode> branches = RelOptUtil.disjunctions(term);
            if (branches.size() > 1) {
                List<RexNode> common = conditionsOf(branches.getFirst());
                branches.forEach(branch -> common.retainAll(conditionsOf(branch)));
                common.stream().filter(each -> each.isA(SqlKind.EQUALS) && JoinGraph.cannotFail(each))
                        .forEach(terms::add);
            }
            List<RexNode> same = notDistinctOperands(branches, rex);
            if (!same.isEmpty() && RexUtil.isDeterministic(term)) {
                RelDataType hash = rex.getTypeFactory().createSqlType(SqlTypeName.INTEGER);
                terms.add(rex.makeCall(SqlStdOperatorTable.EQUALS,
                        same.stream().map(each -> rex.makeCall(hash, NULL_SAFE_KEY, List.of(each))).toList()));
            }
            terms.add(term);
        }
        return terms;
    }

    /** Returns a and b of {@code a IS NOT DISTINCT FROM b} or {@code a = b OR (a IS NULL AND b IS NULL)}, and otherwise an empty list. */
    private static List<RexNode> notDistinctOperands(List<RexNode> branches, RexBuilder rex) {
        if (branches.size() == 1 && branches.getFirst().isA(SqlKind.IS_NOT_DISTINCT_FROM)) {
            return ((RexCall) branches.getFirst()).getOperands();
        }
        for (int i = 0; i < 2 && branches.size() == 2; i++) {
            RexNode branch = branches.get(i);
            RexNode test = branch.isA(SqlKind.IS_TRUE) ? ((RexCall) branch).getOperands().getFirst() : branch;
            List<RexNode> other = RelOptUtil.conjunctions(branches.get(1 - i));
            if (test instanceof RexCall call && call.isA(SqlKind.EQUALS) && call.getOperands().stream()
                    .allMatch(each -> other.contains(rex.makeCall(SqlStdOperatorTable.IS_NULL, each)))) {
                return call.getOperands();
            }
        }
        return List.of();
    }

    /** Returns the conjuncts. USING casts both sides of a text column to their common type, which would hide the columns from every key. */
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

    private void takeEqualities() {
        for (RexNode condition : conditions) {
            if (isHashable(condition)) {
                RexNode a = ((RexCall) condition).getOperands().get(0);
                RexNode b = ((RexCall) condition).getOperands().get(1);
                if (add(a, b) || add(b, a)) {
                    rest.remove(condition);
                }
            }
        }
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

    private void takeRange() {
        List<RexNode> sources = new ArrayList<>();
        List<JoinRange.Bound> bounds = new ArrayList<>();
        for (RexNode condition : rest) {
            List<RexNode> operands = ascendingOperands(condition);
            for (int side = 0; side < operands.size(); side++) {
                RexNode ofLeft = operands.get(side);
                RexNode ofRight = operands.get(1 - side);
                if (areOfSides(ofLeft, ofRight)) {
                    sources.add(condition);
                    bounds.add(new JoinRange.Bound(ExprCompiler.plain().compile(ofLeft), JoinSizes.fieldOf(ofLeft),
                            new ExprCompiler(field -> field - width).compile(ofRight), JoinSizes.fieldOf(ofRight),
                            side == 1));
                }
            }
        }
        range = JoinRange.of(bounds);
        for (int i = 0; i < bounds.size(); i++) {
            if (bounds.get(i).equals(range.lower()) || bounds.get(i).equals(range.upper())) {
                ofRange.add(sources.get(i));
            }
        }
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
                new ExprCompiler(field -> field - width).compileAll(right), computed, range);
    }

    /** Returns the fields of the right side if equal fields alone decide the join, and otherwise none. */
    ImmutableBitSet decidingRightFields() {
        return computed || !rest.isEmpty()
                ? ImmutableBitSet.of()
                : RelOptUtil.InputFinder.bits(right, null).shift(-width);
    }

    /** Returns the keys for right rows that have only the {@link #decidingRightFields}, in ascending order. */
    HashJoin.Keys compiledForDecidingFields() {
        ImmutableBitSet fields = decidingRightFields();
        return new HashJoin.Keys(ExprCompiler.plain().compileAll(left),
                new ExprCompiler(field -> fields.indexOf(field - width)).compileAll(right), false, null);
    }

    /** Returns the test of each pair, or null. A row whose key fails meets all others, so equal columns come first and guard the expressions. */
    Expr checked() {
        List<RexNode> tests = !computed
                ? rest
                : conditions.stream().sorted(Comparator.comparing(each -> !isKey(each) || !JoinGraph.cannotFail(each)))
                        .toList();
        return tests.isEmpty() ? null : LeafShape.conjunction(tests, ExprCompiler.plain());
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
