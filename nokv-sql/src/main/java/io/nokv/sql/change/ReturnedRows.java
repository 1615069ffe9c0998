package io.nokv.sql.change;

import com.google.common.collect.ObjectArrays;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.limit.RowMemory;
import io.nokv.sql.parse.Change;
import io.nokv.sql.parse.ReturningClause;
import io.nokv.sql.scratch.RankedRows;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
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
    private IntFunction<List<Object>> joinedColumns = _ -> List.of();
    private boolean finished;
    private Change.Verb verb = Change.Verb.INSERT;

    /** @param query takes the {@linkplain ReturningClause#PARAMETERS key, the verb and the joined columns} as its last parameters; null if nothing is returned */
    ReturnedRows(@Nullable Operator query, Execution execution) {
        this.query = query;
        this.execution = execution;
        this.rows = new StatementRows(execution);
        this.later = new RankedRows(execution.terms().workspace().scratch());
    }

    boolean areWanted() {
        return query != null;
    }

    /** Sets the change that the following rows come from. */
    void setVerb(Change.Verb current) {
        verb = current;
    }

    /** Sets the function that returns the columns of the joined tables for the number of a source row. */
    void readJoinedColumnsWith(IntFunction<List<Object>> function) {
        joinedColumns = function;
    }

    /** Adds a row as it is now. */
    void add(int source, Object[] key) {
        if (query == null) {
            return;
        }
        Object[] parameters = Arrays.copyOf(key, ReturningClause.PARAMETERS);
        parameters[ReturningClause.VERB] = verb.name();
        Object[] joined = joinedColumns.apply(source).toArray();
        System.arraycopy(joined, 0, parameters, ReturningClause.VERB + 1, joined.length);
        execution.bindLast(parameters);
        try (Cursor cursor = query.open(execution)) {
            for (Object[] row = cursor.next(); row != null; row = cursor.next()) {
                addResult(row);
            }
        }
    }

    /** Adds a row of the result. The memory for sending it is reserved before the commit, because the response must not fail afterwards. */
    void addResult(Object[] row) {
        execution.memos().stateOf(ReturnedRows.class, execution.rowMemory()::newSlot)
                .growTo(RowMemory.ENCODING_COPIES * MemoryBudget.weight(row));
        rows.add(row);
    }

    /** Notes a row that is returned as it is at the end of the statement. */
    void addLater(int source, Supplier<Object[]> place) {
        if (query != null) {
            later.put(source, ObjectArrays.concat(new Object[]{source, verb.name()}, place.get(), Object.class));
        }
    }

    /** Sets the function that finds the key of a place at the end of the statement. By default a place is its own key. */
    void resolvePlacesWith(UnaryOperator<Object[]> function) {
        keyOfPlace = function;
    }

    /** Returns the result, which the caller closes. The rows of {@link #addLater} have the order of their sources. */
    Cursor finish() {
        later.forEach(place -> {
            verb = Change.Verb.valueOf((String) place[1]);
            add((Integer) place[0], keyOfPlace.apply(Arrays.copyOfRange(place, 2, place.length)));
        });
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
