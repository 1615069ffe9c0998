package io.nokv.sql.spill;

import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.exec.aggregate.Aggregate;
import io.nokv.sql.exec.subquery.SharedRows;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** GROUP BY as an external sort and a streaming aggregate for each grouping set. */
public final class ExternalAggregate {
    private ExternalAggregate() {}

    /**
     * Returns an operator with the rows of {@link Aggregate}, in another order.
     *
     * @param width the number of fields of the input
     * @param keepsOrder whether each group must receive its rows in the order of the input
     */
    public static Operator of(Operator input, int width, int[] group, List<boolean[]> sets,
            List<Aggregate.Call> calls, boolean keepsOrder) {
        // A volatile input would give each grouping set other rows.
        SharedRows shared = new SharedRows();
        Operator rows = sets.size() > 1 ? shared.reader(input) : input;
        // Few executions spill, so the operators are built only then.
        return x -> {
            shared.discard(x);
            return RowOperators.unionAll(IntStream.range(0, sets.size())
                    .mapToObj(set -> ofSet(rows, width, group, sets.get(set), forSet(calls, set), keepsOrder)).toList())
                    .open(x);
        };
    }

    private static List<Aggregate.Call> forSet(List<Aggregate.Call> calls, int set) {
        return calls.stream().map(call -> call.perSet() == null
                ? call
                : new Aggregate.Call(null, call.arguments(), false, -1, false, null, new Object[]{call.perSet()[set]},
                        true))
                .toList();
    }

    private static Operator ofSet(Operator input, int width, int[] group, boolean[] set, List<Aggregate.Call> calls,
            boolean keepsOrder) {
        int[] present = IntStream.range(0, group.length).filter(i -> set[i]).map(i -> group[i]).toArray();
        // The values of one DISTINCT aggregate are sorted too, so that it need not remember them.
        int[] distinct = calls.stream().filter(call -> !keepsOrder && isPlainDistinct(call))
                .map(Aggregate.Call::arguments)
                .findFirst().orElse(new int[0]);
        RowOrder order = SortedRows.byFields(IntStream.concat(Arrays.stream(present), Arrays.stream(distinct)));
        // Two fields are added: whether the row is the first of its values, and a NULL for the keys outside the set.
        Operator marked = SortedRows.mapped(order.keys().isEmpty() ? input : new ExternalSort(input, order), _ -> {
            Predicate<Object[]> isFirst = SortedRows.changes(order);
            return row -> {
                Object[] longer = Arrays.copyOf(row, width + 2);
                longer[width] = isFirst.test(row);
                return longer;
            };
        });
        List<Aggregate.Call> filtered = calls.stream()
                .map(call -> isPlainDistinct(call) && Arrays.equals(call.arguments(), distinct)
                        ? new Aggregate.Call(call.function(), distinct, false, width, call.takesNulls(), null, null,
                                false)
                        : call)
                .toList();
        int[] keys = IntStream.range(0, group.length).map(i -> set[i] ? group[i] : width + 1).toArray();
        return releasing(new Aggregate(marked, keys, List.of(set), filtered, present.length > 0));
    }

    private static boolean isPlainDistinct(Aggregate.Call call) {
        return call.distinct() && call.filter() < 0 && call.order() == null;
    }

    /** Releases the memory of each group once it has been returned. */
    private static Operator releasing(Operator groups) {
        return x -> new Cursor() {
            private final Cursor rows = groups.open(x);

            @Override
            public Object @Nullable [] next() {
                long used = x.budget().used();
                Object[] row = rows.next();
                x.budget().release(x.budget().used() - used);
                return row;
            }

            @Override
            public void close() {
                rows.close();
            }
        };
    }
}
