package io.nokv.server.backup;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The deletion of a database's old backups. A restored or copied database counts as another one, because its original may still be running. Backups of releases
 * before 0.4.0 do not record that difference, and belong to both.
 *
 * @param removed the origins of the deleted backups
 * @param warnings the reasons for which old backups were kept
 */
record Pruning(List<Backup.Origin> removed, List<String> warnings) {
    /**
     * Deletes the backups that {@code retention} does not keep, of the database from which {@code newest} was taken.
     *
     * @param heldIds the holds whose backups must stay, because the new one does not protect any blobs
     */
    static Pruning run(BackupDirectory backups, Backup newest, Retention retention, Set<String> heldIds) {
        List<String> warnings = new ArrayList<>();
        List<BackupInventory.Entry> surplus = backups.names().size() > retention.keep()
                ? retention.surplus(byState(candidates(backups, backups.origin(newest), retention, warnings), warnings))
                : List.of();
        List<BackupInventory.Entry> old = new ArrayList<>(surplus);
        spare(old, retention::lacksTierOf,
                "they belong to an hourly, daily or monthly tier that is not configured here",
                warnings);
        spare(old, backup -> heldIds.contains(backup.origin().hold()),
                "they hold their blobs, and the new backup does not", warnings);
        spare(old, backup -> backup.includesBlobs() && !newest.includesBlobs(),
                "they include their blobs, and the new backup does not", warnings);
        if (!newest.losses().isEmpty()) {
            old.reversed().stream()
                    .filter(backup -> backup.includesBlobs() && backups.read(backup.name()).losses().isEmpty())
                    .findFirst()
                    .ifPresent(complete -> spare(old, complete::equals, "the new backup lacks some blobs", warnings));
        }
        backups.remove(old.stream().map(BackupInventory.Entry::name).toList());
        try {
            backups.removeUnusedParts();
        } catch (NokvException e) {
            if (e.code() != FailureCode.CORRUPTION && e.code() != FailureCode.UNSUPPORTED_VERSION) {
                throw e;
            }
            warnings.add("no space is freed until this list is repaired or deleted: " + e.getMessage());
        }
        return new Pruning(old.stream().map(BackupInventory.Entry::origin).toList(), warnings);
    }

    /** Puts the outdated backups first. If the new backup is one of them, it displaces only those. */
    private static List<BackupInventory.Entry> byState(List<BackupInventory.Entry> own, List<String> warnings) {
        Set<BackupInventory.Entry> outdated = BackupInventory.outdated(own);
        if (!own.isEmpty() && outdated.contains(own.getLast())) {
            warnings.add(
                    "this backup has an older state than an earlier one, so it replaces only other outdated backups");
            return List.copyOf(outdated);
        }
        return Stream.concat(outdated.stream(), own.stream()).distinct().toList();
    }

    private static void spare(List<BackupInventory.Entry> old, Predicate<BackupInventory.Entry> isSpared, String reason,
            List<String> warnings) {
        if (old.removeIf(isSpared)) {
            warnings.add("some old backups were not deleted, because " + reason);
        }
    }

    /** Returns the backups of a database to which {@code retention} applies, the oldest first. Adds a warning about each one of another database. */
    static List<BackupInventory.Entry> candidates(BackupDirectory backups, Backup.Origin database, Retention retention,
            List<String> warnings) {
        List<BackupInventory.Entry> own = new ArrayList<>();
        boolean hasEarlierRelease = false;
        for (String name : backups.names()) {
            try {
                Backup backup = backups.read(name);
                if (retention.isScheduled() && (backup.origin() == null || !backup.origin().isScheduled())) {
                    hasEarlierRelease |= backup.origin() == null || backup.origin().takenAtMillis() == 0;
                    continue;
                }
                Backup.Origin origin = backups.origin(backup);
                if (!origin.database().equals(database.database())) {
                    warnings.add("backup " + name + " belongs to another database, so --keep does not delete it");
                } else if (backup.origin() != null && origin.restoreId() != database.restoreId()) {
                    warnings.add("backup " + name + " belongs to the original of this database or to a "
                            + "copy, so --keep does not delete it");
                } else {
                    own.add(BackupInventory.Entry.of(backup, origin));
                }
            } catch (NokvException e) {
                warnings.add("cannot check which database backup " + name
                        + " belongs to, so --keep does not delete it: " + e.getMessage());
            }
        }
        if (hasEarlierRelease) {
            warnings.add("the schedule does not delete backups of releases before 0.5.0, because they may be manual "
                    + "ones; delete their NAME.json files when you no longer need them");
        }
        return own;
    }
}
