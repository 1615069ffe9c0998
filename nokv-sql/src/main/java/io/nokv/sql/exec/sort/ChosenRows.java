package io.nokv.sql.exec.sort;

import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowKey;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.expr.Expr;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Sorted rows of which not all are wanted: the first one of those that agree in some keys (DISTINCT ON), or a number of rows
 * and those that follow the last one as its equals (WITH TIES). Keeps what can still be wanted.
 */
public final class ChosenRows implements Operator {
    private final Operator input;
    private final RowOrder order;
    private final int distinctKeys;
    private final boolean ties;
    private final Expr offset;
    private final Expr fetch;

    /**
     * @param distinctKeys how many leading keys of the order differ between any two rows of the result; 0: any may be equal
     * @param offset null: 0
     * @param fetch null: all
     */
    public ChosenRows(Operator input, RowOrder order, int distinctKeys, boolean ties, Expr offset, Expr fetch) {
        this.input = input;
        this.order = order;
        this.distinctKeys = distinctKeys;
        this.ties = ties;
        this.offset = offset;
        this.fetch = fetch;
    }

    @Override
    public Cursor open(Execution x) {
        long skip = offset == null ? 0 : RowOperators.count(offset.eval(null, x), "OFFSET");
        long most = fetch == null ? Long.MAX_VALUE : RowOperators.count(fetch.eval(null, x), "FETCH");
        if (most == 0) {
            return Cursor.empty();
        }
        return new Cursor() {
            private Cursor chosen;

            @Override
            public Object[] next() {
                if (chosen == null) {
                    long count = most > Long.MAX_VALUE - skip ? Long.MAX_VALUE : skip + most;
                    List<Object[]> sorted = distinctKeys > 0 ? firstOfEach(x) : best(x, count);
                    chosen = Cursor.of(cut(sorted, skip, most));
                }
                return chosen.next();
            }

            @Override
            public void close() {
                chosen = Cursor.empty();
            }
        };
    }

    private List<Object[]> cut(List<Object[]> sorted, long skip, long most) {
        int from = (int) Math.min(skip, sorted.size());
        int to = (int) Math.min(sorted.size() - (long) from, most) + from;
        while (ties && to > from && to < sorted.size() && order.compare(sorted.get(to - 1), sorted.get(to)) == 0) {
            to++;
        }
        return sorted.subList(from, to);
    }

    private List<Object[]> firstOfEach(Execution x) {
        Map<RowKey, Object[]> first = new HashMap<>();
        try (Cursor cursor = input.open(x)) {
            for (Object[] row = cursor.next(); row != null; row = cursor.next()) {
                x.tick();
                Object[] key = new Object[distinctKeys];
                for (int i = 0; i < distinctKeys; i++) {
                    key[i] = row[order.keys().get(i).field()];
                }
                Object[] known = first.get(new RowKey(key));
                if (known == null) {
                    x.budget().charge(MemoryBudget.weight(key) + MemoryBudget.weight(row) + 64);
                } else if (order.compare(row, known) >= 0) {
                    continue;
                }
                first.put(new RowKey(key), row);
            }
        }
        List<Object[]> sorted = new ArrayList<>(first.values());
        sorted.sort(x.cancellation().ticking(order));
        return sorted;
    }

    /** The first {@code count} rows and all that equal the last of them. */
    private List<Object[]> best(Execution x, long count) {
        TreeMap<Object[], List<Object[]>> equals = new TreeMap<>(x.cancellation().ticking(order));
        long size = 0;
        try (Cursor cursor = input.open(x)) {
            for (Object[] row = cursor.next(); row != null; row = cursor.next()) {
                x.tick();
                if (size >= count && order.compare(row, equals.lastKey()) > 0) {
                    continue;
                }
                x.budget().charge(MemoryBudget.weight(row) + 32);
                equals.computeIfAbsent(row, _ -> new ArrayList<>(1)).add(row);
                size++;
                while (size - equals.lastEntry().getValue().size() >= count) {
                    List<Object[]> worst = equals.pollLastEntry().getValue();
                    worst.forEach(each -> x.budget().release(MemoryBudget.weight(each) + 32));
                    size -= worst.size();
                }
            }
        }
        List<Object[]> sorted = new ArrayList<>();
        equals.values().forEach(sorted::addAll);
        return sorted;
    }
}
