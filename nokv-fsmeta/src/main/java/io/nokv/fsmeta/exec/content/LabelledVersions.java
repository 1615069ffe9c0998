package io.nokv.fsmeta.exec.content;

import io.nokv.base.memory.BoundedCache;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.SettingsRows;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.history.SnapshotRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** The versions that only fixed snapshots keep, and the inodes that belong to these snapshots. Thread-safe. */
public final class LabelledVersions {

    private static final long MAX_TARGET_CACHE_BYTES = 32 << 20;

    /**
     * The snapshots of all mounts. No new snapshot gets a version before the retention period, so the index stays complete for those versions.
     *
     * @param completeBelow the start of the retention period when the index was read
     * @param withHistory the snapshots that also keep all later versions
     */
    private record Index(long completeBelow, Map<Long, List<RowKey.Snapshot>> fixed,
            Map<Long, List<RowKey.Snapshot>> ordinary, List<RowKey.Snapshot> withHistory) {}

    private final TxnRunner runner;
    private final Horizons horizons;
    private final SymlinkTargets symlinks;
    /** The sorted inodes outside each snapshot to which its symlinks lead. */
    private final BoundedCache<RowKey.Snapshot, long[]> targets = new BoundedCache<>(MAX_TARGET_CACHE_BYTES,
            (_, inodes) -> Math.min(MAX_TARGET_CACHE_BYTES / 2, (long) Long.BYTES * inodes.length));
    private volatile Index index = new Index(0, Map.of(), Map.of(), List.of());

    public LabelledVersions(TxnRunner runner, Horizons horizons, SymlinkTargets symlinks) {
        this.symlinks = symlinks;
        this.runner = runner;
        this.horizons = horizons;
    }

    /** Implements {@link NamespaceView#labelledInodes}. */
    public @Nullable LongPredicate inodes(NamespaceView view, String mountName, long mount, boolean followSymlinks) {
        long version = view.version();
        long retainedFrom = runner.history().retainedFrom();
        if (version >= retainedFrom) {
            return null;
        }
        Index known = version < index.completeBelow ? index : readIndex(retainedFrom);
        List<RowKey.Snapshot> fixed = known.fixed.get(version);
        if (fixed == null || known.ordinary.getOrDefault(version, List.of()).stream().anyMatch(this::exists)
                || known.withHistory.stream().anyMatch(one -> one.version() < version && keepsHistory(one))) {
            return null;
        }
        // The only snapshot of a version is not read again, because the version is collected after it.
        List<RowKey.Snapshot> own = fixed.stream()
                .filter(one -> one.mount() == mount && (fixed.size() == 1 || exists(one))).toList();
        LongPredicate isLabelled = _ -> false;
        for (RowKey.Snapshot snapshot : own) {
            PinnedTree tree = horizons.tree(mount, mountName, version, snapshot.root());
            isLabelled = isLabelled.or(tree::contains);
            if (followSymlinks) {
                long[] linked = targets.get(snapshot, _ -> symlinks
                        .find(mount, mountName, version, snapshot.root(), Integer.MAX_VALUE).orElseThrow());
                isLabelled = isLabelled.or(inode -> Arrays.binarySearch(linked, inode) >= 0);
            }
        }
        return isLabelled;
    }

    private Index readIndex(long retainedFrom) {
        View latest = runner.latest();
        Index read = new Index(retainedFrom, new HashMap<>(), new HashMap<>(), new ArrayList<>());
        for (Mounts.Registered mount : Mounts.registered(latest)) {
            SettingsRows.snapshots(latest, mount.mount()).forEach((at, record) -> {
                (record.fixed() == null ? read.ordinary : read.fixed)
                        .computeIfAbsent(at.version(), _ -> new ArrayList<>(1)).add(at);
                if (record.keepsHistory()) {
                    read.withHistory.add(at);
                }
            });
        }
        index = read;
        return read;
    }

    private boolean exists(RowKey.Snapshot at) {
        View latest = runner.latest();
        return latest.get(Keys.snapshot(at.mount(), at.root(), at.version())) != null
                || latest.versionOf(Keys.snapshot(at.mount(), at.root(), SnapshotRecord.OWN_COMMIT)) == at.version();
    }

    private boolean keepsHistory(RowKey.Snapshot at) {
        byte[] key = Keys.snapshot(at.mount(), at.root(), at.version());
        byte[] row = runner.latest().get(key);
        return row != null && NamespaceReads.decoded(key, row, SnapshotRecord::decode).keepsHistory();
    }
}
