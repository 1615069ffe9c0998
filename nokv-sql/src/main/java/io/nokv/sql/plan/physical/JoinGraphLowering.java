package io.nokv.sql.plan.physical;

import io.nokv.sql.exec.InodeRows;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.exec.join.JoinKind;
import io.nokv.sql.exec.joinorder.JoinChoice;
import io.nokv.sql.exec.joinorder.JoinCondition;
import io.nokv.sql.exec.joinorder.JoinInput;
import io.nokv.sql.exec.joinorder.JoinStep;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.plan.rel.LeafQuery;
import io.nokv.sql.plan.rel.SortedChoice;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.logical.LogicalSort;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/** The plan of a {@link JoinGraph}. It prepares each way to read or look up each input, from which {@link JoinChoice} assembles the join. */
final class JoinGraphLowering {
    /** The detail in EXPLAIN of a join whose equalities do not connect all inputs. */
    static final String WITH_LOOP = "by the number of rows, with a loop";

    static final String CHOICE = "JoinChoice";

    /** The rows that EXPLAIN assumes on the left of a lookup. */
    private static final double FED_ROWS = 2;

    private final Lowering lowering;

    private final JoinGraph graph;
    private final List<JoinGraph.Input> inputs;
    private final RelDataType type;
    private final RowGoal goal;
    private final List<PlanNode> alone = new ArrayList<>();
    private final List<PlanNode> shown = new ArrayList<>();
    /** The offsets of the inputs that must not be read ahead. */
    private final List<Integer> unrepeatable;

    /** The input whose order the join keeps, because it has its own ORDER BY or because it locks or waits for each row; or -1. */
    private final int firstInput;

    /** The input that can be read in the order of the goal, and that plan. */
    private int orderedInput = -1;
    private @Nullable PlanNode ordered;

    /** @param needed the output fields that are used; null for all */
    JoinGraphLowering(Lowering lowering, JoinGraph graph, @Nullable ImmutableBitSet needed, RowGoal ofOutput) {
        this.lowering = lowering;

        this.graph = graph;
        this.inputs = graph.inputs();
        this.type = graph.joinedType();
        this.unrepeatable = inputs.stream().filter(input -> !JoinGraph.isRepeatable(input.rel()))
                .map(JoinGraph.Input::offset).toList();
        List<RexNode> evaluated = new ArrayList<>(graph.conditions());
        inputs.forEach(input -> evaluated.addAll(input.on()));
        for (int i = 0; i < graph.outputs().size(); i++) {
            if (needed == null || needed.get(i) || !(graph.outputs().get(i) instanceof RexInputRef)) {
                evaluated.add(graph.outputs().get(i));
            }
        }
        ImmutableBitSet read = RelOptUtil.InputFinder.bits(evaluated, null);
        for (JoinGraph.Input input : inputs) {
            alone.add(lowering.lower(input.rel(),
                    read.get(input.offset(), input.offset() + input.width()).shift(-input.offset())));
        }
        this.firstInput = IntStream.range(0, inputs.size())
                .filter(i -> inputs.get(i).kind() == JoinKind.INNER
                        && (alone.get(i).ordering().requested() || JoinGraph.locksOrWaits(inputs.get(i).rel())))
                .boxed().min(Comparator.comparing(i -> !alone.get(i).ordering().requested())).orElse(-1);
        this.goal = ofOutput.below(graph.outputs());
        for (int i = 0; i < inputs.size() && firstInput < 0 && goal.hasOrder(); i++) {
            JoinGraph.Input input = inputs.get(i);
            LeafQuery table = LeafQuery.ofUserTable(input.rel());
            RowGoal own = goal.mapped(field -> input.has(field) ? field - input.offset() : -1).unbound();
            if (!own.hasOrder() || input.kind() != JoinKind.INNER) {
                continue;
            }
            orderedInput = i;
            if (!TableLowering.isPermanent(table)) {
                ordered = alone.get(i).ordering().satisfies(own.order()) ? alone.get(i) : null;
            } else if (goal.isLimited()) {
                TableLowering inOrder = new TableLowering(table, false, own);
                ordered = inOrder.isOrdered() ? inOrder.plan() : null;
            }
        }
    }

    /** Returns whether the plan returns its rows in the order of the goal. */
    boolean isOrdered() {
        return ordered != null;
    }

    PlanNode plan() {
        for (int i = 0; i < inputs.size() && inputs.size() == 2; i++) {
            PlanNode direct = drivenBy(i);
            if (direct != null) {
                return direct;
            }
        }
        return chosen();
    }

    /** Returns the join of two inputs in which a single row or a claim looks up the other input, or null. No measurement could improve it. */
    private @Nullable PlanNode drivenBy(int index) {
        JoinGraph.Input first = inputs.get(index);
        JoinGraph.Input second = inputs.get(1 - index);
        if (!first.isFree() || firstInput == 1 - index
                || (isOrdered() && (orderedInput != index || !alone.get(index).isSingleRow() || !readsInOrder()))
                || !(alone.get(index).isSingleRow() || JoinGraph.locksOrWaits(first.rel()))
                || (!second.isFree() && !graph.conditions().isEmpty())) {
            return null;
        }
        IntUnaryOperator position = field -> first.has(field)
                ? field - first.offset()
                : first.width() + field - second.offset();
        JoinLowering join = new JoinLowering(lowering, scan(index), JoinGraph.isRepeatable(first.rel()), second.rel(),
                alone.get(1 - index), second.kind(),
                (second.isFree() ? graph.conditions() : second.on()).stream()
                        .map(each -> JoinLowering.shift(each, position)).toList());
        JoinLookup lookup = join.lookup(_ -> true);
        return lookup == null
                ? null
                : projected(join.lookedUp(lookup, null),
                        graph.outputs().stream().map(each -> JoinLowering.shift(each, position)).toList());
    }

    /** Returns whether the usual scan of the ordered input has the order of the goal. */
    private boolean readsInOrder() {
        return alone.get(orderedInput).equals(ordered);
    }

    /** Returns the rows of an input by itself, which are distinct for a key set. */
    private PlanNode scan(int index) {
        PlanNode rows = alone.get(index);
        ImmutableBitSet keys = ImmutableBitSet.range(rows.fields());
        return inputs.get(index).isKeySet()
                ? AggregateLowering.lower(List.of(), keys, List.of(keys), rows, rows.type())
                : rows;
    }

    /** Returns the input that is the smallest by the planner's fixed estimates, or -1 if a permanent table makes these meaningless. */
    private int usualFirst(List<JoinInput> prepared) {
        if (inputs.stream()
                .anyMatch(input -> input.isFree() && TableLowering.isPermanent(LeafQuery.ofUserTable(input.rel())))) {
            return -1;
        }
        return IntStream.range(0, inputs.size()).filter(i -> inputs.get(i).kind() == JoinKind.INNER
                || (inputs.get(i).isKeySet() && prepared.stream().flatMap(input -> input.steps().stream())
                        .anyMatch(step -> step.required() == 1L << i)))
                .boxed().min(Comparator.comparingDouble(i -> alone.get(i).rows())).orElseThrow();
    }

    private PlanNode chosen() {
        List<JoinCondition> conditions = graph.conditions().stream().map(this::condition).toList();
        JoinChoice.Ordered inOrder = null;
        if (ordered != null && readsInOrder()) {
            inOrder = new JoinChoice.Ordered(orderedInput, null, goal::sort);
        } else if (ordered != null) {
            shown.add(ordered);
            inOrder = new JoinChoice.Ordered(orderedInput, ordered.operator(), goal::sort);
        } else if (firstInput >= 0) {
            JoinGraph.Input first = inputs.get(firstInput);
            RowGoal restored = distinctOrder(first.rel()).mapped(field -> field + first.offset());
            inOrder = new JoinChoice.Ordered(firstInput, null,
                    restored.hasOrder() && JoinGraph.isRepeatable(first.rel()) ? restored::sort : null);
        }
        List<JoinInput> measured = IntStream.range(0, inputs.size()).mapToObj(this::input).toList();
        int usual = usualFirst(measured);
        List<JoinInput> prepared = IntStream.range(0, inputs.size())
                .mapToObj(i -> usual >= 0 && i != usual && lowering.sizes().isFragile(inputs.get(i).rel())
                        ? measured.get(i).preferringLookups()
                        : measured.get(i))
                .toList();
        double rows = IntStream.range(0, inputs.size()).filter(i -> inputs.get(i).isFree())
                .mapToDouble(i -> alone.get(i).rows()).min().orElseThrow();
        PlanNode join = new PlanNode(CHOICE, isConnected(conditions) ? "by the number of rows" : WITH_LOOP, shown,
                type, rows,
                firstInput < 0
                        ? RowOrdering.NONE
                        : alone.get(firstInput).ordering()
                                .project(IntStream.range(0, type.getFieldCount())
                                        .map(field -> inputs.get(firstInput).has(field)
                                                ? field - inputs.get(firstInput).offset()
                                                : -1)
                                        .toArray()),
                new JoinChoice(prepared, conditions, type.getFieldCount(),
                        goal.hasOrder() && !isOrdered() ? null : goal.wanted(), inOrder, usual));
        return projected(join, graph.outputs());
    }

    private PlanNode projected(PlanNode join, List<RexNode> outputs) {
        boolean readsAhead = InodeReads.of(outputs) != InodeRows.NONE
                && inputs.stream().allMatch(input -> JoinGraph.isRepeatable(input.rel()));
        return Lowering.project(readsAhead ? InodeReads.before(join, outputs) : join, outputs, graph.outputType());
    }

    /** Returns the order of a DISTINCT ON that shows its keys, or else no order. The keys have no ties, so a sort after the join restores it. */
    private static RowGoal distinctOrder(RelNode rel) {
        return switch (rel) {
            case LogicalSort sort when sort.fetch instanceof SortedChoice choice ->
                RowGoal.of(new RowOrder(
                        Lowering.order(sort.getCollation()).keys().stream().limit(choice.distinctKeys()).toList()),
                        null, null);
            case LogicalFilter filter -> distinctOrder(filter.getInput());
            case LogicalProject project -> distinctOrder(project.getInput()).mapped(
                    field -> project.getProjects().indexOf(RexInputRef.of(field, project.getInput().getRowType())));
            default -> RowGoal.ALL;
        };
    }

    private boolean isConnected(List<JoinCondition> conditions) {
        long reached = 1;
        for (int round = 0; round < inputs.size(); round++) {
            for (JoinCondition each : conditions) {
                reached |= each.isEquality() && (each.inputs() & reached) != 0 ? each.inputs() : 0;
            }
        }
        long all = reached;
        return IntStream.range(0, inputs.size()).allMatch(i -> !inputs.get(i).isFree() || (all & (1L << i)) != 0);
    }

    private JoinCondition condition(RexNode condition) {
        List<RexNode> equal = condition instanceof RexCall call && HashKeys.isHashable(call)
                ? call.getOperands()
                : List.of();
        return new JoinCondition(graph.inputsOf(condition), ExprCompiler.plain().compile(condition), sides(equal),
                sides(HashKeys.ascendingOperands(condition)), graph.equivalenceOf(condition));
    }

    /** Returns an empty list unless there are two operands that read different inputs. */
    private List<JoinCondition.Side> sides(List<RexNode> operands) {
        long first = operands.isEmpty() ? 0 : graph.inputsOf(operands.getFirst());
        long second = operands.isEmpty() ? 0 : graph.inputsOf(operands.getLast());
        return first != 0 && second != 0 && (first & second) == 0
                ? operands.stream().map(this::side).toList()
                : List.of();
    }

    private JoinCondition.Side side(RexNode node) {
        long read = graph.inputsOf(node);
        int offset = inputs.get(Long.numberOfTrailingZeros(read)).offset();
        return new JoinCondition.Side(read, Math.max(-1, JoinSizes.fieldOf(node) - offset), node instanceof RexInputRef,
                ExprCompiler.plain().compile(node), new ExprCompiler(field -> field - offset).compile(node));
    }

    private JoinInput input(int index) {
        JoinGraph.Input input = inputs.get(index);
        long own = 1L << index;
        PlanNode rows = scan(index);
        List<JoinStep> steps = new ArrayList<>();
        if (!input.isFree()) {
            JoinStep.Feed feed = new JoinStep.Feed();
            PlanNode join = new JoinLowering(lowering, left(feed), areOthersRepeatable(input), input.rel(), rows,
                    input.kind(),
                    asRight(input, input.on())).plan(null);
            shown.add(join);
            steps.add(new JoinStep(graph.inputsOf(input.on()) & ~own, feed, join.operator(),
                    new JoinStep.Cost(1, 0, List.of())));
            return new JoinInput(name(input), input.offset(), input.width(), input.kind(), null, steps);
        }
        shown.add(rows);
        // There is a lookup from each neighbor, and one from all of them for an index on columns of several.
        Set<Long> sources = new LinkedHashSet<>();
        List<RexNode> incident = graph.conditions().stream().filter(each -> (graph.inputsOf(each) & own) != 0).toList();
        if (!input.isKeySet()) {
            incident.forEach(each -> sources.add(graph.inputsOf(each) & ~own));
        }
        sources.add(graph.inputsOf(incident) & ~own);
        Set<List<RexNode>> planned = new HashSet<>();
        for (long source : sources) {
            JoinStep step = source == 0
                    ? null
                    : lookup(index, source,
                            incident.stream().filter(each -> (graph.inputsOf(each) & ~(source | own)) == 0).toList(),
                            planned);
            if (step != null) {
                steps.add(step);
            }
        }
        return new JoinInput(name(input), input.offset(), input.width(), input.kind(),
                new JoinInput.Scan(rows.operator(), lowering.sizes().of(input.rel(), rows, !steps.isEmpty()), false),
                steps);
    }

    /** Returns whether all inputs that can precede one may be read ahead. */
    private boolean areOthersRepeatable(JoinGraph.Input input) {
        return unrepeatable.stream().allMatch(offset -> offset == input.offset());
    }

    /** Returns null if the conditions serve no index, or only with bounds that are already {@code planned}. */
    private @Nullable JoinStep lookup(int index, long source, List<RexNode> conditions, Set<List<RexNode>> planned) {
        JoinGraph.Input input = inputs.get(index);
        JoinStep.Feed feed = new JoinStep.Feed();
        List<RexNode> on = asRight(input, conditions);
        JoinLowering step = new JoinLowering(lowering, left(feed), areOthersRepeatable(input), input.rel(),
                alone.get(index), input.kind(), on);
        JoinLookup lookup = step.lookup(planned::add);
        if (lookup == null) {
            return null;
        }
        PlanNode join = step.lookedUp(lookup, null);
        shown.add(join);
        List<Integer> bounds = lookup.isByKey()
                ? List.of()
                : lookup.bounding().stream().map(each -> graph.conditions().indexOf(conditions.get(on.indexOf(each))))
                        .toList();
        return new JoinStep(source, feed, join.operator(),
                new JoinStep.Cost(lookup.requests(), lookup.perRow(), bounds));
    }

    private PlanNode left(JoinStep.Feed feed) {
        return new PlanNode("JoinedRows", "", List.of(), type, FED_ROWS,
                isOrdered() || firstInput >= 0 ? RowOrdering.REQUESTED : RowOrdering.NONE, feed);
    }

    /** Returns conditions for a join that has the joined row on its left, and an input on its right. */
    private List<RexNode> asRight(JoinGraph.Input input, List<RexNode> conditions) {
        return conditions.stream().map(each -> JoinLowering.shift(each,
                field -> input.has(field) ? type.getFieldCount() + field - input.offset() : field)).toList();
    }

    private String name(JoinGraph.Input input) {
        LeafQuery query = lowering.leaves().anyQueryOf(input.rel());
        return switch (query == null ? null : query.leaf()) {
            case LeafQuery.UserTableLeaf leaf -> leaf.relation().table().name();
            case LeafQuery.TableLeaf leaf -> leaf.table().tableName();
            case LeafQuery.FunctionLeaf leaf -> leaf.function().name();
            case null -> "subquery";
        };
    }
}
