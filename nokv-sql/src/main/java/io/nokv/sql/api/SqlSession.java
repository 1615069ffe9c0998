package io.nokv.sql.api;

import java.time.ZoneId;
import java.util.List;
import java.util.Map;

/**
 * One connection's state: transaction, mode, default mount. Used by one thread at a time, except {@link #cancel}.
 * Everything refused or failed is a {@link SqlFailure}.
 */
public interface SqlSession extends AutoCloseable {
    /** Parses, validates and plans, or finds the plan in the cache. */
    default PreparedSql prepare(String sql) {
        return prepare(sql, List.of());
    }

    /**
     * Prepares a statement whose parameters have declared types. Where a declared type fits no operator or function, the
     * inferred type is used, and the value is converted to it.
     *
     * @param declared the types of the first parameters; {@link Column.Type#NULL} leaves one to be inferred
     */
    PreparedSql prepare(String sql, List<Column.Type> declared);

    /** Fails with 42601 if the statement has a syntax error. An implementation need not resolve names or plan. */
    default void checkSyntax(String sql) {
        prepare(sql);
    }

    /**
     * Executes with parameters (types as {@link Column.Type} says, null for NULL). In autocommit mode a change is
     * committed when this returns; otherwise a transaction begins with the first statement. A query streams: its rows
     * come from the version at which it began, also after a later commit. At most one call at a time.
     *
     * @param statementId for {@link #cancel}; unique among the running statements of this session
     * @param maxRows 0: all
     * @param timeoutMillis 0: none
     */
    SqlResult execute(PreparedSql statement, List<Object> parameters, long statementId, long maxRows,
            long timeoutMillis);

    /**
     * Executes a change that returns no rows once for each of {@code rows}, one after the other; a session at another machine takes them in one
     * request.
     *
     * @param timeoutMillis for each; 0: none
     * @return how many rows each has changed
     */
    default long[] executeBatch(PreparedSql statement, List<List<Object>> rows, long statementId, long timeoutMillis) {
        long[] counts = new long[rows.size()];
        for (int i = 0; i < counts.length; i++) {
            try (SqlResult result = execute(statement, rows.get(i), statementId, 0, timeoutMillis)) {
                counts[i] = result.updateCount();
            } catch (SqlFailure e) {
                throw e.inBatchRow(i);
            }
        }
        return counts;
    }

    /**
     * Whether a {@link PreparedSql#isBrief brief} query outside a transaction may be tried on a {@link io.nokv.base.system.WaitFree} thread.
     * If so, {@link #execute} and {@link SqlResult#next} throw {@code WouldWait} in place of every wait, and the query can be executed again.
     */
    default boolean supportsWaitFreeQueries() {
        return false;
    }

    /** Makes the running statement fail with 57014; true when it was running. Callable from any thread. */
    boolean cancel(long statementId);

    /**
     * Makes whatever runs, is planned or is executed later fail with 57014: the session will be closed. Callable from any
     * thread.
     */
    void cancelAll();

    boolean autoCommit();

    /** Switching to true commits an open transaction, as JDBC says. */
    void setAutoCommit(boolean on);

    boolean readOnly();

    void setReadOnly(boolean on);

    /** Of statements that are executed from now on; see {@link SqlEngine.SessionOptions}. */
    void setZone(ZoneId zone);

    /** Sets the values that {@code current_setting} and {@code pg_settings} return. The map is immutable and has lower-case keys. */
    default void setSettings(Map<String, String> settings) {
        throw new UnsupportedOperationException("this session does not support settings");
    }

    /** Gives the session functions, such as {@code set_config}, access to the client's connection. */
    default void attach(Backend backend) {}

    /** Fails with 25000 in autocommit mode. 40001: somebody else changed the same things; nothing happened. */
    void commit();

    /** Without a transaction: nothing. */
    void rollback();

    /** A mark for {@link #rollbackTo} in the transaction that is open. 25P01 in autocommit mode. */
    int savepoint();

    /** Takes back the changes since the mark; it can be used again. 25P01 in autocommit mode. */
    void rollbackTo(int savepoint);

    /** Whether a transaction has begun that is not of one statement only; one that only read has a version to keep to. */
    boolean inTransaction();

    /** Returns whether the open transaction holds locks of FOR UPDATE or FOR SHARE. */
    default boolean holdsRowLocks() {
        return false;
    }

    String mount();

    /** Returns whether the user is a superuser, or the database has no users. */
    default boolean isAdministrator() {
        return false;
    }

    /** Tables, columns, keys and functions, for DatabaseMetaData. */
    SqlCatalog catalog();

    /** Returns the part of the {@link #catalog} that all sessions share. It reads nothing from the database. */
    default SqlCatalog builtInCatalog() {
        return catalog();
    }

    /** The indexes of its mount beside the primary keys, for DatabaseMetaData. */
    List<SqlCatalog.Index> indexes();

    /** Starts to follow the changes below a directory, with the rights of the session's user. The caller must close the result. */
    default Notifications listen(String directory) {
        throw new UnsupportedOperationException("this session does not support LISTEN");
    }

    /** Rolls back and closes open results. */
    @Override
    void close();
}
