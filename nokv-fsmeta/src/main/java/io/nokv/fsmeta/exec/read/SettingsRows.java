package io.nokv.fsmeta.exec.read;

import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.LegacyKeys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.history.SnapshotRecord;
import io.nokv.fsmeta.record.usage.QuotaRecord;
import io.nokv.fsmeta.txn.View;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads of a mount's M, Q and V rows at any version. They fall back to the {@link LegacyKeys}. The conversion moves the M row last, so a mount that has
 * it under the new key has no legacy rows.
 */
public final class SettingsRows {
    private SettingsRows() {}

    /** Returns the row of the mount, or null. */
    public static View.@Nullable Versioned mount(View view, long mount) {
        View.Versioned row = view.getVersioned(Keys.mount(mount));
        return row != null ? row : view.getVersioned(LegacyKeys.mount(mount));
    }

    public static boolean isConverted(View view, long mount) {
        return view.get(Keys.mount(mount)) != null;
    }

    /** Returns whether the mount is in data format 1 or 2 at the version of {@code view}. */
    public static boolean isLegacy(View view, long mount) {
        return view.get(LegacyKeys.mount(mount)) != null;
    }

    /**
     * Returns whether {@code view} has the POSIX rights of release 0.2.0. A version in format 1 or 2 has them, unless release 0.3.0 has migrated the
     * mount and so has enforced other rights since.
     */
    public static boolean hasLegacyRights(View view, long mount) {
        View latest = isLegacy(view, mount) ? view.latest() : null;
        return latest != null && (isLegacy(latest, mount)
                || snapshots(latest, mount).values().stream().anyMatch(SnapshotRecord::hasLegacyRights));
    }

    public static @Nullable QuotaRecord quota(View view, long mount, long scope) {
        byte[] key = Keys.quota(mount, scope);
        byte[] row = view.get(key);
        if (row == null && !isConverted(view, mount)) {
            key = LegacyKeys.quota(mount, scope);
            row = view.get(key);
        }
        return row == null ? null : NamespaceReads.decoded(key, row, QuotaRecord::decode);
    }

    /** Returns the quotas by scope. */
    public static SortedMap<Long, QuotaRecord> quotas(View view, long mount) {
        SortedMap<Long, QuotaRecord> quotas = new TreeMap<>();
        scan(view, mount, RowKind.QUOTA, (key, value) -> quotas.put(((RowKey.Quota) RowKey.parse(key)).scope(),
                NamespaceReads.decoded(key, value, QuotaRecord::decode)));
        return quotas;
    }

    /** Returns whether the database is set to make new snapshots keep all later versions. */
    public static boolean snapshotsKeepHistory(View view) {
        return view.get(Keys.exactSnapshots()) == null;
    }

    /** Returns the snapshots by root and version. */
    public static SortedMap<RowKey.Snapshot, SnapshotRecord> snapshots(View view, long mount) {
        SortedMap<RowKey.Snapshot, SnapshotRecord> snapshots = new TreeMap<>(
                Comparator.comparingLong(RowKey.Snapshot::root).thenComparingLong(RowKey.Snapshot::version));
        scan(view, mount, RowKind.SNAPSHOT, (key, value) -> {
            RowKey.Snapshot at = snapshotOf(view, key);
            if (at.version() != SnapshotRecord.OWN_COMMIT) {
                snapshots.put(at, NamespaceReads.decoded(key, value, SnapshotRecord::decode));
            }
        });
        return snapshots;
    }

    /** Returns the snapshot that a row stands for. Its version is {@link SnapshotRecord#OWN_COMMIT} only if the row is not committed yet. */
    public static RowKey.Snapshot snapshotOf(View view, byte[] key) {
        RowKey.Snapshot at = (RowKey.Snapshot) RowKey.parse(key);
        return at.version() == SnapshotRecord.OWN_COMMIT
                ? new RowKey.Snapshot(at.mount(), at.root(), view.versionOf(key))
                : at;
    }

    private static void scan(View view, long mount, RowKind kind, BiConsumer<byte[], byte[]> each) {
        PrefixScan.forEach(view, Keys.settings(mount, kind), each);
        if (!isConverted(view, mount)) {
            PrefixScan.forEach(view, LegacyKeys.prefix(mount, kind), each);
        }
    }
}
