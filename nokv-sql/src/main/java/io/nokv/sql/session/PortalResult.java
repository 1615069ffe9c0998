package io.nokv.sql.session;

import io.nokv.sql.api.SqlResult;
import org.jspecify.annotations.Nullable;

/** The result of a session command for a caller of {@link io.nokv.sql.api.SqlSession}. */
final class PortalResult implements SqlResult {
    private final Portal portal;
    private final Runnable whenClosed;
    private long rowsLeft;

    /** @param maxRows 0 for all */
    PortalResult(Portal portal, long maxRows, Runnable whenClosed) {
        this.portal = portal;
        this.rowsLeft = maxRows <= 0 ? Long.MAX_VALUE : maxRows;
        this.whenClosed = whenClosed;
    }

    @Override
    public long updateCount() {
        return portal.columns.isEmpty() ? portal.updateCount : -1;
    }

    @Override
    public Object @Nullable [] next() {
        Object[] row = rowsLeft-- > 0 ? portal.next() : null;
        if (row == null) {
            close();
        }
        return row;
    }

    /** The portal does not know a limit of rows, so with one it keeps calling on demand. */
    @Override
    public void completeCalls() {
        if (rowsLeft == Long.MAX_VALUE) {
            try {
                portal.completeCalls();
            } catch (RuntimeException | Error e) {
                close();
                throw e;
            }
        }
    }

    @Override
    public void pause() {
        portal.pause();
    }

    @Override
    public void close() {
        whenClosed.run();
        portal.close();
    }
}
