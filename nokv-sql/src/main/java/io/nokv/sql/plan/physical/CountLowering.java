package io.nokv.sql.plan.physical;

import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.aggregate.Accumulators;
import io.nokv.sql.exec.aggregate.Aggregate;
import io.nokv.sql.exec.region.RegionScan;
import io.nokv.sql.exec.scan.TableScan;
import io.nokv.sql.exec.tree.FileCounts;
import io.nokv.sql.exec.tree.FunctionScans;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.plan.condition.KeyAccess;
import io.nokv.sql.plan.condition.PathPrefix;
import io.nokv.sql.plan.rel.ExprText;
import io.nokv.sql.plan.rel.LeafQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.calcite.rel.core.Aggregate.Group;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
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

    /** Null when the entries must be read. */
    static PlanNode lower(LogicalAggregate aggregate, RelDataTypeFactory types, LeafLowering leaves) {
        LeafQuery query = LeafQuery.of(aggregate.getInput());
        return query == null || aggregate.getGroupType() != Group.SIMPLE
                ? null
                : new CountLowering(types, leaves, query).lower(aggregate);
    }

    private PlanNode lower(LogicalAggregate aggregate) {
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
        UnaryOperator<PlanNode> sum = counts -> counts == null
                ? null
                : AggregateLowering.node(counts, group, List.of(all), calls, shown, aggregate.getRowType());
        return switch (query.leaf()) {
            case LeafQuery.TableLeaf leaf when leaf.table() == NamespaceTable.FILES ->
                byDirectory ? null : files(aggregate, leaf, bytes, sum);
            case LeafQuery.TableLeaf leaf -> sum.apply(table(leaf, bytes, byDirectory));
            case LeafQuery.FunctionLeaf leaf -> sum.apply(function(leaf, bytes, byDirectory));
        };
    }

    /** The rights of the user and the value of a pattern are known only at execution, so the plan keeps the walk as an alternative. */
    private PlanNode files(LogicalAggregate aggregate, LeafQuery.TableLeaf leaf, boolean bytes,
            UnaryOperator<PlanNode> sum) {
        ExprText text = ExprText.of(leaf.rowType().getFieldNames());
        KeyAccess access = leaves.access(leaf.table(), query.conditions(), 0, text);
        Expr prefix = access.parts() > 1 ? null : PathPrefix.of(access.residual());
        if (prefix == null) {
            return null;
        }
        FileCounts counts = new FileCounts(access.bounds(), prefix, bytes, asOf(leaf));
        PlanNode counted = sum.apply(counts(detail(leaf, access)
                + (access.residual().isEmpty() ? "" : " below[" + text.all(access.residual(), " and ") + "]")
                + " or by a walk", access.rows(), new RowOrdering(List.of(0), access.single()), counts));
        Operator bySums = counted.operator();
        Operator byWalk = AggregateLowering
                .lower(aggregate, leaves.lower(query.needing(AggregateLowering.needed(aggregate)))).operator();
        return new PlanNode(counted.name(), counted.detail(), counted.inputs(), counted.type(), counted.rows(),
                RowOrdering.NONE, x -> (counts.applies(x) ? bySums : byWalk).open(x));
    }

    private static Expr asOf(LeafQuery.TableLeaf leaf) {
        return leaf.asOf() == null ? null : ExprCompiler.plain().compile(leaf.asOf());
    }

    private static String detail(LeafQuery.TableLeaf leaf, KeyAccess access) {
        return leaf.table().tableName() + (access.text().isEmpty() ? "" : " key[" + access.text() + "]")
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

    private PlanNode table(LeafQuery.TableLeaf leaf, boolean bytes, boolean byDirectory) {
        if (!leaf.table().hasEntries()) {
            return null;
        }
        KeyAccess access = leaves.access(leaf.table(), query.conditions(), 0,
                ExprText.of(leaf.rowType().getFieldNames()));
        if (!access.residual().isEmpty() || access.parts() > PARENT + 1) {
            return null;
        }
        return counts(detail(leaf, access), access.rows(), new RowOrdering(List.of(0, PARENT), access.single()),
                TableScan.ofCounts(access.bounds(), bytes, byDirectory, asOf(leaf)));
    }

    private PlanNode function(LeafQuery.FunctionLeaf leaf, boolean bytes, boolean byDirectory) {
        return leaf.function() != TableFunction.SUBTREE || !query.conditions().isEmpty()
                ? null
                : counts("SUBTREE(" + LeafLowering.shownArguments(leaf) + ")", 100_000,
                        new RowOrdering(List.of(), ImmutableBitSet.of(0)),
                        FunctionScans.countsOfSubtree(ExprCompiler.plain().compileAll(leaf.arguments()), bytes,
                                byDirectory));
    }

    private PlanNode counts(String detail, double entries, RowOrdering ordering, Operator operator) {
        RelDataTypeFactory.Builder row = types.builder();
        for (String column : COLUMNS) {
            row.add(column, types.createSqlType(column.equals("mount") ? SqlTypeName.VARCHAR : SqlTypeName.BIGINT));
        }
        return new PlanNode("DirectoryCounts", detail, List.of(), row.build(),
                Math.max(1, entries / ENTRIES_OF_A_DIRECTORY), ordering,
                operator instanceof TableScan scan ? RegionScan.of(scan, detail) : operator);
    }
}
