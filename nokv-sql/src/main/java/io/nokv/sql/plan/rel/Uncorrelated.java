package io.nokv.sql.plan.rel;

import io.nokv.sql.expr.OuterValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelHomogeneousShuttle;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.logical.LogicalSort;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexDynamicParam;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.rex.RexVisitorImpl;

/**
 * A correlated subquery as rows that do not depend on the outer row, and conditions that pick those which do: the rows of
 * the subquery for an outer row are those that satisfy them.
 *
 * @param rel names no value of the outer row; the subquery's fields are its first
 * @param conditions over the fields of {@code rel} and the outer values
 */
public record Uncorrelated(RelNode rel, List<RexNode> conditions) {
    /**
     * Null where a condition cannot be taken out: only what commutes with a filter may stand above it, so no aggregate, no
     * window, no LIMIT, no outer join on the side that it fills up, and of an inner join one side only, for taken out on
     * both they would leave a product.
     *
     * @param slot of the outer row
     */
    public static Uncorrelated of(RelNode rel, int slot, RexBuilder rex) {
        if (!names(rel, slot)) {
            return new Uncorrelated(rel, List.of());
        }
        return switch (rel) {
            case LogicalFilter filter -> filter(filter, of(filter.getInput(), slot, rex), slot, rex);
            case LogicalProject project -> project(project, of(project.getInput(), slot, rex), slot);
            case LogicalJoin join -> join(join, slot, rex);
            case LogicalSort sort when sort.fetch == null && sort.offset == null -> {
                Uncorrelated input = of(sort.getInput(), slot, rex);
                yield input == null
                        ? null
                        : new Uncorrelated(LogicalSort.create(input.rel, sort.getCollation(), null, null),
                                input.conditions);
            }
            default -> null;
        };
    }

    private static Uncorrelated filter(LogicalFilter filter, Uncorrelated input, int slot, RexBuilder rex) {
        if (input == null) {
            return null;
        }
        List<RexNode> conditions = new ArrayList<>(input.conditions);
        List<RexNode> own = new ArrayList<>();
        for (RexNode term : RelOptUtil.conjunctions(filter.getCondition())) {
            (names(term, slot) ? conditions : own).add(term);
        }
        return new Uncorrelated(own.isEmpty()
                ? input.rel
                : LogicalFilter.create(input.rel, RexUtil.composeConjunction(rex, own)), conditions);
    }

    private static Uncorrelated project(LogicalProject project, Uncorrelated input, int slot) {
        if (input == null || RexOver.containsOver(project.getProjects(), null)
                || project.getProjects().stream().anyMatch(each -> names(each, slot))) {
            return null;
        }
        return input.showing(project.getProjects());
    }

    /** With these fields, and behind them what the conditions look at. */
    private Uncorrelated showing(List<? extends RexNode> fields) {
        List<RexNode> shown = new ArrayList<>(fields);
        List<RexNode> moved = new ArrayList<>();
        for (RexNode condition : conditions) {
            moved.add(condition.accept(new RexShuttle() {
                @Override
                public RexNode visitInputRef(RexInputRef ref) {
                    // One field serves all uses of a column, so that an equality in each branch of an OR stays recognizable.
                    if (shown.lastIndexOf(ref) < fields.size()) {
                        shown.add(ref);
                    }
                    return new RexInputRef(shown.lastIndexOf(ref), ref.getType());
                }
            }));
        }
        return new Uncorrelated(LogicalProject.create(rel, List.of(), shown, (List<String>) null, Set.of()), moved);
    }

    /** Correlated on the left only: a filter of the left side commutes with every join that keeps to its rows. */
    private static Uncorrelated join(LogicalJoin join, int slot, RexBuilder rex) {
        boolean keeps = join.getJoinType() == JoinRelType.INNER || join.getJoinType() == JoinRelType.LEFT
                || join.getJoinType() == JoinRelType.SEMI || join.getJoinType() == JoinRelType.ANTI;
        if (!keeps || names(join.getRight(), slot) || names(join.getCondition(), slot)) {
            return null;
        }
        Uncorrelated left = of(join.getLeft(), slot, rex);
        if (left == null) {
            return null;
        }
        int width = join.getLeft().getRowType().getFieldCount();
        int more = left.rel.getRowType().getFieldCount() - width;
        RexNode condition = join.getCondition().accept(new RexShuttle() {
            @Override
            public RexNode visitInputRef(RexInputRef ref) {
                return ref.getIndex() < width ? ref : new RexInputRef(ref.getIndex() + more, ref.getType());
            }
        });
        LogicalJoin moved = LogicalJoin.create(left.rel, join.getRight(), List.of(), condition, Set.of(),
                join.getJoinType());
        List<RexNode> fields = new ArrayList<>();
        for (int i = 0; i < join.getRowType().getFieldCount(); i++) {
            fields.add(rex.makeInputRef(moved, i < width ? i : i + more));
        }
        return new Uncorrelated(moved, left.conditions).showing(fields);
    }

    static boolean names(RelNode rel, int slot) {
        boolean[] found = new boolean[1];
        rel.accept(new RelHomogeneousShuttle() {
            @Override
            public RelNode visit(RelNode other) {
                other.accept(new RexShuttle() {
                    @Override
                    public RexNode visitDynamicParam(RexDynamicParam parameter) {
                        found[0] |= parameter instanceof OuterValue outer && outer.slot() == slot;
                        return parameter;
                    }
                });
                return super.visit(other);
            }
        });
        return found[0];
    }

    public static boolean names(RexNode node, int slot) {
        boolean[] found = new boolean[1];
        node.accept(new RexVisitorImpl<Void>(true) {
            @Override
            public Void visitDynamicParam(RexDynamicParam parameter) {
                found[0] |= parameter instanceof OuterValue outer && outer.slot() == slot;
                return null;
            }
        });
        return found[0];
    }
}
