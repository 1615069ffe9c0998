package io.nokv.sql.exec.window;

import io.nokv.sql.api.Column;
import io.nokv.sql.exec.AllRows;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.exec.aggregate.Accumulators.Accumulator;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.Values;
import io.nokv.sql.type.Datum;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;

/**
 * Window functions over rows that fit into the statement's memory. It returns the rows in the order of its input, with the results after their fields.
 */
public final class Window implements Operator {
    /** The kind of a window function. */
    public enum Function {
        ROW_NUMBER, RANK, DENSE_RANK, PERCENT_RANK, CUME_DIST, NTILE, LAG, LEAD, FIRST_VALUE, LAST_VALUE, NTH_VALUE,
        AGGREGATE
    }

    /** Where a frame begins or ends. */
    public enum Edge {
        START, BEFORE, CURRENT, AFTER, END
    }

    /** @param offset for BEFORE and AFTER: a number of rows, or a distance in the sort key */
    public record Bound(Edge edge, Expr offset) {}

    /**
     * @param rows ROWS; else RANGE or GROUPS, whose current row are all rows that are equal in the order
     * @param keyType the type of the only sort key, if the frame is a RANGE with an offset; otherwise null, and an offset counts rows or groups
     */
    public record Frame(boolean rows, Bound low, Bound high, Column.Type keyType) {}

    /** @param aggregate for {@link Function#AGGREGATE} */
    public record Call(Function function, List<Expr> arguments, Supplier<Accumulator> aggregate) {}

    /** Calls over one partitioning, order and frame. */
    public record Group(RowOrder partition, RowOrder order, Frame frame, List<Call> calls) {}

    private final Operator input;
    private final List<Group> groups;

    public Window(Operator input, List<Group> groups) {
        this.input = input;
        this.groups = groups;
    }

    private static final class Row {
        final Object[] input;
        final Object[] output;

        Row(Object[] input, int width) {
            this.input = input;
            this.output = java.util.Arrays.copyOf(input, width);
        }
    }

    @Override
    public Cursor open(Execution x) {
        return new Cursor() {
            private Iterator<Row> rows;

            @Override
            public Object[] next() {
                if (rows == null) {
                    rows = compute(x).iterator();
                }
                return rows.hasNext() ? rows.next().output : null;
            }

            @Override
            public void close() {
                rows = List.<Row>of().iterator();
            }
        };
    }

    private List<Row> compute(Execution x) {
        int added = groups.stream().mapToInt(g -> g.calls.size()).sum();
        List<Row> rows = new ArrayList<>();
        for (Object[] row : AllRows.of(input, x,
                (row, holder) -> holder.budget().charge(2 * MemoryBudget.weight(row) + 20L * added))) {
            rows.add(new Row(row, row.length + added));
        }
        int at = rows.isEmpty() ? 0 : rows.getFirst().input.length;
        for (Group group : groups) {
            List<Row> sorted = new ArrayList<>(rows);
            sorted.sort(x.cancellation().ticking((a, b) -> {
                int c = group.partition.compare(a.input, b.input);
                return c != 0 ? c : group.order.compare(a.input, b.input);
            }));
            int from = 0;
            for (int i = 1; i <= sorted.size(); i++) {
                x.tick();
                if (i == sorted.size()
                        || group.partition.compare(sorted.get(from).input, sorted.get(i).input) != 0) {
                    compute(group, new Partition(sorted, from, i - from), at, x);
                    from = i;
                }
            }
            at += group.calls.size();
        }
        return rows;
    }

    /** Stores the results of a group's calls from the field {@code at} on. */
    private static void compute(Group group, Partition partition, int at, Execution x) {
        try (PartitionEvaluator evaluator = new PartitionEvaluator(group, partition, x)) {
            Object[] previous = null;
            for (int i = partition.first; evaluator.advance() != null; i++) {
                Object[] output = partition.rows.get(i).output;
                for (int call = 0; call < group.calls.size(); call++) {
                    Object result = evaluator.result(call);
                    output[at + call] = result;
                    if (group.calls.get(call).function == Function.AGGREGATE
                            && (result instanceof Datum || result instanceof String)
                            && (previous == null || result != previous[at + call])) {
                        x.budget().charge(Values.weight(result));
                    }
                }
                previous = output;
            }
        }
    }

    private record Partition(List<Row> rows, int first, int size) implements PartitionRows {
        @Override
        public Object[] get(int pointer, int row) {
            return rows.get(first + row).input;
        }
    }
}
