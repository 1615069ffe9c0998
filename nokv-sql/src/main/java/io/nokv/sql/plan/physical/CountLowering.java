package io.nokv.sql.plan.physical;

import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.access.Candidate;
import io.nokv.sql.exec.aggregate.Accumulators;
import io.nokv.sql.exec.aggregate.Aggregate;
import io.nokv.sql.exec.region.RangeSource;
import io.nokv.sql.exec.scan.TableScan;
import io.nokv.sql.exec.tree.FileCounts;
import io.nokv.sql.exec.tree.SubtreeScan;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.plan.condition.KeyAccess;
import io.nokv.sql.plan.condition.KeyAccessBuilder;
import io.nokv.sql.plan.condition.TableConditions;
import io.nokv.sql.plan.condition.WalkAccess;
import io.nokv.sql.plan.rel.ExprText;
import io.nokv.sql.plan.rel.LeafQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.apache.calcite.rel.core.Aggregate.Group;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.util.ImmutableBitSet;

/**
 * Aggregates that directories can answer without their entries: how many there are and how large they are together, over
 * all or by directory, of what bounds of the directories let through.
 */
final class CountLowering {
    private static final List<String> COLUMNS = List.of("mount", "parent", "entries", "bytes");
    private static final int PARENT = COLUMNS.indexOf("parent");
    private static final int ENTRIES = COLUMNS.indexOf("entries");
    private static final int BYTES = COLUMNS.indexOf("bytes");
    private static final double ENTRIES_OF_A_DIRECTORY = 64;

    private final RelDataTypeFactory types;
    private final LeafLowering leaves;
    private final LeafQuery query;

    private CountLowering(RelDataTypeFactory types, LeafLowering leaves, LeafQuery query) {
        this.types = types;
        this.leaves = leaves;
        this.query = query;
    }

    /**
     * Returns null if the entries must be read.
     *
     * @param fromRows makes the plan that reads them
     */
    static PlanNode lower(LogicalAggregate aggregate, RelDataTypeFactory types, LeafLowering leaves,
            Supplier<PlanNode> fromRows) {
        LeafQuery query = leaves.queryOf(aggregate.getInput());
        return query == null || aggregate.getGroupType() != Group.SIMPLE
                ? null
                : new CountLowering(types, leaves, query).lower(aggregate, fromRows);
    }

    /** @param below decides whether an execution can use the counts; null if all can */
    private record Counts(PlanNode node, FileCounts below) {}

    private PlanNode lower(LogicalAggregate aggregate, Supplier<PlanNode> fromRows) {
        int[] group = aggregate.getGroupSet().toList().stream().mapToInt(field -> COLUMNS.indexOf(column(field)))
                .toArray();
        List<Aggregate.Call> calls = new ArrayList<>();
        List<String> shown = new ArrayList<>();
        for (AggregateCall call : aggregate.getAggCallList()) {
            calls.add(call(call));
            shown.add(call.getAggregation().getName() + (call.getArgList().isEmpty() ? "(*)" : "(size)"));
        }
        if (Arrays.stream(group).anyMatch(field -> field < 0 || field > PARENT) || calls.contains(null)) {
            return null;
        }
        boolean bytes = calls.stream().anyMatch(call -> call.arguments()[0] == BYTES);
        boolean byDirectory = Arrays.stream(group).anyMatch(field -> field == PARENT);
        boolean[] all = new boolean[group.length];
        Arrays.fill(all, true);
        Counts counts = switch (query.leaf()) {
            case LeafQuery.UserTableLeaf _ -> null;
            case LeafQuery.TableLeaf leaf when leaf.table() == NamespaceTable.FILES ->
                byDirectory ? null : files(leaf, bytes);
            case LeafQuery.TableLeaf leaf -> table(leaf, bytes, byDirectory);
            case LeafQuery.FunctionLeaf leaf -> function(leaf, bytes, byDirectory);
        };
        if (counts == null) {
            return null;
        }
        PlanNode counted = AggregateLowering.node(counts.node, group, List.of(all), calls, shown,
                aggregate.getRowType());
        PlanNode read = fromRows.get();
        return PlanNode.choice(new Candidate.Totals(counts.below), counted, read, counted.rows(),
                counted.ordering().equals(read.ordering()) ? counted.ordering() : RowOrdering.NONE);
    }

    private Counts files(LeafQuery.TableLeaf leaf, boolean bytes) {
        KeyAccess access = KeyAccessBuilder.byKey(leaf.table(), leaves.conditionsOf(query), LeafLowering.text(query));
        Expr prefix = access.residual().all().isEmpty() ? (_, _) -> "/" : WalkAccess.directoryPrefix(access.residual());
        if (access.parts() > 1 || prefix == null) {
            return null;
        }
        FileCounts counts = FileCounts.of(access.bounds(), prefix, bytes, LeafLowering.asOf(query));
        return new Counts(counts(detail(leaf, access) + below(access.residual()), access.rows(),
                new RowOrdering(List.of(0), access.single()), counts), counts);
    }

    private String below(TableConditions conditions) {
        return conditions.all().isEmpty()
                ? ""
                : " below[" + LeafLowering.text(query).all(conditions.all(), " and ") + "]";
    }

    private static String detail(LeafQuery.TableLeaf leaf, KeyAccess access) {
        return leaf.table().tableName() + LeafLowering.shown(access)
                + (leaf.asOf() == null ? "" : " as of " + ExprText.of(List.of()).of(leaf.asOf()));
    }

    /** The name of the leaf's column that the field is, or an empty one. */
    private String column(int field) {
        RexNode node = query.projects() == null ? null : query.projects().get(field);
        if (node != null && !(node instanceof RexInputRef)) {
            return "";
        }
        return query.leaf().rowType().getFieldNames().get(node instanceof RexInputRef ref ? ref.getIndex() : field);
    }

    private Aggregate.Call call(AggregateCall call) {
        if (call.isDistinct() || call.filterArg >= 0 || !call.getCollation().getFieldCollations().isEmpty()) {
            return null;
        }
        SqlKind kind = call.getAggregation().getKind();
        boolean counts = kind == SqlKind.COUNT && call.getArgList().isEmpty();
        boolean sums = (kind == SqlKind.SUM || kind == SqlKind.SUM0)
                && column(call.getArgList().getFirst()).equals("size");
        return counts || sums
                ? new Aggregate.Call(
                        Accumulators.sum(kind == SqlKind.SUM ? null : (Object) 0L,
                                call.getType().getSqlTypeName() == SqlTypeName.DECIMAL),
                        new int[]{counts ? ENTRIES : BYTES}, false, -1, false, null, null, true)
                : null;
    }

    private Counts table(LeafQuery.TableLeaf leaf, boolean bytes, boolean byDirectory) {
        if (!leaf.table().hasEntries()) {
            return null;
        }
        KeyAccess access = KeyAccessBuilder.byKey(leaf.table(), leaves.conditionsOf(query), LeafLowering.text(query));
        if (!access.residual().all().isEmpty() || access.parts() > PARENT + 1) {
            return null;
        }
        return new Counts(
                counts(detail(leaf, access), access.rows(), new RowOrdering(List.of(0, PARENT), access.single()),
                        TableScan.ofCounts(access.bounds(), bytes, byDirectory, LeafLowering.asOf(query))),
                null);
    }

    private Counts function(LeafQuery.FunctionLeaf leaf, boolean bytes, boolean byDirectory) {
        if (leaf.function() != TableFunction.SUBTREE) {
            return null;
        }
        TableConditions conditions = leaves.conditionsOf(query);
        List<Expr> arguments = ExprCompiler.plain().compileAll(leaf.arguments());
        FileCounts below = null;
        if (!conditions.all().isEmpty()) {
            Expr prefix = WalkAccess.directoryPrefix(conditions);
            // The choice evaluates the arguments once more.
            if (prefix == null || byDirectory || !leaf.arguments().stream().allMatch(RexUtil::isDeterministic)) {
                return null;
            }
            below = SubtreeScan.countsBelow(arguments, prefix, bytes);
        }
        return new Counts(counts(LeafLowering.shown(leaf) + below(conditions), 100_000,
                new RowOrdering(List.of(), ImmutableBitSet.of(0)),
                below == null ? SubtreeScan.counts(arguments, bytes, byDirectory) : below), below);
    }

    private PlanNode counts(String detail, double entries, RowOrdering ordering, Operator operator) {
        RelDataTypeFactory.Builder row = types.builder();
        for (String column : COLUMNS) {
            row.add(column, types.createSqlType(column.equals("mount") ? SqlTypeName.VARCHAR : SqlTypeName.BIGINT));
        }
        return new PlanNode("DirectoryCounts", detail, List.of(), row.build(),
                Math.max(1, entries / ENTRIES_OF_A_DIRECTORY), ordering,
                operator instanceof TableScan scan ? RangeSource.of(scan, detail) : operator);
    }
}
