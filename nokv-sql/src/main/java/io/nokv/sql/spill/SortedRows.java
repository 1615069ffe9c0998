package io.nokv.sql.spill;

import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOrder;
import java.util.Arrays;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Building blocks for operators over sorted rows. */
public final class SortedRows {
    private SortedRows() {}

    /** Returns an order in which rows that agree in these fields are adjacent. */
    public static RowOrder byFields(IntStream fields) {
        return new RowOrder(fields.mapToObj(field -> new RowOrder.Key(field, false, false)).toList());
    }

    /** Applies a function that is created for each cursor and may therefore keep state. It returns null to drop a row. */
    public static Operator mapped(Operator input,
            Function<Execution, Function<Object[], Object @Nullable []>> factory) {
        return x -> new Cursor() {
            private final Function<Object[], Object @Nullable []> function = factory.apply(x);
            private final Cursor rows = input.open(x);

            @Override
            public Object @Nullable [] next() {
                for (Object[] row = rows.next(); row != null; row = rows.next()) {
                    Object[] result = function.apply(row);
                    if (result != null) {
                        return result;
                    }
                }
                return null;
            }

            @Override
            public void close() {
                rows.close();
            }
        };
    }

    static Object[] appended(Object[] row, Object value) {
        Object[] longer = Arrays.copyOf(row, row.length + 1);
        longer[row.length] = value;
        return longer;
    }

    /** Appends the position of each row in the input. */
    public static Operator numbered(Operator input) {
        return mapped(input, _ -> {
            long[] count = {0};
            return row -> appended(row, count[0]++);
        });
    }

    /** Returns a test for whether a row differs in the order from the one before it. */
    static Predicate<Object[]> changes(RowOrder order) {
        Object[][] last = new Object[1][];
        return row -> {
            boolean differs = last[0] == null || order.compare(last[0], row) != 0;
            last[0] = row;
            return differs;
        };
    }

    /** Sorts on disk, and returns the first of each run of rows that agree in the leading keys. */
    public static Operator firstOfEach(Operator input, RowOrder order, int distinctKeys) {
        RowOrder leading = new RowOrder(order.keys().subList(0, distinctKeys));
        return mapped(new ExternalSort(input, order), _ -> {
            Predicate<Object[]> isFirst = changes(leading);
            return row -> isFirst.test(row) ? row : null;
        });
    }
}
