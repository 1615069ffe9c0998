package io.nokv.sql.plan.physical;

import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.join.HashJoin;
import io.nokv.sql.exec.join.JoinKind;
import io.nokv.sql.exec.join.LookupJoin;
import io.nokv.sql.exec.join.NestedJoin;
import io.nokv.sql.exec.scan.TableScan;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.expr.OuterValue;
import io.nokv.sql.plan.condition.KeyAccess;
import io.nokv.sql.plan.condition.KeyAccessBuilder;
import io.nokv.sql.plan.condition.TableAccess;
import io.nokv.sql.plan.condition.TableConditions;
import io.nokv.sql.plan.condition.WalkAccess;
import io.nokv.sql.plan.rel.ExprText;
import io.nokv.sql.plan.rel.LeafQuery;
import io.nokv.sql.spill.ExternalJoin;
import io.nokv.sql.spill.Spilling;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.util.ImmutableBitSet;

/**
 * Joins. Inner joins of several inputs are ordered greedily: first the input with the fewest rows, then again and again
 * the one that the rows so far can look up most cheaply, else the smallest by hashing. Outer, semi and anti joins keep
 * their sides. {@link JoinGraphLowering} plans the joins of permanent tables, and takes its single steps from here.
 */
final class JoinLowering {
    /** What one lookup or one scan of a prefix costs, in rows read. */
    private static final double LOOKUP_COST = 3;
    private static final double PREFIX_COST = 20;

    private final Lowering lowering;
    /** The fields of the join that it, or anybody above, looks at; null: all. */
    private ImmutableBitSet read;

    JoinLowering(Lowering lowering) {
        this.lowering = lowering;
    }

    /** @param needed the fields that anybody looks at; null: all */
    PlanNode lower(LogicalJoin join, ImmutableBitSet needed) {
        read = needed == null ? null : needed.union(RelOptUtil.InputFinder.bits(join.getCondition()));
        return switch (join.getJoinType()) {
            case INNER -> lowering.isPlain() ? outer(join, JoinKind.INNER) : inner(join);
            case LEFT -> outer(join, JoinKind.LEFT);
            case SEMI -> outer(join, JoinKind.SEMI);
            case ANTI -> outer(join, JoinKind.ANTI);
            case FULL -> outer(join, JoinKind.FULL);
            case RIGHT -> right(join);
            case ASOF, LEFT_ASOF, LEFT_MARK -> throw io.nokv.sql.error.SqlState.NOT_SUPPORTED
                    .failure("join type " + join.getJoinType() + " is not supported");
        };
    }

    /** @param offset of its fields in the join */
    private PlanNode input(RelNode rel, int offset) {
        return lowering.lower(rel,
                read == null ? null : read.get(offset, offset + rel.getRowType().getFieldCount()).shift(-offset));
    }

    private PlanNode outer(LogicalJoin join, JoinKind kind) {
        PlanNode left = input(join.getLeft(), 0);
        PlanNode right = input(join.getRight(), left.fields());
        List<RexNode> conditions = HashKeys.conditionsOf(join);
        Choice straight = choose(left, join.getRight(), right, kind, conditions);
        Choice turned = kind == JoinKind.SEMI && !lowering.isPlain() ? turned(join.getLeft(), right, conditions) : null;
        return turned != null && turned.cost < straight.cost ? turned.node : straight.node;
    }

    /**
     * A semi-join the other way round: the distinct keys of the right side look up the rows of the left, which come out
     * once each because they match one key only. Null when the left has no such key.
     */
    private Choice turned(RelNode left, PlanNode right, List<RexNode> conditions) {
        int width = left.getRowType().getFieldCount();
        List<Integer> leftKeys = new ArrayList<>();
        List<Integer> rightKeys = new ArrayList<>();
        for (RexNode condition : conditions) {
            if (!addKey(condition, width, leftKeys, rightKeys)) {
                return null;
            }
        }
        LeafQuery table = LeafQuery.ofUserTable(left);
        LeafQuery query = table != null ? table : lowering.leaves().queryOf(left);
        if (query == null || query.leaf() instanceof LeafQuery.FunctionLeaf || leftKeys.isEmpty()) {
            return null;
        }
        int[] group = ints(rightKeys);
        boolean[] all = new boolean[group.length];
        java.util.Arrays.fill(all, true);
        RelDataTypeFactory.Builder keyType = lowering.types().builder();
        for (int i = 0; i < group.length; i++) {
            keyType.add("key" + i, right.type().getFieldList().get(group[i]).getType());
        }
        boolean sorted = right.ordering().groups(ImmutableBitSet.of(group));
        PlanNode keys = new PlanNode(sorted ? "StreamAggregate" : "HashAggregate",
                "by(" + String.join(", ", rightKeys.stream().map(right.type().getFieldNames()::get).toList()) + ")",
                List.of(right), keyType.build(), right.rows(), RowOrdering.NONE,
                AggregateLowering.operator(right, group, List.of(all), List.of(), sorted,
                        "distinct" + Arrays.toString(group) + sorted));
        List<RexNode> equal = new ArrayList<>();
        RexBuilder rex = left.getCluster().getRexBuilder();
        for (int i = 0; i < group.length; i++) {
            equal.add(rex.makeCall(SqlStdOperatorTable.EQUALS, RexInputRef.of(i, keys.type()), new RexInputRef(
                    group.length + leftKeys.get(i), left.getRowType().getFieldList().get(leftKeys.get(i)).getType())));
        }
        Choice lookup = query.leaf() instanceof LeafQuery.TableLeaf leaf
                ? lookup(keys, query, leaf, JoinKind.INNER, equal)
                : byIndex(keys, query, JoinKind.INNER, equal);
        if (lookup == null) {
            return null;
        }
        int[] source = IntStream.range(0, width).map(i -> i + group.length).toArray();
        return new Choice(fields(lookup.node, source, left.getRowType()), lookup.cost + 2 * right.rows());
    }

    /** a RIGHT JOIN b is b LEFT JOIN a with the fields put back. */
    private PlanNode right(LogicalJoin join) {
        int leftFields = join.getLeft().getRowType().getFieldCount();
        int rightFields = join.getRight().getRowType().getFieldCount();
        List<RexNode> conditions = new ArrayList<>();
        for (RexNode condition : HashKeys.conditionsOf(join)) {
            conditions.add(shift(condition, i -> i < leftFields ? i + rightFields : i - leftFields));
        }
        PlanNode left = input(join.getRight(), leftFields);
        PlanNode node = choose(left, join.getLeft(), input(join.getLeft(), 0), JoinKind.LEFT, conditions).node;
        int[] source = IntStream.range(0, leftFields + rightFields)
                .map(i -> i < leftFields ? i + rightFields : i - leftFields).toArray();
        return fields(node, source, join.getRowType());
    }

    // ---- inner joins of any number of inputs ------------------------------------------------------------------

    private record Input(RelNode rel, int offset) {
        int fields() {
            return rel.getRowType().getFieldCount();
        }
    }

    private PlanNode inner(LogicalJoin join) {
        List<Input> inputs = new ArrayList<>();
        List<RexNode> conditions = new ArrayList<>();
        flatten(join, 0, inputs, conditions);
        read = read == null ? null : read.union(RelOptUtil.InputFinder.bits(conditions, null));
        List<PlanNode> alone = new ArrayList<>();
        for (Input input : inputs) {
            alone.add(input(input.rel, input.offset));
        }
        List<Integer> open = new ArrayList<>(IntStream.range(0, inputs.size()).boxed().toList());
        // The rows come in the order of the first input, so that is a sorted one if possible.
        int first = open.stream().min(Comparator.<Integer, Boolean>comparing(i -> !alone.get(i).ordering().requested())
                .thenComparingDouble(i -> alone.get(i).rows())).orElseThrow();
        open.remove((Integer) first);
        PlanNode current = alone.get(first);
        // By field of the whole join: where it is in the current rows, or -1.
        int[] position = new int[join.getRowType().getFieldCount()];
        java.util.Arrays.fill(position, -1);
        place(position, inputs.get(first), 0);
        while (!open.isEmpty()) {
            Step bestStep = null;
            for (int candidate : open) {
                Step step = step(current, position, inputs.get(candidate), alone.get(candidate), candidate,
                        conditions);
                if (bestStep == null || step.cost < bestStep.cost) {
                    bestStep = step;
                }
            }
            int offset = current.fields();
            current = bestStep.node;
            place(position, inputs.get(bestStep.input), offset);
            open.remove((Integer) bestStep.input);
            conditions.removeAll(bestStep.used);
        }
        return fields(current, position, join.getRowType());
    }

    private static void place(int[] position, Input input, int at) {
        for (int i = 0; i < input.fields(); i++) {
            position[input.offset + i] = at + i;
        }
    }

    private static void flatten(RelNode rel, int offset, List<Input> inputs, List<RexNode> conditions) {
        if (rel instanceof LogicalJoin join && join.getJoinType() == JoinRelType.INNER) {
            flatten(join.getLeft(), offset, inputs, conditions);
            flatten(join.getRight(), offset + join.getLeft().getRowType().getFieldCount(), inputs, conditions);
            for (RexNode condition : HashKeys.conditionsOf(join)) {
                conditions.add(shift(condition, i -> i + offset));
            }
            return;
        }
        inputs.add(new Input(rel, offset));
    }

    private record Step(int input, PlanNode node, double cost, List<RexNode> used) {}

    private Step step(PlanNode current, int[] position, Input input, PlanNode alone, int index,
            List<RexNode> conditions) {
        List<RexNode> used = new ArrayList<>();
        List<RexNode> here = new ArrayList<>();
        for (RexNode condition : conditions) {
            boolean known = true;
            for (int field : RelOptUtil.InputFinder.bits(condition)) {
                known &= position[field] >= 0 || field >= input.offset && field < input.offset + input.fields();
            }
            if (known) {
                used.add(condition);
                int width = current.fields();
                here.add(shift(condition, i -> position[i] >= 0 ? position[i] : width + i - input.offset));
            }
        }
        Choice choice = choose(current, input.rel, alone, JoinKind.INNER, here);
        boolean connected = !here.isEmpty();
        return new Step(index, choice.node, connected ? choice.cost : 1e18 + choice.cost, used);
    }

    // ---- one join ---------------------------------------------------------------------------------------------

    record Choice(PlanNode node, double cost) {}

    /** Returns the join in which each left row looks up the right side, or null if that has no key for it. */
    Choice lookup(PlanNode left, RelNode right, PlanNode alone, JoinKind kind, List<RexNode> conditions) {
        LeafQuery query = lowering.leaves().queryOf(right);
        if (query != null && query.leaf() instanceof LeafQuery.TableLeaf leaf) {
            return lookup(left, query, leaf, kind, conditions);
        }
        LeafQuery table = LeafQuery.ofUserTable(right);
        if (!TableLowering.isPermanent(table)) {
            return table == null ? null : byIndex(left, table, kind, conditions);
        }
        PlanNode node = new TableJoinLowering(lowering, left, table, conditions).plan(alone, kind);
        return node == null ? null : new Choice(node, left.rows() * LOOKUP_COST);
    }

    /** Returns the best join with the given sides. {@code alone} is the plan of the right side without the join's conditions. */
    Choice choose(PlanNode left, RelNode right, PlanNode alone, JoinKind kind, List<RexNode> conditions) {
        HashKeys keys = HashKeys.of(conditions, left.fields(), lowering.isPlain());
        boolean mayLookUp = kind != JoinKind.FULL && !lowering.isPlain()
                && conditions.stream().allMatch(RexUtil::isDeterministic);
        LeafQuery table = mayLookUp ? LeafQuery.ofUserTable(right) : null;
        if (TableLowering.isPermanent(table)) {
            Choice lookup = lookup(left, right, alone, kind, conditions);
            return lookup != null ? lookup : hash(left, alone, kind, HashKeys.ofAll(conditions, left.fields()), null);
        }
        if (table != null) {
            Choice lookup = byIndex(left, table, kind, conditions);
            Choice hash = hash(left, alone, kind, keys, lookup == null ? null : byHashKeys(left, table, keys));
            return lookup != null && lookup.cost < hash.cost ? lookup : hash;
        }
        LeafQuery query = mayLookUp ? lowering.leaves().queryOf(right) : null;
        if (query == null || !(query.leaf() instanceof LeafQuery.TableLeaf leaf)) {
            return hash(left, alone, kind, keys, null);
        }
        Choice lookup = lookup(left, query, leaf, kind, conditions);
        Choice hash = hash(left, alone, kind, keys, lookup == null ? null : byHashKeys(left, query, leaf, keys));
        return lookup != null && lookup.cost < hash.cost ? lookup : hash;
    }

    /** Returns a join that looks up each left row in an index of a temporary or permanent table, or null if no index has an equal column. */
    private Choice byIndex(PlanNode left, LeafQuery table, JoinKind kind, List<RexNode> conditions) {
        // The slot is taken only if there is such an index.
        TableAccess access = new TableLowering(withOuter(left, table, conditions, 0), false).access();
        TableAccess own = new TableLowering(table, false).access();
        if (own.isSingleRow() || (access.points() <= own.points() && !access.isSingleRow())) {
            return null;
        }
        PlanNode node = byPrefix(left, table, kind, conditions);
        return new Choice(node, left.rows() * Math.max(LOOKUP_COST, access.rows()));
    }

    /** Returns the lookups in a temporary table, or null unless an index has all keys. */
    private HashLookup byHashKeys(PlanNode left, LeafQuery table, HashKeys keys) {
        LeafQuery probe = withOuter(left, table, keys.ofColumns(), 0);
        TableAccess access = new TableLowering(probe, false).access();
        if (keys.ofColumns().isEmpty() || !access.used()
                .containsAll(probe.conditions().subList(table.conditions().size(), probe.conditions().size()))) {
            return null;
        }
        int slot = lowering.newJoinSlot();
        return new HashLookup(new HashJoin.Lookup(inner(left, table, keys.ofColumns(), slot).operator(), slot),
                " or using " + access.index().name());
    }

    /** What a hash join can turn to when it runs, and its access for EXPLAIN. */
    private record HashLookup(HashJoin.Lookup lookup, String shown) {}

    /** Null unless the access decides all keys: then different keys read different rows, and all lookups together no more than a scan. */
    private HashLookup byHashKeys(PlanNode left, LeafQuery query, LeafQuery.TableLeaf leaf, HashKeys keys) {
        KeyAccess access = access(left, query, leaf, keys.ofColumns());
        if (access == null
                || !RelOptUtil.InputFinder.bits(access.residual().all(), null).get(0, left.fields()).isEmpty()) {
            return null;
        }
        int slot = lowering.newJoinSlot();
        return new HashLookup(new HashJoin.Lookup(inner(left, query, keys.ofColumns(), slot).operator(), slot),
                " or key[" + access.text() + "]");
    }

    private static ExprText text(PlanNode left, LeafQuery.TableLeaf leaf) {
        List<String> names = new ArrayList<>();
        left.type().getFieldNames().forEach(name -> names.add("left." + name));
        names.addAll(leaf.rowType().getFieldNames());
        return ExprText.of(names);
    }

    /** Null when the left rows name no part of the key that the right side's own conditions do not name. */
    private KeyAccess access(PlanNode left, LeafQuery query, LeafQuery.TableLeaf leaf, List<RexNode> conditions) {
        int width = left.fields();
        List<RexNode> all = new ArrayList<>();
        for (RexNode condition : query.conditions()) {
            all.add(shift(condition, i -> i + width));
        }
        for (RexNode condition : conditions) {
            all.add(intoLeaf(condition, width, query));
        }
        KeyAccess access = KeyAccessBuilder.byKeyOrInode(leaf.table(),
                TableConditions.analyze(leaf.rowType(), all, width), text(left, leaf));
        KeyAccess own = KeyAccessBuilder.byKeyOrInode(leaf.table(), lowering.leaves().conditionsOf(query),
                LeafLowering.text(query));
        return access.points() <= own.points() ? null : access;
    }

    /** Null without an {@link #access}. */
    private Choice lookup(PlanNode left, LeafQuery query, LeafQuery.TableLeaf leaf, JoinKind kind,
            List<RexNode> conditions) {
        KeyAccess access = access(left, query, leaf, conditions);
        if (access == null) {
            return leaf.table() == NamespaceTable.FILES ? byWalk(left, query, leaf, kind, conditions) : null;
        }
        boolean wholeKey = access.way() == TableScan.Way.KEY && access.points() == leaf.table().keyColumns()
                && LookupJoin.supports(leaf.table());
        double fanOut = Math.max(wholeKey ? 1 : access.rows(), 1);
        double cost = left.rows() * (wholeKey ? LOOKUP_COST : PREFIX_COST + access.rows());
        PlanNode node = wholeKey
                ? byKey(left, query, leaf, kind, access, text(left, leaf))
                : byPrefix(left, query, kind, conditions);
        double rows = kind.showsRight() ? left.rows() * fanOut : left.rows();
        return new Choice(new PlanNode(node.name(), node.detail(), node.inputs(), node.type(), Math.max(1, rows),
                left.ordering(), node.operator()), cost);
    }

    /** Returns a walk of {@code files} for each left row, or null unless that row limits the walk to a directory, a prefix or a pattern. */
    private Choice byWalk(PlanNode left, LeafQuery query, LeafQuery.TableLeaf leaf, JoinKind kind,
            List<RexNode> conditions) {
        int width = left.fields();
        List<RexNode> ofLeft = conditions.stream()
                .filter(each -> RelOptUtil.InputFinder.bits(each).nextSetBit(0) < width)
                .map(each -> intoLeaf(each, width, query)).toList();
        return WalkAccess.of(TableConditions.analyze(leaf.rowType(), ofLeft, width), true).isNarrow()
                ? new Choice(byPrefix(left, query, kind, conditions), left.rows() * PREFIX_COST)
                : null;
    }

    private PlanNode byKey(PlanNode left, LeafQuery query, LeafQuery.TableLeaf leaf, JoinKind kind, KeyAccess access,
            ExprText text) {
        int width = left.fields();
        List<RexNode> shown = kind.showsRight() ? projectsOf(query) : List.of();
        List<RexNode> looksAt = new ArrayList<>();
        shown.forEach(node -> looksAt.add(shift(node, i -> i + width)));
        looksAt.addAll(access.residual().all());
        int[] columns = RelOptUtil.InputFinder.bits(looksAt, null).except(ImmutableBitSet.range(width)).shift(-width)
                .toArray();
        ExprCompiler compiler = new ExprCompiler(
                i -> i < width ? i : width + java.util.Arrays.binarySearch(columns, i - width));
        Expr residual = access.residual().all().isEmpty()
                ? null
                : LeafShape.conjunction(access.residual().all(), compiler);
        Expr asOf = leaf.asOf() == null ? null : compiler.compile(leaf.asOf());
        LookupJoin join = new LookupJoin(left.operator(), leaf.table(), access.bounds(), columns, kind, residual, asOf);
        String detail = kind.name().toLowerCase(java.util.Locale.ROOT) + " " + leaf.table().tableName() + " key["
                + access.text() + "] columns("
                + String.join(", ", IntStream.of(columns).mapToObj(i -> leaf.rowType().getFieldNames().get(i)).toList())
                + ")"
                + (access.residual().all().isEmpty()
                        ? ""
                        : " filter(" + text.all(access.residual().all(), " and ") + ")");
        RelDataType fetched = concat(left.type(), LeafShape.rowType(lowering.types(), leaf.rowType(), columns), kind);
        PlanNode node = new PlanNode("LookupJoin", detail, List.of(left), fetched, left.rows(), left.ordering(), join);
        return kind.showsRight() ? projectRight(node, left, shown, query.type(), compiler, kind) : node;
    }

    /** Brings the fetched columns into the form the right side's projection has. */
    private PlanNode projectRight(PlanNode node, PlanNode left, List<RexNode> shown, RelDataType rightType,
            ExprCompiler compiler, JoinKind kind) {
        int width = left.fields();
        List<Expr> expressions = new ArrayList<>();
        for (int i = 0; i < width; i++) {
            int field = i;
            expressions.add((row, _) -> row[field]);
        }
        boolean identity = node.fields() == width + shown.size();
        for (int i = 0; i < shown.size(); i++) {
            RexNode moved = shift(shown.get(i), f -> f + width);
            Expr value = compiler.compile(moved);
            boolean plain = moved instanceof RexInputRef;
            identity &= plain && shown.get(i) instanceof RexInputRef;
            // For an unmatched left row everything on the right is NULL, also what is computed.
            expressions.add(kind == JoinKind.LEFT && !plain
                    ? (row, frame) -> isUnmatched(row, width) ? null : value.eval(row, frame)
                    : value);
        }
        RelDataType type = concat(left.type(), rightType, kind);
        if (identity && isAscending(shown)) {
            return new PlanNode(node.name(), node.detail(), node.inputs(), type, node.rows(), node.ordering(),
                    node.operator());
        }
        return new PlanNode("Project", String.join(", ", type.getFieldNames()), List.of(node), type, node.rows(),
                node.ordering(), RowOperators.project(node.operator(), expressions));
    }

    private static boolean isUnmatched(Object[] row, int width) {
        for (int i = width; i < row.length; i++) {
            if (row[i] != null) {
                return false;
            }
        }
        return true;
    }

    private static boolean isAscending(List<RexNode> shown) {
        int before = -1;
        for (RexNode node : shown) {
            int index = ((RexInputRef) node).getIndex();
            if (index <= before) {
                return false;
            }
            before = index;
        }
        return true;
    }

    private static List<RexNode> projectsOf(LeafQuery query) {
        if (query.projects() != null) {
            return query.projects();
        }
        List<RexNode> all = new ArrayList<>();
        for (int i = 0; i < query.leaf().rowType().getFieldCount(); i++) {
            all.add(RexInputRef.of(i, query.leaf().rowType()));
        }
        return all;
    }

    /** The right side is opened per left row, with the left fields as an outer row. */
    private PlanNode byPrefix(PlanNode left, LeafQuery query, JoinKind kind,
            List<RexNode> conditions) {
        int slot = lowering.newJoinSlot();
        PlanNode inner = inner(left, query, conditions, slot);
        NestedJoin join = new NestedJoin(left.operator(), inner.operator(), slot, inner.fields(), kind, null);
        return new PlanNode("IndexJoin", kind.name().toLowerCase(java.util.Locale.ROOT), List.of(left, inner),
                concat(left.type(), inner.type(), kind), left.rows(), left.ordering(), join);
    }

    /** The right rows that meet {@code conditions} with the left row in {@code slot}. */
    private PlanNode inner(PlanNode left, LeafQuery query, List<RexNode> conditions, int slot) {
        return lowering.leaves().lowerInner(withOuter(left, query, conditions, slot));
    }

    /** Returns the query with the conditions of a join added, in which the left fields are those of the outer row in {@code slot}. */
    static LeafQuery withOuter(PlanNode left, LeafQuery query, List<RexNode> conditions, int slot) {
        LeafQuery.Leaf leaf = query.leaf();
        int width = left.fields();
        List<RexNode> own = new ArrayList<>(query.conditions());
        for (RexNode condition : conditions) {
            own.add(intoLeaf(condition, width, query).accept(new RexShuttle() {
                @Override
                public RexNode visitInputRef(RexInputRef ref) {
                    return ref.getIndex() < width
                            ? OuterValue.of(ref.getType(), slot, ref.getIndex(),
                                    left.type().getFieldNames().get(ref.getIndex()))
                            : RexInputRef.of(ref.getIndex() - width, leaf.rowType());
                }
            }));
        }
        return new LeafQuery(leaf, own, query.projects(), query.needed(), query.type());
    }

    /** @param lookup null: none */
    private Choice hash(PlanNode left, PlanNode right, JoinKind kind, HashKeys keys, HashLookup lookup) {

        List<String> names = new ArrayList<>(left.type().getFieldNames());
        names.addAll(right.type().getFieldNames());
        HashJoin.Keys compiled = keys.compiled();
        Expr checked = keys.checked().isEmpty() ? null : LeafShape.conjunction(keys.checked(), ExprCompiler.plain());
        Operator external = new ExternalJoin(left.operator(), right.operator(), compiled, left.fields(), right.fields(),
                kind,
                checked, kind != JoinKind.FULL && left.ordering().mustBeKept());
        Operator join = new Spilling(
                new HashJoin(left.operator(), right.operator(), lookup == null ? null : lookup.lookup,
                        compiled, left.fields(), right.fields(), kind, checked, false),
                external);
        String detail = kind.name().toLowerCase(java.util.Locale.ROOT) + keys.shown(ExprText.of(names))
                + (lookup == null ? "" : lookup.shown);
        boolean equal = !keys.isEmpty();
        double rows = !kind.showsRight()
                ? left.rows()
                : equal ? Math.max(left.rows(), right.rows()) : left.rows() * right.rows();
        double cost = left.rows() + 2 * right.rows() + (equal ? 0 : left.rows() * right.rows());
        return new Choice(new PlanNode(equal ? "HashJoin" : "LoopJoin", detail, List.of(left, right),
                concat(left.type(), right.type(), kind), Math.max(1, rows),
                kind == JoinKind.FULL ? RowOrdering.NONE : left.ordering(), join), cost);
    }

    private static boolean addKey(RexNode condition, int width, List<Integer> leftKeys, List<Integer> rightKeys) {
        if (condition.getKind() != SqlKind.EQUALS
                || !(((RexCall) condition).getOperands().get(0) instanceof RexInputRef a)
                || !(((RexCall) condition).getOperands().get(1) instanceof RexInputRef b)
                || a.getIndex() < width == b.getIndex() < width) {
            return false;
        }
        leftKeys.add(Math.min(a.getIndex(), b.getIndex()));
        rightKeys.add(Math.max(a.getIndex(), b.getIndex()) - width);
        return true;
    }

    // ---- fields -----------------------------------------------------------------------------------------------

    private static RexNode intoLeaf(RexNode condition, int width, LeafQuery query) {
        return condition.accept(new RexShuttle() {
            @Override
            public RexNode visitInputRef(RexInputRef ref) {
                if (ref.getIndex() < width) {
                    return ref;
                }
                RexNode inLeaf = query.projects() == null
                        ? RexInputRef.of(ref.getIndex() - width, query.leaf().rowType())
                        : query.projects().get(ref.getIndex() - width);
                return shift(inLeaf, i -> i + width);
            }
        });
    }

    static RexNode shift(RexNode node, java.util.function.IntUnaryOperator to) {
        return node.accept(new RexShuttle() {
            @Override
            public RexNode visitInputRef(RexInputRef ref) {
                return new RexInputRef(to.applyAsInt(ref.getIndex()), ref.getType());
            }
        });
    }

    private RelDataType concat(RelDataType left, RelDataType right, JoinKind kind) {
        if (!kind.showsRight()) {
            return left;
        }
        RelDataTypeFactory.Builder type = lowering.types().builder();
        type.addAll(left.getFieldList());
        type.addAll(right.getFieldList());
        return type.build();
    }

    private static PlanNode fields(PlanNode node, int[] source, RelDataType type) {
        boolean identity = true;
        for (int i = 0; i < source.length; i++) {
            identity &= source[i] == i;
        }
        if (identity) {
            return new PlanNode(node.name(), node.detail(), node.inputs(), type, node.rows(), node.ordering(),
                    node.operator());
        }
        return new PlanNode("Project", String.join(", ", type.getFieldNames()), List.of(node), type, node.rows(),
                node.ordering().project(source), RowOperators.fields(node.operator(), source));
    }

    private static int[] ints(List<Integer> list) {
        return list.stream().mapToInt(Integer::intValue).toArray();
    }
}
