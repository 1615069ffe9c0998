package io.nokv.sql.session;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.expr.Values;
import io.nokv.sql.limit.SessionMemory;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A statement with its parameters, and with its result once it has started. A cursor is a portal too. */
public final class Portal implements AutoCloseable {
    /** The {@link #depth} of a cursor WITH HOLD whose transaction has committed. */
    static final int COMMITTED = -1;
    /** The {@link #formats} of a portal without binary columns. */
    public static final boolean[] TEXT = {};

    public final Statement statement;
    public final List<Object> values;
    public final List<Column> columns;
    /** Which columns the client receives in binary form. Only the protocol reads it. */
    public final boolean[] formats;
    /** Null before the start and after the last row. */
    @Nullable
    SqlResult result;
    /** The error of a query that was started early. The first read throws it. */
    @Nullable
    SqlFailure deferred;
    /** The id by which the executor cancels the execution; 0 before the start. */
    volatile long execution;
    /** The time limit, or 0 for the setting {@code statement_timeout}. */
    long timeoutMillis;
    /** The number of rows that a completed statement has changed or skipped. */
    long updateCount;
    /** The number of savepoints that were open at its creation, or {@link #COMMITTED}. */
    int depth;
    /** Whether it is a BINARY cursor, from which a simple query fetches binary values. */
    boolean binary;
    /** Whether it is a cursor WITH HOLD. */
    boolean held;
    /** Whether it has no more rows. */
    boolean ended;
    /** Whether a cursor is positioned on a row. */
    boolean onRow;
    /** False while it runs, after it has failed, and after a statement without rows has completed. */
    boolean runnable = true;
    /** Whether the transaction or subtransaction that created it has failed. */
    boolean aborted;
    /** Null unless the portal is registered in {@link Portals}. */
    SessionMemory.@Nullable Charge memory;

    public Portal(Statement statement, List<Object> values, List<Column> columns, boolean[] formats) {
        this.statement = statement;
        this.values = values;
        this.columns = columns;
        this.formats = formats;
    }

    /** Returns a portal for a statement that this portal's command runs. It has the same id and time limit. */
    public Portal inner(Statement query, List<Object> arguments) {
        Portal inner = new Portal(query, arguments, query.columns(), TEXT);
        inner.execution = execution;
        inner.timeoutMillis = timeoutMillis;
        return inner;
    }

    /** Charges the parameters, and {@code rowBytes} of stored rows, to the session. A portal that ends with its message is not charged. */
    public void charge(long rowBytes) {
        long bytes = rowBytes;
        for (Object value : values) {
            bytes += Values.weight(value);
        }
        if (memory != null) {
            statement.charge(memory, bytes);
        }
    }

    public boolean isStarted() {
        return result != null || deferred != null || ended;
    }

    /**
     * Marks the portal as running. The caller calls {@link #release} if more executions may follow.
     *
     * @throws SqlFailure 55000 if it cannot run
     */
    public void acquire(String name) {
        if (!runnable) {
            throw new SqlFailure("55000", "PORTAL_NOT_READY", "portal \"" + name + "\" cannot be run", null);
        }
        runnable = false;
    }

    public void release() {
        runnable = true;
    }

    public boolean isRunnable() {
        return runnable;
    }

    public boolean isBinary() {
        return binary;
    }

    public boolean hasEnded() {
        return ended;
    }

    /** Discards the result of a query, so that it can be started again. */
    public void rewind() {
        close();
        ended = false;
    }

    /** Returns the next row of a started portal, or null after the last one. */
    public Object @Nullable [] next() {
        if (deferred != null) {
            throw deferred;
        }
        Object[] row = result == null ? null : result.next();
        onRow = row != null;
        if (row == null) {
            close();
        }
        return row;
    }

    /** See {@link SqlResult#completeCalls}. */
    void completeCalls() {
        if (result != null) {
            result.completeCalls();
        }
    }

    /** Stops the statement's clock until the next row is read. */
    public void pause() {
        if (result != null) {
            result.pause();
        }
    }

    @Override
    public void close() {
        ended = true;
        SqlResult open = result;
        result = null;
        if (open != null) {
            open.close();
        }
    }
}
