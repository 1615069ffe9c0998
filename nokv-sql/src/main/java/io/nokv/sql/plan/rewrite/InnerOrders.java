package io.nokv.sql.plan.rewrite;

import io.nokv.sql.plan.rel.AggregateCalls;
import io.nokv.sql.plan.rel.Lateral;
import io.nokv.sql.plan.rel.SortedChoice;
import io.nokv.sql.plan.rel.WithScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.calcite.rel.RelCollations;
import org.apache.calcite.rel.RelFieldCollation;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.SetOp;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.logical.LogicalSort;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.validate.SqlValidatorUtil;
import org.jspecify.annotations.Nullable;

/**
 * The pass that places the ORDER BY of each view, WITH query and subquery. A sort whose order no consumer can observe is removed. Any other sort moves
 * above the filters and joins that consume it, which keeps their access paths, and merges with a following sort or limit.
 */
final class InnerOrders {
    private InnerOrders() {}

    /**
     * Rows that still have to be sorted.
     *
     * @param rel has the fields of the original node, followed by any further fields that the keys need
     */
    private record Unsorted(RelNode rel, List<RelFieldCollation> keys) {
        /** Returns the sorted rows with the fields of the original node. */
        RelNode sorted(RelNode original, @Nullable RexNode offset, @Nullable RexNode fetch) {
            if (keys.isEmpty()) {
                return rel;
            }
            RelNode sort = LogicalSort.create(rel, RelCollations.of(keys), offset, fetch);
            return width(rel) == width(original)
                    ? sort
                    : LogicalProject.create(sort, List.of(), fields(sort, 0, width(original)), original.getRowType(),
                            Set.of());
        }
    }

    /** @param observed whether the consumer of {@code rel} can observe the order of its rows */
    static RelNode place(RelNode rel, boolean observed) {
        return switch (rel) {
            case LogicalSort sort when isPure(sort) && !observed -> place(sort.getInput(), false);
            case LogicalSort sort when sort.fetch instanceof SortedChoice -> withInputs(sort, true);
            case LogicalSort sort when sort.getCollation().getKeys().isEmpty() -> limit(sort);
            case LogicalSort sort -> thenSorted(sort).sorted(sort, sort.offset, sort.fetch);
            case LogicalFilter _,LogicalJoin _ ->
                observed ? unsorted(rel).sorted(rel, null, null) : withInputs(rel, false);
            case LogicalProject project -> withInputs(project, observed || project.containsOver());
            case LogicalAggregate aggregate -> withInputs(aggregate, (observed && aggregate.getGroupCount() > 0)
                    || !aggregate.getAggCallList().stream().allMatch(AggregateCalls::isMergeable));
            case SetOp _,Lateral _,WithScope _ -> withInputs(rel, observed);
            default -> withInputs(rel, true);
        };
    }

    private static boolean isPure(LogicalSort sort) {
        return sort.offset == null && sort.fetch == null;
    }

    private static RelNode withInputs(RelNode rel, boolean observed) {
        return copy(rel, rel.getInputs().stream().map(input -> place(input, observed)).toList());
    }

    private static RelNode copy(RelNode rel, List<RelNode> inputs) {
        return inputs.equals(rel.getInputs()) ? rel : rel.copy(rel.getTraitSet(), inputs);
    }

    private static RelNode limit(LogicalSort limit) {
        RelNode input = place(limit.getInput(), true);
        RelNode merged = intoSort(input, limit);
        return merged != null ? merged : copy(limit, List.of(input));
    }

    /** Returns the rows with the limit in their sort, or null if more than projections lie between the two. */
    private static @Nullable RelNode intoSort(RelNode rel, LogicalSort limit) {
        if (rel instanceof LogicalSort sort && isPure(sort)) {
            return LogicalSort.create(sort.getInput(), sort.getCollation(), limit.offset, limit.fetch);
        }
        RelNode input = rel instanceof LogicalProject project && !project.containsOver()
                ? intoSort(project.getInput(), limit)
                : null;
        return input == null ? null : copy(rel, List.of(input));
    }

    /** Takes the sort out of a node whose order is observed. */
    private static Unsorted unsorted(RelNode rel) {
        return switch (rel) {
            case LogicalSort sort when isPure(sort) -> thenSorted(sort);
            case LogicalProject project when !project.containsOver() -> project(project, unsorted(project.getInput()));
            case LogicalFilter filter -> {
                Unsorted input = unsorted(filter.getInput());
                yield new Unsorted(copy(filter, List.of(input.rel)), input.keys);
            }
            case LogicalJoin join -> join(join);
            default -> new Unsorted(place(rel, true), List.of());
        };
    }

    /** Sorting is stable, so the order of the input decides the ties. */
    private static Unsorted thenSorted(LogicalSort sort) {
        Unsorted input = unsorted(sort.getInput());
        List<RelFieldCollation> keys = new ArrayList<>(sort.getCollation().getFieldCollations());
        for (RelFieldCollation key : input.keys) {
            if (keys.stream().noneMatch(earlier -> earlier.getFieldIndex() == key.getFieldIndex())) {
                keys.add(key);
            }
        }
        return new Unsorted(input.rel, keys);
    }

    private static Unsorted project(LogicalProject project, Unsorted input) {
        return input.keys.isEmpty()
                ? new Unsorted(copy(project, List.of(input.rel)), List.of())
                : withKeys(input, project.getProjects(), project);
    }

    /** Returns a projection to {@code expressions}, followed by the keys that are not among them. */
    private static Unsorted withKeys(Unsorted input, List<RexNode> expressions, RelNode original) {
        List<RexNode> all = new ArrayList<>(expressions);
        List<String> names = new ArrayList<>(original.getRowType().getFieldNames());
        List<RelFieldCollation> keys = new ArrayList<>();
        for (RelFieldCollation key : input.keys) {
            RexNode field = RexInputRef.of(key.getFieldIndex(), input.rel.getRowType());
            if (!all.contains(field)) {
                all.add(field);
                names.add(input.rel.getRowType().getFieldNames().get(key.getFieldIndex()));
            }
            keys.add(key.withFieldIndex(all.indexOf(field)));
        }
        return new Unsorted(
                LogicalProject.create(input.rel, List.of(), all, SqlValidatorUtil.uniquify(names, true), Set.of()),
                keys);
    }

    /** A join has the order of its first sorted side, unless it fills that side with NULLs. */
    private static Unsorted join(LogicalJoin join) {
        JoinRelType type = join.getJoinType();
        Unsorted left = side(join.getLeft(), !type.generatesNullsOnLeft());
        Unsorted right = side(join.getRight(),
                left.keys.isEmpty() && type.projectsRight() && !type.generatesNullsOnRight());
        if (left.keys.isEmpty() && right.keys.isEmpty()) {
            return new Unsorted(copy(join, List.of(left.rel, right.rel)), List.of());
        }
        int leftWidth = width(join.getLeft());
        RelNode wide = LogicalJoin.create(left.rel, right.rel, List.of(),
                RexUtil.shift(join.getCondition(), leftWidth, width(left.rel) - leftWidth), Set.of(), type);
        List<RexNode> original = new ArrayList<>(fields(wide, 0, leftWidth));
        original.addAll(fields(wide, width(left.rel), width(join) - leftWidth));
        return withKeys(new Unsorted(wide, left.keys.isEmpty()
                ? right.keys.stream().map(key -> key.shift(width(left.rel))).toList()
                : left.keys), original, join);
    }

    private static Unsorted side(RelNode rel, boolean observed) {
        return observed ? unsorted(rel) : new Unsorted(place(rel, false), List.of());
    }

    private static List<RexNode> fields(RelNode rel, int first, int count) {
        return IntStream.range(first, first + count).<RexNode>mapToObj(i -> RexInputRef.of(i, rel.getRowType()))
                .toList();
    }

    private static int width(RelNode rel) {
        return rel.getRowType().getFieldCount();
    }
}
