package io.nokv.fsmeta.exec.mount;

import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.MarkerRecord;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The groups that store a mount's indexes of open files, uploads and drops. The anchor of a row is the first group of its region, so writing the index
 * involves no further region. Group 0 lists the other anchors. A split moves no index row. Thread-safe.
 */
public final class Anchors {
    private final TxnRunner runner;
    /** The anchors that are known to be listed. None is ever removed from the list. */
    private final Set<RowKey.Anchor> listed = ConcurrentHashMap.newKeySet();

    public Anchors(TxnRunner runner) {
        this.runner = runner;
    }

    /** Returns the anchor for the row of {@code key}, and lists it if necessary. */
    public long of(Txn txn, long mount, byte[] key) {
        RowKey.Place start = RowKey.place(runner.leadership().regionStart(key));
        long anchor = start == null || start.mount() != mount ? Keys.MOUNT_GROUP : Inodes.group(start.directory());
        RowKey.Anchor entry = new RowKey.Anchor(mount, anchor);
        if (anchor != Keys.MOUNT_GROUP && !listed.contains(entry)) {
            byte[] listKey = Keys.anchor(mount, anchor);
            View.Versioned row = txn.getVersioned(listKey);
            if (row == null) {
                txn.put(listKey, MarkerRecord.encode(RowKind.ANCHOR));
            } else if (row.version() != 0) {
                listed.add(entry);
            }
        }
        return anchor;
    }

    public static List<Long> all(View view, long mount) {
        List<Long> anchors = new ArrayList<>(List.of(Keys.MOUNT_GROUP));
        PrefixScan.forEach(view, Keys.kindPrefix(mount, Keys.MOUNT_GROUP, RowKind.ANCHOR),
                (key, _) -> anchors.add(((RowKey.Anchor) RowKey.parse(key)).group()));
        return anchors;
    }
}
