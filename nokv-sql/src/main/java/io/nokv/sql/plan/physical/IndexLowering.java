package io.nokv.sql.plan.physical;

import io.nokv.fsmeta.api.IndexedColumn;
import io.nokv.sql.catalog.IndexDefinition;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.exec.access.Candidate;
import io.nokv.sql.exec.bounds.KeyBounds;
import io.nokv.sql.exec.bounds.WalkBounds;
import io.nokv.sql.exec.index.IndexSelector;
import io.nokv.sql.exec.index.IndexSelector.Demand;
import io.nokv.sql.exec.index.IndexTerms;
import io.nokv.sql.exec.index.IndexedRows;
import io.nokv.sql.exec.scan.TableScan;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.expr.OuterValue;
import io.nokv.sql.plan.condition.IndexTermsBuilder;
import io.nokv.sql.plan.condition.KeyAccess;
import io.nokv.sql.plan.condition.KeyAccessBuilder;
import io.nokv.sql.plan.condition.TableConditions;
import io.nokv.sql.plan.condition.WalkAccess;
import io.nokv.sql.plan.rel.ComputedCount;
import io.nokv.sql.plan.rel.ExprText;
import io.nokv.sql.plan.rel.LeafQuery;
import io.nokv.sql.plan.rel.SortedChoice;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rel.logical.LogicalSort;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/**
 * Adds a plan that reads an index to the plan of a table of entries. The choice includes a sort or an aggregate directly above the table, so that the
 * plan without an index can still combine them with its scan. One instance per statement.
 */
final class IndexLowering {
    private static final Set<SqlKind> ORDER_INSENSITIVE = Set.of(SqlKind.COUNT, SqlKind.MIN, SqlKind.MAX, SqlKind.SUM,
            SqlKind.SUM0, SqlKind.AVG);

    private final Lowering lowering;
    /** The nodes whose plan without an index is being made. */
    private final Set<RelNode> scanned = Collections.newSetFromMap(new IdentityHashMap<>());

    IndexLowering(Lowering lowering) {
        this.lowering = lowering;
    }

    /**
     * Returns the plan of a node.
     *
     * @param needed the fields that are read; null for all
     * @param expected the number of rows after which the consumer probably stops; null if unknown
     * @param withoutIndex makes the plan that uses no index
     */
    PlanNode lower(RelNode rel, @Nullable ImmutableBitSet needed, @Nullable RexNode expected,
            Supplier<PlanNode> withoutIndex) {
        RelNode input = rel instanceof LogicalSort || rel instanceof LogicalAggregate ? rel.getInput(0) : rel;
        Leaf leaf = lowering.isPlain() || scanned.contains(input) ? null : leafOf(input);
        if (leaf == null) {
            return withoutIndex.get();
        }
        Demand demand = switch (rel) {
            case LogicalSort sort -> demandOf(sort, leaf, expected);
            case LogicalAggregate aggregate -> demandOf(aggregate, leaf);
            default -> new Demand(List.of(), count(expected, null), false);
        };
        IndexTerms terms = IndexTermsBuilder.of(leaf.conditions);
        scanned.add(input);
        PlanNode otherwise = withoutIndex.get();
        scanned.remove(input);
        if (terms.isEmpty() && demand.orders().isEmpty()) {
            return otherwise;
        }
        ImmutableBitSet fields = rel instanceof LogicalAggregate aggregate
                ? AggregateLowering.needed(aggregate)
                : rel instanceof LogicalSort ? null : needed;
        boolean ordered = !(rel instanceof LogicalAggregate aggregate && isOrderInsensitive(aggregate));
        ImmutableBitSet read = leaf.columnsOf(fields);
        IndexSelector selector = new IndexSelector(leaf.describe(ordered), terms, demand,
                leaf.rows(ImmutableBitSet.of(demand.orders().stream().map(IndexTerms.Order::field).toList())),
                leaf.rows(read));
        PlanNode rows = leaf.plan(selector, read, ordered);
        PlanNode byIndex = switch (rel) {
            case LogicalSort sort -> lowering.sort(sort, rows);
            case LogicalAggregate aggregate -> AggregateLowering.lower(aggregate, rows);
            default -> rows;
        };
        return PlanNode.choice(new Candidate.ProbedIndex(selector), byIndex, otherwise, otherwise.rows(),
                otherwise.ordering());
    }

    /** Returns null unless the node reads a table of entries whose key limits nothing but the mount. */
    private @Nullable Leaf leafOf(RelNode rel) {
        LeafQuery query = lowering.leaves().queryOf(rel);
        if (query == null || !(query.leaf() instanceof LeafQuery.TableLeaf source)
                || !(source.table().hasEntries() || source.table() == NamespaceTable.FILES)
                || LeafLowering.isCorrelated(query)) {
            return null;
        }
        KeyAccess access = KeyAccessBuilder.byKeyOrInode(source.table(), lowering.leaves().conditionsOf(query),
                LeafLowering.text(query));
        if (access.way() != TableScan.Way.KEY || access.parts() != 1 || access.points() != 1) {
            return null;
        }
        WalkAccess walk = source.table() == NamespaceTable.FILES
                ? WalkAccess.of(access.residual(), true)
                : new WalkAccess(WalkBounds.NONE, List.of(), List.of());
        // A scan evaluates no condition outside its bounds. Neither must the index, because a condition can fail.
        TableConditions conditions = access.residual().startingWith(walk.used());
        return walk.bounds().parent() != null
                ? null
                : new Leaf(query, source, access.bounds(), access.single(), walk.bounds(), conditions);
    }

    private static Demand demandOf(LogicalSort sort, Leaf leaf, @Nullable RexNode expected) {
        RowOrder order = Lowering.order(sort.getCollation());
        SortedChoice choice = sort.fetch instanceof SortedChoice given ? given : null;
        if (choice == null && leaf.ordering().satisfies(order)) {
            return new Demand(List.of(), count(sort.fetch == null ? expected : sort.fetch, sort.offset), false);
        }
        Expr count = choice != null && choice.distinctKeys() > 0
                ? null
                : count(choice == null ? sort.fetch : choice.rows(), sort.offset);
        RowOrder.Key first = order.keys().isEmpty() ? null : order.keys().getFirst();
        IndexTerms.Order indexed = count == null || first == null
                ? null
                : leaf.order(first.field(), first.descending(), first.nullsFirst());
        return indexed == null
                ? Demand.ALL
                : new Demand(List.of(indexed), count, choice != null || order.keys().size() > 1);
    }

    private static Demand demandOf(LogicalAggregate aggregate, Leaf leaf) {
        List<IndexTerms.Order> orders = new ArrayList<>();
        for (AggregateCall call : aggregate.getAggCallList()) {
            SqlKind kind = call.getAggregation().getKind();
            IndexTerms.Order order = (kind == SqlKind.MIN || kind == SqlKind.MAX) && call.filterArg < 0
                    ? leaf.order(call.getArgList().getFirst(), kind == SqlKind.MAX, false)
                    : null;
            if (order == null || aggregate.getGroupCount() > 0) {
                return Demand.ALL;
            }
            orders.add(order);
        }
        return orders.isEmpty() ? Demand.ALL : new Demand(orders, (_, _) -> 1L, false);
    }

    private static boolean isOrderInsensitive(LogicalAggregate aggregate) {
        return aggregate.getGroupCount() == 0 && aggregate.getAggCallList().stream()
                .allMatch(call -> ORDER_INSENSITIVE.contains(call.getAggregation().getKind()));
    }

    /** Returns the sum of LIMIT and OFFSET, or null without a LIMIT. */
    private static @Nullable Expr count(@Nullable RexNode fetch, @Nullable RexNode offset) {
        RexNode[] counts = Stream.of(fetch, offset).filter(Objects::nonNull).map(ComputedCount::unwrap)
                .toArray(RexNode[]::new);
        if (fetch == null || OuterValue.isIn(counts) || !Stream.of(counts).allMatch(RexUtil::isDeterministic)) {
            return null;
        }
        List<Expr> each = ExprCompiler.plain().compileAll(List.of(counts));
        return (row, frame) -> {
            long sum = RowOperators.count(each.getFirst().eval(row, frame), "FETCH")
                    + (offset == null ? 0 : RowOperators.count(each.getLast().eval(row, frame), "OFFSET"));
            return sum < 0 ? Long.MAX_VALUE : sum;
        };
    }

    /**
     * A table with its conditions and its projection.
     *
     * @param conditions all but those on the mount
     */
    private record Leaf(LeafQuery query, LeafQuery.TableLeaf source, KeyBounds mount, ImmutableBitSet constants,
            WalkBounds walk, TableConditions conditions) {
        NamespaceTable table() {
            return source.table();
        }

        IndexSelector.Table describe(boolean ordered) {
            return new IndexSelector.Table(mount,
                    LeafLowering.asOf(query), walk,
                    ordered && table() == NamespaceTable.FILES);
        }

        /** Returns the column that each field copies, or -1 for a computed field. */
        int[] origins() {
            return query.projects() == null
                    ? IntStream.range(0, table().columns().size()).toArray()
                    : query.projects().stream().mapToInt(each -> each instanceof RexInputRef ref ? ref.getIndex() : -1)
                            .toArray();
        }

        RowOrdering ordering() {
            return new RowOrdering(IntStream.range(0, table().keyColumns()).boxed().toList(), constants)
                    .project(origins());
        }

        /** Returns null if no index can return the rows in the order of the field. */
        IndexTerms.@Nullable Order order(int field, boolean descending, boolean nullsFirst) {
            int origin = origins()[field];
            IndexedColumn column = origin < 0 ? null : IndexDefinition.indexedBy(table().columns().get(origin).name());
            // The conditions are evaluated while the first rows are sought, and again on the result.
            return column == null || !conditions.all().stream().allMatch(RexUtil::isDeterministic)
                    ? null
                    : new IndexTerms.Order(column, origin, descending, nullsFirst);
        }

        ImmutableBitSet columnsOf(@Nullable ImmutableBitSet fields) {
            if (query.projects() != null) {
                return RelOptUtil.InputFinder.bits(query.projects(), null);
            }
            return fields == null ? ImmutableBitSet.range(table().columns().size()) : fields;
        }

        IndexedRows rows(ImmutableBitSet columns) {
            return new IndexedRows(table(),
                    columns.union(RelOptUtil.InputFinder.bits(conditions.all(), null)).toArray(),
                    filter(false), filter(true));
        }

        private @Nullable Expr filter(boolean onXattrs) {
            int xattrs = table().column("xattrs");
            List<RexNode> some = conditions.all().stream()
                    .filter(each -> onXattrs == (xattrs >= 0 && RelOptUtil.InputFinder.bits(each).get(xattrs)))
                    .toList();
            return some.isEmpty() ? null : LeafShape.conjunction(some, ExprCompiler.plain());
        }

        PlanNode plan(IndexSelector selector, ImmutableBitSet read, boolean ordered) {
            List<String> names = source.rowType().getFieldNames();
            ExprText text = ExprText.of(names);
            String detail = table().tableName() + " columns("
                    + String.join(", ", read.asList().stream().map(names::get).toList()) + ")"
                    + (conditions.all().isEmpty() ? "" : " filter(" + text.all(conditions.all(), " and ") + ")")
                    + (source.asOf() == null ? "" : " as of " + text.of(source.asOf()));
            RowOrdering ordering = ordered ? ordering() : RowOrdering.NONE;
            if (query.projects() == null) {
                return new PlanNode(PlanNode.INDEX_SCAN, detail, List.of(), query.type(), 1, ordering, selector.rows());
            }
            PlanNode scan = new PlanNode(PlanNode.INDEX_SCAN, detail, List.of(), source.rowType(), 1, RowOrdering.NONE,
                    selector.rows());
            return new PlanNode("Project", text.all(query.projects(), ", "), List.of(scan), query.type(), 1, ordering,
                    RowOperators.project(InodeReads.before(scan, query.projects()).operator(),
                            ExprCompiler.plain().compileAll(query.projects())));
        }
    }
}
