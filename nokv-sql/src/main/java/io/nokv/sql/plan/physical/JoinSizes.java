package io.nokv.sql.plan.physical;

import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.exec.AccessPath;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.ReadCost;
import io.nokv.sql.exec.ScanCost;
import io.nokv.sql.exec.access.AccessChoice;
import io.nokv.sql.exec.access.Candidate;
import io.nokv.sql.exec.bounds.KeyBounds;
import io.nokv.sql.exec.bounds.WalkBounds;
import io.nokv.sql.exec.index.AttributeIndexScan;
import io.nokv.sql.exec.index.ScanSize;
import io.nokv.sql.exec.joinorder.AssumedSize;
import io.nokv.sql.exec.joinorder.CountedInput;
import io.nokv.sql.exec.joinorder.InputSize;
import io.nokv.sql.exec.joinorder.PrefetchedInput;
import io.nokv.sql.exec.joinorder.SampledTable;
import io.nokv.sql.exec.scan.TableRead;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.plan.condition.KeyAccess;
import io.nokv.sql.plan.condition.KeyAccessBuilder;
import io.nokv.sql.plan.condition.Portability;
import io.nokv.sql.plan.condition.WalkAccess;
import io.nokv.sql.plan.rel.LeafQuery;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.SetOp;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.logical.LogicalSort;
import org.apache.calcite.rel.logical.LogicalValues;
import org.apache.calcite.rel.logical.LogicalWindow;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexDynamicParam;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/** The means by which an execution measures the inputs of joins. One instance per statement. */
final class JoinSizes {
    /** The tables that have about one row for each entry of their mount. */
    private static final Set<NamespaceTable> OF_ENTRIES = Set.of(NamespaceTable.FILES, NamespaceTable.ENTRIES,
            NamespaceTable.DENTRIES, NamespaceTable.INODES,
            NamespaceTable.XATTRS, NamespaceTable.CONTENTS, NamespaceTable.EXTENTS);
    /** The rows that are counted to estimate the left side of a join whose order is fixed. */
    private static final long LEFT_LIMIT = 1_024;
    private static final ScanCost FREE = (_, _) -> true;

    private final LeafLowering leaves;
    private final IdentityHashMap<RelNode, CountedInput.Plan> counted = new IdentityHashMap<>();

    JoinSizes(LeafLowering leaves) {
        this.leaves = leaves;
    }

    /**
     * Returns the size of an input of a {@link JoinGraph}.
     *
     * @param hasLookup whether the join can do without reading the whole input
     */
    Function<Execution, InputSize> of(RelNode input, PlanNode plan, boolean hasLookup) {
        if (!JoinGraph.isRepeatable(input)) {
            AssumedSize size = new AssumedSize(plan.rows());
            return _ -> size;
        }
        Operator rows = plan.operator();
        LeafQuery query = leaves.anyQueryOf(input);
        if (TableLowering.isPermanent(query)) {
            return ofPermanent(query)::sizeIn;
        }
        if (query == null || !readsOnlyTables(input) || plan.isSingleRow()) {
            ScanCost cost = hasLookup && query == null ? costOf(input) : FREE;
            return x -> new PrefetchedInput(rows, cost, x);
        }
        CountedInput.Plan count = counted(input);
        AttributeIndexScan index = attributeIndex(plan);
        return x -> index != null && index.isAvailable(x) ? new PrefetchedInput(rows, FREE, x) : count.sizeIn(x);
    }

    private static @Nullable AttributeIndexScan attributeIndex(PlanNode plan) {
        if (plan.operator() instanceof AccessChoice choice
                && choice.candidate() instanceof Candidate.StreamedIndex index) {
            return index.scan();
        }
        return plan.inputs().size() == 1 ? attributeIndex(plan.inputs().getFirst()) : null;
    }

    /** Returns an estimate of the rows of a built-in or temporary table, and 0 for any other node. */
    ToDoubleFunction<Execution> rowsOf(@Nullable RelNode rel) {
        LeafQuery query = rel == null ? null : leaves.anyQueryOf(rel);
        if (rel == null || query == null || TableLowering.isPermanent(query) || !readsOnlyTables(rel)
                || !JoinGraph.isRepeatable(rel)) {
            return _ -> 0;
        }
        CountedInput.Plan plan = counted(rel);
        return x -> {
            InputSize size = plan.sizeIn(x);
            size.measure(LEFT_LIMIT);
            return size.total() == InputSize.UNKNOWN_ROWS && (plan.filter() != null || plan.hasUntested())
                    ? 0
                    : size.rows();
        };
    }

    /** Returns whether all rows of a node come from tables that can be measured, through operators that can be planned twice. */
    boolean readsOnlyTables(RelNode rel) {
        LeafQuery query = leaves.anyQueryOf(rel);
        if (query != null) {
            return query.leaf() instanceof LeafQuery.UserTableLeaf
                    || (query.leaf() instanceof LeafQuery.TableLeaf leaf && leaf.table() != NamespaceTable.CHANGES);
        }
        return switch (rel) {
            case LogicalProject _,LogicalFilter _,LogicalJoin _,LogicalAggregate _,LogicalSort _,LogicalWindow _,LogicalValues _,SetOp _ ->
                rel.getInputs().stream().allMatch(this::readsOnlyTables);
            default -> false;
        };
    }

    /** Returns the cost of the most expensive table below a node. */
    ScanCost costOf(RelNode rel) {
        LeafQuery query = leaves.anyQueryOf(rel);
        if (query == null) {
            List<ScanCost> inputs = rel.getInputs().stream().map(this::costOf).toList();
            return (limit, x) -> inputs.stream().allMatch(input -> input.isWithin(limit, x));
        }
        if (!TableLowering.isPermanent(query)) {
            return counted(rel);
        }
        List<TableRead> reads = new TableLowering(query, false).reads();
        return (limit, x) -> TableRead.firstWithin(reads, limit, x) != null;
    }

    /** Returns the cost of grouping all rows of the permanent table that a node reads. It needs no count of an index. */
    ScanCost costOfGrouping(RelNode rel) {
        List<TableRead> scans = new TableLowering(leaves.anyQueryOf(rel), false).reads().stream()
                .filter(read -> read.label().equals(AccessPath.SCAN.label())).toList();
        return (limit, x) -> TableRead.firstWithin(scans, (long) (limit / ReadCost.GROUP), x) != null;
    }

    private CountedInput.Plan counted(RelNode rel) {
        CountedInput.Plan plan = counted.get(rel);
        if (plan == null) {
            // Compiling a condition can plan a subquery, which adds to the map.
            plan = counted(leaves.anyQueryOf(rel));
            counted.put(rel, plan);
        }
        return plan;
    }

    private CountedInput.Plan counted(LeafQuery query) {
        List<RexNode> bounds = leaves.bounding(query);
        List<RexNode> filters = query.conditions().stream().filter(each -> !bounds.contains(each)).toList();
        List<RexNode> sampled = filters.stream().filter(JoinSizes::isCheap).toList();
        RelDataType type = query.leaf().rowType();
        // The extended attributes would take further reads.
        int xattrs = type.getFieldNames().indexOf("xattrs");
        List<Integer> columns = columnsOf(query).stream().map(column -> column == xattrs ? -1 : column).toList();
        ImmutableBitSet read = ImmutableBitSet.of(columns.stream().filter(column -> column >= 0).toList())
                .union(RelOptUtil.InputFinder.bits(sampled, null));
        CountedInput.Counters counters = countersOf(query);
        return new CountedInput.Plan(
                leaves.lowerInner(new LeafQuery(query.leaf(), bounds, null, read, type)).unlisted(),
                counters == null ? (_, _) -> -1 : counters,
                sampled.isEmpty() ? null : LeafShape.conjunction(sampled, ExprCompiler.plain()),
                sampled.size() < filters.size(), columns, query.leaf() instanceof LeafQuery.TableLeaf ? 0 : -1,
                counters != null && query.leaf() instanceof LeafQuery.TableLeaf, LeafLowering.isCorrelated(query));
    }

    private CountedInput.@Nullable Counters countersOf(LeafQuery query) {
        if (query.leaf() instanceof LeafQuery.UserTableLeaf leaf) {
            String name = leaf.relation().table().name();
            return switch (leaf.relation().form()) {
                case ROWS, NUMBERED -> (x, _) -> x.terms().workspace().temporary().rows(name).size();
                case CURRENT, RETURNED -> null;
            };
        }
        NamespaceTable table = ((LeafQuery.TableLeaf) query.leaf()).table();
        KeyAccess access = KeyAccessBuilder.byKeyOrInode(table, leaves.conditionsOf(query), LeafLowering.text(query));
        WalkBounds walk = table == NamespaceTable.FILES
                ? WalkAccess.of(access.residual(), true).bounds()
                : WalkBounds.NONE;
        KeyBounds mounts = access.bounds();
        Expr asOf = LeafLowering.asOf(query);
        return OF_ENTRIES.contains(table) && access.parts() <= 1 && walk.parent() == null
                ? (x, enough) -> ScanSize.ofMounts(mounts, walk, asOf, enough, x)
                : null;
    }

    private static List<Integer> columnsOf(LeafQuery query) {
        return query.projects() == null
                ? IntStream.range(0, query.type().getFieldCount()).boxed().toList()
                : query.projects().stream().map(JoinSizes::fieldOf).toList();
    }

    /** Returns whether a node reads one permanent table, in which none of some fields is unique. */
    boolean mayRepeat(RelNode input, ImmutableBitSet fields) {
        LeafQuery query = leaves.anyQueryOf(input);
        return TableLowering.isPermanent(query) && fields.asList().stream().map(columnsOf(query)::get)
                .noneMatch(uniqueColumns(new TableLowering(query, false))::contains);
    }

    private static Set<Integer> uniqueColumns(TableLowering table) {
        return table.access().table().uniqueKeys().stream().filter(index -> index.columns().size() == 1)
                .map(index -> index.columns().getFirst()).collect(Collectors.toSet());
    }

    private static SampledTable.Plan ofPermanent(LeafQuery query) {
        TableLowering table = new TableLowering(query, false);
        List<RexNode> sampled = query.conditions().stream().filter(JoinSizes::isCheap).toList();
        return new SampledTable.Plan(table.reads(),
                sampled.isEmpty() || table.access().isLookup()
                        ? null
                        : LeafShape.conjunction(sampled, ExprCompiler.plain()),
                columnsOf(query), uniqueColumns(table),
                LeafLowering.isCorrelated(query));
    }

    /** Returns whether a built-in table converts text, divides or reads further data for each row. That often fails for rows which the join does not need. */
    boolean isFragile(RelNode input) {
        LeafQuery query = leaves.queryOf(input);
        return query != null
                && Stream.concat(query.conditions().stream(), Stream.ofNullable(query.projects()).flatMap(List::stream))
                        .anyMatch(JoinSizes::mayFail);
    }

    private static boolean mayFail(RexNode node) {
        if (!(node instanceof RexCall call) || RelOptUtil.InputFinder.bits(call).isEmpty()) {
            return false;
        }
        String name = call.getOperator().getName();
        return name.equals("/")
                || (name.equals("CAST") && !SqlTypeUtil.inCharFamily(call.getType())
                        && !SqlTypeUtil.isNumeric(call.getOperands().getFirst().getType()))
                || (!isCheap(call) && call.getOperands().stream().allMatch(JoinSizes::isCheap))
                || call.getOperands().stream().anyMatch(JoinSizes::mayFail);
    }

    /** Returns whether an expression reads nothing but its row, the parameters and outer rows. */
    private static boolean isCheap(RexNode node) {
        return Portability.isPortable(node.accept(new RexShuttle() {
            @Override
            public RexNode visitDynamicParam(RexDynamicParam parameter) {
                return new RexDynamicParam(parameter.getType(), 0);
            }
        }));
    }

    /** Returns the only field that an expression reads, or -1. */
    static int fieldOf(RexNode node) {
        ImmutableBitSet fields = RelOptUtil.InputFinder.bits(node);
        return fields.cardinality() == 1 ? fields.nth(0) : -1;
    }
}
