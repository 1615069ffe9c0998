package io.nokv.sql.engine;

import io.nokv.base.system.WaitFree;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import org.jspecify.annotations.Nullable;

/**
 * The attempt to run a query on an event loop, which saves three thread switches. It gives up after a few rows or bytes, and the query then runs again
 * on another thread. A plan that has exceeded these limits once is not attempted again.
 */
final class LoopAttempt implements Cursor {
    private static final int MAX_ROWS = 512;
    private static final long MAX_RESULT_BYTES = 32 << 10;

    private final Prepared query;
    private final Cursor rows;
    private long bytes;

    LoopAttempt(Prepared query, Execution execution) {
        this.query = query;
        execution.cancellation().expectShort(count -> giveUpIf(query, count > MAX_ROWS));
        this.rows = query.plan().operator().open(execution);
    }

    private static void giveUpIf(Prepared query, boolean isLong) {
        if (isLong) {
            query.wasLong().set(true);
            WaitFree.refuse();
        }
    }

    @Override
    public Object @Nullable [] next() {
        Object[] row = rows.next();
        bytes += row == null ? 0 : MemoryBudget.weight(row);
        giveUpIf(query, bytes > MAX_RESULT_BYTES);
        return row;
    }

    @Override
    public void close() {
        rows.close();
    }
}
