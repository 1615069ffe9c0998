package io.nokv.sql.postgres;

import io.nokv.base.port.Clock;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.setting.Settings;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The engine's side of a {@link Transaction}, which is the only caller of the methods that execute. It passes the settings to the engine before
 * each statement, and tracks the running statement for cancellation.
 */
final class EngineSession {
    /** The text of a statement and its start time. */
    record Started(String sql, long millis) {}

    private final SqlSession sql;
    private final Clock clock;
    private volatile Started last = new Started("", 0);
    private volatile boolean inTransaction;
    /** The settings that the engine has. */
    private @Nullable Settings applied;
    private boolean readOnly;
    private long lastExecution;
    /** The execution that a cancel request ends; 0 for none. */
    private volatile long running;

    EngineSession(SqlSession sql, Clock clock) {
        this.clock = clock;
        this.sql = sql;
        this.readOnly = sql.readOnly();
    }

    boolean inTransaction() {
        return inTransaction;
    }

    void begin(boolean readOnlyBlock) {
        setReadOnly(false);
        control(readOnlyBlock ? "BEGIN READ ONLY" : "BEGIN");
        inTransaction = true;
    }

    /** Commits if a transaction is open. After a failure the caller must roll back. */
    void commit() {
        if (inTransaction) {
            control("COMMIT");
            inTransaction = false;
        }
    }

    /** Rolls back if a transaction is open. */
    void rollback() {
        if (!inTransaction) {
            return;
        }
        try {
            sql.rollback();
        } catch (SqlFailure e) {
            // A transaction that was lost with its leader needs no rollback.
            if (sql.inTransaction()) {
                throw e;
            }
        }
        inTransaction = false;
    }

    void discardTemporary() {
        requireNotLost();
        control("DISCARD TEMP");
    }

    int savepoint() {
        requireNotLost();
        return sql.savepoint();
    }

    void rollbackTo(int mark) {
        requireNotLost();
        sql.rollbackTo(mark);
    }

    /** Executes the portal's statement, and stores the result in the portal. */
    void start(Portal portal, Settings settings) {
        PreparedSql prepared = Objects.requireNonNull(portal.statement.prepared());
        apply(settings);
        portal.execution = nextExecution(prepared);
        portal.result = sql.execute(prepared, portal.values, portal.execution, 0, settings.timeoutMillis());
    }

    /** Executes a change for each row, and returns the number of changed rows. */
    long executeBatch(PreparedSql change, List<List<Object>> rows, Settings settings) {
        apply(settings);
        long count = 0;
        for (long each : sql.executeBatch(change, rows, nextExecution(change), settings.timeoutMillis())) {
            count += each;
        }
        return count;
    }

    /** Returns the running or last statement. Callable from any thread. */
    Started last() {
        return last;
    }

    /** Returns whether a statement is running. Callable from any thread. */
    boolean isRunning() {
        return running != 0;
    }

    private long nextExecution(PreparedSql statement) {
        last = new Started(statement.sql(), clock.wallMillis());
        running = ++lastExecution;
        return lastExecution;
    }

    /** Makes a cancel request apply to an execution that continues, or to none if it is 0. */
    void setRunning(long execution) {
        running = execution;
    }

    /** Cancels the running statement. Returns false if none runs. Callable from any thread. */
    boolean cancel() {
        long execution = running;
        return execution != 0 && sql.cancel(execution);
    }

    /** Fails if the engine has lost the transaction with its leader. A statement would otherwise commit on its own. */
    private void requireNotLost() {
        if (inTransaction && sql.autoCommit() && !sql.inTransaction()) {
            throw SqlState.CONFLICT
                    .failure(
                            "the transaction was aborted by a change of leader; use ROLLBACK, then retry the"
                                    + " transaction");
        }
    }

    private void apply(Settings settings) {
        requireNotLost();
        if (!inTransaction) {
            setReadOnly(settings.readOnly());
        }
        applySettings(settings);
    }

    void applySettings(Settings settings) {
        if (!settings.equals(applied)) {
            sql.setZone(settings.zone());
            sql.setSettings(settings.chosen());
            applied = settings;
        }
    }

    private void setReadOnly(boolean on) {
        if (on != readOnly) {
            sql.setReadOnly(on);
            readOnly = on;
        }
    }

    private void control(String text) {
        sql.execute(sql.prepare(text), List.of(), ++lastExecution, 0, 0).close();
    }
}
