package io.nokv.sql.exec;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Reads an input to its end for an operator that keeps every row. Two threads read a long scan; the rows have the order that one gives. */
public final class AllRows {
    /** Charges a row to the memory of the execution that holds it. */
    public interface Keeper {
        void keep(Object[] row, Execution holder);
    }

    private AllRows() {}

    /** @param keeper is told of every row with {@code x}; of a row that the other thread reads, with that thread's execution before */
    public static List<Object[]> of(Operator input, Execution x, Keeper keeper) {
        Division.Work<TreeMap<Integer, List<Object[]>>> work = (part, cursor, holder, into) -> {
            List<Object[]> rows = new ArrayList<>();
            for (Object[] row = cursor.next(); row != null; row = cursor.next()) {
                holder.tick();
                keeper.keep(row, holder);
                rows.add(row);
            }
            into.put(part, rows);
        };
        TreeMap<Integer, List<Object[]>> parts = new TreeMap<>();
        Division.gather(input, ReadRequest.Form.ORDERED_ROWS, x, parts, TreeMap::new, work)
                .ifPresent(others -> others.forEach((part, rows) -> {
                    rows.forEach(row -> keeper.keep(row, x));
                    parts.put(part, rows);
                }));
        List<Object[]> all = parts.pollFirstEntry().getValue();
        parts.values().forEach(all::addAll);
        return all;
    }
}
