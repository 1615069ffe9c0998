package io.nokv.server.backup;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The backups of a location with their databases, as a restore chooses among them.
 *
 * @param entries the oldest first
 * @param unreadable the error of each backup whose database is unknown, by its name
 */
public record BackupInventory(List<Entry> entries, Map<String, String> unreadable) {
    /** A backup, without its list of parts. */
    public record Entry(String name, long version, int files, long bytes, Backup.Origin origin) {}

    /** Reads the lists of all backups. It skips those that are pruned meanwhile. */
    public static BackupInventory read(BackupDirectory backups) {
        List<Entry> entries = new ArrayList<>();
        Map<String, String> unreadable = new LinkedHashMap<>();
        for (String name : backups.names()) {
            try {
                Backup backup = backups.read(name);
                entries.add(new Entry(name, backup.version(), backup.parts().size(), backup.bytes(),
                        backups.origin(backup)));
            } catch (NokvException e) {
                if (e.code() != FailureCode.FILE_NOT_FOUND || backups.names().contains(name)) {
                    unreadable.put(name, String.valueOf(e.getMessage()));
                }
            }
        }
        return new BackupInventory(entries, unreadable);
    }

    /** Returns the newest backup of each database. A restored copy counts as another database. */
    List<Entry> newestOfEachDatabase() {
        Map<String, Entry> newest = new LinkedHashMap<>();
        entries.forEach(entry -> newest.put(entry.origin.incarnation(), entry));
        return List.copyOf(newest.values());
    }
}
