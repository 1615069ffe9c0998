package io.nokv.sql.change;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.parse.Change;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The rows of a change's query, by column: what is there and what the statement gives. */
final class ChangeRows {
    private final Map<String, Integer> known = new HashMap<>();
    private final Map<String, Integer> given = new HashMap<>();
    private final List<Object[]> rows;

    /** @param offset the index of the change's first column in each row */
    ChangeRows(Change change, List<Object[]> rows, int offset) {
        for (String column : change.known()) {
            known.put(column, offset + known.size());
        }
        for (String column : change.given()) {
            given.put(column, offset + known.size() + given.size());
        }
        this.rows = rows;
    }

    /**
     * Reads all rows before anything changes. Of the rows that a join finds several times, it keeps the first.
     *
     * @throws SqlFailure 54000 for more than {@link Changes#MAX_ROWS}, 53200 for more than the memory of a statement
     */
    static List<Object[]> read(Change change, Cursor cursor, MemoryBudget budget) {
        List<Object[]> rows = new ArrayList<>();
        Set<List<Object>> found = new HashSet<>();
        for (Object[] row = cursor.next(); row != null; row = cursor.next()) {
            if (change.joined() && !found.add(Arrays.asList(row).subList(0, change.known().size()))) {
                continue;
            }
            if (rows.size() == Changes.MAX_ROWS) {
                throw SqlState.LIMIT_EXCEEDED.failure("a statement can change at most " + Changes.MAX_ROWS
                        + " rows; split it with a condition on the key");
            }
            budget.charge(MemoryBudget.weight(row));
            rows.add(row);
        }
        return rows;
    }

    List<Object[]> rows() {
        return rows;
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
                "column mount cannot be NULL; name a mount, or omit the column to use the session's mount");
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
