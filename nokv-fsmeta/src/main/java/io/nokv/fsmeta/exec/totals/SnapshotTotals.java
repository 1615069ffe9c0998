package io.nokv.fsmeta.exec.totals;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.usage.DirectoryTotals;
import io.nokv.fsmeta.record.usage.SnapshotTotalsRecord;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The stored totals of the snapshots that keep only their own version. Such a snapshot shows the pages of an earlier checkpoint, and outlives the log after
 * that checkpoint. The layer that the log gives is therefore stored in rows, which are deleted with the snapshot.
 */
public final class SnapshotTotals {
    private static final int DIRECTORIES_PER_ROW = 2_000;

    private SnapshotTotals() {}

    /** Returns the key of the row that every snapshot with stored totals has. */
    static byte[] firstKey(RowKey.Snapshot snapshot) {
        return Keys.snapshotTotals(snapshot.mount(), snapshot.version(), snapshot.root(), 0);
    }

    /** Stores a layer in one transaction, unless the snapshot has been retired. Throws CONFLICT if it is retired meanwhile. */
    static void store(TxnRunner runner, RowKey.Snapshot snapshot, TotalsLayer layer) {
        List<Map.Entry<Long, DirectoryTotals>> changed = List.copyOf(new TreeMap<>(layer.flatten()).entrySet());
        byte[] snapshotKey = Keys.snapshot(snapshot.mount(), snapshot.root(), snapshot.version());
        try (Txn txn = runner.begin()) {
            if (txn.get(snapshotKey) == null || txn.get(firstKey(snapshot)) != null) {
                return;
            }
            txn.check(snapshotKey);
            for (int from = 0; from == 0 || from < changed.size(); from += DIRECTORIES_PER_ROW) {
                txn.put(Keys.snapshotTotals(snapshot.mount(), snapshot.version(), snapshot.root(),
                        from / DIRECTORIES_PER_ROW),
                        SnapshotTotalsRecord
                                .encode(changed.subList(from, Math.min(changed.size(), from + DIRECTORIES_PER_ROW))));
            }
            CommitOutcome outcome = txn.commit();
            if (!(outcome instanceof CommitOutcome.Committed)) {
                throw Attempts.conflict(outcome, 1);
            }
        }
    }

    /** Returns the totals that differ from the pages at {@code version}, or null if no snapshot has stored them. */
    static @Nullable Map<Long, DirectoryTotals> load(View latest, long mount, long version) {
        byte[] prefix = Keys.snapshotTotals(mount, version);
        Map<Long, DirectoryTotals> changed = null;
        try (View.Rows rows = latest.scan(prefix, Bytes.prefixEnd(prefix), false)) {
            while (rows.next()) {
                changed = changed == null ? new HashMap<>() : changed;
                changed.putAll(NamespaceReads.decoded(rows.key(), rows.value(), SnapshotTotalsRecord::decode));
            }
        }
        return changed;
    }

    /** Deletes the totals of a snapshot, in the transaction that retires it. */
    public static void delete(Txn txn, RowKey.Snapshot snapshot) {
        List<byte[]> keys = new ArrayList<>();
        try (View.Rows rows = txn.scan(firstKey(snapshot),
                Keys.snapshotTotals(snapshot.mount(), snapshot.version(), snapshot.root() + 1, 0), false)) {
            while (rows.next()) {
                keys.add(rows.key());
            }
        }
        if (keys.isEmpty()) {
            txn.check(firstKey(snapshot));
        }
        keys.forEach(txn::delete);
    }
}
