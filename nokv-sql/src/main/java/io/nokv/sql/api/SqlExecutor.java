package io.nokv.sql.api;

import io.nokv.base.spill.TemporarySpace;
import io.nokv.fsmeta.api.SessionLock;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The planner and executor of one session. It runs queries, changes and definitions, and holds their uncommitted writes. The session's state machine
 * decides when a transaction begins and ends. Used by one thread at a time, except for the methods that cancel. Every error is a {@link SqlFailure}.
 */
public interface SqlExecutor extends AutoCloseable {
    /** For fewer rows, {@link #executeTogether} rarely saves as much as a second plan costs. */
    int MIN_JOINED_ROWS = 16;

    /** Sets the source of the settings. Must be called once, before any statement. */
    void attach(SessionState state);

    /** Gives functions such as {@code pg_backend_pid} access to the client's connection. */
    void attach(ClientSession client);

    /** See {@link io.nokv.fsmeta.api.AdvisoryLockSource#locksOf}. Callable from any thread. */
    SessionLock.State locks(@Nullable List<SessionLock> contended);

    /** Like {@link SqlSession#prepare(String, List)}, for any statement but a session command. */
    PreparedSql prepare(String sql, List<Column.Type> declared);

    /** See {@link SqlSession#retype}. */
    PreparedSql retype(PreparedSql statement, List<Column.Type> declared);

    /** See {@link SqlSession#checkSyntax}. */
    void checkSyntax(String sql);

    /**
     * Like {@link SqlSession#execute}. Unless {@link #begin} has been called, a change is committed when this returns.
     *
     * @param timeoutMillis 0 for no limit
     */
    SqlResult execute(PreparedSql statement, List<Object> parameters, long statementId, long maxRows,
            long timeoutMillis);

    /** See {@link SqlSession#executeBatch}. */
    long[] executeBatch(PreparedSql statement, List<List<Object>> rows, long statementId, long timeoutMillis);

    /**
     * Executes a change for the first rows of parameters as one statement of the open transaction, with the results of single executions. Returns the
     * counts of these rows. Returns none, and has changed nothing, if the statement does not allow that or a row is rejected. Only a cancellation, a
     * lock timeout or a deadlock is thrown.
     */
    long[] executeTogether(PreparedSql statement, List<List<Object>> rows, long statementId, long timeoutMillis);

    /**
     * Works like {@link #executeBatch} for some rows of a COPY. The references within the table wait for {@link #checkConstraints}.
     *
     * @param continues whether the COPY has inserted earlier batches, whose version it then reads at READ COMMITTED
     */
    long[] copy(PreparedSql insert, List<List<Object>> rows, boolean continues, long statementId, long timeoutMillis);

    /** Executes LOCK TABLE in the open transaction. All requests have the same mode. */
    void lockTables(List<TableLock> tables, long statementId, long timeoutMillis);

    /** Executes SET CONSTRAINTS in the open transaction. No names mean all constraints. */
    void setConstraints(List<String> names, boolean deferred, long statementId, long timeoutMillis);

    /** Runs the pending checks of the foreign keys that are not deferred, or of all. All must have run before {@link #commit}. */
    void checkConstraints(boolean all, long statementId, long timeoutMillis);

    /** See {@link SqlSession#cancel}. */
    boolean cancel(long statementId);

    /** See {@link SqlSession#cancelAll}. */
    void cancelAll();

    /** Makes the following statements one transaction, which takes its version at the first of them. */
    void begin();

    /** Returns whether the open transaction has taken its version. */
    boolean hasVersion();

    /** Commits the open transaction. A commit that fails or is cancelled also ends it. */
    void commit(long statementId);

    void rollback();

    /** Returns a mark for {@link #rollbackTo} in the open transaction. */
    int savepoint();

    /** Undoes the changes since the mark, which stays valid. */
    void rollbackTo(int mark);

    /** Drops the temporary tables and views. */
    void discardTemporary();

    /** Makes {@code currval} undefined for all sequences. A rollback does not undo this. */
    void discardSequences();

    /** Returns whether the open transaction holds locks of FOR UPDATE or FOR SHARE. */
    boolean holdsRowLocks();

    /** Returns whether the session has temporary tables, views or sequences. */
    boolean hasTemporaryObjects();

    SessionLocks advisoryLocks();

    /** Returns the settings that ALTER USER has stored for the session's user. */
    Map<String, String> userSettings();

    /** Returns whether the database is a replica that rejects all changes. */
    boolean isReplica();

    /** Returns whether the user is a superuser, or the database has no users. */
    boolean isAdministrator();

    /** Returns the temporary files of all sessions. */
    TemporarySpace scratch();

    /** See {@link SqlSession#catalog}. */
    SqlCatalog catalog();

    /** Starts to follow the changes below a directory, with the rights of the session's user. The caller must close the result. */
    Notifications listen(String directory);

    /** Rolls back and closes open results. */
    @Override
    void close();

    /**
     * Declares that the client had already requested the execution of the statement that was prepared last when its preparation began. Both then
     * share one request for the latest version. Call it right before {@link #execute}.
     */
    default void joinPreparation() {}

    /** Cancels {@link #joinPreparation} for an execution that has failed before it began. */
    default void leavePreparation() {}
}
