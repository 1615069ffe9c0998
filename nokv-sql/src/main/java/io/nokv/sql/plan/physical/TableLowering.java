package io.nokv.sql.plan.physical;

import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.IndexOrder;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.exec.region.RegionScan;
import io.nokv.sql.exec.scan.AdaptiveScan;
import io.nokv.sql.exec.scan.BatchedLookups;
import io.nokv.sql.exec.scan.IndexUnion;
import io.nokv.sql.exec.scan.StoredScan;
import io.nokv.sql.exec.scan.StoredSource;
import io.nokv.sql.exec.scan.TableRead;
import io.nokv.sql.exec.scan.TempScan;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.expr.OuterValue;
import io.nokv.sql.plan.condition.Fact;
import io.nokv.sql.plan.condition.Portability;
import io.nokv.sql.plan.condition.TableAccess;
import io.nokv.sql.plan.condition.TableConditions;
import io.nokv.sql.plan.rel.LeafQuery;
import io.nokv.sql.table.RowKeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/** The plan of filters and projections over one temporary or permanent table. Every condition is checked on the rows, even if it bounds the scan. */
final class TableLowering {
    private final LeafQuery query;
    private final LeafQuery.UserTableLeaf leaf;
    private final TableDefinition table;
    private final RowGoal goal;

    /** The columns that are decoded; null for all. */
    private final @Nullable BitSet wanted;

    /** The preferred access, and the order in which it meets the goal, if it does. */
    private final TableAccess access;
    private final @Nullable IndexOrder order;

    /** The other accesses that may read fewer rows. */
    private final List<TableAccess> rivals;
    private final List<Union> unions = new ArrayList<>();
    /** The scan with which the last plan starts, unless it counts its alternatives first. */
    private @Nullable StoredScan firstScan;

    private record Union(RexNode condition, List<List<TableAccess>> branches) {}

    /** Plans a query of a {@link LeafQuery.UserTableLeaf} whose rows may come in any order. */
    TableLowering(LeafQuery query, boolean plain) {
        this(query, plain, RowGoal.ALL);
    }

    /** @param plain whether to read all rows, whatever the conditions are */
    TableLowering(LeafQuery query, boolean plain, RowGoal ofResult) {
        this.query = query;
        this.leaf = (LeafQuery.UserTableLeaf) query.leaf();
        this.table = leaf.relation().table();
        this.goal = plain ? RowGoal.ALL : ofResult.below(query.projects());
        int[] fields = neededFields();
        ImmutableBitSet result = fields != null
                ? ImmutableBitSet.of(IntStream.of(fields).filter(field -> field >= 0).toArray())
                : query.projects() == null ? query.needed() : RelOptUtil.InputFinder.bits(query.projects(), null);
        this.wanted = result == null
                ? null
                : result.union(RelOptUtil.InputFinder.bits(query.conditions(), null)).toBitSet();
        TableConditions conditions = plain
                ? TableConditions.opaque(leaf.rowType(), query.conditions())
                : TableConditions.analyze(leaf.rowType(), query.conditions(), 0);
        List<TableAccess> all = TableAccess.all(table, conditions);
        // An index on the joined column comes first, because any other would read the same rows for each outer row.
        List<TableAccess> candidates = TableAccess.candidates(all).stream()
                .sorted(Comparator.comparing(each -> !isCorrelated(each.used()))).toList();
        boolean isDeterministic = query.conditions().stream().allMatch(RexUtil::isDeterministic);
        if (isPermanent(query) && isDeterministic && !all.getFirst().isLookup()) {
            conditions.facts(Fact.Disjunction.class).stream()
                    .filter(or -> RelOptUtil.InputFinder.bits(or.condition()).cardinality() > 1)
                    .map(or -> new Union(or.condition(), TableAccess.ofBranches(table, conditions, or)))
                    .filter(union -> !union.branches.isEmpty())
                    // A branch with no bound beyond those of the best index reads at least as much as that index.
                    .filter(union -> union.branches.stream()
                            .noneMatch(branch -> branch.stream()
                                    .allMatch(each -> candidates.getFirst().used().containsAll(each.used()))))
                    .forEach(unions::add);
        }
        TableAccess ordered = ordered(all, candidates, goal, isDeterministic, !unions.isEmpty());
        TableAccess preferred = ordered == null ? candidates.getFirst() : ordered;
        this.access = preferred;
        this.order = ordered == null ? null : ordered.order(goal.order());
        this.rivals = preferred.isLookup()
                ? List.of()
                : candidates.stream().filter(each -> !preferred.covers(each)).toList();
    }

    /** Returns the column of each projected field, with -1 for one that is not needed. Returns null unless all fields are columns. */
    private int @Nullable [] neededFields() {
        List<RexNode> projects = query.projects();
        ImmutableBitSet needed = query.needed();
        return projects == null || needed == null || !projects.stream().allMatch(RexInputRef.class::isInstance)
                ? null
                : IntStream.range(0, projects.size())
                        .map(i -> needed.get(i) ? ((RexInputRef) projects.get(i)).getIndex() : -1).toArray();
    }

    /** Returns the access that should supply the order of a goal, or null if a sort is better. */
    private static @Nullable TableAccess ordered(List<TableAccess> all, List<TableAccess> candidates, RowGoal goal,
            boolean maySwitch, boolean hasUnions) {
        if (!goal.hasOrder()) {
            return null;
        }
        for (TableAccess each : all.getFirst().isLookup() ? candidates : all) {
            IndexOrder order = each.order(goal.order());
            boolean isNarrowest = !hasUnions && candidates.stream().allMatch(each::covers);
            // Reading through a secondary index costs more than a sort, unless it ends early or is needed anyway.
            if (order != null && ((goal.isLimited() && !each.isLookup())
                    ? isNarrowest || maySwitch
                    : isNarrowest && order.isUniform() && (each.isPrimary() || each.isNarrowed()))) {
                return each;
            }
        }
        return null;
    }

    /** Returns whether a query reads the stored rows of a permanent table. */
    static boolean isPermanent(@Nullable LeafQuery query) {
        return query != null && query.leaf() instanceof LeafQuery.UserTableLeaf leaf
                && !leaf.relation().table().isTemporary() && leaf.relation().form() != TableDefinition.Form.CURRENT;
    }

    private static boolean isCorrelated(List<RexNode> conditions) {
        return OuterValue.isIn(conditions.toArray(RexNode[]::new));
    }

    /** Returns the preferred access. */
    TableAccess access() {
        return access;
    }

    /** Returns the conditions that bound any of the alternative reads. */
    List<RexNode> bounding() {
        return Stream.concat(Stream.concat(Stream.of(access), rivals.stream()).flatMap(each -> each.used().stream()),
                unions.stream().map(Union::condition)).distinct().toList();
    }

    /** Returns whether the plan returns its rows in the order of the goal. */
    boolean isOrdered() {
        return order != null;
    }

    private boolean hasRivals() {
        return isPermanent(query) && (!rivals.isEmpty() || !unions.isEmpty());
    }

    PlanNode plan() {
        List<RexNode> conditions = query.conditions();
        PlanNode node = isPermanent(query) ? permanent() : temporary();
        if (!conditions.isEmpty() && !(isOrdered() && hasRivals())) {
            String detail = conditions.size() == 1 ? shown(conditions) : "(" + shown(conditions) + ")";
            Operator rows = node.operator();
            Operator filter = RowOperators.filter(rows, staged(conditions));
            node = Lowering.filtered(node, detail,
                    Portability.arePortable(conditions) ? RegionScan.filter(rows, filter, detail) : filter);
        }
        PlanNode result = query.projects() == null ? node : Lowering.project(node, query.projects(), query.type());
        int[] fields = neededFields();
        // A column that only the conditions read would take memory in a hash table.
        return fields == null || IntStream.of(fields).allMatch(field -> field >= 0) || !result.name().equals("Project")
                ? result
                : new PlanNode(result.name(), result.detail(), result.inputs(), result.type(), result.rows(),
                        result.ordering(), RegionScan.project(node.operator(),
                                RowOperators.fields(node.operator(), fields), Arrays.toString(fields)));
    }

    /** Returns a plan with one empty row if the preferred index has an entry within its bounds, which must not be whole unique keys. */
    PlanNode existence() {
        StoredScan entries = scan(access, IndexOrder.FORWARD);
        firstScan = entries;
        List<Object[]> one = List.<Object[]>of(new Object[0]);
        return node("TableIndexProbe", table.name() + " using " + shown(access), RowOrdering.NONE,
                x -> Cursor.of(entries.hasEntry(x) ? one : List.of()));
    }

    /** Returns the means to batch the lookups of the last plan for the rows in an outer slot, or null if it cannot be batched. */
    @Nullable
    BatchedLookups batched(int slot, int maxEntries, boolean needsRows) {
        return firstScan == null || leaf.asOf() != null || !access.isNarrowed()
                ? null
                : new BatchedLookups(firstScan, slot, maxEntries, needsRows);
    }

    private Expr staged(List<RexNode> conditions) {
        return !conditions.stream().allMatch(RexUtil::isDeterministic)
                || RelOptUtil.InputFinder.bits(conditions, null).length() > table.columns().size()
                        ? compile(conditions)
                        : StagedFilters.of(conditions);
    }

    private PlanNode temporary() {
        TableDefinition.Index index = table.isTemporary() ? access.index() : null;
        TempScan.Key key = index == null ? null : new TempScan.Key(table.uniqueIndexes().indexOf(index), access.key());
        return node(index == null ? "TempScan" : "TempLookup",
                table.name() + (index == null ? "" : " using " + index.name()),
                RowOrdering.NONE, new TempScan(leaf.relation(), wanted, key));
    }

    private PlanNode permanent() {
        IndexOrder direction = Objects.requireNonNullElse(order, IndexOrder.FORWARD);
        StoredScan scan = scan(access, direction);
        firstScan = firstCount() == AdaptiveScan.FirstCount.AT_ONCE ? null : scan;
        boolean usesIndex = access.index() != null && (access.isNarrowed() || isOrdered());
        String name = access.isLookup() ? "TableLookup" : usesIndex || hasRivals() ? "TableIndexScan" : "TableScan";
        List<String> ways = new ArrayList<>();
        if (usesIndex) {
            ways.add(shown(access)
                    + (!direction.isUniform() ? " in mixed order" : direction.startsBackward() ? " backward" : ""));
        }
        rivals.forEach(each -> ways.add(shown(each)));
        unions.forEach(union -> ways.add(union.branches.stream()
                .map(branch -> branch.stream().map(this::shown).collect(Collectors.joining(" or ")))
                .collect(Collectors.joining(", ", "union(", ")"))));
        String detail = table.name() + (ways.isEmpty() ? "" : " using " + String.join(" or ", ways))
                + (leaf.asOf() == null ? "" : " as of " + shown(List.of(leaf.asOf())));
        if (isOrdered() && hasRivals()) {
            return node(name, detail + " filter(" + shown(query.conditions()) + ")", RowOrdering.NONE,
                    new AdaptiveScan(scan, Stream.concat(Stream.of(scan), rivalReads()).toList(),
                            AdaptiveScan.FirstCount.AT_ONCE, true,
                            new AdaptiveScan.Sorted(compile(query.conditions()), goal::sort)));
        }
        if (hasRivals() || !(isOrdered() || access.isPrimary() || access.isLookup())) {
            return node(name, detail, RowOrdering.NONE,
                    source(new AdaptiveScan(scan, reads(scan), firstCount(), goal.isLimited() && !goal.hasOrder(),
                            null),
                            detail));
        }
        List<Integer> ascending = direction.startsBackward() || !direction.isUniform()
                ? List.of()
                : access.orderedColumns().stream().takeWhile(column -> !table.columns().get(column).nullable())
                        .toList();
        return node(name, detail, new RowOrdering(ascending, ImmutableBitSet.of()),
                access.isPrimary() && !access.isLookup() && direction.isUniform() && !direction.startsBackward()
                        ? source(scan, detail)
                        : scan);
    }

    private Operator source(Operator reads, String detail) {
        return leaf.asOf() != null
                ? reads
                : StoredSource.of(reads, scan(TableAccess.whole(table), IndexOrder.FORWARD), detail + wanted);
    }

    private AdaptiveScan.FirstCount firstCount() {
        if (!hasRivals()) {
            return AdaptiveScan.FirstCount.LATE;
        }
        return isCorrelated(access.used()) && unions.isEmpty()
                && rivals.stream().noneMatch(each -> isCorrelated(each.used()))
                        ? AdaptiveScan.FirstCount.SOON
                        : AdaptiveScan.FirstCount.AT_ONCE;
    }

    /** Returns all ways to read a permanent table. The last is the scan of all rows. */
    List<TableRead> reads() {
        return reads(scan(access, IndexOrder.FORWARD));
    }

    private List<TableRead> reads(StoredScan preferred) {
        List<TableRead> reads = rivalReads().collect(Collectors.toCollection(ArrayList::new));
        if (!access.isNarrowed()) {
            reads.add(preferred);
        } else {
            reads.addFirst(preferred);
            reads.add(scan(TableAccess.whole(table), IndexOrder.FORWARD));
        }
        return reads;
    }

    private Stream<TableRead> rivalReads() {
        return Stream.concat(rivals.stream().map(each -> scan(each, IndexOrder.FORWARD)),
                unions.stream().map(union -> new IndexUnion(union.branches.stream().map(this::branch).toList())));
    }

    private IndexUnion.Branch branch(List<TableAccess> candidates) {
        return new IndexUnion.Branch(candidates.stream().map(each -> scan(each, IndexOrder.FORWARD)).toList(),
                compile(candidates.stream().flatMap(each -> each.used().stream()).distinct().toList()));
    }

    private StoredScan scan(TableAccess through, IndexOrder direction) {
        return new StoredScan(leaf.relation(), wanted, through.index(), through.bounds(), direction,
                leaf.asOf() == null ? null : ExprCompiler.plain().compile(leaf.asOf()), rowKeys());
    }

    /** Returns the keys that the conditions IN_KEY_RANGE allow. */
    private List<PathRange> rowKeys() {
        List<PathRange> keys = List.of(PathRange.ALL);
        for (RexNode condition : query.conditions()) {
            if (condition instanceof RexCall call && call.getOperator().getName().equalsIgnoreCase(RowKeyRange.TEST)
                    && call.getOperands().get(0) instanceof RexInputRef key && key.getIndex() == table.columns().size()
                    && call.getOperands().get(1) instanceof RexLiteral from && !from.isNull()
                    && call.getOperands().get(2) instanceof RexLiteral to && !to.isNull()) {
                byte[] end = Objects.requireNonNull(to.getValueAs(byte[].class));
                keys = PathRange.intersection(keys, List.of(new PathRange(
                        Objects.requireNonNull(from.getValueAs(byte[].class)), end.length == 0 ? null : end)));
            }
        }
        return keys;
    }

    private static Expr compile(List<RexNode> conditions) {
        return LeafShape.conjunction(conditions, ExprCompiler.plain());
    }

    private String shown(TableAccess each) {
        return Objects.requireNonNull(each.index()).name()
                + (each.parts().isEmpty() ? "" : " key[" + shown(each.used()) + "]");
    }

    private String shown(List<RexNode> conditions) {
        return LeafLowering.text(query).all(conditions, " and ");
    }

    private PlanNode node(String name, String detail, RowOrdering ordering, Operator operator) {
        return new PlanNode(name, detail, List.of(), leaf.rowType(), access.rows(), ordering, operator);
    }
}
