package io.nokv.server.backup;

import io.nokv.base.error.NokvException;
import io.nokv.server.database.BackupCatalog;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The search for the backups that contain a snapshot. Its version may be far below the range of versions that they cover. */
public final class SnapshotBackups {
    private SnapshotBackups() {}

    /** Returns whether a version is in the continuous history of the named backup, or of any backup for null. */
    public static boolean isCovered(BackupDirectory backups, @Nullable String name, long version) {
        return BackupInventory.read(backups).entries().stream()
                .anyMatch(entry -> (name == null || entry.name().equals(name)) && entry.covers(version));
    }

    /**
     * Returns the backups in which a mount has a snapshot with this label or version, newest first. It skips a backup that has no further such
     * snapshot, and reads the backups lazily. A backup without blobs gives way to one with blobs and the same snapshots.
     *
     * @param name the only backup to consider, or null
     * @throws NokvException INVALID_ARGUMENT as {@link RestorePoint#ofOneDatabase} does
     */
    public static Iterator<RestorePoint> containing(BackupDirectory backups, @Nullable String name, String mount,
            String snapshot) {
        Backup chosen = RestorePoint.ofOneDatabase(backups, name).backup();
        Set<Long> seen = new HashSet<>();
        return (name == null ? backups.names().reversed().stream().map(backups::read) : Stream.of(chosen))
                .filter(backup -> seen.addAll(versions(backups, backup, mount, snapshot)))
                .map(backup -> name == null ? withBlobs(backups, backup, mount, snapshot) : backup)
                .map(backup -> new RestorePoint(backup, null, List.of())).iterator();
    }

    private static Backup withBlobs(BackupDirectory backups, Backup found, String mount, String snapshot) {
        if (found.includesBlobs()) {
            return found;
        }
        Set<Long> wanted = versions(backups, found, mount, snapshot);
        return backups.names().reversed().stream().map(backups::read)
                .filter(other -> other.includesBlobs() && versions(backups, other, mount, snapshot).equals(wanted))
                .findFirst().orElse(found);
    }

    private static Set<Long> versions(BackupDirectory backups, Backup backup, String mount, String snapshot) {
        try (BackupCatalog catalog = backups.catalog(backup)) {
            return Set.copyOf(catalog.snapshotVersions(mount, snapshot));
        }
    }
}
