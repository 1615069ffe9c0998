package io.nokv.sql.change;

import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.Operator;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** What RETURNING gives for the rows of a change: one query by key each. */
final class ReturnedRows {
    private final Operator query;
    private final Execution execution;
    private final List<Object[]> rows = new ArrayList<>();
    private final IdentityHashMap<Object[], Supplier<Object[]>> later = new IdentityHashMap<>();

    /** @param query with the key as its last parameters; null: nothing is returned */
    ReturnedRows(Operator query, Execution execution) {
        this.query = query;
        this.execution = execution;
    }

    boolean areWanted() {
        return query != null;
    }

    /** As the row is now. */
    void add(Object... key) {
        if (query == null) {
            return;
        }
        execution.bindLast(key);
        try (Cursor cursor = query.open(execution)) {
            Object[] row = cursor.next();
            if (row != null) {
                execution.budget().charge(MemoryBudget.weight(row));
                rows.add(row);
            }
        }
    }

    /** Notes a row that is returned as it is at the end of the statement, with the key that it has then. */
    void addLater(Object[] source, Supplier<Object[]> key) {
        if (query != null) {
            later.put(source, key);
        }
    }

    /** Returns the result. The rows of {@link #addLater} have the order of their sources. */
    List<Object[]> finish(List<Object[]> sources) {
        if (!later.isEmpty()) {
            sources.stream().map(later::get).filter(Objects::nonNull).forEach(key -> add(key.get()));
        }
        return rows;
    }
}
