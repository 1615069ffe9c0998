package io.nokv.sql.parse;

/** A statement about a cursor, as PostgreSQL has them. Cursors go forwards only. */
public sealed interface CursorStatement {
    /** {@link Fetch#rows} for all that are left. */
    long ALL = Long.MAX_VALUE;

    long BACK = -1;

    /**
     * @param hold whether it stays open after the transaction
     * @param binary whether FETCH in a simple query returns binary values
     */
    record Declare(String cursor, boolean hold, boolean binary, String query) implements CursorStatement {}

    /** @param rows {@link #BACK} for any way back; @param show whether the rows are wanted; else they are passed over */
    record Fetch(String cursor, long rows, boolean show) implements CursorStatement {}

    /** @param cursor null for all */
    record Close(String cursor) implements CursorStatement {}
}
