package io.nokv.sql.change;

import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.limit.RowMemory;
import io.nokv.sql.scratch.RankedRows;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The result of RETURNING for the rows of a change, from one query by key for each. */
final class ReturnedRows implements AutoCloseable {
    private final @Nullable Operator query;
    private final Execution execution;
    private final StatementRows rows;
    /** The places of the rows that are returned at the end, by the number of their source row. */
    private final RankedRows later;
    private UnaryOperator<Object[]> keyOfPlace = UnaryOperator.identity();
    private boolean finished;

    /** @param query has the key as its last parameters; null if nothing is returned */
    ReturnedRows(@Nullable Operator query, Execution execution) {
        this.query = query;
        this.execution = execution;
        this.rows = new StatementRows(execution);
        this.later = new RankedRows(execution.terms().workspace().scratch());
    }

    boolean areWanted() {
        return query != null;
    }

    /** Adds a row as it is now. */
    void add(Object[] key) {
        if (query == null) {
            return;
        }
        execution.bindLast(key);
        try (Cursor cursor = query.open(execution)) {
            Object[] row = cursor.next();
            if (row != null) {
                reserveEncoding(row, execution);
                rows.add(row);
            }
        }
    }

    /** Reserves the memory for sending a row of RETURNING. It is reserved before the commit, because the response must not fail afterwards. */
    static void reserveEncoding(Object[] row, Execution execution) {
        execution.stateOf(ReturnedRows.class, execution.rowMemory()::newSlot)
                .growTo(RowMemory.ENCODING_COPIES * MemoryBudget.weight(row));
    }

    /** Notes a row that is returned as it is at the end of the statement. */
    void addLater(int source, Supplier<Object[]> place) {
        if (query != null) {
            later.put(source, place.get());
        }
    }

    /** Sets the function that finds the key of a place at the end of the statement. By default a place is its own key. */
    void resolvePlacesWith(UnaryOperator<Object[]> function) {
        keyOfPlace = function;
    }

    /** Returns the result, which the caller closes. The rows of {@link #addLater} have the order of their sources. */
    Cursor finish() {
        later.forEach(place -> add(keyOfPlace.apply(place)));
        finished = true;
        return rows.toCursor();
    }

    @Override
    public void close() {
        later.close();
        if (!finished) {
            rows.close();
        }
    }
}
