package io.nokv.fsmeta.exec.mount;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.LegacyKeys;
import io.nokv.fsmeta.record.MarkerRecord;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.history.SnapshotRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Moves the rows of a mount from their {@link LegacyKeys} to the current ones. Each batch is an ordinary transaction that deletes what it moves. So the
 * conversion resumes after a crash, and of several executors that move the same row only one commits. The mount's row moves last, and marks the end.
 */
public final class LegacyConversion {
    private static final int BATCH_ROWS = 500;
    private static final int BATCH_BYTES = 1 << 20;
    private static final List<RowKind> KINDS = List.of(RowKind.OPENINGS, RowKind.OPEN_FILE, RowKind.LOCKS,
            RowKind.QUOTA,
            RowKind.SNAPSHOT, RowKind.MOUNT);

    private LegacyConversion() {}

    /**
     * Converts all mounts that need it. An executor must not change a mount before this has returned.
     *
     * @param prepare runs for each such mount while it is still in the old format
     */
    public static void run(TxnRunner runner, Attempts attempts, Mounts mounts, Consumer<Mounts.Registered> prepare) {
        View view = runner.latest();
        List<Mounts.Registered> all = mounts.own(view);
        List<byte[]> rows = view.multiGet(all.stream().map(mount -> Keys.mount(mount.mount())).toList());
        for (int i = 0; i < all.size(); i++) {
            long mount = all.get(i).mount();
            boolean more = rows.get(i) == null;
            if (more) {
                prepare.accept(all.get(i));
            }
            while (more) {
                more = attempts.run(txn -> moveBatch(txn, mount)).value();
            }
        }
    }

    /** Returns false if nothing is left to move. */
    private static boolean moveBatch(Txn txn, long mount) {
        Map<byte[], byte[]> batch = new TreeMap<>(Bytes.ORDER);
        int bytes = 0;
        boolean more = false;
        for (int i = 0; i < KINDS.size() && !more; i++) {
            byte[] prefix = LegacyKeys.prefix(mount, KINDS.get(i));
            try (View.Rows rows = txn.scan(prefix, Bytes.prefixEnd(prefix), false)) {
                while (!more && rows.next()) {
                    byte[] value = rows.value();
                    batch.put(rows.key(), value);
                    bytes += value.length;
                    more = batch.size() == BATCH_ROWS || bytes >= BATCH_BYTES;
                }
            }
        }
        batch.forEach((key, value) -> move(txn, mount, key, value));
        Topic.SETTINGS.announce(txn, mount);
        return more;
    }

    private static void move(Txn txn, long mount, byte[] key, byte[] value) {
        txn.delete(key);
        switch (RowKey.parse(key)) {
            case RowKey.OpenFile open -> {
                txn.put(Keys.openFile(mount, open.inode(), open.session()), value);
                txn.put(Keys.sessionFile(mount, Keys.MOUNT_GROUP, open.session(), open.inode()),
                        MarkerRecord.encode(RowKind.SESSION_FILE));
            }
            case RowKey.Locks locks -> txn.put(Keys.locks(mount, locks.inode()), value);
            case RowKey.Quota quota -> txn.put(Keys.quota(mount, quota.scope()), value);
            case RowKey.Snapshot snapshot ->
                txn.put(Keys.snapshot(mount, snapshot.root(), snapshot.version()),
                        SnapshotRecord.decode(value).withLegacyRights().encode());
            case RowKey.MountState _ -> txn.put(Keys.mount(mount), value);
            default -> {
                // A shared counter of openings. The next opening of a file creates its own.
            }
        }
    }
}
