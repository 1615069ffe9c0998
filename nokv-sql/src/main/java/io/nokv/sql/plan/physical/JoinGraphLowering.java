package io.nokv.sql.plan.physical;

import io.nokv.sql.exec.ReadCost;
import io.nokv.sql.exec.join.JoinKind;
import io.nokv.sql.exec.joinorder.JoinChoice;
import io.nokv.sql.exec.joinorder.JoinCondition;
import io.nokv.sql.exec.joinorder.JoinInput;
import io.nokv.sql.exec.joinorder.JoinStep;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.plan.condition.TableAccess;
import io.nokv.sql.plan.rel.LeafQuery;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/** The plan of a {@link JoinGraph}. It prepares each way to read or look up each input, from which {@link JoinChoice} assembles the join. */
final class JoinGraphLowering {
    /** The detail in EXPLAIN of a join whose equalities do not connect all inputs. */
    static final String WITH_LOOP = "by the number of rows, with a loop";

    /** The {@link ReadCost} of one unit of {@link JoinLowering}'s costs. */
    private static final int COST_UNIT = 4;

    private final Lowering lowering;
    private final JoinLowering joins;
    private final JoinGraph graph;
    private final List<JoinGraph.Input> inputs;
    private final RelDataType type;
    private final RowGoal goal;
    private final List<PlanNode> alone = new ArrayList<>();
    private final List<PlanNode> shown = new ArrayList<>();

    /** The input whose own ORDER BY the join keeps, or -1. */
    private final int sortedInput;

    /** The input that can be read in the order of the goal, and that plan. */
    private int orderedInput = -1;
    private @Nullable PlanNode ordered;

    /** @param needed the output fields that are used; null for all */
    JoinGraphLowering(Lowering lowering, JoinGraph graph, @Nullable ImmutableBitSet needed, RowGoal ofOutput) {
        this.lowering = lowering;
        this.joins = new JoinLowering(lowering);
        this.graph = graph;
        this.inputs = graph.inputs();
        this.type = graph.joinedType();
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
        this.sortedInput = IntStream.range(0, inputs.size())
                .filter(i -> inputs.get(i).kind() == JoinKind.INNER && alone.get(i).ordering().requested()).findFirst()
                .orElse(-1);
        this.goal = ofOutput.below(graph.outputs());
        for (int i = 0; i < inputs.size() && sortedInput < 0 && goal.hasOrder(); i++) {
            JoinGraph.Input input = inputs.get(i);
            LeafQuery table = LeafQuery.ofUserTable(input.rel());
            RowGoal own = goal.mapped(field -> input.has(field) ? field - input.offset() : -1).unbound();
            if (own.hasOrder() && input.kind() == JoinKind.INNER && TableLowering.isPermanent(table)) {
                TableLowering inOrder = new TableLowering(table, false, own);
                orderedInput = i;
                ordered = inOrder.isOrdered() ? inOrder.plan() : null;
            }
        }
    }

    /** Returns whether the plan returns its rows in the order of the goal. */
    boolean isOrdered() {
        return ordered != null;
    }

    PlanNode plan() {
        List<JoinCondition> conditions = graph.conditions().stream().map(this::condition).toList();
        JoinChoice.Ordered inOrder = null;
        if (ordered != null) {
            shown.add(ordered);
            inOrder = new JoinChoice.Ordered(orderedInput, ordered.operator(), goal::sort);
        } else if (sortedInput >= 0) {
            inOrder = new JoinChoice.Ordered(sortedInput, null, null);
        }
        List<JoinInput> prepared = IntStream.range(0, inputs.size()).mapToObj(this::input).toList();
        double rows = IntStream.range(0, inputs.size()).filter(i -> inputs.get(i).isFree())
                .mapToDouble(i -> alone.get(i).rows()).min().orElseThrow();
        PlanNode join = new PlanNode("JoinChoice", isConnected(conditions) ? "by the number of rows" : WITH_LOOP, shown,
                type, rows,
                sortedInput < 0 ? RowOrdering.NONE : RowOrdering.REQUESTED,
                new JoinChoice(prepared, conditions, type.getFieldCount(),
                        goal.hasOrder() && !isOrdered() ? null : goal.wanted(), inOrder));
        return Lowering.project(join, graph.outputs(), graph.outputType());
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
        List<RexNode> equal = condition instanceof RexCall call && call.isA(SqlKind.EQUALS)
                && HashKeys.areHashable(call.getOperands().getFirst(), call.getOperands().getLast())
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
        PlanNode rows = alone.get(index);
        List<JoinStep> steps = new ArrayList<>();
        if (!input.isFree()) {
            JoinStep.Feed feed = new JoinStep.Feed();
            PlanNode join = joins.choose(left(feed, alone.getFirst().rows()), input.rel(), rows, input.kind(),
                    asRight(input, input.on())).node();
            shown.add(join);
            steps.add(new JoinStep(graph.inputsOf(input.on()) & ~own, feed, join.operator(),
                    new JoinStep.Cost(1, 0, List.of())));
            return new JoinInput(name(input), input.offset(), input.width(), input.kind(), null, steps);
        }
        if (input.isKeySet()) {
            ImmutableBitSet keys = ImmutableBitSet.range(input.width());
            rows = AggregateLowering.lower(List.of(), keys, List.of(keys), rows, rows.type());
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
                new JoinInput.Scan(rows.operator(), JoinSizes.of(input.rel(), rows.operator(), lowering.leaves())),
                steps);
    }

    /** Returns null if the conditions serve no index, or only with bounds that are already {@code planned}. */
    private @Nullable JoinStep lookup(int index, long source, List<RexNode> conditions, Set<List<RexNode>> planned) {
        JoinGraph.Input input = inputs.get(index);
        JoinStep.Feed feed = new JoinStep.Feed();
        List<RexNode> on = asRight(input, conditions);
        LeafQuery table = LeafQuery.ofUserTable(input.rel());
        PlanNode join;
        JoinStep.Cost cost;
        if (TableLowering.isPermanent(table)) {
            TableJoinLowering lookup = new TableJoinLowering(lowering, left(feed, 1), table, on);
            TableAccess access = lookup.access();
            join = planned.add(lookup.bounding()) ? lookup.plan(alone.get(index), input.kind()) : null;
            cost = new JoinStep.Cost(access.isPrimary() ? 1 : 2, access.isPrimary() ? 1 : 1 + ReadCost.FETCH,
                    access.isLookup()
                            ? List.of()
                            : lookup.bounding().stream()
                                    .map(each -> graph.conditions().indexOf(conditions.get(on.indexOf(each))))
                                    .toList());
        } else {
            JoinLowering.Choice lookup = joins.lookup(left(feed, 1), input.rel(), alone.get(index), input.kind(), on);
            join = lookup == null ? null : lookup.node();
            cost = new JoinStep.Cost(0, lookup == null ? 0 : COST_UNIT * lookup.cost(), List.of());
        }
        if (join == null) {
            return null;
        }
        shown.add(join);
        return new JoinStep(source, feed, join.operator(), cost);
    }

    private PlanNode left(JoinStep.Feed feed, double rows) {
        return new PlanNode("JoinedRows", "", List.of(), type, rows,
                isOrdered() || sortedInput >= 0 ? RowOrdering.REQUESTED : RowOrdering.NONE, feed);
    }

    /** Returns conditions for a join that has the joined row on its left, and an input on its right. */
    private List<RexNode> asRight(JoinGraph.Input input, List<RexNode> conditions) {
        return conditions.stream().map(each -> JoinLowering.shift(each,
                field -> input.has(field) ? type.getFieldCount() + field - input.offset() : field)).toList();
    }

    private String name(JoinGraph.Input input) {
        LeafQuery table = LeafQuery.ofUserTable(input.rel());
        LeafQuery query = table != null ? table : lowering.leaves().queryOf(input.rel());
        return switch (query == null ? null : query.leaf()) {
            case LeafQuery.UserTableLeaf leaf -> leaf.relation().table().name();
            case LeafQuery.TableLeaf leaf -> leaf.table().tableName();
            case null, default -> "subquery";
        };
    }
}
