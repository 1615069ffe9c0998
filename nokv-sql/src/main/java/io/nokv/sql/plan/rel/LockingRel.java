package io.nokv.sql.plan.rel;

import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.lock.LockRows.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.linq4j.tree.TableExpressionFactory;
import org.apache.calcite.plan.RelTraitSet;
import org.apache.calcite.prepare.RelOptTableImpl;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.RelWriter;
import org.apache.calcite.rel.SingleRel;
import org.apache.calcite.rel.core.TableScan;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.logical.LogicalSort;
import org.apache.calcite.rel.logical.LogicalTableScan;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexUtil;
import org.jspecify.annotations.Nullable;

/** The node that locks rows, between ORDER BY and LIMIT. Its input also carries the mount and the inode, or the key, of each locked table. No rule moves past it. */
public final class LockingRel extends SingleRel {
    private final List<Target> targets;
    private final @Nullable RexNode offset;
    private final @Nullable RexNode fetch;

    private LockingRel(RelNode input, List<Target> targets, @Nullable RexNode offset, @Nullable RexNode fetch) {
        super(input.getCluster(), input.getCluster().traitSet(), input);
        this.targets = targets;
        this.offset = offset;
        this.fetch = fetch;
    }

    /** A node whose original fields are followed by further ones, and the fields that the locks need. */
    private record Widened(RelNode rel, List<Target> targets) {}

    /** Replaces the sort of a query with locking clauses. The tree must have no correlation variables of its own any more. */
    public static RelNode of(LogicalSort sort, LockingFetch locking) {
        Widened input = widen(sort.getInput(), locking);
        boolean unordered = sort.getCollation().getFieldCollations().isEmpty();
        if (input.targets.isEmpty()) {
            return unordered && sort.offset == null && locking.rows == null
                    ? sort.getInput()
                    : LogicalSort.create(sort.getInput(), sort.getCollation(), sort.offset, locking.rows);
        }
        RelNode sorted = unordered ? input.rel : LogicalSort.create(input.rel, sort.getCollation(), null, null);
        RelNode locked = new LockingRel(sorted, input.targets, sort.offset, locking.rows);
        return LogicalProject.create(locked, List.of(), fields(locked, IntStream.range(0, width(sort))),
                sort.getRowType(), Set.of());
    }

    private static Widened widen(RelNode rel, LockingFetch locking) {
        if (rel instanceof TableScan scan) {
            TableDefinition.Relation relation = scan.getTable().unwrap(TableDefinition.Relation.class);
            int inode = scan.getRowType().getFieldNames().indexOf("inode");
            int key = width(scan) - (relation != null && relation.form() == TableDefinition.Form.NUMBERED ? 1 : 0);
            List<Target> own = locking.tables.stream()
                    .filter(table -> scan.getHints().stream().anyMatch(hint -> hint.hintName.equals(table.id())))
                    .map(table -> relation == null
                            ? new Target(null, 0, inode, table.mode(), table.policy(), null)
                            : new Target(relation.table().stored(), key, key, table.mode(),
                                    table.policy(),
                                    table.blocksChildren() && !relation.table().references().guarded().isEmpty()
                                            ? relation.table()
                                            : null))
                    .toList();
            return new Widened(
                    own.isEmpty() ? scan : relation == null ? scan.withHints(List.of()) : withKeys(scan, relation),
                    own);
        }
        List<Widened> inputs = rel.getInputs().stream().map(input -> widen(input, locking)).toList();
        if (inputs.stream().allMatch(input -> input.targets.isEmpty())) {
            return new Widened(rel, List.of());
        }
        Widened first = inputs.getFirst();
        return switch (rel) {
            case LogicalProject project when RexOver.containsOver(project.getProjects(), null) ->
                throw LockedTables.notAllowed(locking.words, "window functions");
            case LogicalProject project -> project(first, project.getProjects(), project.getRowType().getFieldNames());
            case LogicalFilter filter ->
                new Widened(LogicalFilter.create(first.rel, filter.getCondition()), first.targets);
            case LogicalSort sort when sort.fetch instanceof SortedChoice ->
                throw LockedTables.notAllowed(locking.words, "DISTINCT ON or WITH TIES");
            case LogicalSort sort -> new Widened(
                    LogicalSort.create(first.rel, sort.getCollation(), sort.offset, sort.fetch), first.targets);
            case LogicalJoin join -> joined(join, inputs, LogicalJoin.create(first.rel, inputs.getLast().rel, List.of(),
                    RexUtil.shift(join.getCondition(), width(join.getLeft()), width(first.rel) - width(join.getLeft())),
                    Set.of(), join.getJoinType()));
            case Lateral lateral -> joined(lateral, inputs, new Lateral(first.rel, inputs.getLast().rel, lateral.slot(),
                    lateral.getRequiredColumns(), lateral.getJoinType()));
            default -> throw LockedTables.notAllowed(locking.words, "this kind of query");
        };
    }

    private static RelNode withKeys(TableScan scan, TableDefinition.Relation relation) {
        TableDefinition.Relation numbered = relation.as(TableDefinition.Form.NUMBERED);
        return LogicalTableScan.create(scan.getCluster(), RelOptTableImpl.create(scan.getTable().getRelOptSchema(),
                numbered.getRowType(scan.getCluster().getTypeFactory()),
                List.of(numbered.form().schema(relation.table()), relation.table().name()), numbered,
                (TableExpressionFactory) _ -> {
                    throw new UnsupportedOperationException("a scan has no generated code");
                }), List.of());
    }

    /** Returns a projection of {@code input}, followed by the fields of its targets. */
    private static Widened project(Widened input, List<RexNode> expressions, List<String> names) {
        List<RexNode> all = new ArrayList<>(expressions);
        IntUnaryOperator append = field -> {
            all.add(RexInputRef.of(field, input.rel.getRowType()));
            return all.size() - 1;
        };
        List<Target> targets = moved(input.targets, append);
        List<String> allNames = new ArrayList<>(names);
        while (allNames.size() < all.size()) {
            allNames.add((allNames.size() - names.size()) % 2 == 0 ? "locked_mount" : "locked_inode");
        }
        return new Widened(LogicalProject.create(input.rel, List.of(), all, allNames, Set.of()), targets);
    }

    private static Widened joined(RelNode original, List<Widened> inputs, RelNode wide) {
        int left = width(original.getInput(0));
        int wideLeft = width(inputs.getFirst().rel);
        List<Target> targets = new ArrayList<>(inputs.getFirst().targets);
        targets.addAll(moved(inputs.getLast().targets, field -> field + wideLeft));
        return project(new Widened(wide, targets),
                fields(wide, IntStream.range(0, width(original)).map(i -> i < left ? i : i - left + wideLeft)),
                original.getRowType().getFieldNames());
    }

    private static List<Target> moved(List<Target> targets, IntUnaryOperator position) {
        List<Target> moved = new ArrayList<>();
        for (Target target : targets) {
            moved.add(new Target(target.table(), position.applyAsInt(target.mountField()),
                    position.applyAsInt(target.inodeField()),
                    target.mode(), target.policy(), target.parent()));
        }
        return moved;
    }

    private static List<RexNode> fields(RelNode rel, IntStream positions) {
        return positions.<RexNode>mapToObj(i -> RexInputRef.of(i, rel.getRowType())).toList();
    }

    private static int width(RelNode rel) {
        return rel.getRowType().getFieldCount();
    }

    @Override
    public RelNode copy(RelTraitSet traits, List<RelNode> inputs) {
        return new LockingRel(sole(inputs), targets, offset, fetch);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Counts are equal if their numbers are.
    public RelNode accept(RexShuttle shuttle) {
        RexNode newOffset = shuttle.apply(offset);
        RexNode newFetch = shuttle.apply(fetch);
        return newOffset == offset && newFetch == fetch ? this : new LockingRel(input, targets, newOffset, newFetch);
    }

    @Override
    public RelWriter explainTerms(RelWriter writer) {
        return super.explainTerms(writer).item("targets", targets).itemIf("offset", offset, offset != null)
                .itemIf("fetch", fetch, fetch != null);
    }

    /** Returns the expressions of OFFSET and LIMIT. */
    public List<RexNode> counts() {
        return Stream.of(offset, fetch).filter(Objects::nonNull).map(ComputedCount::unwrap).toList();
    }

    public List<Target> targets() {
        return targets;
    }

    public @Nullable RexNode offset() {
        return offset;
    }

    public @Nullable RexNode fetch() {
        return fetch;
    }
}
