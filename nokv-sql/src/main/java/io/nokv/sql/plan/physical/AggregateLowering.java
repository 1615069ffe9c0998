package io.nokv.sql.plan.physical;

import io.nokv.sql.api.Column;
import io.nokv.sql.composite.CollectingAggregate;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.exec.aggregate.Accumulators;
import io.nokv.sql.exec.aggregate.Accumulators.Accumulator;
import io.nokv.sql.exec.aggregate.Aggregate;
import io.nokv.sql.exec.aggregate.DoubleMoments;
import io.nokv.sql.exec.aggregate.ExactMoments;
import io.nokv.sql.exec.aggregate.IntervalSum;
import io.nokv.sql.exec.aggregate.ModeAccumulator;
import io.nokv.sql.exec.aggregate.PartitionedAggregate;
import io.nokv.sql.exec.aggregate.Percentile;
import io.nokv.sql.exec.aggregate.Regression;
import io.nokv.sql.exec.aggregate.WholeAverage;
import io.nokv.sql.exec.region.RegionScan;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.function.WithinDistinct;
import io.nokv.sql.plan.rel.AggregateCalls;
import io.nokv.sql.spill.ExternalAggregate;
import io.nokv.sql.spill.Spilling;
import io.nokv.sql.type.NamedType;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.calcite.util.ImmutableBitSet;

/** GROUP BY: streaming when the input is grouped already, hashing otherwise. */
public final class AggregateLowering {
    private AggregateLowering() {}

    static PlanNode lower(LogicalAggregate aggregate, PlanNode input) {
        return lower(aggregate, input, 1);
    }

    /** @param minRows groups with fewer rows may be left out */
    static PlanNode lower(LogicalAggregate aggregate, PlanNode input, long minRows) {
        return lower(aggregate.getAggCallList(), aggregate.getGroupSet(), aggregate.getGroupSets(), input,
                aggregate.getRowType(), minRows);
    }

    /** Returns how many rows a group needs at least to pass a HAVING condition on one of its counts. */
    static long minRows(LogicalAggregate aggregate, RexNode having) {
        long rows = 1;
        for (RexNode term : RelOptUtil.conjunctions(having)) {
            if (term.isA(Set.of(SqlKind.GREATER_THAN, SqlKind.GREATER_THAN_OR_EQUAL, SqlKind.EQUALS))
                    && term instanceof RexCall call && call.getOperands().get(0) instanceof RexInputRef ref
                    && call.getOperands().get(1) instanceof RexLiteral literal
                    && SqlTypeUtil.isIntType(literal.getType()) && ExprCompiler.value(literal) instanceof Number bound
                    && ref.getIndex() >= aggregate.getGroupCount() && aggregate.getAggCallList()
                            .get(ref.getIndex() - aggregate.getGroupCount()).getAggregation()
                            .getKind() == SqlKind.COUNT) {
                rows = Math.max(rows, bound.longValue() + (term.isA(SqlKind.GREATER_THAN) ? 1 : 0));
            }
        }
        return rows;
    }

    /** @param type of the result: the group's fields in ascending order, then the calls */
    static PlanNode lower(List<AggregateCall> functions, ImmutableBitSet by, List<ImmutableBitSet> groupSets,
            PlanNode input, RelDataType type) {
        return lower(functions, by, groupSets, input, type, 1);
    }

    private static PlanNode lower(List<AggregateCall> functions, ImmutableBitSet by, List<ImmutableBitSet> groupSets,
            PlanNode input, RelDataType type, long minRows) {
        int[] group = by.toArray();
        List<boolean[]> sets = new ArrayList<>();
        for (ImmutableBitSet set : groupSets) {
            boolean[] has = new boolean[group.length];
            for (int i = 0; i < group.length; i++) {
                has[i] = set.get(group[i]);
            }
            sets.add(has);
        }
        List<Aggregate.Call> calls = new ArrayList<>();
        List<String> shown = new ArrayList<>();
        List<String> names = input.type().getFieldNames();
        for (AggregateCall call : functions) {
            calls.add(call(call, group, sets, input.type()));
            shown.add(call.getAggregation().getName() + "(" + (call.isDistinct() ? "distinct " : "")
                    + (call.getArgList().isEmpty()
                            ? "*"
                            : String.join(", ", call.getArgList().stream().map(names::get).toList()))
                    + ")" + (call.filterArg < 0 ? "" : " filter " + names.get(call.filterArg)));
        }
        return node(input, group, sets, calls, shown, type, minRows);
    }

    /**
     * @param group fields of the input, in the order of the output
     * @param shown the calls, for EXPLAIN
     */
    static PlanNode node(PlanNode input, int[] group, List<boolean[]> sets, List<Aggregate.Call> calls,
            List<String> shown, RelDataType type) {
        return node(input, group, sets, calls, shown, type, 1);
    }

    private static PlanNode node(PlanNode input, int[] group, List<boolean[]> sets, List<Aggregate.Call> calls,
            List<String> shown, RelDataType type, long minRows) {
        List<String> names = input.type().getFieldNames();
        boolean sorted = sets.size() == 1 && group.length > 0
                && input.ordering().groups(ImmutableBitSet.of(group));
        String keys = String.join(", ", java.util.Arrays.stream(group).mapToObj(names::get).toList());
        String detail = (group.length == 0 ? "" : "by(" + keys + ")") + (sets.size() > 1 ? " sets " + sets.size() : "")
                + (shown.isEmpty() ? "" : (group.length == 0 ? "" : " ") + String.join(", ", shown));
        RowOrdering ordering = RowOrdering.NONE;
        if (sorted) {
            int[] source = java.util.Arrays.copyOf(group, group.length + calls.size());
            java.util.Arrays.fill(source, group.length, source.length, -1);
            ordering = input.ordering().project(source);
        }
        double rows = group.length == 0 ? 1 : Math.max(1, input.rows() / 10);
        return new PlanNode(sorted ? "StreamAggregate" : "HashAggregate", detail, List.of(input), type, rows, ordering,
                operator(input, group, sets, calls, sorted, detail, minRows));
    }

    static Operator operator(PlanNode input, int[] group, List<boolean[]> sets, List<Aggregate.Call> calls,
            boolean sorted, String detail) {
        return operator(input, group, sets, calls, sorted, detail, 1);
    }

    private static Operator operator(PlanNode input, int[] group, List<boolean[]> sets, List<Aggregate.Call> calls,
            boolean sorted, String detail, long minRows) {
        Operator rows = input.operator();
        int width = input.fields();
        Aggregate inMemory = new Aggregate(rows, group, sets, calls, sorted);
        Operator aggregate = RegionScan.aggregate(rows, inMemory, detail + sorted);
        if (sorted || (group.length == 0 && calls.stream().noneMatch(Aggregate.Call::distinct))) {
            return aggregate;
        }
        boolean keepsOrder = input.ordering().requested()
                && !calls.stream().allMatch(call -> call.mergeable() || call.distinct());
        Operator bySorting = ExternalAggregate.of(rows, width, group, sets, calls, keepsOrder);
        Operator byPartitions = PartitionedAggregate.of(rows, inMemory,
                partition -> new Spilling(new Aggregate(partition, group, sets, calls, false),
                        ExternalAggregate.of(partition, width, group, sets, calls, keepsOrder)),
                bySorting, minRows);
        return new Spilling(aggregate, byPartitions == null ? bySorting : new Spilling(byPartitions, bySorting));
    }

    /** The fields of the input that it looks at. */
    static ImmutableBitSet needed(LogicalAggregate aggregate) {
        ImmutableBitSet.Builder needed = ImmutableBitSet.builder().addAll(aggregate.getGroupSet());
        for (AggregateCall call : aggregate.getAggCallList()) {
            needed.addAll(call.getArgList());
            call.getCollation().getFieldCollations().forEach(field -> needed.set(field.getFieldIndex()));
            if (call.filterArg >= 0) {
                needed.set(call.filterArg);
            }
        }
        return needed.build();
    }

    private static Aggregate.Call call(AggregateCall call, int[] group, List<boolean[]> sets, RelDataType row) {
        int[] arguments = call.getArgList().stream().mapToInt(Integer::intValue).toArray();
        RowOrder order = call.getCollation().getFieldCollations().isEmpty()
                ? null
                : Lowering.order(call.getCollation());
        Object[] perSet = switch (call.getAggregation().getKind()) {
            case GROUPING, GROUPING_ID -> grouping(arguments, group, sets);
            case GROUP_ID -> new Object[]{0L};
            case LITERAL_AGG -> {
                Object value = ExprCompiler.value((RexLiteral) call.rexList.getFirst());
                Object[] same = new Object[sets.size()];
                java.util.Arrays.fill(same, value);
                yield same;
            }
            default -> null;
        };
        if (perSet != null) {
            return new Aggregate.Call(null, arguments, false, -1, false, null, perSet, true);
        }
        if (call.getAggregation() instanceof CollectingAggregate collecting) {
            return new Aggregate.Call(collecting.accumulator(SqlTypeUtil.projectTypes(row, call.getArgList()),
                    call.isDistinct() && order == null), arguments, call.isDistinct(), call.filterArg, true, order,
                    null,
                    false);
        }
        if (call.getAggregation() instanceof WithinDistinct within) {
            Supplier<Accumulator> values = function(within.function().getKind(), within.getName(), call.getType());
            return new Aggregate.Call(() -> within.withoutKeys(values.get()), arguments, true, call.filterArg,
                    true, order, null, false);
        }
        boolean takesNulls = call.getAggregation().getKind() == SqlKind.SINGLE_VALUE
                || call.getAggregation().getKind() == SqlKind.LISTAGG;
        if (call.getAggregation().getKind() == SqlKind.AVG && call.getType().getSqlTypeName() == SqlTypeName.DOUBLE
                && SqlTypeUtil.isIntType(row.getFieldList().get(arguments[0]).getType())) {
            return new Aggregate.Call(WholeAverage::new, arguments, call.isDistinct(), call.filterArg, false, order,
                    null, order == null);
        }
        return new Aggregate.Call(function(call), arguments, call.isDistinct(), call.filterArg, takesNulls, order,
                null, order == null && AggregateCalls.isMergeable(call));
    }

    private static Object[] grouping(int[] arguments, int[] group, List<boolean[]> sets) {
        Object[] perSet = new Object[sets.size()];
        for (int s = 0; s < perSet.length; s++) {
            long bits = 0;
            for (int argument : arguments) {
                int at = java.util.Arrays.binarySearch(group, argument);
                bits = bits << 1 | (sets.get(s)[at] ? 0 : 1);
            }
            perSet[s] = bits;
        }
        return perSet;
    }

    static Supplier<Accumulator> function(AggregateCall call) {
        return function(call.getAggregation().getKind(), call.getAggregation().getName(), call.getType());
    }

    static Supplier<Accumulator> function(SqlKind kind, String name, RelDataType type) {
        boolean interval = NamedType.idOf(type) == Column.Type.INTERVAL;
        boolean exact = type.getSqlTypeName() == SqlTypeName.DECIMAL;
        boolean binary = SqlTypeUtil.isBinary(type);
        if (binary && (kind == SqlKind.BIT_AND || kind == SqlKind.BIT_OR || kind == SqlKind.BIT_XOR)) {
            throw SqlState.UNDEFINED_FUNCTION.failure("function " + kind.lowerName + "(bytea) does not exist");
        }
        return switch (kind) {
            case COUNT -> Accumulators.count();
            case SUM -> interval
                    ? () -> new IntervalSum(false)
                    : NamedType.idOf(type) == Column.Type.REAL ? Accumulators.realSum() : Accumulators.sum(null, exact);
            case SUM0 -> Accumulators.sum(zero(type), exact);
            case MIN -> Accumulators.extreme(false);
            case MAX -> Accumulators.extreme(true);
            case AVG -> interval ? () -> new IntervalSum(true) : moments(exact, false, false, false);
            case STDDEV_POP -> moments(exact, true, false, true);
            case STDDEV_SAMP -> moments(exact, true, true, true);
            case VAR_POP -> moments(exact, true, false, false);
            case VAR_SAMP -> moments(exact, true, true, false);
            case ANY_VALUE, FIRST_VALUE -> Accumulators.first();
            case SINGLE_VALUE -> Accumulators.singleValue();
            case LISTAGG -> Accumulators.joined(binary);
            case BIT_AND -> Accumulators.bits(0);
            case BIT_OR -> Accumulators.bits(1);
            case BIT_XOR -> Accumulators.bits(2);
            default -> switch (name) {
                case "PERCENTILE_CONT", "PERCENTILE_CONT DESC", "PERCENTILE_DISC", "PERCENTILE_DISC DESC" ->
                    Percentile.of(name.startsWith("PERCENTILE_CONT"), name.endsWith("DESC"), DataTypes.of(
                            Objects.requireNonNullElse(DataTypes.of(type).id().element(), DataTypes.of(type).id())));
                case "MODE", "MODE DESC" -> () -> new ModeAccumulator(name.endsWith("DESC"));
                case String pairs when Regression.NAMES.contains(pairs) -> () -> new Regression(pairs);
                case "EVERY", "BOOL_AND" -> Accumulators.extreme(false);
                case "SOME", "BOOL_OR" -> Accumulators.extreme(true);
                default -> throw SqlState.NOT_SUPPORTED.failure("aggregate function " + name + " is not supported");
            };
        };
    }

    private static Supplier<Accumulator> moments(boolean exact, boolean variance, boolean sample, boolean root) {
        return exact ? () -> new ExactMoments(variance, sample, root) : () -> new DoubleMoments(variance, sample, root);
    }

    private static Object zero(RelDataType type) {
        return type.getSqlTypeName() == SqlTypeName.DECIMAL
                ? BigDecimal.ZERO
                : SqlTypeName.APPROX_TYPES.contains(type.getSqlTypeName()) ? (Object) 0.0 : 0L;
    }
}
