package io.nokv.sql.api;

/** Rows of a query, or the count of a change. One thread at a time. */
public interface SqlResult extends AutoCloseable {
    /** Rows changed; -1 for a statement that returns rows; 0 for a control statement. */
    long updateCount();

    /** The next row, or null at the end; the array belongs to the caller. SqlFailure 57014 after cancel or timeout, 24000 after an early close. */
    Object[] next();

    /** The caller is busy with the rows it has: until the next call of {@link #next}, the time limit does not run. */
    default void pause() {}

    /**
     * Makes the remaining calls of functions with effects now, so that they do not depend on how many rows the caller reads. The limit of rows still
     * applies. Only a result from which no row has been read supports it. A failure closes the result.
     */
    default void completeCalls() {}

    /** Ends the query early. Idempotent. */
    @Override
    void close();
}
