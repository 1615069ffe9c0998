package io.nokv.server.backup;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.history.SnapshotRecord;
import io.nokv.fsmeta.record.settings.MigrationRecord;
import io.nokv.kv.backup.Rewind;
import io.nokv.server.database.BackupCatalog;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The state that a restore produces: that of a backup, or an earlier one from the history inside it.
 *
 * @param rewind null for the backup's own version
 */
public record RestorePoint(Backup backup, @Nullable Rewind rewind, List<String> warnings) {
    /** The explanation of a backup that has no {@link Coverage}. */
    public static final String MISTIMED = "the versions in some backups were ahead of the clock, so they do not show "
            + "the times of their commits; restore such a backup whole, or pass a version to --as-of";

    /** The times that a backup can restore, both inclusive. */
    public record Coverage(Instant from, Instant to) {
        /** Returns null if no time can be restored, because the versions of the backup were ahead of the clock. */
        public static @Nullable Coverage of(BackupInventory.Entry backup, BackupInventory inventory, long nowMillis) {
            Instant from = timeOf(Math.max(Math.min(backup.origin().fromVersion(), backup.version()),
                    endOfMillis(timeOf(inventory.lastMistimedVersion(backup, nowMillis))).value() + 1));
            return from.isAfter(timeOf(backup.version())) ? null : new Coverage(from, timeOf(backup.version()));
        }

        private static Instant timeOf(long version) {
            return Instant.ofEpochMilli(new Timestamp(version).millis());
        }

        boolean contains(Instant time) {
            return !time.isBefore(from) && time.isBefore(to.plusMillis(1));
        }
    }

    /**
     * Selects a backup by its name, or else the one with the newest state.
     *
     * @throws NokvException INVALID_ARGUMENT without a name, unless all backups are known to be of one database. After a lost disk, the newest can be
     *         that of the empty database which took its place. Also if the newest backup omits the blobs that an earlier one includes
     */
    public static RestorePoint of(BackupDirectory backups, @Nullable String name) {
        RestorePoint point = ofOneDatabase(backups, name);
        if (name == null && !point.backup.includesBlobs()) {
            BackupInventory.read(backups).newestOfEachDatabase(BackupInventory.Entry::includesBlobs).stream().findAny()
                    .ifPresent(complete -> {
                        throw NokvException.invalid("the newest backup " + point.backup.name()
                                + " omits the blobs, which the backup " + complete.name()
                                + " includes; nothing was restored; choose one with --backup");
                    });
        }
        return point;
    }

    /** Selects a backup as {@link #of} does, whether or not it includes blobs. */
    static RestorePoint ofOneDatabase(BackupDirectory backups, @Nullable String name) {
        Backup backup = backups.find(name);
        if (name == null && backups.names().size() > 1) {
            BackupInventory inventory = BackupInventory.read(backups);
            Set<BackupInventory.Entry> outdated = BackupInventory.outdated(inventory.entries());
            List<BackupInventory.Entry> newest = inventory.newestOfEachDatabase(entry -> !outdated.contains(entry));
            requireChoice("the location has backups of several databases, or of a database and its restored copy",
                    newest, inventory);
            if (outdated.contains(inventory.entries().getLast())) {
                String chosen = newest.getFirst().name();
                return new RestorePoint(backups.read(chosen), null, List.of("using backup " + chosen
                        + ", because the later backup " + backup.name() + " has an older state of the database"));
            }
        }
        return new RestorePoint(backup, null, List.of());
    }

    /**
     * Selects the first backup that covers a time, and prefers those with blobs. It has lost the fewest of the snapshots that existed then.
     *
     * @param name the only backup to consider, or null
     * @throws NokvException INVALID_ARGUMENT, naming the covered ranges, if none covers the time; or if backups of several databases may do so
     */
    public static RestorePoint asOf(BackupDirectory backups, @Nullable String name, Instant time, long nowMillis) {
        BackupInventory inventory = BackupInventory.read(backups);
        List<BackupInventory.Entry> covering = new ArrayList<>();
        List<Coverage> ranges = new ArrayList<>();
        boolean isMistimed = false;
        for (BackupInventory.Entry entry : considered(backups, inventory, name)) {
            isMistimed |= inventory.lastMistimedVersion(entry, nowMillis) != 0;
            Coverage range = Coverage.of(entry, inventory, nowMillis);
            if (range != null) {
                ranges.add(range);
                if (range.contains(time)) {
                    covering.add(entry);
                }
            }
        }
        if (covering.isEmpty()) {
            throw NokvException.invalid("no backup covers " + time + "; the covered ranges are: " + describe(ranges)
                    + (isMistimed ? "; " + MISTIMED : "") + unreadable(inventory));
        }
        return first(backups, inventory, name, covering, time.toString(), endOfMillis(time));
    }

    /** Selects the first backup whose history has a version, as {@link #asOf} does for a time. It does not depend on any clock. */
    public static RestorePoint atVersion(BackupDirectory backups, @Nullable String name, long version) {
        BackupInventory inventory = BackupInventory.read(backups);
        List<BackupInventory.Entry> covering = considered(backups, inventory, name).stream()
                .filter(entry -> entry.covers(version)).toList();
        if (covering.isEmpty()) {
            throw NokvException.invalid("no backup covers version " + version
                    + "; if it is that of a snapshot, restore it with --mount, --path or --table"
                    + unreadable(inventory));
        }
        return first(backups, inventory, name, covering, "version " + version, new Timestamp(version));
    }

    private static Timestamp endOfMillis(Instant time) {
        return Timestamp.ofMillis(time.toEpochMilli() + 1).previous();
    }

    private static String unreadable(BackupInventory inventory) {
        return inventory.unreadable().values().stream().map(error -> "; " + error).collect(Collectors.joining());
    }

    private static List<BackupInventory.Entry> considered(BackupDirectory backups, BackupInventory inventory,
            @Nullable String name) {
        if (name == null) {
            return inventory.entries();
        }
        Backup named = backups.find(name);
        return List.of(BackupInventory.Entry.of(named, backups.origin(named)));
    }

    private static RestorePoint first(BackupDirectory backups, BackupInventory inventory, @Nullable String name,
            List<BackupInventory.Entry> covering, String moment, Timestamp version) {
        if (name == null) {
            Map<String, BackupInventory.Entry> byDatabase = new LinkedHashMap<>();
            covering.forEach(entry -> byDatabase.putIfAbsent(entry.origin().incarnation(), entry));
            requireChoice("backups of several databases, or of a database and its restored copy, cover " + moment,
                    List.copyOf(byDatabase.values()), inventory);
        }
        Backup backup = backups.read(covering.stream().filter(BackupInventory.Entry::includesBlobs).findFirst()
                .orElse(covering.getFirst()).name());
        List<String> warnings = new ArrayList<>();
        return new RestorePoint(backup,
                version.value() < backup.version() ? rewind(backups, backup, version, warnings) : null, warnings);
    }

    /** Fails if there are several candidates, or if an unreadable backup may be another one. */
    private static void requireChoice(String ambiguity, List<BackupInventory.Entry> candidates,
            BackupInventory inventory) {
        if (candidates.size() == 1 && inventory.unreadable().isEmpty()) {
            return;
        }
        String reason = inventory.unreadable().entrySet().stream().filter(_ -> candidates.size() <= 1).findFirst()
                .map(one -> "cannot check which database backup " + one.getKey() + " belongs to: " + one.getValue())
                .orElse(ambiguity);
        throw NokvException.invalid(reason + "; nothing was restored; choose one with --backup: " + candidates.stream()
                .map(entry -> String.format(Locale.ROOT, "%s (database %s, %,d bytes)", entry.name(),
                        entry.origin().databaseId(), entry.bytes()))
                .collect(Collectors.joining(", ")));
    }

    /** Lists the ranges, with those that overlap merged. */
    private static String describe(List<Coverage> ranges) {
        List<Coverage> merged = new ArrayList<>();
        for (Coverage range : ranges.stream().sorted(Comparator.comparing(Coverage::from)).toList()) {
            if (merged.isEmpty() || range.from.isAfter(merged.getLast().to.plusMillis(1))) {
                merged.add(range);
            } else if (range.to.isAfter(merged.getLast().to)) {
                merged.add(new Coverage(merged.removeLast().from, range.to));
            }
        }
        return merged.isEmpty()
                ? "none"
                : merged.stream().map(range -> range.from + " to " + range.to).collect(Collectors.joining(", "));
    }

    private static Rewind rewind(BackupDirectory backups, Backup backup, Timestamp version, List<String> warnings) {
        try (BackupCatalog catalog = backups.catalog(backup)) {
            String mount = catalog.mountWithLostRestore(version.value());
            if (mount != null) {
                throw NokvException
                        .invalid("at that time, a directory of mount " + mount + " was being restored from a "
                                + "version that backup " + backup.name()
                                + " lacks; choose a time before or after that restore");
            }
            catalog.snapshotsLostSince(version.value()).forEach(snapshot -> warnings.add(snapshot
                    + " is not restored, because it was retired before the backup; an earlier backup may have it"));
            catalog.draftsLostSince(version.value()).forEach(draft -> warnings.add(draft
                    + " keeps its files but cannot be"
                    + " merged, because its base was released before the backup; an earlier backup may have it"));
            long oldest = catalog.oldestVersion();
            return new Rewind(version, key -> isExempt(key, oldest));
        }
    }

    /**
     * Returns whether a row keeps its latest state. The holds do, because their backups still exist. So do the snapshots from before the covered range,
     * because the backup has their versions only if they were not retired. So does the count of restores, which fencing tokens depend on,
     * and the record of a migration, which also applies to the versions before it.
     */
    private static boolean isExempt(byte[] key, long oldestVersion) {
        return Bytes.startsWith(key, ContentKeys.holds()) || Arrays.equals(key, Keys.restore())
                || Arrays.equals(key, Keys.migration()) || Arrays.equals(key, MigrationRecord.keyInFormat8())
                || (Bytes.startsWith(key, Keys.mountPrefix(Keys.SYSTEM_MOUNT))
                        && RowKey.parse(key) instanceof RowKey.Snapshot snapshot
                        && snapshot.version() != SnapshotRecord.OWN_COMMIT && snapshot.version() < oldestVersion);
    }

    /** Returns the version that the restore shows. */
    Timestamp version() {
        return rewind == null ? new Timestamp(backup.version()) : rewind.version();
    }
}
