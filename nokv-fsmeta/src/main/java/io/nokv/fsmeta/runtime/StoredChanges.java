package io.nokv.fsmeta.runtime;

import io.nokv.fsmeta.txn.CommitLog;
import io.nokv.kv.mvcc.KeyCursor;

/** Keys that changed, as the store finds them. */
record StoredChanges(KeyCursor keys) implements CommitLog.ChangedKeys {
    /** Null for null. */
    static CommitLog.ChangedKeys of(KeyCursor keys) {
        return keys == null ? null : new StoredChanges(keys);
    }

    @Override
    public byte[] next() {
        return keys.next();
    }

    @Override
    public void close() {
        keys.close();
    }
}
