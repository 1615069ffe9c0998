package io.nokv.sql.plan.physical;

import io.nokv.sql.api.Column;
import io.nokv.sql.composite.CollectingAggregate;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.exec.window.Window;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.spill.ExternalWindow;
import io.nokv.sql.spill.Spilling;
import io.nokv.sql.type.NamedType;
import io.nokv.sql.typing.GroupsOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.logical.LogicalWindow;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.rex.RexWindowBound;
import org.apache.calcite.rex.RexWindowExclusion;
import org.apache.calcite.util.ImmutableBitSet;

/** OVER. */
final class WindowLowering {
    private WindowLowering() {}

    static PlanNode lower(LogicalWindow window, PlanNode input) {
        int fields = input.fields();
        ExprCompiler compiler = ExprCompiler.plain();
        List<Window.Group> groups = new ArrayList<>();
        List<String> shown = new ArrayList<>();
        for (LogicalWindow.Group group : window.groups) {
            if (group.exclude != RexWindowExclusion.EXCLUDE_NO_OTHER) {
                throw SqlState.NOT_SUPPORTED.failure("EXCLUDE in a window is not supported");
            }
            List<Window.Call> calls = new ArrayList<>();
            for (LogicalWindow.RexWinAggCall call : group.aggCalls) {
                if (call.ignoreNulls || call.distinct) {
                    throw SqlState.NOT_SUPPORTED.failure(
                            (call.distinct ? "DISTINCT" : "IGNORE NULLS") + " is not supported in a window"
                                    + " function");
                }
                List<Expr> arguments = new ArrayList<>();
                for (RexNode operand : call.getOperands()) {
                    arguments.add(compiler.compile(constant(operand, window, fields)));
                }
                calls.add(call(call, arguments));
                shown.add(call.getOperator().getName());
            }
            Window.Frame frame = new Window.Frame(group.isRows, bound(group.lowerBound, window, fields),
                    bound(group.upperBound, window, fields), keyType(group, window));
            RowOrder partition = new RowOrder(
                    group.keys.toList().stream().map(k -> new RowOrder.Key(k, false, false)).toList());
            groups.add(new Window.Group(partition, Lowering.order(group.orderKeys), frame, calls));
        }
        Operator rows = input.operator();
        Operator inMemory = new Window(rows, groups);
        boolean ordered = input.ordering().requested();
        Operator external = ordered ? ExternalWindow.inOrder(rows, fields, groups) : ExternalWindow.of(rows, groups);
        return new PlanNode("Window", String.join(", ", shown), List.of(input), window.getRowType(), input.rows(),
                ordered ? RowOrdering.REQUESTED : RowOrdering.NONE,
                new Spilling(inMemory, external));
    }

    /** The fields of the input that it or anybody above looks at. */
    static ImmutableBitSet needed(LogicalWindow window, ImmutableBitSet above) {
        int fields = window.getInput().getRowType().getFieldCount();
        ImmutableBitSet.Builder needed = ImmutableBitSet.builder()
                .addAll(above.intersect(ImmutableBitSet.range(fields)));
        for (LogicalWindow.Group group : window.groups) {
            needed.addAll(group.keys);
            group.orderKeys.getFieldCollations().forEach(field -> needed.set(field.getFieldIndex()));
            needed.addAll(RelOptUtil.InputFinder.bits(offsets(group), null).intersect(ImmutableBitSet.range(fields)));
            group.aggCalls.forEach(call -> needed.addAll(
                    RelOptUtil.InputFinder.bits(call.getOperands(), null).intersect(ImmutableBitSet.range(fields))));
        }
        return needed.build();
    }

    /** Fields behind the input's are the window's constants. */
    private static RexNode constant(RexNode node, LogicalWindow window, int fields) {
        return node.accept(new RexShuttle() {
            @Override
            public RexNode visitInputRef(RexInputRef ref) {
                return ref.getIndex() >= fields ? window.constants.get(ref.getIndex() - fields) : ref;
            }
        });
    }

    private static List<RexNode> offsets(LogicalWindow.Group group) {
        return Stream.of(group.lowerBound, group.upperBound).map(RexWindowBound::getOffset).filter(Objects::nonNull)
                .toList();
    }

    /** Returns the type of the sort key of a RANGE frame with an offset, and null for other frames, including GROUPS. */
    private static Column.Type keyType(LogicalWindow.Group group, LogicalWindow window) {
        return group.isRows || offsets(group).stream().allMatch(offset -> GroupsOffset.isMarked(offset.getType()))
                ? null
                : NamedType.idOf(window.getInput().getRowType().getFieldList()
                        .get(group.orderKeys.getKeys().getFirst()).getType());
    }

    private static Window.Call call(LogicalWindow.RexWinAggCall call, List<Expr> arguments) {
        Window.Function function = switch (call.getKind()) {
            case ROW_NUMBER -> Window.Function.ROW_NUMBER;
            case RANK -> Window.Function.RANK;
            case DENSE_RANK -> Window.Function.DENSE_RANK;
            case PERCENT_RANK -> Window.Function.PERCENT_RANK;
            case CUME_DIST -> Window.Function.CUME_DIST;
            case NTILE -> Window.Function.NTILE;
            case LAG -> Window.Function.LAG;
            case LEAD -> Window.Function.LEAD;
            case FIRST_VALUE -> Window.Function.FIRST_VALUE;
            case LAST_VALUE -> Window.Function.LAST_VALUE;
            case NTH_VALUE -> Window.Function.NTH_VALUE;
            default -> Window.Function.AGGREGATE;
        };
        if (call.getOperator() instanceof CollectingAggregate collecting) {
            return new Window.Call(function, arguments,
                    collecting.accumulator(RexUtil.types(call.getOperands()), false));
        }
        return new Window.Call(function, arguments,
                function != Window.Function.AGGREGATE
                        ? null
                        : AggregateLowering.function(call.getKind(), call.getOperator().getName(), call.getType()));
    }

    private static Window.Bound bound(RexWindowBound bound, LogicalWindow window, int fields) {
        if (bound.isUnbounded()) {
            return new Window.Bound(bound.isPreceding() ? Window.Edge.START : Window.Edge.END, null);
        }
        if (bound.isCurrentRow()) {
            return new Window.Bound(Window.Edge.CURRENT, null);
        }
        Expr offset = ExprCompiler.plain().compile(constant(bound.getOffset(), window, fields));
        return new Window.Bound(bound.isPreceding() ? Window.Edge.BEFORE : Window.Edge.AFTER, offset);
    }
}
