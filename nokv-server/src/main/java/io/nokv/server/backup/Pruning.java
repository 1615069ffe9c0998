package io.nokv.server.backup;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.Mount;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.StoredMounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The deletion of a database's old backups. A backup belongs to a database if both have a mount with the same name and registration time. Mounts are
 * never unregistered, so this holds for the backups of every release, and after a restore or the growth into a cluster.
 *
 * @param removed the number of deleted backups
 * @param warnings a sentence about each backup that was kept because it is not known to belong to the database
 */
public record Pruning(int removed, List<String> warnings) {
    /** Deletes all but the newest {@code keep} backups of the database that has {@code mounts}. */
    public static Pruning run(BackupDirectory backups, List<Mount> mounts, int keep) {
        List<String> names = backups.names();
        List<String> own = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        for (String name : names.size() > keep ? names : List.<String>of()) {
            try {
                Map<String, Long> stored = mountsOf(backups, backups.find(name));
                if (mounts.stream()
                        .anyMatch(mount -> Long.valueOf(mount.registeredAtMillis()).equals(stored.get(mount.name())))) {
                    own.add(name);
                } else {
                    warnings.add("backup " + name + " belongs to another database, so --keep does not delete it");
                }
            } catch (NokvException e) {
                warnings.add("cannot check which database backup " + name
                        + " belongs to, so --keep does not delete it: " + e.getMessage());
            }
        }
        List<String> old = own.subList(0, Math.max(0, own.size() - keep));
        backups.remove(old);
        try {
            backups.removeUnusedParts();
        } catch (NokvException e) {
            if (e.code() != FailureCode.CORRUPTION && e.code() != FailureCode.UNSUPPORTED_VERSION) {
                throw e;
            }
            warnings.add("no space is freed until this list is repaired or deleted: " + e.getMessage());
        }
        return new Pruning(old.size(), warnings);
    }

    private static Map<String, Long> mountsOf(BackupDirectory backups, Backup backup) {
        return backup.hasRows()
                ? StoredMounts.registeredAtMillis(new RowBackups(backups).reader(backup))
                : StoredMounts.registeredAtMillis(backups.borrow(backup, DataDirectory.ENGINE), backup.layout());
    }
}
