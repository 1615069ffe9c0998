package io.nokv.sql.spill;

import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.exec.window.PartitionEvaluator;
import io.nokv.sql.exec.window.Window;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Window functions over an external sort. Neither the input nor a partition has to fit into memory. */
public final class ExternalWindow {
    private ExternalWindow() {}

    /** Returns an operator with the rows of {@link Window}, in another order. */
    public static Operator of(Operator input, List<Window.Group> groups) {
        Operator rows = input;
        for (Window.Group group : groups) {
            RowOrder order = orderOf(group);
            Operator sorted = order.keys().isEmpty() ? rows : new ExternalSort(rows, order);
            rows = x -> new Partitions(sorted.open(x), group, x);
        }
        return rows;
    }

    /**
     * Returns an operator with the rows of {@link Window} in the order of the input, which also decides the ties in each window.
     *
     * @param width the number of fields of the input
     */
    public static Operator inOrder(Operator input, int width, List<Window.Group> groups) {
        RowOrder byNumber = SortedRows.byFields(IntStream.of(width));
        Operator rows = SortedRows.numbered(input);
        for (Window.Group group : groups) {
            rows = of(rows, List.of(group));
            rows = orderOf(group).keys().isEmpty() ? rows : new ExternalSort(rows, byNumber);
        }
        int total = width + 1 + groups.stream().mapToInt(group -> group.calls().size()).sum();
        return RowOperators.fields(rows, IntStream.range(0, total).filter(field -> field != width).toArray());
    }

    private static RowOrder orderOf(Window.Group group) {
        return new RowOrder(Stream.concat(group.partition().keys().stream(), group.order().keys().stream()).toList());
    }

    /** Buffers one partition of the sorted input at a time, and returns its rows with their results. */
    private static final class Partitions implements Cursor {
        private final Cursor input;
        private final Window.Group group;
        private final Execution x;
        private final BufferedPartition partition;
        private @Nullable PartitionEvaluator evaluator;
        /** The first row of the next partition. */
        private Object @Nullable [] ahead;
        private boolean isExhausted;

        Partitions(Cursor input, Window.Group group, Execution x) {
            this.input = input;
            this.group = group;
            this.x = x;
            this.partition = new BufferedPartition(x);
        }

        @Override
        public Object @Nullable [] next() {
            while (true) {
                PartitionEvaluator current = evaluator;
                Object[] row = current == null ? null : current.advance();
                if (current != null && row != null) {
                    return withResults(row, current);
                }
                endPartition();
                if (isExhausted) {
                    return null;
                }
                readPartition();
            }
        }

        private Object[] withResults(Object[] row, PartitionEvaluator current) {
            Object[] output = Arrays.copyOf(row, row.length + group.calls().size());
            for (int call = 0; call < group.calls().size(); call++) {
                output[row.length + call] = current.result(call);
            }
            return output;
        }

        private void readPartition() {
            Object[] first = ahead == null ? input.next() : ahead;
            Object[] row = first;
            while (first != null && row != null && group.partition().compare(first, row) == 0) {
                x.tick();
                partition.add(row);
                row = input.next();
            }
            ahead = row;
            isExhausted = row == null;
            evaluator = new PartitionEvaluator(group, partition, x);
        }

        private void endPartition() {
            if (evaluator != null) {
                evaluator.close();
                evaluator = null;
            }
            partition.clear();
        }

        @Override
        public void close() {
            isExhausted = true;
            ahead = null;
            try (input; partition) {
                endPartition();
            }
        }
    }
}
