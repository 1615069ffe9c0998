package io.nokv.sql.plan.physical;

import io.nokv.sql.catalog.SystemTable;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.InodeRows;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.OuterSlots;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.exec.StatementFragments;
import io.nokv.sql.exec.join.JoinKind;
import io.nokv.sql.exec.join.NestedJoin;
import io.nokv.sql.exec.join.SetOperation;
import io.nokv.sql.exec.region.RegionScan;
import io.nokv.sql.exec.sort.ChosenRows;
import io.nokv.sql.exec.sort.Sort;
import io.nokv.sql.exec.subquery.RecursiveUnion;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.pgcatalog.SystemRows;
import io.nokv.sql.plan.condition.Portability;
import io.nokv.sql.plan.rel.ComputedCount;
import io.nokv.sql.plan.rel.EffectCall;
import io.nokv.sql.plan.rel.ExprText;
import io.nokv.sql.plan.rel.Lateral;
import io.nokv.sql.plan.rel.LeafQuery;
import io.nokv.sql.plan.rel.LockingRel;
import io.nokv.sql.plan.rel.NumberedRows;
import io.nokv.sql.plan.rel.SortedChoice;
import io.nokv.sql.plan.rel.SubPlan;
import io.nokv.sql.plan.rel.VolatileColumns;
import io.nokv.sql.plan.rel.WithQuery;
import io.nokv.sql.plan.rel.WithScope;
import io.nokv.sql.plan.rel.WorkTables;
import io.nokv.sql.spill.ExternalSetOperation;
import io.nokv.sql.spill.ExternalSort;
import io.nokv.sql.spill.LimitWithTies;
import io.nokv.sql.spill.SortedRows;
import io.nokv.sql.spill.Spilling;
import io.nokv.sql.unnest.Unnest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelCollation;
import org.apache.calcite.rel.RelFieldCollation;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.RepeatUnion;
import org.apache.calcite.rel.core.SetOp;
import org.apache.calcite.rel.core.TableFunctionScan;
import org.apache.calcite.rel.core.TableScan;
import org.apache.calcite.rel.core.TableSpool;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalIntersect;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.logical.LogicalMinus;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.logical.LogicalSort;
import org.apache.calcite.rel.logical.LogicalUnion;
import org.apache.calcite.rel.logical.LogicalValues;
import org.apache.calcite.rel.logical.LogicalWindow;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.util.ImmutableBitSet;

/** One pass from logical to physical operators, and one for each subquery. One instance per statement. */
public final class Lowering implements SubPlan.Planner {
    private static final double WORK_TABLE_ROWS = 16;
    private static final double SET_ROWS = 16;
    /** A lookup plans its subquery again, which would take exponential time for nested views. */
    private static final int MAX_SUBQUERY_LOOKUPS = 32;

    private final RelDataTypeFactory types;
    private final UnaryOperator<RelNode> optimiser;
    private final boolean plain;
    private final LeafLowering leaves;
    private final JoinSizes sizes;
    private final IndexLowering indexes = new IndexLowering(this);
    private final Map<Integer, SubPlans> subPlans = new TreeMap<>();
    /** By the names of the recursive queries that are being lowered. */
    private final Map<String, Integer> workTables = new HashMap<>();
    /** For the aggregates below the HAVING conditions that are being lowered, the rows that a group needs to pass. */
    private final Map<RelNode, Long> minRows = new HashMap<>();
    private int slots;
    private int joinSlots;
    private int subqueryLookups;

    /**
     * @param optimiser for subqueries
     * @param plain whether to take the operators that say the least about the data: scans and loops
     */
    public Lowering(RelDataTypeFactory types, UnaryOperator<RelNode> optimiser, boolean plain) {
        this.types = types;
        this.optimiser = optimiser;
        this.plain = plain;
        this.leaves = new LeafLowering(types, plain);
        this.sizes = new JoinSizes(leaves);
    }

    @Override
    public boolean isPlain() {
        return plain;
    }

    RelDataTypeFactory types() {
        return types;
    }

    LeafLowering leaves() {
        return leaves;
    }

    JoinSizes sizes() {
        return sizes;
    }

    /** Counts a lookup in a subquery, and returns whether the statement may still plan it. */
    boolean takeSubqueryLookup() {
        return subqueryLookups++ < MAX_SUBQUERY_LOOKUPS;
    }

    /** Continues the numbering of slots after those of the statement's other queries. */
    public void startAfter(OuterSlots taken) {
        slots = taken.count();
        joinSlots = taken.ofSubQueries() ? 0 : slots;
    }

    public OuterSlots slots() {
        return new OuterSlots(slots, slots > joinSlots);
    }

    @Override
    public int newSlot() {
        return slots++;
    }

    /** Room for the left row of a join. */
    int newJoinSlot() {
        joinSlots++;
        return slots++;
    }

    /** The plan of something that was not optimised with the rest. */
    PlanNode optimised(RelNode rel) {
        return lower(optimiser.apply(rel));
    }

    /**
     * How a subquery is computed, made once however often its call was copied.
     *
     * @param groups null when only single runs are used
     */
    record SubPlans(PlanNode single, SubPlanGroups groups) {}

    @Override
    public SubPlan.Operators operators(SubPlan subPlan) {
        SubPlans plans = subPlans.get(subPlan.number());
        if (plans == null) {
            PlanNode single = optimised(subPlan.rel());
            plans = new SubPlans(single,
                    plain || !subPlan.isDeterministic()
                            ? null
                            : SubPlanGroups.of(subPlan.rel(), subPlan.slot(), single, this));
            subPlans.put(subPlan.number(), plans);
        }
        return new SubPlan.Operators(plans.single.operator(), plans.groups == null ? null : plans.groups.groups());
    }

    /** The plans of the subqueries that stayed ones, behind the statement's own. */
    public List<ShownPlan> explainSubPlans(Execution execution) {
        List<ShownPlan> all = new ArrayList<>();
        subPlans.forEach((number, plans) -> {
            all.add(ShownPlan.heading("SubPlan " + number, plans.single.explain(execution)));
            if (plans.groups != null) {
                all.add(ShownPlan.heading("SubPlan " + number + " for all rows",
                        plans.groups.plan().explain(execution)));
            }
        });
        return all;
    }

    public PlanNode lower(RelNode rel) {
        return lower(rel, null);
    }

    /** @param needed the fields that anybody looks at; null: all */
    PlanNode lower(RelNode rel, ImmutableBitSet needed) {
        return indexes.lower(rel, needed, null, () -> withoutIndex(rel, needed));
    }

    /** Lowers the input of a locking clause, which probably stops after {@code fetch} rows. */
    PlanNode lowerCandidates(RelNode rel, RexNode fetch) {
        StatementFragments.noteLimit();
        if (rel instanceof LogicalSort sort && fetch != null) {
            PlanNode sorted = sortedTables(sort, RowGoal.of(order(sort.getCollation()), null, fetch).unbound());
            if (sorted != null) {
                return sorted;
            }
        }
        JoinGraph graph = plain || fetch == null ? null : JoinGraph.of(rel);
        if (graph != null) {
            return new JoinGraphLowering(this, graph, null, RowGoal.of(RowGoal.ALL.order(), null, fetch).unbound())
                    .plan();
        }
        LeafQuery leaf = leaves.queryOf(rel);
        if (leaf != null && fetch != null && !TreeLowering.attributeEqualities(leaves.conditionsOf(leaf)).isEmpty()) {
            // A claim streams the attribute's index, however many items are waiting.
            return leaves.lowerInAnyOrder(leaf);
        }
        return indexes.lower(rel, null, fetch,
                () -> leaf == null ? withoutIndex(rel, null) : leaves.lowerInAnyOrder(leaf));
    }

    private PlanNode withoutIndex(RelNode rel, ImmutableBitSet needed) {
        LeafQuery leaf = leaves.queryOf(rel);
        if (leaf != null) {
            return leaves.lower(needed == null ? leaf : leaf.needing(needed));
        }
        LeafQuery ofUser = LeafQuery.ofUserTable(rel);
        if (ofUser != null) {
            return new TableLowering(needed == null ? ofUser : ofUser.needing(needed), plain).plan();
        }
        return switch (rel) {
            case LogicalProject project -> project(project);
            case LogicalFilter filter -> filter(filter, plain ? null : needed);
            case LogicalSort sort -> {
                PlanNode sorted = sort.fetch instanceof SortedChoice
                        ? null
                        : sortedTables(sort, RowGoal.of(order(sort.getCollation()), sort.offset, sort.fetch));
                yield sorted != null ? sorted : sort(sort, lower(sort.getInput()));
            }
            case LogicalAggregate aggregate -> aggregate(aggregate);
            case LogicalJoin join -> join(join, plain ? null : needed);
            case Lateral lateral -> lateral(lateral, needed);
            case LogicalUnion union -> union(union);
            case LogicalIntersect intersect -> setOperation(intersect, "Intersect");
            case LogicalMinus minus -> setOperation(minus, "Except");
            case LogicalValues values -> values(values);
            case TableFunctionScan scan when scan.getCall() instanceof RexCall call
                    && call.getOperator() instanceof Unnest unnest ->
                new PlanNode("Unnest", ExprText.of(List.of()).all(call.getOperands(), ", "), List.of(),
                        scan.getRowType(), SET_ROWS, RowOrdering.NONE,
                        unnest.scan(compiler().compileAll(call.getOperands())));
            case LockingRel locking -> BarrierLowering.lower(this, locking);
            case VolatileColumns columns -> BarrierLowering.lower(this, columns, needed);
            case EffectCall call -> BarrierLowering.lower(this, call);
            case NumberedRows rows -> BarrierLowering.lower(this, rows);
            case WithQuery with -> BarrierLowering.lower(this, with, needed);
            case WithScope scope -> BarrierLowering.lower(this, scope, needed);

            case RepeatUnion recursion -> recursion(recursion);
            case TableSpool spool -> lower(spool.getInput());
            case TableScan scan when scan.getTable().unwrap(SystemTable.class) instanceof SystemTable table ->
                new PlanNode("CatalogScan", table.name(), List.of(), scan.getRowType(), SystemRows.estimate(table),
                        RowOrdering.NONE, SystemRows.scan(table));
            case TableScan scan when WorkTables.isOne(scan) -> workTable(scan);
            case LogicalWindow window -> WindowLowering.lower(window,
                    lower(window.getInput(), needed == null ? null : WindowLowering.needed(window, needed)));
            default -> throw SqlState.NOT_SUPPORTED
                    .failure("this kind of query is not supported: NoKV cannot execute the plan operator "
                            + rel.getRelTypeName().replace("Logical", ""));
        };
    }

    private PlanNode aggregate(LogicalAggregate aggregate) {
        PlanNode extremes = plain ? null : ExtremeLowering.input(aggregate);
        if (extremes != null) {
            return AggregateLowering.lower(aggregate, extremes);
        }
        long rows = minRows.getOrDefault(aggregate, 1L);
        Supplier<PlanNode> fromRows = () -> AggregateLowering.lower(aggregate,
                lower(aggregate.getInput(), AggregateLowering.needed(aggregate)), rows);
        PlanNode counted = plain ? null : CountLowering.lower(aggregate, types, leaves, fromRows);
        return counted != null ? counted : fromRows.get();
    }

    private ExprCompiler compiler() {
        return ExprCompiler.plain();
    }

    private PlanNode project(LogicalProject project) {
        PlanNode input = lower(project.getInput(), RelOptUtil.InputFinder.bits(project.getProjects(), null));
        return project(withLookahead(input, project.getInput(), project.getProjects()), project.getProjects(),
                project.getRowType());
    }

    /** Returns the plan of {@code rel} for a consumer that evaluates some expressions on its rows. */
    private static PlanNode withLookahead(PlanNode plan, RelNode rel, List<RexNode> expressions) {
        return InodeReads.of(expressions) != InodeRows.NONE && JoinGraph.isRepeatable(rel)
                ? InodeReads.before(plan, expressions)
                : plan;
    }

    static PlanNode project(PlanNode input, List<RexNode> projects, RelDataType type) {
        int[] source = new int[projects.size()];
        boolean plain = true;
        boolean identity = projects.size() == input.fields();
        for (int i = 0; i < source.length; i++) {
            source[i] = projects.get(i) instanceof RexInputRef ref ? ref.getIndex() : -1;
            plain &= source[i] >= 0;
            identity &= source[i] == i;
        }
        if (identity) {
            return new PlanNode(input.name(), input.detail(), input.inputs(), type, input.rows(),
                    input.ordering(), input.operator());
        }
        Operator operator = plain
                ? RowOperators.fields(input.operator(), source)
                : RowOperators.project(input.operator(), ExprCompiler.plain().compileAll(projects));
        String detail = ExprText.of(input.type().getFieldNames()).all(projects, ", ");
        return new PlanNode("Project", detail, List.of(input), type, input.rows(), input.ordering().project(source),
                Portability.arePortable(projects) ? RegionScan.project(input.operator(), operator, detail) : operator);
    }

    private PlanNode filter(LogicalFilter filter, ImmutableBitSet needed) {
        RelNode source = plain || !RexUtil.isDeterministic(filter.getCondition())
                ? filter.getInput()
                : new KeyPushdown(leaves).into(filter.getInput(), RelOptUtil.conjunctions(filter.getCondition())).rel();
        if (!plain && source instanceof LogicalAggregate aggregate) {
            minRows.put(aggregate, AggregateLowering.minRows(aggregate, filter.getCondition()));
        }
        ImmutableBitSet read = needed == null ? null : needed.union(RelOptUtil.InputFinder.bits(filter.getCondition()));
        PlanNode input = withLookahead(lower(source, read), source, List.of(filter.getCondition()));
        minRows.remove(source);
        return filter(input, ExprText.of(input.type().getFieldNames()).of(filter.getCondition()),
                compiler().compile(filter.getCondition()));
    }

    static PlanNode filter(PlanNode input, String shown, Expr condition) {
        return filtered(input, shown, RowOperators.filter(input.operator(), condition));
    }

    static PlanNode filtered(PlanNode input, String shown, Operator filter) {
        return new PlanNode("Filter", shown, List.of(input), input.type(), Math.max(1, input.rows() / 4),
                input.ordering(), filter);
    }

    static RowOrder order(RelCollation collation) {
        List<RowOrder.Key> keys = new ArrayList<>();
        for (RelFieldCollation field : collation.getFieldCollations()) {
            boolean descending = field.direction.isDescending();
            boolean nullsFirst = switch (field.nullDirection) {
                case FIRST -> true;
                case LAST -> false;
                case UNSPECIFIED -> descending;
            };
            keys.add(new RowOrder.Key(field.getFieldIndex(), descending, nullsFirst));
        }
        return new RowOrder(keys);
    }

    /** Returns the plan of a sort or limit of a user's table or a join, which may read an index in order. Returns null for other inputs. */
    private PlanNode sortedTables(LogicalSort sort, RowGoal goal) {
        if (sort.fetch instanceof SortedChoice) {
            return null;
        }
        LeafQuery query = LeafQuery.ofUserTable(sort.getInput());
        if (query != null) {
            TableLowering table = new TableLowering(query, plain, goal);
            return sort(sort, table.plan(), table.isOrdered());
        }
        JoinGraph graph = plain ? null : JoinGraph.of(sort.getInput());
        if (graph == null) {
            return null;
        }
        JoinGraphLowering join = new JoinGraphLowering(this, graph, null, goal);
        return sort(sort, join.plan(), join.isOrdered());
    }

    private PlanNode join(LogicalJoin join, ImmutableBitSet needed) {
        JoinGraph graph = plain ? null : JoinGraph.of(join);
        return graph == null
                ? JoinLowering.asWritten(this, join, needed)
                : new JoinGraphLowering(this, graph, needed, RowGoal.ALL).plan();
    }

    PlanNode sort(LogicalSort sort, PlanNode input) {
        return sort(sort, input, false);
    }

    /** @param isOrdered whether the input has the order of the sort, even if its ordering cannot express that */
    private PlanNode sort(LogicalSort sort, PlanNode input, boolean isOrdered) {
        if (sort.fetch instanceof SortedChoice choice) {
            return chosen(sort, choice, input);
        }
        Expr offset = sort.offset == null ? null : compiler().compile(ComputedCount.unwrap(sort.offset));
        Expr fetch = sort.fetch == null ? null : compiler().compile(ComputedCount.unwrap(sort.fetch));
        ExprText text = ExprText.of(input.type().getFieldNames());
        String limits = (sort.fetch == null ? "" : " fetch " + text.of(ComputedCount.unwrap(sort.fetch)))
                + (sort.offset == null ? "" : " offset " + text.of(ComputedCount.unwrap(sort.offset)));
        double rows = sort.fetch == null ? input.rows() : Math.min(input.rows(), 100);
        RowOrder order = order(sort.getCollation());
        Operator first = fetch == null || !Portability.isPortable(ComputedCount.unwrap(sort.fetch))
                || (offset != null && !Portability.isPortable(ComputedCount.unwrap(sort.offset)))
                        ? input.operator()
                        : RegionScan.firstRows(input.operator(), input.ordering().satisfies(order) ? null : order,
                                offset, fetch, shown(order, input) + limits);
        if (isOrdered || input.ordering().satisfies(order)) {
            if (fetch != null) {
                StatementFragments.noteLimit();
            }
            RowOrdering ordering = order.keys().isEmpty() ? input.ordering() : input.ordering().asRequested();
            return offset == null && fetch == null
                    ? new PlanNode(input.name(), input.detail(), input.inputs(), input.type(), rows, ordering,
                            input.operator())
                    : new PlanNode("Limit", limits.strip(), List.of(input), sort.getRowType(), rows, ordering,
                            RowOperators.limit(first, offset, fetch));
        }
        return new PlanNode(fetch == null ? "Sort" : "TopN", shown(order, input) + limits, List.of(input),
                sort.getRowType(), rows, RowOrdering.REQUESTED, new Spilling(new Sort(first, order, offset, fetch),
                        RowOperators.limit(new ExternalSort(input.operator(), order), offset, fetch)));
    }

    private static String shown(RowOrder order, PlanNode input) {
        List<String> keys = new ArrayList<>();
        for (RowOrder.Key key : order.keys()) {
            keys.add(input.type().getFieldNames().get(key.field()) + (key.descending() ? " desc" : "")
                    + (key.nullsFirst() == key.descending() ? "" : key.nullsFirst() ? " nulls first" : " nulls last"));
        }
        return String.join(", ", keys);
    }

    private PlanNode chosen(LogicalSort sort, SortedChoice choice, PlanNode input) {
        RowOrder order = order(sort.getCollation());
        ExprText text = ExprText.of(input.type().getFieldNames());
        String detail = shown(order, input)
                + (choice.distinctKeys() == 0 ? "" : " distinct by the first " + choice.distinctKeys())
                + (choice.rows() == null ? "" : " fetch " + text.of(choice.rows()))
                + (choice.hasTies() ? " with ties" : "")
                + (sort.offset == null ? "" : " offset " + text.of(ComputedCount.unwrap(sort.offset)));
        Expr offset = sort.offset == null ? null : compiler().compile(ComputedCount.unwrap(sort.offset));
        Expr rows = choice.rows() == null ? null : compiler().compile(choice.rows());
        int keys = choice.distinctKeys();
        Operator chosen = new ChosenRows(input.operator(), order, keys, choice.hasTies(), offset, rows);
        Operator sorted = keys == 0
                ? new ExternalSort(input.operator(), order)
                : SortedRows.firstOfEach(input.operator(), order, keys);
        Operator external = choice.hasTies() && rows != null
                ? new LimitWithTies(RowOperators.limit(sorted, offset, null), order, rows)
                : RowOperators.limit(sorted, offset, rows);
        return new PlanNode("TopN", detail, List.of(input), sort.getRowType(), Math.min(input.rows(), 100),
                RowOrdering.REQUESTED, new Spilling(chosen, external));
    }

    private PlanNode lateral(Lateral lateral, ImmutableBitSet needed) {
        int width = lateral.getLeft().getRowType().getFieldCount();
        PlanNode left = lower(lateral.getLeft(), needed == null
                ? null
                : needed.intersect(ImmutableBitSet.range(width)).union(lateral.getRequiredColumns()));
        int slot = lateral.slot();
        PlanNode right = lower(lateral.getRight(),
                needed == null ? null : needed.except(ImmutableBitSet.range(width)).shift(-width));
        JoinKind kind = switch (lateral.getJoinType()) {
            case INNER -> JoinKind.INNER;
            case LEFT -> JoinKind.LEFT;
            case SEMI -> JoinKind.SEMI;
            case ANTI -> JoinKind.ANTI;
            default -> throw SqlState.NOT_SUPPORTED
                    .failure("a lateral " + lateral.getJoinType() + " join is not supported");
        };
        return new PlanNode("ForEach", kind.name().toLowerCase(java.util.Locale.ROOT), List.of(left, right),
                lateral.getRowType(), left.rows() * (kind.showsRight() ? right.rows() : 1), left.ordering(),
                new NestedJoin(left.operator(), right.operator(), slot, right.fields(), kind, null, null));
    }

    private PlanNode union(LogicalUnion union) {
        List<PlanNode> inputs = union.getInputs().stream().map(this::lower).toList();
        PlanNode all = new PlanNode("UnionAll", "", inputs, union.getRowType(),
                inputs.stream().mapToDouble(PlanNode::rows).sum(),
                inputs.stream().anyMatch(input -> input.ordering().requested())
                        ? RowOrdering.REQUESTED
                        : RowOrdering.NONE,
                RowOperators.unionAll(inputs.stream().map(PlanNode::operator).toList()));
        ImmutableBitSet fields = ImmutableBitSet.range(all.fields());
        return union.all ? all : AggregateLowering.lower(List.of(), fields, List.of(fields), all, union.getRowType());
    }

    private PlanNode recursion(RepeatUnion recursion) {
        int slot = newSlot();
        String name = WorkTables.name(recursion);
        WorkTables.requireRoom(recursion);
        PlanNode seed = lower(recursion.getSeedRel());
        Integer around = workTables.put(name, slot);
        PlanNode step = lower(recursion.getIterativeRel());
        workTables.put(name, around);
        return new PlanNode("RecursiveUnion" + (recursion.all ? "All" : ""), name, List.of(seed, step),
                recursion.getRowType(), seed.rows() + 10 * step.rows(), RowOrdering.NONE,
                new RecursiveUnion(seed.operator(), step.operator(), slot, recursion.all));
    }

    /** A round is small beside the tables: who joins it with one looks up what belongs to its rows. */
    private PlanNode workTable(TableScan scan) {
        String name = WorkTables.name(scan);
        return new PlanNode("WorkTable", name, List.of(), scan.getRowType(), WORK_TABLE_ROWS, RowOrdering.NONE,
                RecursiveUnion.workTable(workTables.get(name)));
    }

    private PlanNode setOperation(SetOp operation, String name) {
        PlanNode result = lower(operation.getInput(0));
        for (RelNode input : operation.getInputs().subList(1, operation.getInputs().size())) {
            PlanNode right = lower(input);
            boolean intersect = operation.kind == SqlKind.INTERSECT;
            ExternalSetOperation external = new ExternalSetOperation(result.fields(), intersect, operation.all,
                    result.ordering().mustBeKept());
            Operator inMemory = new SetOperation(result.operator(), right.operator(), intersect, operation.all,
                    external::over);
            result = new PlanNode(name + (operation.all ? "All" : ""), "", List.of(result, right),
                    operation.getRowType(), result.rows(), result.ordering(),
                    new Spilling(inMemory, external.over(result.operator(), right.operator())));
        }
        return result;
    }

    private PlanNode values(LogicalValues values) {
        List<List<Expr>> rows = new ArrayList<>();
        for (List<? extends RexNode> tuple : values.getTuples()) {
            rows.add(compiler().compileAll(tuple));
        }
        return new PlanNode(rows.isEmpty() ? "Empty" : "Values", rows.isEmpty() ? "" : rows.size() + " rows",
                List.of(), values.getRowType(), rows.size(), RowOrdering.NONE, RowOperators.values(rows));
    }
}
