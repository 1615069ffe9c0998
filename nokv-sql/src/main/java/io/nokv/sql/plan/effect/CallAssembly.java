package io.nokv.sql.plan.effect;

import io.nokv.sql.exec.join.CallJoin;
import io.nokv.sql.plan.effect.FlatQuery.Item;
import io.nokv.sql.plan.effect.FlatQuery.Kind;
import io.nokv.sql.plan.effect.Placed.Timing;
import io.nokv.sql.plan.rel.EffectCall;
import io.nokv.sql.plan.rel.Effects;
import io.nokv.sql.plan.rel.Lateral;
import io.nokv.sql.plan.rel.LeafQuery;
import io.nokv.sql.plan.rel.SortedChoice;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.calcite.rel.RelCollations;
import org.apache.calcite.rel.RelFieldCollation;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.logical.LogicalSort;
import org.apache.calcite.rel.logical.LogicalValues;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/**
 * The construction of the plan of one {@link FlatQuery} and its sort. Each condition applies as soon as its columns exist. One that comes after a call must
 * depend on that call's result, or the statement is rejected.
 */
final class CallAssembly {
    private final EffectPlanner planner;
    private final FlatQuery query;
    private final Map<Item, Placed> placed = new HashMap<>();
    private final List<Item> order;
    private final List<RexNode> pending;
    /** The columns that any expression reads, and the positions. */
    private final ImmutableBitSet used;
    /** For each call with input rows that has been joined, the columns that depend on its result. */
    private final Map<Item, ImmutableBitSet> dependents = new LinkedHashMap<>();

    private JoinedRows rows;
    private Timing timing = Timing.ONCE;
    /** The part of the sort that is still to be done, over the query's outputs. */
    private @Nullable LogicalSort sort;

    CallAssembly(EffectPlanner planner, FlatQuery query, @Nullable LogicalSort sort) {
        this.planner = planner;
        this.query = query;
        this.sort = sort;
        this.pending = new ArrayList<>(query.conditions);
        this.rows = JoinedRows.oneRow(query.root.getCluster());
        ImmutableBitSet read = FlatQuery.columnsOf(query.outputs).union(FlatQuery.columnsOf(query.conditions));
        for (Item item : query.items) {
            read = read.union(item.reads()).union(FlatQuery.columnsOf(item.on)).set(item.positionColumn());
            placed.put(item, item.isScalar ? Placed.whole(item.rel) : planner.place(item.rel));
        }
        this.used = read;
        this.order = CallOrder.of(query, this::placed);
    }

    private Placed placed(Item item) {
        return Objects.requireNonNull(placed.get(item));
    }

    Placed build() {
        JoinedRows gate = rows.filter(take(each -> rows.has(each) && ConditionPushdown.isPure(each)));
        boolean hasGate = !gate.equals(rows);
        for (int i = 0; i < order.size(); i++) {
            Item item = order.get(i);
            if (i > 0 && item.kind == Kind.CALL) {
                applyConditions(_ -> true);
            }
            if (timing == Timing.ONCE && repeats(item)) {
                sortBefore(order.subList(i, order.size()));
            }
            add(item, i);
            applyConditions(RexUtil::isDeterministic);
        }
        applyConditions(_ -> true);
        if (hasGate) {
            CallJoin.Options options = new CallJoin.Options(planner.newSlot(), false, -1, null, false);
            rows = gate.with(rows, (a, b) -> new EffectCall(a, b, options));
        }
        RelNode rel = sorted(rows.project(query.outputs, query.root.getRowType()));
        return new Placed(rel, ImmutableBitSet.of(IntStream.range(0, query.outputs.size())
                .filter(i -> readsResults(FlatQuery.columnsOf(query.outputs.get(i)))).toArray()), !dependents.isEmpty(),
                timing);
    }

    private List<RexNode> take(Predicate<RexNode> isWanted) {
        List<RexNode> taken = pending.stream().filter(isWanted).toList();
        pending.removeAll(taken);
        return taken;
    }

    private void applyConditions(Predicate<RexNode> isDue) {
        List<RexNode> conditions = take(isDue.and(rows::has));
        conditions.forEach(condition -> requireResults(FlatQuery.columnsOf(condition)));
        rows = rows.filter(conditions);
    }

    private boolean readsResults(ImmutableBitSet columns) {
        return dependents.values().stream().allMatch(columns::intersects);
    }

    private void requireResults(ImmutableBitSet columns) {
        dependents.forEach((call, results) -> {
            if (!columns.intersects(results)) {
                throw EffectPlanner.lateExclusion(call.rel, "a condition or join");
            }
        });
    }

    /** Returns whether an item makes different calls for different rows. */
    private boolean repeats(Item item) {
        return item.kind == Kind.CALL && (placed(item).timing() != Timing.ONCE
                || (item.isScalar ? Effects.repeatsInExpressionsOf(item.rel) : !item.arguments.isEmpty()));
    }

    /** Returns whether joins can repeat a row of a call's scope before the call. */
    private boolean needsIdentity(Item call) {
        return call.kind != Kind.ROWS && !order.subList(0, order.indexOf(call)).stream()
                .allMatch(earlier -> earlier.isScalar || call.scope.contains(earlier));
    }

    /** Returns whether an item is a call that takes no rows, and either comes first or is joined by its result. */
    private boolean isSource(Item item) {
        int position = order.indexOf(item);
        ImmutableBitSet earlier = ImmutableBitSet.union(order.stream().limit(position).map(Item::columns).toList());
        return !item.isScalar && item.arguments.isEmpty() && ((position == 0 && !item.isOuter)
                || (item.isOuter ? item.on : query.conditions).stream().map(FlatQuery::columnsOf)
                        .anyMatch(read -> read.intersects(item.columns()) && read.intersects(earlier)));
    }

    private void add(Item item, int position) {
        boolean isFirst = position == 0 && !item.isOuter;
        boolean isPlainJoin = item.kind == Kind.ROWS ? item.arguments.isEmpty() : isSource(item);
        boolean readsAhead = item.kind == Kind.CALL && timing == Timing.ONCE;
        trackResults(item, position, isPlainJoin);
        JoinedRows right = rowsOf(item);
        JoinRelType type = item.isOuter ? JoinRelType.LEFT : JoinRelType.INNER;
        timing = timing.and(placed(item).timing());
        if (isPlainJoin) {
            rows = isFirst ? right : rows.join(right, item.on, type);
            timing = isFirst ? timing : timing.buffered();
        } else if (item.kind == Kind.ROWS) {
            JoinedRows left = rows.startingWith(item.arguments, used);
            List<RexNode> on = item.on.stream().map(each -> left.seenFrom(right, item.slot, each)).toList();
            rows = left.with(right, (a, b) -> new Lateral(a, ConditionPushdown.filter(b, on), item.slot,
                    ImmutableBitSet.range(left.columns().size()), type));
        } else {
            addCall(item, right, readsAhead);
        }
    }

    private JoinedRows rowsOf(Item item) {
        JoinedRows own = new JoinedRows(placed(item).rel(), item.columns().asList());
        if (order.stream().noneMatch(call -> call.scope.contains(item) && needsIdentity(call))) {
            return own.startingWith(List.of(), used);
        }
        // No rule moves a condition below the positions.
        List<RexNode> conditions = take(each -> item.kind == Kind.ROWS && !item.isOuter && dependents.isEmpty()
                && own.has(each) && RexUtil.isDeterministic(each));
        return own.filter(conditions).startingWith(List.of(), used).numbered(item.positionColumn());
    }

    private void addCall(Item call, JoinedRows right, boolean readsAhead) {
        if (FlatQuery.columnsOf(call.on).intersects(call.columns())) {
            throw EffectPlanner.lateExclusion(call.rel, "the ON clause of an outer join");
        }
        List<RexNode> values = new ArrayList<>(call.arguments);
        if (!call.on.isEmpty()) {
            values.add(RexUtil.composeConjunction(query.root.getCluster().getRexBuilder(), call.on));
        }
        JoinedRows left = rows.startingWith(values, used);
        List<Integer> identity = needsIdentity(call)
                ? call.scope.stream().map(item -> left.columns().indexOf(item.positionColumn())).toList()
                : null;
        CallJoin.Options options = new CallJoin.Options(call.slot, call.isOuter,
                call.on.isEmpty() ? -1 : call.arguments.size(), identity, readsAhead);
        rows = left.with(right, (a, b) -> new EffectCall(a, b, options));
        timing = timing.and(timingOf(call));
    }

    private Timing timingOf(Item call) {
        Timing inner = needsIdentity(call) ? placed(call).timing().buffered() : placed(call).timing();
        return repeats(call) ? inner.and(Timing.ON_DEMAND) : inner;
    }

    /** Records the results on which an item's columns depend, and rejects an item that could drop the rows of an unrelated call. */
    private void trackResults(Item item, int position, boolean isPlainJoin) {
        ImmutableBitSet reads = item.reads();
        if (isPlainJoin && !item.isOuter) {
            // A table follows a call only if a result joins it.
            reads = ImmutableBitSet.union(item.kind == Kind.ROWS
                    ? order.stream().limit(position).map(Item::columns).toList()
                    : pending.stream().map(FlatQuery::columnsOf).filter(item.columns()::intersects).toList());
        }
        if (!item.isOuter && (item.kind == Kind.ROWS || placed(item).hasInput())) {
            requireResults(reads);
        }
        ImmutableBitSet sources = reads;
        dependents.replaceAll((_, columns) -> columns.intersects(sources) ? columns.union(item.columns()) : columns);
        if (item.kind == Kind.CALL && (placed(item).hasInput() || !(isPlainJoin || followsOneRow(position)))) {
            ImmutableBitSet results = placed(item).results().shift(item.firstColumn);
            if (isPlainJoin && !item.on.stream().map(FlatQuery::columnsOf).allMatch(results::intersects)) {
                throw EffectPlanner.lateExclusion(item.rel, "the ON clause of an outer join");
            }
            dependents.put(item, results);
        }
    }

    /** Returns whether no table precedes a position, as in a SELECT without FROM. */
    private boolean followsOneRow(int position) {
        return order.stream().limit(position)
                .allMatch(item -> item.isScalar || (isOneRow(item.rel) && !item.columns().intersects(used)));
    }

    private List<RexNode> keysOf(LogicalSort written) {
        return written.getCollation().getKeys().stream().map(query.outputs::get).toList();
    }

    /** Returns whether a sort drops rows other than those after its last. */
    private static boolean skipsRows(LogicalSort written) {
        return written.fetch instanceof SortedChoice || (written.offset != null
                && !(written.offset instanceof RexLiteral count && RexLiteral.longValue(count) == 0));
    }

    /** Sorts before the remaining items if they keep the order. The limit moves too if they keep each row. */
    private void sortBefore(List<Item> rest) {
        LogicalSort written = sort;
        if (written == null || !keysOf(written).stream().allMatch(rows::has) || rest.stream()
                .anyMatch(item -> item.kind == Kind.ROWS ? item.arguments.isEmpty() : isSource(item))) {
            return;
        }
        boolean keepsRows = pending.isEmpty() && rest.stream().allMatch(CallAssembly::returnsOneRow);
        if (!keepsRows && skipsRows(written)) {
            return;
        }
        List<RelFieldCollation> keys = new ArrayList<>();
        written.getCollation().getFieldCollations().forEach(key -> keys.add(key.withFieldIndex(keys.size())));
        if (keepsRows || !keys.isEmpty()) {
            JoinedRows input = rows.startingWith(keysOf(written), used);
            rows = new JoinedRows(LogicalSort.create(input.rel(), RelCollations.of(keys),
                    keepsRows ? written.offset : null, keepsRows ? written.fetch : null), input.columns());
        }
        sort = keepsRows || written.fetch == null
                ? null
                : LogicalSort.create(written.getInput(), RelCollations.EMPTY, null, written.fetch);
    }

    private static boolean returnsOneRow(Item item) {
        LeafQuery leaf = LeafQuery.of(item.rel);
        return isOneRow(item.rel) || (leaf != null && (item.isOuter || leaf.conditions().isEmpty())
                && leaf.leaf() instanceof LeafQuery.FunctionLeaf call && call.function().reportsEffectInOneRow());
    }

    private static boolean isOneRow(RelNode rel) {
        return rel instanceof LogicalProject project
                ? isOneRow(project.getInput())
                : rel instanceof LogicalValues values && values.getTuples().size() == 1;
    }

    /** Applies the rest of the sort after the calls. */
    private RelNode sorted(RelNode rel) {
        if (sort == null) {
            return rel;
        }
        List<RexNode> keys = keysOf(sort);
        // A result that only decides ties does not justify a call for every row.
        if (timing != Timing.ONCE && !keys.isEmpty() && readsResults(FlatQuery.columnsOf(keys.getFirst()))) {
            timing = Timing.ON_DEMAND;
        } else if (timing != Timing.ONCE) {
            timing = keys.isEmpty() ? timing : Timing.AHEAD;
            if (skipsRows(sort) || (sort.fetch != null && timing == Timing.AHEAD)) {
                throw EffectPlanner.lateExclusion(query.root, "LIMIT, OFFSET or DISTINCT ON");
            }
        }
        return sort.copy(sort.getTraitSet(), List.of(rel));
    }
}
