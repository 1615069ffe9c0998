package io.nokv.fsmeta.runtime;

import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.settings.RestoreRecord;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.kv.LocalKv;
import io.nokv.kv.TransactionalStore;
import io.nokv.kv.layout.FenceKey;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.layout.WriteRecord;
import io.nokv.kv.postgres.LeasedStore;
import io.nokv.kv.store.EngineFence;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;

/** Marks a database as restored from an older copy. The namespace completes the restore when it next opens. */
public final class RestoreMarker {
    private RestoreMarker() {}

    /** Marks an open local or PostgreSQL store, which must be reopened before it serves clients. */
    public static void write(TxnRunner runner) {
        try (Txn txn = runner.begin()) {
            txn.put(Keys.restoreMarker(), RestoreRecord.marker(false));
            CommitOutcome outcome = txn.commit();
            if (!(outcome instanceof CommitOutcome.Committed)) {
                throw new NamespaceException(Reason.CONFLICT,
                        "cannot mark the database as restored while it is in use");
            }
        }
        // The copy of a running server has a timestamp fence above its last change, and the original went on to commit below that fence.
        TransactionalStore store = ((KvTxnRunner) runner).store();
        if (store instanceof LeasedStore postgres) {
            postgres.expireCursorsAfterLastChange();
        } else {
            ((LocalKv) store).expireCursorsAfterLastChange();
        }
    }

    /**
     * Marks a PostgreSQL store that has lost commits, before its namespace opens. Its blobs have no other user, and its cursors have expired already.
     *
     * <p>Servers that open together cause one restore. Each begins its transaction before it reads the record, and clears the record before it completes the
     * restore. A marker that would follow the completion therefore conflicts with it.
     */
    public static void writeAfterLoss(TxnRunner runner, LeasedStore store) {
        while (store.hasRecordedLoss()) {
            try (Txn txn = runner.begin()) {
                if (txn.get(Keys.restoreMarker()) == null && store.hasRecordedLoss()) {
                    txn.put(Keys.restoreMarker(), RestoreRecord.marker(true));
                }
                if (txn.commit() instanceof CommitOutcome.Committed) {
                    store.clearLoss();
                }
            }
        }
    }

    /** Marks the engine of a single server that is not open yet, durably. */
    public static void write(Engine engine, boolean keepsBlobs) {
        write(engine, new Timestamp(new EngineFence(engine, FenceKey.TIMESTAMPS).load()), keepsBlobs);
    }

    /**
     * Marks the engine of a stopped store, durably. Every replica of the root region must get the same row.
     *
     * @param fence the timestamp fence, above which the store will continue
     * @param keepsBlobs whether the original is known to be gone, so that the blobs need no confirmation
     */
    public static void write(Engine engine, Timestamp fence, boolean keepsBlobs) {
        WriteRecord record = new WriteRecord(WriteRecord.Kind.PUT, fence, fence, 0, fence, false,
                RestoreRecord.marker(keepsBlobs));
        engine.write(
                EngineStamp.deleteIn(new WriteBatch()).put(Family.WRITE, VersionedKey.at(Keys.restoreMarker(), fence),
                        record.encode()),
                Durability.FSYNC);
    }
}
