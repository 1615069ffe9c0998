package io.nokv.sql.plan.physical;

import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.column.BatchColumn;
import io.nokv.sql.exec.column.EntryColumn;
import io.nokv.sql.exec.region.RegionScan;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.expr.Values;
import io.nokv.sql.plan.condition.Portability;
import io.nokv.sql.plan.rel.ExprText;
import io.nokv.sql.plan.rel.LeafQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/** The columns that one plan of a table or a table function reads, and the projection above it. */
final class LeafShape {
    private final LeafQuery query;
    private final List<RexNode> residual;
    private final RelDataTypeFactory types;
    /** The columns of the scan's rows, ascending. */
    private final int[] columns;
    /** Those of them whose values are read. */
    private final ImmutableBitSet read;

    /** @param residual the conditions that the scan evaluates on its rows */
    LeafShape(LeafQuery query, List<RexNode> residual, RelDataTypeFactory types) {
        this.query = query;
        this.residual = residual;
        this.types = types;
        ImmutableBitSet all = query.projects() == null
                ? ImmutableBitSet.range(query.leaf().rowType().getFieldCount())
                : neededWith(residual);
        this.columns = all.toArray();
        this.read = neededWith(residual).intersect(all);
    }

    /** Returns the columns that the result and some conditions need. */
    private ImmutableBitSet neededWith(List<RexNode> conditions) {
        ImmutableBitSet result = query.projects() != null
                ? RelOptUtil.InputFinder.bits(query.projects(), null)
                : query.needed() != null
                        ? query.needed()
                        : ImmutableBitSet.range(query.leaf().rowType().getFieldCount());
        return result.union(RelOptUtil.InputFinder.bits(conditions, null));
    }

    boolean reads(int column) {
        return read.get(column);
    }

    /** Returns the column of each field, or -1 for a field that stays NULL. */
    int[] fields() {
        return fieldsFor(residual);
    }

    /** Like {@link #fields}, for a scan that evaluates only some of the conditions on its rows. */
    int[] fieldsFor(List<RexNode> conditions) {
        return fieldsOf(neededWith(conditions));
    }

    /** Like {@link #fields}, for a scan that evaluates no condition on its rows. It also omits the projected columns that no consumer reads. */
    int[] resultFields() {
        List<RexNode> projects = query.projects();
        ImmutableBitSet used = query.needed();
        if (projects == null || used == null) {
            return fieldsFor(List.of());
        }
        return fieldsOf(RelOptUtil.InputFinder.bits(IntStream.range(0, projects.size())
                .filter(i -> used.get(i) || !(projects.get(i) instanceof RexInputRef)).mapToObj(projects::get).toList(),
                null));
    }

    private int[] fieldsOf(ImmutableBitSet needed) {
        return IntStream.of(columns).map(i -> needed.get(i) ? i : -1).toArray();
    }

    /** Compiles conditions over the scan's rows. Returns null if there are none. */
    @Nullable
    Expr compile(List<RexNode> conditions) {
        return conditions.isEmpty() ? null : conjunction(conditions, columns);
    }

    /** Compiles conditions over a row that has some columns of a table, in ascending order. */
    static Expr conjunction(List<RexNode> conditions, int[] columns) {
        return conjunction(conditions, compiler(columns));
    }

    /** Compiles conditions that are evaluated in order, until one does not hold. */
    static Expr conjunction(List<RexNode> conditions, ExprCompiler compiler) {
        if (conditions.size() == 1) {
            return compiler.compile(conditions.getFirst());
        }
        Expr[] all = compiler.compileAll(conditions).toArray(Expr[]::new);
        return (row, frame) -> {
            for (Expr each : all) {
                if (!each.holds(row, frame)) {
                    return false;
                }
            }
            return true;
        };
    }

    private static ExprCompiler compiler(int[] columns) {
        return new ExprCompiler(i -> Arrays.binarySearch(columns, i));
    }

    /** Returns the row type of some columns. */
    static RelDataType rowType(RelDataTypeFactory types, RelDataType table, int[] columns) {
        RelDataTypeFactory.Builder shape = types.builder();
        for (int column : columns) {
            shape.add(table.getFieldList().get(column));
        }
        return shape.build();
    }

    /** Returns the columns, the filter and the version as EXPLAIN shows them. */
    String shown() {
        List<String> names = query.leaf().rowType().getFieldNames();
        ExprText text = ExprText.of(names);
        return " columns(" + String.join(", ", read.asList().stream().map(names::get).toList()) + ")"
                + (residual.isEmpty() ? "" : " filter(" + text.all(residual, " and ") + ")")
                + (query.leaf() instanceof LeafQuery.TableLeaf table && table.asOf() != null
                        ? " as of " + text.of(table.asOf())
                        : "");
    }

    /**
     * Returns the node of a scan.
     *
     * @param ordering over the columns of the table
     */
    PlanNode scan(String name, String detail, double rows, RowOrdering ordering, Operator operator) {
        return new PlanNode(name, detail, List.of(), rowType(types, query.leaf().rowType(), columns), rows,
                ordering.project(columns), operator);
    }

    /** Returns the query's projection of a scan. */
    PlanNode projected(PlanNode scan) {
        List<RexNode> projects = query.projects();
        if (projects == null) {
            return scan;
        }
        int[] source = new int[projects.size()];
        boolean plain = true;
        boolean identity = projects.size() == columns.length;
        for (int i = 0; i < source.length; i++) {
            source[i] = projects.get(i) instanceof RexInputRef ref ? Arrays.binarySearch(columns, ref.getIndex()) : -1;
            plain &= source[i] >= 0;
            identity &= source[i] == i;
        }
        if (identity) {
            return new PlanNode(scan.name(), scan.detail(), scan.inputs(), query.type(), scan.rows(), scan.ordering(),
                    scan.operator());
        }
        Operator operator = plain
                ? RowOperators.fields(scan.operator(), source)
                : RowOperators.project(scan.operator(), compiler(columns).compileAll(projects),
                        batchColumns(projects, scan.operator().batchColumns()));
        String detail = ExprText.of(query.leaf().rowType().getFieldNames()).all(projects, ", ");
        return new PlanNode("Project", detail, List.of(scan), query.type(), scan.rows(),
                scan.ordering().project(source),
                Portability.arePortable(projects) ? RegionScan.project(scan.operator(), operator, detail) : operator);
    }

    /** Returns the {@link Operator#batchColumns} of a projection, from those of its input. */
    private @Nullable List<@Nullable BatchColumn> batchColumns(List<RexNode> projects,
            @Nullable List<BatchColumn> scanned) {
        if (scanned == null) {
            return null;
        }
        List<@Nullable BatchColumn> each = new ArrayList<>();
        for (RexNode project : projects) {
            each.add(switch (project) {
                case RexInputRef ref -> scanned.get(Arrays.binarySearch(columns, ref.getIndex()));
                case RexCall call when call.getOperator().getName().equals("SPLIT_PART")
                        && call.getOperands().get(0) instanceof RexInputRef ref
                        && call.getOperands().get(1) instanceof RexLiteral delimiter && !delimiter.isNull()
                        && call.getOperands().get(2) instanceof RexLiteral part && !part.isNull() ->
                    EntryColumn.part(scanned.get(Arrays.binarySearch(columns, ref.getIndex())),
                            (String) ExprCompiler.value(delimiter), Values.whole(ExprCompiler.value(part)));
                default -> null;
            });
        }
        return each;
    }
}
