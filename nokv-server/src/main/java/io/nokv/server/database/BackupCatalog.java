package io.nokv.server.database;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.Closer;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.base.vfs.Vfs;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.exec.auth.UserTable;
import io.nokv.fsmeta.exec.content.StoredBlobs;
import io.nokv.fsmeta.exec.draft.DraftTable;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.Restores;
import io.nokv.fsmeta.exec.read.SettingsRows;
import io.nokv.fsmeta.exec.snapshot.RestoreJobs;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.blob.HorizonRecord;
import io.nokv.fsmeta.record.settings.RestoreRecord;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.KvOptions;
import io.nokv.kv.LocalKv;
import io.nokv.kv.backup.BackupReader;
import io.nokv.kv.gc.VersionFilter;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.raft.region.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** A reader of the mounts and their settings in a backup. It neither converts nor changes the backup. Not thread-safe. */
public final class BackupCatalog implements AutoCloseable {
    private static final EngineOptions OPTIONS = DatabaseOptions.toLook(EngineOptions.defaults());

    private final Closer opened;
    private final KvTxnRunner store;
    /** The source of rows that are loaded on demand; null if the store has all of them. */
    private final @Nullable BackupReader rows;
    private final View latest;
    /** In the order of their registration. */
    private final List<Mounts.Registered> mounts;
    private final long oldestVersion;

    private BackupCatalog(Closer opened, KvTxnRunner store, @Nullable BackupReader rows) {
        this.opened = opened;
        this.store = store;
        this.rows = rows;
        this.latest = store.latest();
        this.mounts = Mounts.registered(latest).stream().sorted(Comparator.comparingLong(Mounts.Registered::mount))
                .toList();
        this.oldestVersion = findOldestVersion();
        opened.register(store.kv().hold(store.kv().safePoint(), "backup catalog"));
    }

    /** Opens the files of a store. */
    public static BackupCatalog of(BorrowedFiles files, String layout) {
        return open(files, null, ports -> {
            // Any release can take a backup, so only a restore requires a known format.
            if (layout.endsWith(" node")) {
                StoppedNode.detach(DataDirectory.ENGINE, OPTIONS, ports);
            }
        });
    }

    /** Opens a backup of rows. */
    public static BackupCatalog of(BackupReader rows) {
        return open(new MemVfs(), rows, ports -> {
            try (Engine engine = Engine.open(DataDirectory.ENGINE, LocalKv.optionsOf(OPTIONS, new VersionFilter()),
                    ports)) {
                rows.restore(rangeOf(Keys.mountPrefix(Keys.SYSTEM_MOUNT)), engine);
            }
        });
    }

    private static BackupCatalog open(Vfs files, @Nullable BackupReader rows, Consumer<Ports> prepare) {
        Closer opened = new Closer();
        try {
            ThreadScheduler scheduler = new ThreadScheduler(1);
            opened.register(scheduler);
            Ports ports = new Ports(new SystemClock(), new SystemEntropy(), scheduler, files);
            prepare.accept(ports);
            KvTxnRunner store = KvTxnRunner.open(DataDirectory.ENGINE, OPTIONS, KvOptions.defaults(), ports);
            opened.register(store);
            return new BackupCatalog(opened, store, rows);
        } catch (RuntimeException | Error e) {
            opened.close();
            throw e;
        }
    }

    private static KeyRange rangeOf(byte[] prefix) {
        byte[] escaped = VersionedKey.escapedBeginning(prefix);
        return new KeyRange(escaped, Bytes.prefixEnd(escaped));
    }

    private long findOldestVersion() {
        // The copy of a node has the safe point of each region, and that of an idle region stays behind.
        long oldest = store.kv().versions().ofRows().readableIn(KeyRange.ALL).safePoint().value();
        if (!mounts.isEmpty()) {
            byte[] first = Keys.registry(mounts.getFirst().name().getBytes(StandardCharsets.UTF_8));
            oldest = Math.max(oldest, latest.getVersioned(first).version());
        }
        for (Mounts.Registered mount : mounts) {
            byte[] horizon = latest.get(ContentKeys.horizon(mount.mount()));
            oldest = Math.max(oldest, horizon == null ? 0 : HorizonRecord.decode(horizon).horizon());
        }
        return oldest;
    }

    /** Returns the first version from which the backup has all rows, and the database still had all blobs. */
    public long oldestVersion() {
        return oldestVersion;
    }

    /** Returns the name and registration time of the first mount. Mounts are never unregistered, so all backups of a database have the same. */
    public String database() {
        return databaseOf(latest, mounts);
    }

    /** Returns the {@link #database} that the backups of a running database have. */
    public static String databaseOf(View latest) {
        return databaseOf(latest,
                Mounts.registered(latest).stream().sorted(Comparator.comparingLong(Mounts.Registered::mount)).toList());
    }

    private static String databaseOf(View latest, List<Mounts.Registered> mounts) {
        if (mounts.isEmpty()) {
            return "";
        }
        Mounts.Registered first = mounts.getFirst();
        return first.name() + "@" + Mounts.state(latest, first.mount(), first.name()).record().registeredAtMillis();
    }

    /** Returns the users and roles. */
    public Collection<User> users() {
        return UserTable.read(latest).values();
    }

    /** Returns whether any mount has had an upload. */
    public boolean mayHaveBlobs() {
        return mounts.stream().anyMatch(mount -> StoredBlobs.mayExist(latest, mount.mount()));
    }

    /** Returns the {@link RestoreRecord#seriesId}. */
    public long restoreId() {
        return Restores.last(latest).seriesId();
    }

    /** Returns the {@link RestoreRecord#sourceVersion}. */
    public long sourceVersion() {
        return Restores.last(latest).sourceVersion();
    }

    /** Returns the versions of those snapshots of a mount that have {@code name} as their label or version. */
    public List<Long> snapshotVersions(String mount, String name) {
        return mounts.stream().filter(one -> one.name().equals(mount))
                .flatMap(one -> SettingsRows.snapshots(latest, one.mount()).entrySet().stream())
                .filter(row -> row.getValue().label().equals(name)
                        || Long.toString(row.getKey().version()).equals(name))
                .map(row -> row.getKey().version()).toList();
    }

    /** Describes the snapshots that existed at {@code version}, but were retired later and are too old to be in the backup. */
    public List<String> snapshotsLostSince(long version) {
        View then = store.viewAt(version);
        List<String> lost = new ArrayList<>();
        for (Mounts.Registered mount : Mounts.registered(then)) {
            Set<RowKey.Snapshot> left = SettingsRows.snapshots(latest, mount.mount()).keySet();
            SettingsRows.snapshots(then, mount.mount()).forEach((key, snapshot) -> {
                if (key.version() < oldestVersion && !left.contains(key)) {
                    lost.add("snapshot \"" + snapshot.label() + "\" (version " + key.version() + ") of mount "
                            + mount.name());
                }
            });
        }
        return lost;
    }

    /** Describes the drafts that existed at {@code version}, but whose base of that time is too old to be in the backup. */
    public List<String> draftsLostSince(long version) {
        View then = store.viewAt(version);
        List<String> lost = new ArrayList<>();
        for (Mounts.Registered mount : Mounts.registered(then)) {
            Set<Long> kept = LongStream.concat(DraftTable.versions(latest, mount),
                    SettingsRows.snapshots(latest, mount.mount()).keySet().stream().mapToLong(RowKey.Snapshot::version))
                    .boxed().collect(Collectors.toSet());
            DraftTable.list(then, mount).stream()
                    .filter(draft -> draft.baseVersion() < oldestVersion && !kept.contains(draft.baseVersion()))
                    .forEach(
                            draft -> lost.add("the draft in directory " + draft.inode() + " of mount " + mount.name()));
        }
        return lost;
    }

    /** Returns a mount in which, at {@code version}, a subtree was being restored from a version that the backup lacks; or null. */
    public @Nullable String mountWithLostRestore(long version) {
        View then = store.viewAt(version);
        for (Mounts.Registered mount : Mounts.registered(then)) {
            if (rows != null) {
                rows.copy(rangeOf(Keys.xattrs(mount.mount(), Inodes.RECLAIMED)), store.kv().engine());
            }
            Set<Long> kept = SettingsRows.snapshots(latest, mount.mount()).keySet().stream()
                    .map(RowKey.Snapshot::version).collect(Collectors.toSet());
            if (RestoreJobs.recordedVersions(then, mount)
                    .anyMatch(source -> source < oldestVersion && !kept.contains(source))) {
                return mount.name();
            }
        }
        return null;
    }

    @Override
    public void close() {
        opened.close();
    }
}
