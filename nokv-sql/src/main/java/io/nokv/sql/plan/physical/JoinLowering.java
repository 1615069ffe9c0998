package io.nokv.sql.plan.physical;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.ReadCost;
import io.nokv.sql.exec.ScanCost;
import io.nokv.sql.exec.join.AdaptiveJoin;
import io.nokv.sql.exec.join.HashJoin;
import io.nokv.sql.exec.join.JoinKind;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.plan.rel.ExprText;
import io.nokv.sql.spill.ExternalJoin;
import io.nokv.sql.spill.Spilling;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.logical.LogicalSnapshot;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/** The plan of one join whose sides are fixed. {@link JoinGraphLowering} takes its steps from here. */
final class JoinLowering {
    private final Lowering lowering;
    private final PlanNode left;
    private final boolean isLeftRepeatable;
    private final RelNode right;
    private final PlanNode alone;
    private final JoinKind kind;
    private final List<RexNode> conditions;

    /**
     * @param isLeftRepeatable whether the left rows {@linkplain JoinGraph#isRepeatable may be read ahead}
     * @param alone the plan of the right side without the conditions
     * @param conditions over the fields of both sides
     */
    JoinLowering(Lowering lowering, PlanNode left, boolean isLeftRepeatable, RelNode right, PlanNode alone,
            JoinKind kind,
            List<RexNode> conditions) {
        this.lowering = lowering;
        this.left = left;
        this.isLeftRepeatable = isLeftRepeatable;
        this.right = right;
        this.alone = alone;
        this.kind = kind;
        this.conditions = conditions;
    }

    /**
     * Plans a join that has no order to choose. A RIGHT join becomes a LEFT join.
     *
     * @param needed the fields that are used; null for all
     */
    static PlanNode asWritten(Lowering lowering, LogicalJoin join, @Nullable ImmutableBitSet needed) {
        JoinKind kind = switch (join.getJoinType()) {
            case INNER, LEFT, SEMI, ANTI, FULL -> JoinKind.valueOf(join.getJoinType().name());
            case RIGHT -> JoinKind.LEFT;
            case ASOF, LEFT_ASOF, LEFT_MARK ->
                throw SqlState.NOT_SUPPORTED.failure("join type " + join.getJoinType() + " is not supported");
        };
        int width = join.getLeft().getRowType().getFieldCount();
        int all = width + join.getRight().getRowType().getFieldCount();
        ImmutableBitSet read = needed == null ? null : needed.union(RelOptUtil.InputFinder.bits(join.getCondition()));
        List<PlanNode> sides = List.of(lowering.lower(join.getLeft(), read == null ? null : read.get(0, width)),
                lowering.lower(join.getRight(), read == null ? null : read.get(width, all).shift(-width)));
        int first = join.getJoinType() == JoinRelType.RIGHT ? 1 : 0;
        IntUnaryOperator position = field -> (field + first * (all - width)) % all;
        RexBuilder rex = join.getCluster().getRexBuilder();
        RexNode condition = shift(join.getCondition(), position);
        PlanNode node = new JoinLowering(lowering, sides.get(first), JoinGraph.isRepeatable(join.getInput(first)),
                join.getInput(1 - first), sides.get(1 - first),
                kind,
                lowering.isPlain() ? HashKeys.conditionsOf(condition) : HashKeys.withImplied(condition, rex))
                .plan(join.getInput(first));
        return first == 0
                ? node
                : Lowering.project(node,
                        rex.identityProjects(join.getRowType()).stream().map(each -> shift(each, position)).toList(),
                        join.getRowType());
    }

    /**
     * Returns a join that starts with lookups if the right side has an index for them, and otherwise a hash join.
     *
     * @param leftRel the left side, from which its rows are estimated; null if it has no node of its own
     */
    PlanNode plan(@Nullable RelNode leftRel) {
        JoinLookup lookup = lookup(_ -> true);
        return lookup == null ? hashed() : lookedUp(lookup, leftRel);
    }

    /** Returns the lookups of the right side. Returns null if no condition bounds them, or if {@code isWanted} rejects those that do. */
    @Nullable
    JoinLookup lookup(Predicate<List<RexNode>> isWanted) {
        return kind == JoinKind.FULL || lowering.isPlain() || !conditions.stream().allMatch(RexUtil::isDeterministic)
                ? null
                : new LookupLowering(lowering, left.type(), isLeftRepeatable, kind, conditions, isWanted).of(right);
    }

    /** Returns the join by some lookups, which switches to a hash table if that can be cheaper. */
    PlanNode lookedUp(JoinLookup lookup, @Nullable RelNode leftRel) {
        // Another thread could take a time that is not over yet for a later version.
        Operator rows = readsAsOf(right) ? left.operator()::open : left.operator();
        HashKeys keys = HashKeys.of(conditions, left.fields(), false);
        Operator join = !left.isSingleRow() && canReplace(keys, lookup.bounding()) && JoinGraph.isRepeatable(right)
                ? adaptive(rows, lookup, keys, leftRel)
                : lookup.join().apply(rows);
        return new PlanNode(lookup.name(), shownKind() + lookup.detail(),
                Stream.concat(Stream.of(left), lookup.inputs().stream()).toList(), type(),
                Math.max(1, left.rows() * (kind.showsRight() ? lookup.rows() : 1)), left.ordering(), join);
    }

    private static boolean readsAsOf(RelNode rel) {
        return rel instanceof LogicalSnapshot || rel.getInputs().stream().anyMatch(JoinLowering::readsAsOf);
    }

    /** Returns whether a hash table has all bounds of the lookups as keys, has a key that they lack, or closes a range that they leave open. */
    private boolean canReplace(HashKeys keys, List<RexNode> bounding) {
        List<RexNode> others = conditions.stream().filter(each -> !bounding.contains(each)).toList();
        return bounding.stream().allMatch(keys::isKey) || others.stream().anyMatch(keys::isKey)
                || (bounding.stream().allMatch(keys::narrowsBy) && others.stream().anyMatch(keys::narrowsBy));
    }

    private Operator adaptive(Operator rows, JoinLookup lookup, HashKeys keys, @Nullable RelNode leftRel) {
        // The lambda outlives the planner, so it captures none of its objects.
        JoinKind ofJoin = kind;
        int leftFields = left.fields();
        int rightFields = alone.fields();
        boolean keepsOrder = left.ordering().mustBeKept();
        Operator all = alone.unlisted();
        HashJoin.Keys compiled = keys.compiled();
        Expr checked = keys.checked();
        ImmutableBitSet deciding = keys.decidingRightFields();
        // One row of a key decides a semi or anti join, and a grouping finds the distinct keys on cached columns.
        boolean groups = !kind.showsRight() && !deciding.isEmpty() && lowering.sizes().mayRepeat(right, deciding);
        HashJoin hashed = groups
                ? new HashJoin(rows, distinct(deciding).unlisted(), keys.compiledForDecidingFields(), leftFields,
                        deciding.cardinality(), kind, null, true)
                : new HashJoin(rows, all, compiled, leftFields, rightFields, kind, checked, true);
        ScanCost scan = lowering.sizes().costOf(right);
        ScanCost grouping = groups ? lowering.sizes().costOfGrouping(right) : (_, _) -> false;
        return new AdaptiveJoin(rows, lookup.join(), lowering.sizes().rowsOf(leftRel), scan,
                (limit, x) -> grouping.isWithin(limit, x) || scan.isWithin(limit / ReadCost.HASH, x),
                !lookup.bounding().stream().allMatch(keys::narrowsBy), hashed,
                rest -> new ExternalJoin(rest, all, compiled, leftFields, rightFields, ofJoin, checked, keepsOrder));
    }

    /** Returns the distinct values of some fields of the right side. */
    private PlanNode distinct(ImmutableBitSet fields) {
        return AggregateLowering.lower(List.of(), fields, List.of(fields), alone, lowering.types()
                .createStructType(fields.asList().stream().map(alone.type().getFieldList()::get).toList()));
    }

    private PlanNode hashed() {
        HashKeys keys = HashKeys.of(conditions, left.fields(), lowering.isPlain());
        HashJoin.Keys compiled = keys.compiled();
        Expr checked = keys.checked();
        Operator join = new Spilling(
                new HashJoin(left.operator(), alone.operator(), compiled, left.fields(), alone.fields(), kind, checked,
                        false),
                new ExternalJoin(left.operator(), alone.operator(), compiled, left.fields(), alone.fields(), kind,
                        checked, kind != JoinKind.FULL && left.ordering().mustBeKept()));
        List<String> names = Stream.of(left, alone).flatMap(side -> side.type().getFieldNames().stream()).toList();
        double pairs = keys.isEmpty() ? left.rows() * alone.rows() : Math.max(left.rows(), alone.rows());
        return new PlanNode(keys.isEmpty() ? "LoopJoin" : "HashJoin", shownKind() + keys.shown(ExprText.of(names)),
                List.of(left, alone), type(),
                Math.max(1, kind.showsRight() ? pairs : left.rows()),
                kind == JoinKind.FULL ? RowOrdering.NONE : left.ordering(), join);
    }

    private String shownKind() {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    private RelDataType type() {
        return kind.showsRight()
                ? lowering.types().builder().addAll(left.type().getFieldList()).addAll(alone.type().getFieldList())
                        .build()
                : left.type();
    }

    static RexNode shift(RexNode node, IntUnaryOperator to) {
        return replaceFields(node, ref -> new RexInputRef(to.applyAsInt(ref.getIndex()), ref.getType()));
    }

    static RexNode replaceFields(RexNode node, Function<RexInputRef, RexNode> replacement) {
        return node.accept(new RexShuttle() {
            @Override
            public RexNode visitInputRef(RexInputRef ref) {
                return replacement.apply(ref);
            }
        });
    }
}
