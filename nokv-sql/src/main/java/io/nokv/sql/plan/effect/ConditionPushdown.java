package io.nokv.sql.plan.effect;

import io.nokv.sql.plan.rel.Effects;
import io.nokv.sql.error.SqlState;
import java.util.List;
import java.util.function.IntFunction;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.SetOp;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.logical.LogicalSort;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/** The move of a condition below the nodes that cannot change its value, so that it applies before their calls. */
public final class ConditionPushdown {
    /** Each move below a projection can multiply the size of a condition. */
    private static final int MAX_NODES = 100_000;

    private ConditionPushdown() {}

    /** Returns the rows of a node that pass a condition, which applies to its inputs. Returns null if it cannot move there. */
    public static @Nullable RelNode below(RelNode rel, RexNode condition) {
        if (!isPure(condition)) {
            return null;
        }
        RexBuilder rex = rel.getCluster().getRexBuilder();
        ImmutableBitSet read = RelOptUtil.InputFinder.bits(condition);
        List<RelNode> inputs = switch (rel) {
            case LogicalProject project when !project.containsOver()
                    && read.asList().stream().map(project.getProjects()::get).allMatch(ConditionPushdown::isPure) ->
                List.of(filtered(project.getInput(), substitute(condition, project.getProjects()::get)));
            case LogicalAggregate groups when groups.getGroupType() == Aggregate.Group.SIMPLE
                    && groups.getGroupCount() > 0 && read.length() <= groups.getGroupCount() ->
                List.of(filtered(groups.getInput(),
                        substitute(condition,
                                key -> rex.makeInputRef(groups.getInput(), groups.getGroupSet().nth(key)))));
            case LogicalSort sort when sort.offset == null && sort.fetch == null ->
                List.of(filtered(sort.getInput(), condition));
            case LogicalFilter filter -> {
                RelNode moved = below(filter.getInput(), condition);
                // Two pure filters would exchange their places for ever.
                yield moved != null
                        ? List.of(moved)
                        : isPure(filter.getCondition()) ? null : List.of(filter(filter.getInput(), List.of(condition)));
            }
            case SetOp _ -> rel.getInputs().stream().map(input -> shifted(input, condition, 0)).toList();
            case LogicalJoin join -> {
                int width = join.getLeft().getRowType().getFieldCount();
                if (read.length() <= width && !join.getJoinType().generatesNullsOnLeft()) {
                    yield List.of(shifted(join.getLeft(), condition, 0), join.getRight());
                }
                yield read.nextSetBit(0) >= width && !join.getJoinType().generatesNullsOnRight()
                        ? List.of(join.getLeft(), shifted(join.getRight(), condition, width))
                        : null;
            }
            default -> null;
        };
        return inputs == null ? null : rel.copy(rel.getTraitSet(), inputs);
    }

    private static RelNode shifted(RelNode input, RexNode condition, int offset) {
        return filtered(input, substitute(condition, field -> RexInputRef.of(field - offset, input.getRowType())));
    }

    private static RelNode filtered(RelNode input, RexNode condition) {
        RelNode moved = below(input, condition);
        return moved != null ? moved : filter(input, List.of(condition));
    }

    static RelNode filter(RelNode input, List<RexNode> conditions) {
        RexBuilder rex = input.getCluster().getRexBuilder();
        return conditions.isEmpty()
                ? input
                : LogicalFilter.create(input, RexUtil.flatten(rex,
                        RexUtil.removeNullabilityCast(rex.getTypeFactory(),
                                RexUtil.composeConjunction(rex, conditions))));
    }

    static boolean isPure(RexNode expression) {
        return RexUtil.isDeterministic(expression) && !Effects.in(expression);
    }

    /** Returns an expression with each field replaced. */
    static RexNode substitute(RexNode expression, IntFunction<RexNode> fields) {
        return bounded(expression.accept(new RexShuttle() {
            @Override
            public RexNode visitInputRef(RexInputRef field) {
                return fields.apply(field.getIndex());
            }

            @Override
            public RexNode visitCall(RexCall call) {
                return bounded(super.visitCall(call));
            }
        }));
    }

    static RexNode bounded(RexNode expression) {
        if (expression.nodeCount() > MAX_NODES || expression.nodeCount() < 0) {
            throw SqlState.STATEMENT_TOO_COMPLEX.failure("an expression around a function with an effect exceeds "
                    + MAX_NODES + " terms; simplify the statement");
        }
        return expression;
    }
}
