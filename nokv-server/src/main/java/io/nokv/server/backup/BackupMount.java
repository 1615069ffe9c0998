package io.nokv.server.backup;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountRestore;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.OwnedObjects;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.StoredView;
import io.nokv.fsmeta.api.TableRestore;
import io.nokv.fsmeta.exec.mount.KeptNumbers;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.mount.OwnedInventory;
import io.nokv.fsmeta.exec.mount.ViewTable;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.SettingsRows;
import io.nokv.fsmeta.exec.snapshot.SnapshotSchedules;
import io.nokv.fsmeta.record.history.SnapshotScheduleRecord;
import io.nokv.fsmeta.record.settings.MountRecord;
import io.nokv.fsmeta.record.usage.QuotaRecord;
import io.nokv.server.blobs.BlobBytes;
import io.nokv.server.database.Database;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One mount of an open backup, at the version that a partial restore copies. */
public final class BackupMount {
    private final LocalNamespace namespace;
    private final NamespaceReads latest;
    private final NamespaceReads reads;
    private final @Nullable BlobArchive archive;
    private final Map<Long, String> userNames = new HashMap<>();

    /** Opens a mount without the blobs that its backup may include. */
    public BackupMount(Database backup, String name, long version) {
        this(backup, name, version, null);
    }

    /**
     * Opens a mount with the blobs that its backup includes.
     *
     * @param version that of a snapshot, or 0 for the latest one
     */
    public BackupMount(Database opened, String name, long version, BackupDirectory location, Backup backup) {
        this(opened, name, version,
                backup.blobs().stream().anyMatch(blobs -> blobs.mount().equals(name)) ? location.blobs() : null);
    }

    private BackupMount(Database backup, String name, long version, @Nullable BlobArchive archive) {
        this.archive = archive;
        this.namespace = backup.namespace();
        long number = Mounts.registered(backup.store().latest()).stream().filter(mount -> mount.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new NamespaceException(Reason.MOUNT_NOT_FOUND,
                        "there is no mount " + name + " in the backup"))
                .mount();
        this.latest = new NamespaceReads(backup.store().latest(), number, name);
        this.reads = version == 0 ? latest : new NamespaceReads(backup.store().viewAt(version), number, name);
        namespace.users().all().forEach(user -> userNames.put(user.id(), user.name()));
    }

    public LocalNamespace namespace() {
        return namespace;
    }

    public String name() {
        return reads.mountName;
    }

    public long version() {
        return reads.view.version();
    }

    public boolean includesBlobs() {
        return archive != null;
    }

    /** Opens an included blob. Throws FILE_NOT_FOUND if the backup lacks it. */
    public BlobBytes openBlob(BlobId blob) {
        return Objects.requireNonNull(archive).open(blob);
    }

    /** Returns whether a mount of the target database is the one that was backed up. */
    public boolean isOriginal(Mount target) {
        return target.name().equals(name())
                && target.registeredAtMillis() == namespace.mount(name()).registeredAtMillis();
    }

    /** Returns the name of an owner, or the empty text if there is none or it was dropped. */
    public String ownerName(long id) {
        return userNames.getOrDefault(id, "");
    }

    /** Returns the name of a grantee, or nothing if it was dropped. */
    public Stream<String> granteeName(long id) {
        return Stream.ofNullable(id == StoredTable.PUBLIC ? TableRestore.PUBLIC : userNames.get(id));
    }

    /** Returns the step that reserves the mount's inode numbers. {@code fileEnd} covers the files that exist. */
    public MountRestore.Begin begin(String input, long fileEnd) {
        return KeptNumbers.describe(input, reads, latest, fileEnd);
    }

    /** Returns the names that lead from {@code top} to a directory, or null if the directory is not in that tree. */
    public @Nullable List<FileName> namesBetween(long top, long directory) {
        return OwnedInventory.isAtOrBelow(reads, directory, top)
                ? Arrays.stream(reads.ancestors().path(directory)).takeWhile(at -> at != top)
                        .mapToObj(at -> reads.entryOf(at).name()).toList().reversed()
                : null;
    }

    /** Returns the users who may create tables at the backup's latest version. */
    public List<Long> tableCreators() {
        try (NamespaceView view = namespace.view(0)) {
            return view.tables(name()).creators();
        }
    }

    /** Returns the objects at or below a directory, with the backup's latest grants. */
    public List<OwnedObjects> owned(long top) {
        return OwnedInventory.below(reads, latest, top);
    }

    public List<StoredView> views() {
        return ViewTable.list(reads);
    }

    public Map<Long, SnapshotScheduleRecord> schedules() {
        return SnapshotSchedules.read(reads.view, reads.mount);
    }

    public Map<Long, QuotaRecord> quotas() {
        return SettingsRows.quotas(reads.view, reads.mount);
    }

    public List<MountRecord.Index> indexes() {
        return Mounts.state(reads.view, reads.mount, name()).record().indexes().stream()
                .filter(index -> index.state() != MountRecord.IndexState.DROPPED).toList();
    }
}
