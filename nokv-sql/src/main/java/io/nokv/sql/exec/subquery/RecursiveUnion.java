package io.nokv.sql.exec.subquery;

import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/**
 * WITH RECURSIVE: the rows of a first query, then those of a second one over the rows of the round before, until a round has
 * none. Keeps one round, and with UNION instead of UNION ALL a key of each row that there was.
 */
public final class RecursiveUnion implements Operator {
    private final Operator seed;
    private final Operator step;
    private final int table;
    private final boolean all;

    /** @param table where {@link #workTable} with the same number finds the round before */
    public RecursiveUnion(Operator seed, Operator step, int table, boolean all) {
        this.seed = seed;
        this.step = step;
        this.table = table;
        this.all = all;
    }

    /** The rows of the round before. */
    public static Operator workTable(int table) {
        return x -> Cursor.of(x.workTable(table));
    }

    @Override
    public Cursor open(Execution x) {
        return new Cursor() {
            private final Set<RowKey> seen = all ? null : new HashSet<>();
            private List<Object[]> round;
            private Iterator<Object[]> rows;
            private long held;
            private boolean ended;

            @Override
            public Object[] next() {
                while (!ended) {
                    x.tick();
                    if (rows != null && rows.hasNext()) {
                        return rows.next();
                    }
                    advance();
                }
                return null;
            }

            private void advance() {
                long before = held;
                if (round == null) {
                    round = collect(seed);
                } else {
                    x.setWorkTable(table, round);
                    round = collect(step);
                }
                x.budget().release(before);
                rows = round.iterator();
                ended = round.isEmpty();
            }

            /** What the query itself kept is free when it is closed. */
            private List<Object[]> collect(Operator query) {
                List<Object[]> found = new ArrayList<>();
                long before = x.budget().used();
                held = 0;
                long keys = 0;
                try (Cursor cursor = query.open(x)) {
                    for (Object[] row = cursor.next(); row != null; row = cursor.next()) {
                        x.tick();
                        long weight = MemoryBudget.weight(row) + 16;
                        if (seen != null) {
                            if (!seen.add(new RowKey(row))) {
                                continue;
                            }
                            x.budget().charge(weight);
                            keys += weight;
                        }
                        x.budget().charge(weight);
                        held += weight;
                        found.add(row);
                    }
                }
                x.budget().release(x.budget().used() - before - held - keys);
                return found;
            }

            @Override
            public void close() {
                ended = true;
                x.budget().release(held);
                held = 0;
                rows = null;
            }
        };
    }
}
