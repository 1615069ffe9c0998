package io.nokv.server.backup;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.sql.exec.VersionTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The backups of a location with their databases, as a restore chooses among them.
 *
 * @param entries the oldest first
 * @param unreadable the error of each backup whose database is unknown, by its name
 */
public record BackupInventory(List<Entry> entries, Map<String, String> unreadable) {
    /**
     * A backup, without its list of parts.
     *
     * @param takenAtMillis the time by the clock of the job
     * @param hasExactVersion false for files before format 7, which can have commits above the version if a stopped node was read
     */
    public record Entry(String name, long version, int files, long bytes, long takenAtMillis, Backup.Origin origin,
            boolean hasExactVersion, boolean includesBlobs, boolean isSelfContained) {
        /** Returns whether a version is in the backup's continuous history. */
        boolean covers(long other) {
            return Math.min(origin.fromVersion(), version) <= other && other <= version;
        }

        static Entry of(Backup backup, Backup.Origin origin) {
            return new Entry(backup.name(), backup.version(), backup.parts().size(), backup.bytes(),
                    origin.takenAtMillis() == 0 ? backup.created().toEpochMilli() : origin.takenAtMillis(), origin,
                    !backup.layout().matches("nokv [1-6]( node)?"), backup.includesBlobs(), backup.isSelfContained());
        }
    }

    /** Reads the lists of all backups. It skips those that are pruned meanwhile. */
    public static BackupInventory read(BackupDirectory backups) {
        List<Entry> entries = new ArrayList<>();
        Map<String, String> unreadable = new LinkedHashMap<>();
        for (String name : backups.names()) {
            try {
                Backup backup = backups.read(name);
                entries.add(Entry.of(backup, backups.origin(backup)));
            } catch (NokvException e) {
                if (e.code() != FailureCode.FILE_NOT_FOUND || backups.names().contains(name)) {
                    unreadable.put(name, String.valueOf(e.getMessage()));
                }
            }
        }
        return new BackupInventory(entries, unreadable);
    }

    /**
     * Returns the backups that have an older state than an earlier backup of their database, such as those of a node that has been down. A held backup
     * is never outdated, because it follows the commit of its hold. An unchanged copy has the state at which it was taken, whatever its version.
     *
     * @param entries the oldest first
     */
    static Set<Entry> outdated(List<Entry> entries) {
        Map<String, Long> versions = new HashMap<>();
        Set<Entry> outdated = new LinkedHashSet<>();
        for (Entry entry : entries) {
            Long highest = versions.get(entry.origin.incarnation());
            boolean isOfCopy = entry.origin.sourceVersion() != 0;
            long state = isOfCopy ? entry.origin.sourceVersion() : entry.version;
            if (highest != null && state < highest
                    && (isOfCopy || (entry.hasExactVersion && entry.origin.hold().isEmpty()))) {
                outdated.add(entry);
            } else {
                versions.put(entry.origin.incarnation(), state);
            }
        }
        return outdated;
    }

    /** Returns the newest accepted backup of each database. A restored copy counts as another database. */
    public List<Entry> newestOfEachDatabase(Predicate<Entry> isAccepted) {
        Map<String, Entry> newest = new LinkedHashMap<>();
        entries.stream().filter(isAccepted).forEach(entry -> newest.put(entry.origin.incarnation(), entry));
        return List.copyOf(newest.values());
    }

    /**
     * Returns the last version in a backup whose time may be wrong, or 0.
     *
     * <p>Versions never decrease. After a clock that was ahead has been corrected, they therefore do not show the times of their commits until the
     * clock catches up. A backup that was taken meanwhile proves this for all backups with a version after its time, and so does the caller's clock.
     */
    long lastMistimedVersion(Entry backup, long nowMillis) {
        return entries.stream()
                .filter(other -> VersionTime.isAhead(other.version, other.takenAtMillis)
                        && VersionTime.isAhead(backup.version, other.takenAtMillis)
                        && other.origin.incarnation().equals(backup.origin.incarnation()))
                .mapToLong(Entry::version)
                .reduce(VersionTime.isAhead(backup.version, nowMillis) ? backup.version : 0, Math::max);
    }
}
