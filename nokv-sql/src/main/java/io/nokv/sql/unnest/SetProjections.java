package io.nokv.sql.unnest;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.rel.RelCollation;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rel.logical.LogicalCorrelate;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.logical.LogicalSort;
import org.apache.calcite.rel.logical.LogicalTableFunctionScan;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a projection that has set-returning functions with a lateral join. A projection below the join computes the sets
 * and everything that does not depend on their elements, so that windows and subqueries see the rows before they multiply.
 */
public final class SetProjections {
    /** The FETCH of a DISTINCT ON with ORDER BY, in two steps. As in PostgreSQL, sets expand between them, unless a sort key has one. */
    public record SplitFetch(RexNode distinct, @Nullable RexNode count) {}

    private final RexBuilder rex;
    /** The expressions below the join. The sets come first. */
    private final List<RexNode> computed = new ArrayList<>();
    private final List<RexNode> sets = new ArrayList<>();

    private SetProjections(RexBuilder rex) {
        this.rex = rex;
    }

    /** Rewrites the nodes of one converted SELECT. It must run before any rule can drop or move an expression. */
    public static RelNode expand(RelNode rel, Map<RexNode, SplitFetch> splits) {
        if (!(rel instanceof LogicalProject || rel instanceof LogicalSort || rel instanceof LogicalAggregate
                || rel instanceof LogicalFilter)) {
            return rel;
        }
        SplitFetch split = rel instanceof LogicalSort sort && sort.fetch != null ? splits.get(sort.fetch) : null;
        if (split != null && rel instanceof LogicalSort sort
                && sort.getInput() instanceof LogicalProject project
                && project.getProjects().stream().anyMatch(SetProjections::hasSet)
                && sort.getCollation().getKeys().stream().noneMatch(key -> hasSet(project.getProjects().get(key)))) {
            RelNode chosen = new SetProjections(rel.getCluster().getRexBuilder()).chooseFirst(project,
                    sort.getCollation(), split.distinct);
            return LogicalSort.create(expand(chosen, Map.of()), sort.getCollation(), sort.offset, split.count);
        }
        RelNode input = expand(rel.getInput(0), splits);
        RelNode copy = input.equals(rel.getInput(0)) ? rel : rel.copy(rel.getTraitSet(), List.of(input));
        return copy instanceof LogicalProject project && project.getProjects().stream().anyMatch(SetProjections::hasSet)
                ? new SetProjections(rel.getCluster().getRexBuilder()).join(project)
                : copy;
    }

    private static boolean hasSet(RexNode node) {
        return node instanceof RexCall call && !(call instanceof RexOver)
                && (call.getOperator() instanceof SetElement
                        || call.getOperands().stream().anyMatch(SetProjections::hasSet));
    }

    /** Moves the sets of a projection above the sort that chooses its rows. */
    private RelNode chooseFirst(LogicalProject project, RelCollation order, RexNode distinct) {
        List<RexNode> items = new ArrayList<>();
        // Each item keeps its position, so that the sort's keys stay valid.
        computed.addAll(project.getProjects());
        for (RexNode item : project.getProjects()) {
            int position = items.size();
            if (isAbove(item) && !order.getKeys().contains(position)) {
                computed.set(position, rex.makeLiteral(false));
                items.add(withComputedOperands(item));
            } else {
                items.add(rex.makeInputRef(item.getType(), position));
            }
        }
        RelNode rows = LogicalProject.create(project.getInput(), List.of(), List.copyOf(computed), (List<String>) null,
                project.getVariablesSet());
        return LogicalProject.create(LogicalSort.create(rows, order, null, distinct), List.of(), items,
                project.getRowType(), Set.of());
    }

    private RexNode withComputedOperands(RexNode node) {
        if (node instanceof RexLiteral) {
            return node;
        } else if (node instanceof RexCall call && !(call instanceof RexOver || call instanceof RexSubQuery)) {
            return call.clone(call.getType(), call.getOperands().stream().map(this::withComputedOperands).toList());
        }
        computed.add(node);
        return rex.makeInputRef(node.getType(), computed.size() - 1);
    }

    private RelNode join(LogicalProject project) {
        project.getProjects().forEach(this::collectSets);
        computed.addAll(sets);
        project.getProjects().forEach(this::collectScalars);
        RelNode left = expand(LogicalProject.create(project.getInput(), List.of(), List.copyOf(computed),
                (List<String>) null, project.getVariablesSet()), Map.of());

        RelOptCluster cluster = project.getCluster();
        CorrelationId id = cluster.createCorrel();
        RexNode row = rex.makeCorrel(left.getRowType(), id);
        List<RexNode> arguments = IntStream.range(0, sets.size()).mapToObj(i -> rex.makeFieldAccess(row, i)).toList();
        RexNode call = rex.makeCall(rex.getTypeFactory().createSqlType(SqlTypeName.CURSOR), Unnest.PLAIN, arguments);
        RelDataType elements = Unnest.PLAIN.rowType(rex.getTypeFactory(), RexUtil.types(arguments));
        RelNode joined = LogicalCorrelate.create(left,
                LogicalTableFunctionScan.create(cluster, List.of(), call, null, elements, null), List.of(), id,
                ImmutableBitSet.range(sets.size()), JoinRelType.INNER);
        return LogicalProject.create(joined, List.of(),
                project.getProjects().stream().map(each -> above(each, joined)).toList(), project.getRowType(),
                Set.of());
    }

    private void collectSets(RexNode node) {
        if (node instanceof RexCall call && hasSet(call)) {
            if (!(call.getOperator() instanceof SetElement)) {
                call.getOperands().forEach(this::collectSets);
            } else if (!sets.contains(call.getOperands().getFirst())) {
                sets.add(call.getOperands().getFirst());
            }
        }
    }

    /** Returns whether an expression is computed for each row of the join: it has a set, or a volatile call outside a window or a subquery. */
    private static boolean isAbove(RexNode node) {
        return hasSet(node)
                || (node instanceof RexCall call && !(call instanceof RexOver || call instanceof RexSubQuery)
                        && (!call.getOperator().isDeterministic()
                                || call.getOperands().stream().anyMatch(SetProjections::isAbove)));
    }

    private void collectScalars(RexNode node) {
        if (!isAbove(node)) {
            if (!(node instanceof RexLiteral) && !computed.contains(node)) {
                computed.add(node);
            }
        } else if (!(((RexCall) node).getOperator() instanceof SetElement)) {
            ((RexCall) node).getOperands().forEach(this::collectScalars);
        }
    }

    private RexNode above(RexNode node, RelNode joined) {
        if (!isAbove(node)) {
            return node instanceof RexLiteral ? node : rex.makeInputRef(joined, computed.indexOf(node));
        }
        RexCall call = (RexCall) node;
        return call.getOperator() instanceof SetElement
                ? rex.makeInputRef(joined, computed.size() + sets.indexOf(call.getOperands().getFirst()))
                : call.clone(call.getType(), call.getOperands().stream().map(each -> above(each, joined)).toList());
    }
}
