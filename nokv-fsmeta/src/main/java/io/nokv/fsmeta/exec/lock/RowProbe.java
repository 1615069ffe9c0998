package io.nokv.fsmeta.exec.lock;

import io.nokv.fsmeta.exec.lock.LockService.Lock;
import io.nokv.fsmeta.txn.RegionCalls.LastChange;

/**
 * The row that a transaction checks once it has a lock. It is determined when the lock is requested, before the statement writes the row.
 *
 * @param isChecked false if the lock needs no check, as for a row that the transaction has written
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record RowProbe(Lock lock, byte[] key, Kind kind, boolean isChecked) {
    enum Kind {
        /** The locked row, which must be unchanged. */
        ROW,
        /** The row that every change of a table's definition writes. It must be unchanged. */
        DEFINITION,
        /** The guard of a referenced key, which must exist. */
        GUARD
    }

    /** Returns whether the row is certainly as a transaction at {@code version} has seen it. */
    boolean passes(LastChange change, long version) {
        return !isChecked || (kind == Kind.GUARD ? change.exists() : change.version() <= version);
    }
}
