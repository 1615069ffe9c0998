package io.nokv.sql.engine;

import io.nokv.base.memory.Reservation;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.plan.PlannedStatement;
import io.nokv.sql.scratch.RowLog;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/** Rows of a running query. */
final class QueryResult implements SqlResult {
    /** The estimated size of the scan buffers of a result that waits for its client. */
    private static final long PAUSED_BYTES = 160L << 10;

    private final Execution execution;
    /** Null until the result first waits for its client. */
    private Reservation paused;
    private final NamespaceView ownView;
    private final Consumer<QueryResult> whenClosed;
    private final long statementId;
    private final boolean isOfChange;
    private final boolean callsOnDemand;
    private Cursor cursor;
    private ArrayDeque<Object[]> buffered;
    /** Of {@link #buffered}. */
    private MemoryBudget kept;
    private SqlFailure later;
    /** Whether the result of the next fetch is in {@link #firstRow}. */
    private boolean isAhead;
    private Object[] firstRow;
    private long rowsLeft;
    private boolean closed;

    /** @param ownView closed with the result; null when the view is the transaction, which others close */
    QueryResult(Execution execution, Cursor cursor, NamespaceView ownView, long maxRows, long statementId,
            PlannedStatement plan, Consumer<QueryResult> whenClosed) {
        this.isOfChange = plan.changes();
        // The rows of a change, a claim or a locking query are computed before their result exists.
        this.callsOnDemand = plan.callsOnDemand() && !plan.changes() && !plan.locks();
        this.execution = execution;
        this.cursor = cursor;
        this.ownView = ownView;
        this.rowsLeft = maxRows <= 0 ? Long.MAX_VALUE : maxRows;
        this.statementId = statementId;
        this.whenClosed = whenClosed;
    }

    long statementId() {
        return statementId;
    }

    Execution execution() {
        return execution;
    }

    @Override
    public long updateCount() {
        return -1;
    }

    /** Computes the first row now, and closes the result if that fails. */
    void readAhead() {
        try {
            firstRow = cursor.next();
            isAhead = true;
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            close();
            throw SqlErrors.of(e);
        }
    }

    private Object[] fetch() {
        if (!isAhead) {
            return cursor.next();
        }
        execution.cancellation().tickOfWait();
        Object[] row = firstRow;
        isAhead = false;
        firstRow = null;
        return row;
    }

    @Override
    public Object[] next() {
        if (rowsLeft == 0) {
            close();
            return null;
        }
        if (closed) {
            throw SqlState.INVALID_CURSOR_STATE
                    .failure("the result was closed before its last row; run the query again");
        }
        execution.cancellation().resumeTimer();
        try {
            Object[] row = buffered == null ? fetch() : buffered.poll();
            if (row == null) {
                SqlFailure failure = later;
                later = null;
                close();
                if (failure != null) {
                    throw failure;
                }
                rowsLeft = 0;
                return null;
            }
            rowsLeft--;
            return row;
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            close();
            throw SqlErrors.of(e);
        }
    }

    @Override
    public void pause() {
        execution.cancellation().pauseTimer();
        if (!closed) {
            execution.rowMemory().shrink();
            if (paused == null) {
                paused = execution.memory().newSessionReservation();
                long parameterBytes = execution.parameterBytes();
                if (isOfChange) {
                    // The change may have committed, so its result must not fail. It scans nothing any more.
                    paused.overdraw(parameterBytes);
                } else {
                    paused.resize(parameterBytes + PAUSED_BYTES);
                }
            }
        }
    }

    /** Stores the rows like a temporary table, so that their number is not limited by memory. */
    @Override
    public void completeCalls() {
        if (!callsOnDemand || closed || buffered != null) {
            return;
        }
        Cursor source = cursor;
        RowLog rows = new RowLog(execution.terms().workspace().scratch());
        try (source) {
            for (Object[] row; rows.size() < rowsLeft && (row = fetch()) != null;) {
                rows.append(row);
            }
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            rows.close();
            cursor = Cursor.empty();
            close();
            throw SqlErrors.of(e);
        }
        RowLog.Reader reader = rows.reader(null, execution.rowMemory().newSlot());
        cursor = new Cursor() {
            private int position;

            @Override
            public Object[] next() {
                execution.tick();
                return position < rows.size() ? reader.get(position++) : null;
            }

            @Override
            public void close() {
                rows.close();
            }
        };
    }

    /** Reads the rest into memory before the transaction that it reads through changes or ends. */
    void detach() {
        if (!closed && ownView == null && buffered == null) {
            buffer();
        }
    }

    /** Computes all rows of a new result now. The fetch of a row that has failed reports the failure. */
    void computeAhead() {
        buffer();
    }

    /** Computes all rows of a new result now, and throws if one fails. */
    void complete() {
        buffer();
        if (later != null) {
            throw later;
        }
    }

    private void buffer() {
        ArrayDeque<Object[]> rest = new ArrayDeque<>();
        kept = execution.memory().newBudget();
        execution.cancellation().resumeTimer();
        try {
            while (rest.size() < rowsLeft) {
                Object[] row = fetch();
                if (row == null) {
                    break;
                }
                kept.charge(MemoryBudget.weight(row));
                rest.add(row);
            }
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            later = SqlErrors.of(e);
        }
        buffered = rest;
        cursor.close();
        execution.close();
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        buffered = null;
        try (NamespaceView _ = ownView;
                Execution _ = execution;
                MemoryBudget _ = kept;
                Reservation _ = paused;
                Cursor last = cursor) {
            cursor = last == null ? null : Cursor.empty();
        } finally {
            whenClosed.accept(this);
        }
    }
}
