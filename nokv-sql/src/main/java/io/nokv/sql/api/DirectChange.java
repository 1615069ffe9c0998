package io.nokv.sql.api;

import io.nokv.fsmeta.api.NamespaceTxn;
import java.util.List;

/** A change that has no plan and writes to the session's open transaction itself. */
public interface DirectChange extends PreparedSql {
    /**
     * Applies the change, and returns the number of rows. After a failure the session rolls it back.
     *
     * @param tick must be called regularly; it throws if the statement is cancelled or has reached its time limit
     */
    long apply(NamespaceTxn txn, Runnable tick, long nowMillis);

    @Override
    default Kind kind() {
        return Kind.CHANGE;
    }

    @Override
    default List<Column> columns() {
        return List.of();
    }

    @Override
    default List<Column.Type> parameters() {
        return List.of();
    }
}
