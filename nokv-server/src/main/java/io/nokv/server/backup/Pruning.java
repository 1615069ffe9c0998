package io.nokv.server.backup;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.server.blobs.BlobSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The deletion of a database's old backups. A restored or copied database counts as another one, because its original may still be running. Backups of releases
 * before 0.4.0 do not record that difference, and belong to both.
 *
 * @param removed the origins of the deleted backups
 * @param warnings the reasons for which old backups were kept
 */
public record Pruning(List<Backup.Origin> removed, List<String> warnings) {
    /**
     * Deletes the backups that {@code retention} does not keep, of the database from which {@code newest} was taken.
     *
     * @param heldIds the holds whose backups must stay, because the new one does not protect any blobs
     */
    static Pruning afterBackup(BackupDirectory backups, Backup newest, Retention retention, Set<String> heldIds) {
        List<String> warnings = new ArrayList<>();
        return remove(backups, select(backups, newest, retention, heldIds, warnings), warnings);
    }

    /**
     * Prunes a locked location without taking a backup, and without the database. It writes nothing, so the location may be full. The next backup drops
     * the holds of the deleted ones.
     *
     * @param keep the number of newest backups to keep; 0 to delete only the files that no backup has
     * @param databaseId selects the database; null if the location has only one
     */
    public static Pruning alone(BackupDirectory backups, int keep, @Nullable String databaseId) {
        List<String> warnings = new ArrayList<>();
        List<BackupInventory.Entry> own = keep == 0 ? List.of() : ofDatabase(backups, databaseId);
        if (own.isEmpty()) {
            return remove(backups, List.of(), warnings);
        }
        Backup newest = backups.read(own.getLast().name());
        Set<String> heldIds = newest.isSelfContained() || !own.getLast().origin().hold().isEmpty()
                ? Set.of()
                : own.stream().map(entry -> entry.origin().hold()).filter(id -> !id.isEmpty())
                        .collect(Collectors.toSet());
        List<BackupInventory.Entry> old = select(backups, newest, Retention.manual(keep), heldIds, warnings);
        if (!old.isEmpty()) {
            spareLastGood(backups, own, old, warnings);
        }
        return remove(backups, old, warnings);
    }

    private static List<BackupInventory.Entry> ofDatabase(BackupDirectory backups, @Nullable String databaseId) {
        List<BackupInventory.Entry> all = BackupInventory.read(backups).entries();
        List<String> ids = all.stream().map(entry -> entry.origin().databaseId()).distinct().toList();
        if (databaseId == null ? ids.size() > 1 : !ids.contains(databaseId)) {
            throw NokvException.invalid("the location has backups of the databases " + ids
                    + "; choose one with --database, as nokv backup --list shows them");
        }
        return all.stream().filter(entry -> databaseId == null || entry.origin().databaseId().equals(databaseId))
                .toList();
    }

    /** Keeps the newest intact backup, and the newest intact one with all its blobs. Unlike a new backup, the kept ones may be damaged. */
    private static void spareLastGood(BackupDirectory backups, List<BackupInventory.Entry> own,
            List<BackupInventory.Entry> old, List<String> warnings) {
        Set<BackupInventory.Entry> outdated = BackupInventory.outdated(own);
        BlobSet stored = backups.blobs().reusable();
        BlobSet common = commonBlobs(backups, old);
        BlobSet read = new BlobSet();
        // The damage of a common blob affects the deleted backups too, so only the other blobs are read.
        Predicate<BlobId> isIntact = blob -> stored.contains(blob) && (common == null || common.contains(blob)
                || read.contains(blob) || (backups.blobs().verify(blob) >= 0 && read.add(blob)));
        boolean hasGood = false;
        for (BackupInventory.Entry entry : own.reversed()) {
            if (outdated.contains(entry) || (hasGood && !entry.includesBlobs())) {
                continue;
            }
            Backup backup = backups.read(entry.name());
            boolean hasBlobs = backup.isSelfContained() && backups.blobs().allMatch(backup, isIntact);
            if ((hasBlobs || !hasGood) && backups.verify(backup).isEmpty()) {
                spare(old, entry::equals, "the newer ones are damaged or lack blobs", warnings);
                hasGood = true;
                if (hasBlobs) {
                    return;
                }
            }
        }
        if (!hasGood) {
            spare(old, _ -> true, "all backups are damaged", warnings);
        }
    }

    /** Returns the blobs that all the self-contained ones of some backups include, or null if none is self-contained. */
    private static @Nullable BlobSet commonBlobs(BackupDirectory backups, List<BackupInventory.Entry> entries) {
        BlobSet common = null;
        for (BackupInventory.Entry entry : entries) {
            Backup backup = backups.read(entry.name());
            BlobSet narrowed = backup.isSelfContained()
                    ? backups.blobs().select(backup, common == null ? _ -> true : common::contains)
                    : null;
            common = narrowed == null ? common : narrowed;
        }
        return common;
    }

    private static List<BackupInventory.Entry> select(BackupDirectory backups, Backup newest, Retention retention,
            Set<String> heldIds, List<String> warnings) {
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
        return old;
    }

    private static Pruning remove(BackupDirectory backups, List<BackupInventory.Entry> old, List<String> warnings) {
        backups.remove(old.stream().map(BackupInventory.Entry::name).toList());
        removeUnused(backups, warnings);
        return new Pruning(old.stream().map(BackupInventory.Entry::origin).toList(), warnings);
    }

    /** Deletes the files that no backup has, or adds a warning if a list is unreadable. */
    static void removeUnused(BackupDirectory backups, List<String> warnings) {
        try {
            backups.removeUnusedParts();
        } catch (NokvException e) {
            if (e.code() != FailureCode.CORRUPTION && e.code() != FailureCode.UNSUPPORTED_VERSION) {
                throw e;
            }
            warnings.add("no space is freed until this list is repaired or deleted: " + e.getMessage());
        }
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
