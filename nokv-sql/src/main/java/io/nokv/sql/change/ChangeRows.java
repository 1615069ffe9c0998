package io.nokv.sql.change;

import io.nokv.base.spill.TemporarySpace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.SelectedPaths;
import io.nokv.sql.parse.Change;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.ObjIntConsumer;

/** The rows of a change's query, by column: what is there and what the statement gives. */
final class ChangeRows {
    private final Map<String, Integer> known = new HashMap<>();
    private final Map<String, Integer> given = new HashMap<>();
    private final StatementRows rows;
    private final IntPredicate selected;
    private final Execution execution;

    /**
     * @param selected which of the rows belong to this change, by number
     * @param knownOffset the index of the change's first known column in each row
     * @param givenOffset the index of its first given column
     */
    ChangeRows(Change change, StatementRows rows, IntPredicate selected, int knownOffset, int givenOffset,
            Execution execution) {
        for (String column : change.known()) {
            known.put(column, knownOffset + known.size());
        }
        for (String column : change.given()) {
            given.put(column, givenOffset + given.size());
        }
        this.rows = rows;
        this.selected = selected;
        this.execution = execution;
        change.given().stream().filter(column -> column.startsWith(Change.UNCHANGED))
                .forEach(column -> requireUnchanged(change, column));
    }

    private void requireUnchanged(Change change, String check) {
        forEach((row, _) -> {
            if (!Boolean.TRUE.equals(given(row, check))) {
                throw SqlState.NOT_PERMITTED.failure("column " + check.substring(Change.UNCHANGED.length()) + " of "
                        + change.tableName() + " cannot be changed");
            }
        });
    }

    /** Passes each row with its number to {@code action}. Fails if the statement is cancelled or times out. */
    void forEach(ObjIntConsumer<Object[]> action) {
        for (int number = 0; number < rows.size(); number++) {
            if (selected.test(number)) {
                action.accept(get(number), number);
            }
        }
    }

    /** Runs an action that commits by itself for each row. */
    void forEachEffect(Consumer<Object[]> action) {
        forEach((row, _) -> {
            execution.tickOfEffect();
            action.accept(row);
        });
    }

    Object[] get(int number) {
        execution.tick();
        return rows.get(number);
    }

    /** Returns the number of rows of the whole statement. */
    int size() {
        return rows.size();
    }

    /** Returns the view that the query has read. */
    NamespaceView view() {
        return execution.views().tables(null, execution);
    }

    /** Returns whether the rows are those of a batch, which must be applied in their order. */
    boolean areOfBatch() {
        return BatchPortion.of(execution) != null;
    }

    /** See {@link BatchPortion#skipped}. */
    void skipped(int number) {
        BatchPortion.skipped(execution, number);
    }

    FollowedRows followedRows() {
        return new FollowedRows(execution);
    }

    SelectedPaths paths() {
        return SelectedPaths.of(execution);
    }

    TemporarySpace scratch() {
        return execution.terms().workspace().scratch();
    }

    Object known(Object[] row, String column) {
        return row[known.get(column)];
    }

    long knownLong(Object[] row, String column) {
        return ((Number) known(row, column)).longValue();
    }

    boolean gives(String column) {
        return given.containsKey(column);
    }

    /** What the statement gives; null when it does not mention the column or gives NULL. */
    Object given(Object[] row, String column) {
        Integer at = given.get(column);
        return at == null ? null : row[at];
    }

    /** As {@link #given}; 23502 for a mentioned column that is NULL. */
    Object givenNotNull(Object[] row, String column) {
        Object value = given(row, column);
        if (value == null && gives(column)) {
            throw SqlState.NOT_NULL_VIOLATION.failure("column " + column + " cannot be NULL");
        }
        return value;
    }

    /** Returns the mount of an inserted row: the session's only if the statement omits the column. */
    String givenMount(Object[] row, String ofSession) {
        if (!gives("mount")) {
            return ofSession;
        }
        if (given(row, "mount") instanceof String mount) {
            return mount;
        }
        throw SqlState.NOT_NULL_VIOLATION.failure(
                "column \"mount\" cannot be NULL; name a mount, or omit the column to use the session's mount");
    }

    Long givenLong(Object[] row, String column) {
        Object value = givenNotNull(row, column);
        return value == null ? null : (Long) ((Number) value).longValue();
    }

    Integer givenInt(Object[] row, String column) {
        Object value = givenNotNull(row, column);
        return value == null ? null : (Integer) ((Number) value).intValue();
    }

    Object required(Object[] row, String column) {
        Object value = given(row, column);
        if (value == null) {
            throw SqlState.NOT_NULL_VIOLATION.failure("column " + column
                    + (gives(column) ? " cannot be NULL" : " has no default and must be given"));
        }
        return value;
    }
}
