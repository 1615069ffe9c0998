package io.nokv.sql.change;

import io.nokv.sql.exec.Execution;
import io.nokv.sql.parse.Change;
import io.nokv.sql.scratch.RowSet;
import java.util.Arrays;

/**
 * The rows of the namespace that a statement has updated or deleted so far. As in PostgreSQL, a statement changes each row at most once. Not
 * thread-safe.
 */
final class AffectedRows implements AutoCloseable {
    private final RowSet changed;
    private final RowSet deleted;

    AffectedRows(Execution execution) {
        this.changed = new RowSet(execution.terms().workspace().scratch());
        this.deleted = new RowSet(execution.terms().workspace().scratch());
    }

    /**
     * Records an UPDATE or DELETE of a row.
     *
     * @param offset the index of the row's first known column
     * @return false if the row was changed before
     */
    boolean add(Change change, Object[] row, int offset) {
        Object[] key = key(change, row, offset);
        boolean first = changed.add(key);
        if (first && change.verb() == Change.Verb.DELETE) {
            deleted.add(key);
        }
        return first;
    }

    boolean isDeleted(Change change, Object[] row, int offset) {
        return deleted.contains(key(change, row, offset));
    }

    /** An entry has the same key in all tables that show it. */
    private static Object[] key(Change change, Object[] row, int offset) {
        int length = change.known().contains("parent") ? change.known().indexOf("type") : change.known().size();
        return Arrays.copyOfRange(row, offset, offset + length);
    }

    @Override
    public void close() {
        try (changed) {
            deleted.close();
        }
    }
}
