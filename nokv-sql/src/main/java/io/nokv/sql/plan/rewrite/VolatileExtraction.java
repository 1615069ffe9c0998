package io.nokv.sql.plan.rewrite;

import io.nokv.sql.plan.rel.Effects;
import io.nokv.sql.expr.OuterValue;
import io.nokv.sql.plan.effect.ConditionPushdown;
import io.nokv.sql.plan.rel.Lateral;
import io.nokv.sql.plan.rel.SubPlan;
import io.nokv.sql.plan.rel.VolatileColumns;
import io.nokv.sql.plan.rel.Volatility;
import io.nokv.sql.typing.Computed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelHomogeneousShuttle;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.TableFunctionScan;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.logical.LogicalSort;
import org.apache.calcite.rel.logical.LogicalValues;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.util.ImmutableBitSet;

/** The pass that moves the volatile expressions of a query into {@link VolatileColumns}, before any rule runs. */
public final class VolatileExtraction extends RelHomogeneousShuttle {
    private final SubPlan.Planner planner;
    private final RexBuilder rex;

    public VolatileExtraction(SubPlan.Planner planner, RexBuilder rex) {
        this.planner = planner;
        this.rex = rex;
    }

    private static boolean isVolatile(RexNode node) {
        return node instanceof RexCall && !RexUtil.isDeterministic(node);
    }

    private static boolean isVolatile(List<RexNode> nodes) {
        return nodes.stream().anyMatch(VolatileExtraction::isVolatile);
    }

    @Override
    public RelNode visit(RelNode rel) {
        RelNode arranged = switch (rel) {
            case LogicalSort sort when sort.getInput() instanceof LogicalProject project
                    && isVolatile(project.getProjects()) ->
                afterSort(sort, aboveWindows(project));
            case LogicalProject project when isVolatile(project.getProjects()) -> aboveWindows(project);
            case LogicalFilter filter when Effects.hasPostgresPlacement(filter.getInput()) -> beforeCalls(filter);
            default -> rel;
        };
        return switch (super.visit(arranged)) {
            case LogicalProject project when isVolatile(project.getProjects()) -> project(project);
            case LogicalFilter filter when isVolatile(filter.getCondition()) ->
                filter(filter.getInput(), filter.getCondition());
            case LogicalJoin join when isVolatile(join.getCondition()) -> join(join);
            case TableFunctionScan scan when isVolatile(scan.getCall()) -> function(scan);
            case RelNode other -> other;
        };
    }

    /** As in PostgreSQL, a condition on a subquery's other columns applies before its calls, unless the condition has a subquery itself. */
    private RelNode beforeCalls(LogicalFilter filter) {
        RelNode input = filter.getInput();
        List<RexNode> rest = new ArrayList<>();
        for (RexNode term : RelOptUtil.conjunctions(filter.getCondition())) {
            RelNode narrowed = hasSubquery(term) ? null : ConditionPushdown.below(input, term);
            if (narrowed == null) {
                rest.add(term);
            } else {
                input = narrowed;
            }
        }
        return LogicalFilter.create(input, RexUtil.composeConjunction(rex, rest));
    }

    private static boolean hasSubquery(RexNode node) {
        return node instanceof RexCall call && (call.getOperator() instanceof SubPlan
                || call.getOperands().stream().anyMatch(VolatileExtraction::hasSubquery));
    }

    /** Expressions that become the fields after those of an input. */
    private static final class Appended {
        final RelNode input;
        final List<RexNode> expressions = new ArrayList<>();

        Appended(RelNode input) {
            this.input = input;
        }

        RexNode field(RexNode expression) {
            if (!expressions.contains(expression)) {
                expressions.add(expression);
            }
            return new RexInputRef(input.getRowType().getFieldCount() + expressions.indexOf(expression),
                    expression.getType());
        }

        /** Returns the input's fields and the expressions, computed from {@code rows}, which start with the same fields. */
        RelNode over(RelNode rows) {
            List<RexNode> all = new ArrayList<>(
                    input.getCluster().getRexBuilder().identityProjects(input.getRowType()));
            all.addAll(expressions);
            return LogicalProject.create(rows, List.of(), all, (List<String>) null, Set.of());
        }
    }

    private static LogicalProject like(RelNode original, RelNode input, List<? extends RexNode> expressions) {
        return LogicalProject.create(input, List.of(), expressions, original.getRowType(), Set.of());
    }

    /** Moves the window calls into a projection below, and their volatile arguments and keys into one below that. */
    private static LogicalProject aboveWindows(LogicalProject project) {
        if (!project.containsOver()) {
            return project;
        }
        Appended arguments = new Appended(project.getInput());
        Appended windows = new Appended(project.getInput());
        RexShuttle inWindow = new RexShuttle() {
            @Override
            public RexNode visitCall(RexCall call) {
                return isVolatile(call) ? arguments.field(call) : call;
            }
        };
        List<RexNode> rest = new RexShuttle() {
            @Override
            public RexNode visitOver(RexOver over) {
                return windows.field(over.accept(inWindow));
            }
        }.apply(project.getProjects());
        return like(project, windows.over(arguments.over(project.getInput())), rest);
    }

    /** As in PostgreSQL, a volatile column that is no sort key is evaluated after the sort, and so not for the rows beyond a LIMIT. */
    private RelNode afterSort(LogicalSort sort, LogicalProject project) {
        List<Integer> keys = sort.getCollation().getKeys();
        List<Object> inKeys = keys.stream().flatMap(key -> Volatility.sources(project.getProjects().get(key)).stream())
                .toList();
        Appended fields = new Appended(project);
        RexShuttle carried = new RexShuttle() {
            @Override
            public RexNode visitInputRef(RexInputRef ref) {
                return fields.field(ref);
            }
        };
        List<RexNode> below = new ArrayList<>();
        List<RexNode> above = new ArrayList<>();
        boolean moved = false;
        for (RexNode expression : project.getProjects()) {
            boolean later = !keys.isEmpty() && !keys.contains(below.size()) && isVolatile(expression)
                    && Collections.disjoint(inKeys, Volatility.sources(expression));
            above.add(later ? expression.accept(carried) : new RexInputRef(below.size(), expression.getType()));
            below.add(later ? rex.makeLiteral(true) : expression);
            moved |= later;
        }
        if (!moved) {
            return sort.copy(sort.getTraitSet(), List.of(project));
        }
        below.addAll(fields.expressions);
        RelNode input = LogicalProject.create(project.getInput(), List.of(), below, (List<String>) null, Set.of());
        return like(sort, sort.copy(sort.getTraitSet(), List.of(input)), above);
    }

    private static RelNode project(LogicalProject project) {
        Appended columns = new Appended(project.getInput());
        // current_setting() keeps its place among the calls of set_config().
        List<RexNode> fields = project.getProjects().stream()
                .map(each -> isVolatile(each) || readsSession(each) ? columns.field(each) : each).toList();
        return like(project, new VolatileColumns(project.getInput(), columns.expressions), fields);
    }

    private static boolean readsSession(RexNode node) {
        return node instanceof RexCall call
                && ((call.getOperator() instanceof Computed computed && computed.readsCatalog())
                        || call.getOperands().stream().anyMatch(VolatileExtraction::readsSession));
    }

    /** Returns the conjunction of either the volatile terms of a condition or the others. */
    private RexNode terms(RexNode condition, boolean volatileOnes) {
        return RexUtil.composeConjunction(rex,
                RelOptUtil.conjunctions(condition).stream().filter(term -> isVolatile(term) == volatileOnes).toList());
    }

    private RelNode filter(RelNode input, RexNode condition) {
        RexNode fixed = terms(condition, false);
        RelNode rows = new VolatileColumns(fixed.isAlwaysTrue() ? input : LogicalFilter.create(input, fixed),
                List.of(terms(condition, true)));
        return like(input, LogicalFilter.create(rows, rex.makeInputRef(rows, input.getRowType().getFieldCount())),
                rex.identityProjects(input.getRowType()));
    }

    private RelNode join(LogicalJoin join) {
        RexNode fixed = terms(join.getCondition(), false);
        RexNode varying = terms(join.getCondition(), true);
        if (join.getJoinType() == JoinRelType.INNER) {
            return filter(withCondition(join, fixed), varying);
        }
        // An outer join must evaluate it itself. No rule moves a condition that names both sides.
        RelDataType right = join.getRight().getRowType().getFieldList().getFirst().getType();
        return withCondition(join,
                RexUtil.composeConjunction(rex, List.of(fixed, rex.makeCall(VolatileColumns.NEW_ROW, varying,
                        rex.makeInputRef(join.getLeft(), 0),
                        new RexInputRef(join.getLeft().getRowType().getFieldCount(), right)))));
    }

    private static RelNode withCondition(LogicalJoin join, RexNode condition) {
        return join.copy(join.getTraitSet(), condition, join.getLeft(), join.getRight(), join.getJoinType(), false);
    }

    /** A scan may evaluate its arguments several times, so it receives the volatile ones from the left side of a lateral join. */
    private RelNode function(TableFunctionScan scan) {
        RexCall call = (RexCall) scan.getCall();
        int slot = planner.newSlot();
        Appended columns = new Appended(LogicalValues.createOneRow(scan.getCluster()));
        List<RexNode> arguments = call.getOperands().stream().map(each -> isVolatile(each)
                ? OuterValue.of(each.getType(), slot, ((RexInputRef) columns.field(each)).getIndex(), "volatile")
                : each).toList();
        RelNode left = new VolatileColumns(columns.input, columns.expressions);
        int width = left.getRowType().getFieldCount();
        RelNode both = new Lateral(left, scan.copy(scan.getTraitSet(), List.of(), call.clone(call.getType(), arguments),
                scan.getElementType(), scan.getRowType(), scan.getColumnMappings()), slot, ImmutableBitSet.range(width),
                JoinRelType.INNER);
        return like(scan, both, rex.identityProjects(both.getRowType()).stream().skip(width).toList());
    }
}
