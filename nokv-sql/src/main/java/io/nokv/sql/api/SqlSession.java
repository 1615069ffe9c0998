package io.nokv.sql.api;

import io.nokv.fsmeta.api.SessionLock;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A session for callers that execute one statement at a time, as JDBC does. A statement that fails is undone, and its transaction continues. Used by
 * one thread at a time, except {@link #cancel}. Every error is a {@link SqlFailure}.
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

    /** Prepares a statement again with other declared types, in the dialect in which it was first prepared. */
    PreparedSql retype(PreparedSql statement, List<Column.Type> declared);

    /** Fails with 42601 if the statement has a syntax error. It does not resolve names or plan. */
    void checkSyntax(String sql);

    /**
     * Executes with parameters (types as {@link Column.Type} says, null for NULL). In autocommit mode a change is
     * committed when this returns; otherwise a transaction begins with the first statement. A query streams: its rows
     * come from the version at which it began, also after a later commit. At most one call at a time.
     *
     * <p>
     * A {@link PreparedSql#isBrief brief} query outside a transaction may be tried on a {@link io.nokv.base.system.WaitFree} thread. This method and
     * {@link SqlResult#next} then throw {@code WouldWait} in place of every wait, and the query can be executed again.
     *
     * @param statementId for {@link #cancel}; unique among the running statements of this session
     * @param maxRows 0: all
     * @param timeoutMillis 0 for the setting {@code statement_timeout}
     */
    SqlResult execute(PreparedSql statement, List<Object> parameters, long statementId, long maxRows,
            long timeoutMillis);

    /**
     * Executes a change that returns no rows once for each of {@code rows}, one after the other; a session at another machine takes them in one
     * request.
     *
     * @param timeoutMillis for each; 0 for the setting {@code statement_timeout}
     * @return how many rows each has changed
     */
    long[] executeBatch(PreparedSql statement, List<List<Object>> rows, long statementId, long timeoutMillis);

    /** Makes the running statement fail with 57014; true when it was running. Callable from any thread. */
    boolean cancel(long statementId);

    /**
     * Makes whatever runs, is planned or is executed later fail with 57014: the session will be closed. Callable from any
     * thread.
     */
    void cancelAll();

    /** Sets the client that the session's statements see as their own. */
    void attach(ClientSession client);

    /** See {@link io.nokv.fsmeta.api.AdvisoryLockSource#locksOf}. Callable from any thread. */
    SessionLock.State locks(@Nullable List<SessionLock> contended);

    /** Sets the receiver of the notices of statements. It is called by the thread that executes them. */
    void sendNoticesTo(Consumer<String> receiver);

    /** Turns the errors of commands without an effect, such as COMMIT outside a transaction, into notices. */
    void warnOfMisplacedCommands();

    /** Aborts an open transaction after an error, as PostgreSQL does. Statements then fail with 25P02 until a rollback. */
    void abortTransaction();

    /** Fails with 25P02 if the transaction is aborted. */
    void requireNotAborted();

    /**
     * Opens a block for a text with several statements, unless one is open. As in an implicit transaction of PostgreSQL's protocol, the statements
     * before the first change may commit by themselves. Repeating the call has no further effect.
     *
     * @param isLast whether the next statement is the last one of the text
     * @return whether the open block is that of the text, which the caller must end
     */
    boolean continueText(boolean isLast);

    /** Turns autocommit on again after a batch, and commits or rolls back. A block that the batch has opened with BEGIN stays open. */
    void endBatch(boolean commit);

    /** Returns whether the session has temporary objects, cursors, or statements of PREPARE. */
    boolean hasObjects();

    /** Returns the settings in effect, by lower-case name. */
    Map<String, String> settings();

    boolean autoCommit();

    /** Switching to true commits an open transaction, as JDBC says. */
    void setAutoCommit(boolean on);

    boolean readOnly();

    /** Sets a limit that no SQL statement can lift. Fails with 25001 once the transaction has run a statement. */
    void setReadOnly(boolean on);

    /** Returns the level of the current transaction. */
    SessionState.Isolation isolation();

    /**
     * Requests a level for all later transactions, and for the current one unless it has run a query. A rollback does not undo the request.
     *
     * @param level a value of {@code default_transaction_isolation}
     */
    void setIsolation(String level);

    /** Returns the value of the setting {@code application_name}. Callable from any thread. */
    String applicationName();

    /** Sets {@code application_name}. It begins no transaction, and a rollback does not undo it. */
    void setApplicationName(String name);

    /** Returns the value of the setting {@code TimeZone}. */
    ZoneId zone();

    /** Returns how long the settings allow the client to stay idle now, or 0 for no limit. */
    long idleMillis();

    /** Fails with 25000 in autocommit mode. 40001: somebody else changed the same things; nothing happened. */
    void commit();

    /** Without a transaction: nothing. */
    void rollback();

    /** Whether a transaction has begun that is not of one statement only; one that only read has a version to keep to. */
    boolean inTransaction();

    /** Returns whether the session holds locks for which other sessions may wait. */
    boolean holdsLocks();

    String mount();

    /** Reads the relations that the next statement would see, without beginning a transaction. */
    SqlCatalog catalog();

    /** Rolls back and closes open results. */
    @Override
    void close();

    /** See {@link SqlExecutor#joinPreparation}. */
    default void joinPreparation() {}
}
