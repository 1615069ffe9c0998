package io.nokv.sql.exec;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.error.SqlState;

/** The state of a statement's session, as far as it decides whether a function may commit a change by itself. */
public enum EffectScope {
    /** Outside a transaction block. Every function may run. */
    AUTOCOMMIT,
    READ_ONLY,
    /** A statement outside a transaction block that locks rows. */
    LOCKING_STATEMENT,
    /** A query of a transaction that has neither changed nor locked a row. SNAPSHOT_SUBTREE may run. */
    BEFORE_FIRST_CHANGE,
    /** Such a query at REPEATABLE READ, where a snapshot would not have the version that the transaction reads. */
    REPEATABLE_READ,
    AFTER_FIRST_CHANGE;

    /** The remedy for a function that cannot be part of a transaction. */
    public static final String USE_AUTOCOMMIT = "end the transaction, and call it in autocommit mode";

    /** Fails with 25001 or 25006 unless the function may run. */
    void admit(TableFunction function) {
        boolean isSnapshot = function == TableFunction.SNAPSHOT_SUBTREE;
        if (this == AUTOCOMMIT || (this == BEFORE_FIRST_CHANGE && isSnapshot)) {
            return;
        }
        if (this == READ_ONLY) {
            throw SqlState.READ_ONLY_TRANSACTION.failure(
                    "cannot call a function that changes snapshots, trees or storage settings in a read-only transaction");
        }
        if (this == LOCKING_STATEMENT) {
            throw rejection(function, "in a statement that locks rows", "call it in a statement of its own");
        }
        if (!isSnapshot) {
            throw rejection(function, "inside a transaction block", USE_AUTOCOMMIT);
        }
        throw rejection(function,
                this == REPEATABLE_READ
                        ? "in a REPEATABLE READ transaction"
                        : "in a transaction that changes or locks rows",
                "call LABEL_COMMIT(path, label) for a snapshot of the transaction's commit, or " + USE_AUTOCOMMIT);
    }

    private static SqlFailure rejection(TableFunction function, String place, String remedy) {
        return SqlState.ACTIVE_TRANSACTION.failure(function + " commits by itself, so it cannot run " + place)
                .withHint(remedy);
    }
}
