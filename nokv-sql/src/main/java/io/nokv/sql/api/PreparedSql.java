package io.nokv.sql.api;

import io.nokv.base.memory.SharedReservation;
import java.util.List;

/** A planned statement. Immutable; any session of the same engine with the same mount may execute it. */
public interface PreparedSql {
    enum Kind {
        QUERY, CHANGE,
        /** A statement that begins or ends a transaction. */
        CONTROL,
        /** Any other session command that returns no rows, such as SET or SAVEPOINT. */
        COMMAND
    }

    String sql();

    Kind kind();

    /** Of the rows; empty unless {@link #returnsRows}. */
    List<Column> columns();

    /** A query, EXPLAIN among them, or a change with RETURNING. */
    default boolean returnsRows() {
        return kind() == Kind.QUERY || !columns().isEmpty();
    }

    /**
     * Whether an execution reads or changes a few rows by their keys and computes next to nothing: it is over after some
     * microseconds of work, whatever the parameters are.
     */
    default boolean isBrief() {
        return false;
    }

    /**
     * Returns whether it is a query that an event loop may attempt, although it is not {@linkplain #isBrief brief} for all data. The execution then ends
     * with {@code WaitFree.WouldWait} unless it is over after a few rows.
     */
    default boolean mayBeBrief() {
        return false;
    }

    /** Returns whether it is a query that an event loop may attempt. */
    default boolean isPointQuery() {
        return kind() == Kind.QUERY && (isBrief() || mayBeBrief());
    }

    /** Returns whether it is a query without side effects, which can be executed again if its response is lost. */
    default boolean isRepeatable() {
        return false;
    }

    /** Returns whether it is a query or a change of rows, and not a definition or a session command. */
    default boolean isDataStatement() {
        return false;
    }

    /** Whether it changes who may use the database, which concerns no mount. */
    default boolean isAboutUsers() {
        return false;
    }

    /** Whether it is COMMIT, whose transaction may have been committed when no answer comes. */
    default boolean isCommit() {
        return false;
    }

    /** Returns the memory of the plan, which sessions share. Returns null if the statement's size follows from its text. */
    default SharedReservation memory() {
        return null;
    }

    /** One per '?', in order. */
    List<Column.Type> parameters();

    /** Returns the parameter types that a client is shown. A version is described as a BIGINT, although it also accepts a label. */
    default List<Column.Type> describedParameters() {
        return parameters();
    }

    /** Returns whether it changes only the temporary tables and views of the session, which a read-only session may do. */
    default boolean isSessionLocal() {
        return false;
    }

    /** Returns whether it has a FOR UPDATE or FOR SHARE clause, so that it needs a writable transaction. */
    default boolean locksRows() {
        return false;
    }

    /**
     * Returns whether an execution may start on a thread for short work, as the statements of a queue worker may. The engine moves it to a thread for
     * long work if it processes many rows.
     *
     * @param holdsRowLocks as {@link SqlSession#holdsRowLocks}
     */
    default boolean startsShort(boolean holdsRowLocks) {
        return false;
    }

    /** Returns whether its plan also serves the texts that differ from it only in their constants. */
    default boolean sharesPlan() {
        return false;
    }

    /** Returns PostgreSQL's command tag, or null if it follows from the first word of the statement. */
    default String tag(long count) {
        return null;
    }
}
