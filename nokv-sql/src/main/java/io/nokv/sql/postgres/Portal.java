package io.nokv.sql.postgres;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.expr.Values;
import io.nokv.sql.limit.SessionMemory;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A statement with its parameters, and with its result once it has started. A cursor is a portal too. */
final class Portal implements AutoCloseable {
    /** The {@link #depth} of a cursor WITH HOLD whose transaction has committed. */
    static final int COMMITTED = -1;

    final Statement statement;
    final List<Object> values;
    final List<Column> columns;
    final boolean[] formats;
    /** Null before the start and after the last row. */
    @Nullable
    SqlResult result;
    /** The error of a query that was started early. The first read throws it. */
    @Nullable
    SqlFailure deferred;
    /** The id by which the engine cancels the execution; 0 before the start. */
    long execution;
    /** The number of savepoints that were open at its creation, or {@link #COMMITTED}. */
    int depth;
    /** Whether it is a BINARY cursor, from which a simple query fetches binary values. */
    boolean binary;
    /** Whether a simple query has yet to send its RowDescription. */
    boolean undescribed;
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

    Portal(Statement statement, List<Object> values, List<Column> columns, boolean[] formats) {
        this.statement = statement;
        this.values = values;
        this.columns = columns;
        this.formats = formats;
    }

    /** Charges the parameters, and {@code rowBytes} of stored rows, to the session. A portal that ends with its message is not charged. */
    void charge(long rowBytes) {
        long bytes = rowBytes;
        for (Object value : values) {
            bytes += Values.weight(value);
        }
        if (memory != null) {
            statement.charge(memory, bytes);
        }
    }

    boolean isStarted() {
        return result != null || deferred != null || ended;
    }

    /**
     * Marks the portal as running. The caller sets {@link #runnable} again if more executions may follow.
     *
     * @throws SqlFailure 55000 if it cannot run
     */
    void acquire(String name) {
        if (!runnable) {
            throw new SqlFailure("55000", "PORTAL_NOT_READY", "portal \"" + name + "\" cannot be run", null);
        }
        runnable = false;
    }

    /** Returns the next row of a started portal, or null after the last one. */
    Object @Nullable [] next() {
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

    /** Stops the statement's clock until the next row is read. */
    void pause() {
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
