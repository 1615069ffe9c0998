package io.nokv.sql.pgcatalog;

import io.nokv.fsmeta.api.AdvisoryLocks;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.SessionLocks;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import java.util.List;

/** PostgreSQL's functions for advisory locks. Each takes one BIGINT key or two INTEGER keys. */
final class AdvisoryLockFunctions {
    /** The result of a function that returns {@code void} in PostgreSQL. */
    private static final String VOID = "";

    private AdvisoryLockFunctions() {}

    private interface Action {
        Object apply(Execution execution, AdvisoryLocks.Lock lock);
    }

    static void register(CatalogFunctions into) {
        for (boolean ofTransaction : List.of(false, true)) {
            String name = ofTransaction ? "advisory_xact_lock" : "advisory_lock";
            add(into, "pg_" + name, Column.Type.TEXT, (execution, lock) -> {
                locks(execution).acquire(lock, ofTransaction, execution.cancellation()::tickOfWait);
                return VOID;
            });
            add(into, "pg_try_" + name, Column.Type.BOOLEAN,
                    (execution, lock) -> locks(execution).acquire(lock, ofTransaction, null));
        }
        add(into, "pg_advisory_unlock", Column.Type.BOOLEAN, (execution, lock) -> locks(execution).release(lock));
        into.add("pg_advisory_unlock_all", Column.Type.TEXT, List.of(), (catalog, _) -> {
            locks(catalog.execution()).releaseAll();
            return VOID;
        });
    }

    /** Adds a function for both modes and both forms of the key. */
    private static void add(CatalogFunctions into, String name, Column.Type result, Action action) {
        for (boolean shared : List.of(false, true)) {
            String withMode = shared ? name + "_shared" : name;
            into.add(withMode, result, List.of(Column.Type.BIGINT), (catalog, a) -> action.apply(catalog.execution(),
                    new AdvisoryLocks.Lock(a.number(0), false, shared)));
            into.add(withMode, result, List.of(Column.Type.INTEGER, Column.Type.INTEGER),
                    (catalog, a) -> action.apply(catalog.execution(),
                            new AdvisoryLocks.Lock((a.number(0) << 32) | (a.number(1) & 0xFFFF_FFFFL), true, shared)));
        }
    }

    private static SessionLocks locks(Execution execution) {
        if (execution.isPart()) {
            throw SqlState.INVALID_TRANSACTION_STATE.failure(
                    "cannot use advisory locks during a parallel scan; set max_parallel_workers_per_gather to 0");
        }
        execution.acquireDeferredLocks();
        return execution.terms().locks();
    }
}
