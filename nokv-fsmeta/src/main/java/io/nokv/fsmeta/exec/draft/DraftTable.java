package io.nokv.fsmeta.exec.draft;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.content.Horizons;
import io.nokv.fsmeta.exec.mount.LedMounts;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.exec.support.BackgroundRounds;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.blob.HorizonRecord;
import io.nokv.fsmeta.record.history.DraftRecord;
import io.nokv.fsmeta.record.history.DraftRecord.Base;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * The rows of drafts. A row keeps its draft's base version as a snapshot would. The leader of the mount deletes the row when the draft's directory has
 * been deleted. Thread-safe.
 */
public final class DraftTable {
    private static final long SWEEP_NANOS = 60_000_000_000L;

    /**
     * A stored draft.
     *
     * @param writtenAt the version at which the draft was created or last merged
     * @param parent the version of the origin's label that the draft was created at or last published as, or 0
     */
    record Row(DraftInfo info, long writtenAt, Base base, List<String> mergedPaths, long parent) {
        /** Returns whether the row is still that of the commit which created the draft. */
        boolean isNew() {
            return info.baseVersion() == writtenAt;
        }
    }

    private DraftTable() {}

    /** Starts deleting the rows of deleted drafts in the mounts that this node leads. */
    public static void startSweeping(TxnRunner runner, Attempts attempts, Horizons horizons, LedMounts led) {
        led.worker("drafts", mount -> sweep(runner, attempts, horizons, mount), Topic.DRAFTS);
    }

    /** Returns the drafts of a mount by inode. It needs no open namespace. */
    public static List<DraftInfo> list(View view, Mounts.Registered mount) {
        return rows(view, mount).stream().map(Row::info).toList();
    }

    private static List<Row> rows(View view, Mounts.Registered mount) {
        List<Row> drafts = new ArrayList<>();
        byte[] prefix = Keys.settings(mount.mount(), RowKind.DRAFT);
        try (View.Rows rows = view.scan(prefix, Bytes.prefixEnd(prefix), false)) {
            while (rows.next()) {
                drafts.add(row(mount.name(), rows.key(), rows.value(), rows.version()));
            }
        }
        return drafts;
    }

    /** Returns the pins of the blobs that a mount's drafts keep. A draft keeps the whole mount's until it is {@linkplain #pinOwnTree narrowed}. */
    public static LongStream pins(View view, Mounts.Registered mount) {
        return rows(view, mount).stream().mapToLong(
                row -> row.isNew() ? row.info.baseVersion() : HorizonRecord.treePin(row.info.baseVersion()));
    }

    /** Returns the base versions of a mount's drafts. */
    public static LongStream versions(View view, Mounts.Registered mount) {
        return list(view, mount).stream().mapToLong(DraftInfo::baseVersion);
    }

    private static Row row(String mount, byte[] key, byte[] value, long version) {
        DraftRecord record = NamespaceReads.decoded(key, value, DraftRecord::decode);
        long draft = ((RowKey.Draft) RowKey.parse(key)).directory();
        return new Row(new DraftInfo(mount, draft, record.origin(),
                record.baseVersion() == 0 ? version : record.baseVersion(), record.createdAtMillis(),
                record.base() == Base.ORIGIN ? record.origin() : draft), version, record.base(), record.mergedPaths(),
                record.parent() == DraftRecord.OWN_COMMIT ? version : record.parent());
    }

    /** Returns the row of a draft, or fails with NOT_FOUND. */
    static Row require(NamespaceReads reads, long draft) {
        byte[] key = Keys.draft(reads.mount, Math.max(0, draft));
        View.Versioned row = reads.view.getVersioned(key);
        if (row == null) {
            throw DraftInfo.notFound(reads.mountName, draft);
        }
        return row(reads.mountName, key, row.value(), row.version());
    }

    /** Makes a directory a draft, whose base is the version at which {@code changes} commit. */
    static void add(ChangeSet changes, String mount, long draft, long origin, Base base, long parent) {
        MountChanges m = changes.on(mount);
        Horizons.pin(m.txn, m.reads, m.txn.version());
        m.txn.put(Keys.draft(m.mount, draft),
                new DraftRecord(origin, 0, changes.nowNs / 1_000_000, base, List.of(), parent).encode());
        Topic.DRAFTS.announce(m.txn, m.mount);
    }

    /** Makes a new draft keep only the blobs below its directory. That takes a second commit, because it needs the version of the first. */
    static DraftInfo pinOwnTree(Attempts attempts, Horizons horizons, Mounts.Registered mount, long draft) {
        return attempts.run(txn -> {
            NamespaceReads reads = new NamespaceReads(txn, mount.mount(), mount.name());
            Row row = require(reads, draft);
            if (row.isNew()) {
                horizons.pinTree(txn, reads, row.info.baseVersion(), row.info.baseDirectory());
                setBase(txn, mount.mount(), row, row.info.base(), List.of());
            }
            return row.info;
        }).value();
    }

    /** The caller has pinned the tree {@code base}. */
    static void setBase(Txn txn, long mount, Row row, TreeRef base, List<String> mergedPaths) {
        DraftInfo draft = row.info;
        txn.put(Keys.draft(mount, draft.inode()),
                new DraftRecord(draft.origin(), base.version(), draft.createdAtMillis(),
                        row.base == Base.ORIGIN && base.directory() == draft.inode() ? Base.DRAFT : row.base,
                        mergedPaths, row.parent).encode());
    }

    /** Makes the label that a transaction creates the parent of the next version of a draft. */
    static void setParentToOwnCommit(Txn txn, long mount, long draft) {
        byte[] key = Keys.draft(mount, draft);
        byte[] row = txn.get(key);
        if (row != null) {
            DraftRecord old = NamespaceReads.decoded(key, row, DraftRecord::decode);
            txn.put(key, new DraftRecord(old.origin(), old.baseVersion(), old.createdAtMillis(), old.base(),
                    old.mergedPaths(), DraftRecord.OWN_COMMIT).encode());
        }
    }

    static void delete(Txn txn, long mount, long draft) {
        txn.delete(Keys.draft(mount, draft));
    }

    private static long sweep(TxnRunner runner, Attempts attempts, Horizons horizons, Mounts.Registered mount) {
        View view = runner.latest();
        NamespaceReads reads = new NamespaceReads(view, mount.mount(), mount.name());
        List<Row> drafts = rows(view, mount);
        for (Row row : drafts) {
            DraftInfo draft = row.info;
            // Inode numbers are never reused, so the directory cannot come back.
            if (reads.directory(draft.inode()) == null) {
                attempts.run(txn -> {
                    txn.releasesHistory();
                    delete(txn, mount.mount(), draft.inode());
                    return true;
                });
            } else if (row.isNew()) {
                pinOwnTree(attempts, horizons, mount, draft.inode());
            }
        }
        return drafts.isEmpty() ? BackgroundRounds.NEVER : SWEEP_NANOS;
    }
}
