package io.nokv.sql.spill;

import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.exec.window.Window;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Window functions over an external sort. Only one partition has to fit into memory. */
public final class ExternalWindow {
    private ExternalWindow() {}

    /** Returns an operator with the rows of {@link Window}, in another order. */
    public static Operator of(Operator input, List<Window.Group> groups) {
        Operator rows = input;
        for (Window.Group group : groups) {
            Operator sorted = new ExternalSort(rows, group.partition());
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
            rows = new ExternalSort(of(rows, List.of(group)), byNumber);
        }
        int total = width + 1 + groups.stream().mapToInt(group -> group.calls().size()).sum();
        return RowOperators.fields(rows, IntStream.range(0, total).filter(field -> field != width).toArray());
    }

    private static final class Partitions implements Cursor {
        private final Cursor input;
        private final Window.Group group;
        private final Execution x;
        private Cursor partition = Cursor.empty();
        private Object @Nullable [] ahead;
        private long held;

        Partitions(Cursor input, Window.Group group, Execution x) {
            this.input = input;
            this.group = group;
            this.x = x;
        }

        @Override
        public Object @Nullable [] next() {
            Object[] row = partition.next();
            if (row != null) {
                return row;
            }
            x.budget().release(held);
            held = 0;
            ahead = ahead == null ? input.next() : ahead;
            Object[] first = ahead;
            if (first == null) {
                return null;
            }
            long used = x.budget().used();
            partition = new Window(_ -> rowsLike(first), List.of(group)).open(x);
            row = partition.next();
            held = x.budget().used() - used;
            return row;
        }

        private Cursor rowsLike(Object[] first) {
            return new Cursor() {
                @Override
                public Object @Nullable [] next() {
                    Object[] row = ahead;
                    if (row == null || group.partition().compare(first, row) != 0) {
                        return null;
                    }
                    ahead = input.next();
                    return row;
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public void close() {
            partition = Cursor.empty();
            ahead = null;
            input.close();
        }
    }
}
