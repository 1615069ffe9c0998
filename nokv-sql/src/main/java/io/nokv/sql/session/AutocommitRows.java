package io.nokv.sql.session;

import io.nokv.sql.api.SqlResult;
import org.jspecify.annotations.Nullable;

/** The rows of an autocommitted statement. Functions such as {@code set_config} run while the rows are read, so the transaction ends with the rows. */
final class AutocommitRows implements SqlResult {
    private final SqlResult rows;
    private final Transaction transaction;
    private boolean ended;

    AutocommitRows(SqlResult rows, Transaction transaction) {
        this.rows = rows;
        this.transaction = transaction;
    }

    @Override
    public long updateCount() {
        return rows.updateCount();
    }

    @Override
    public Object @Nullable [] next() {
        Object[] row;
        try {
            row = rows.next();
        } catch (RuntimeException | Error e) {
            end(false);
            throw e;
        }
        if (row == null) {
            end(true);
        }
        return row;
    }

    @Override
    public void completeCalls() {
        try {
            rows.completeCalls();
        } catch (RuntimeException | Error e) {
            end(false);
            throw e;
        }
    }

    @Override
    public void pause() {
        rows.pause();
    }

    @Override
    public void close() {
        rows.close();
        end(true);
    }

    /** A block that was opened meanwhile is another transaction. */
    private void end(boolean commit) {
        if (ended || transaction.inBlock()) {
            return;
        }
        ended = true;
        if (commit) {
            transaction.commit();
        } else {
            transaction.rollback();
        }
    }
}
