package io.nokv.server.backup;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Clock;
import io.nokv.content.s3.S3Settings;
import io.nokv.fsmeta.api.BackupHold;
import io.nokv.fsmeta.api.ClusterCopy;
import io.nokv.fsmeta.api.DatabaseCopy;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.server.database.DataDirectory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One backup from start to end, for the command and for the schedule: it takes a hold, copies the database, and prunes old backups. A kill between
 * any two steps leaves at most a hold too many, which the next job at that location drops.
 */
public final class BackupJob {
    public static final long DEFAULT_HOLD_MILLIS = 30 * 86_400_000L;

    /** The file with a random id of the location. It starts the ids of the holds, because two machines can have different directories of one name. */
    private static final String LOCATION_ID = "nokv.id";
    /** The part of a hold's id that marks a scheduled backup. */
    private static final String SCHEDULED = "-auto-";
    /** The end of the id of a hold that is dropped when its backup is self-contained. */
    private static final String UNTIL_COPIED = "-copy";
    /** The failures of a database that can be read, but cannot store a hold. */
    private static final Set<Reason> CANNOT_HOLD = Set.of(Reason.UNSUPPORTED, Reason.READ_ONLY, Reason.NO_SPACE,
            Reason.TOO_LARGE);

    /**
     * The settings of a job.
     *
     * @param destination the {@linkplain BackupLocation#canonical canonical} address of the location
     * @param holdMillis the lifetime of the hold; 0 for none
     * @param blobs the credentials for blob stores in buckets; null to omit the blobs
     * @param keepsHold whether a self-contained backup keeps its hold, because the user has chosen the lifetime
     * @param needsServerBlobs whether the blobs are included only if the database has {@link ServerBlobs}
     */
    public record Options(String destination, Retention retention, long holdMillis, @Nullable S3Settings blobs,
            boolean keepsHold, boolean needsServerBlobs) {

        public Options(String destination, Retention retention, long holdMillis) {
            this(destination, retention, holdMillis, null, false, false);
        }

        public Options withBlobs(@Nullable S3Settings credentials) {
            return new Options(destination, retention, holdMillis, credentials, keepsHold, needsServerBlobs);
        }

        /** Creates the settings of a manual backup, which keeps the newest {@code keep} backups, or all if that is 0. */
        public Options(String destination, int keep, long holdMillis) {
            this(destination, Retention.manual(keep), holdMillis);
        }
    }

    /**
     * The outcome of a job.
     *
     * @param hold null if the backup holds no blobs, as a self-contained one usually does not
     * @param sharesBlobs whether another database, which does not see the hold, may release blobs of the backup
     */
    public record Result(BackupDirectory.Added added, @Nullable BackupHold hold, boolean sharesBlobs, int removed,
            List<String> warnings, NewBlobs newBlobs) {}

    /** The blobs that the location lacked before the job. */
    public record NewBlobs(long count, long bytes) {}

    private final Namespace namespace;
    private final BackupDirectory backups;
    private final Options options;
    private final String locationId;
    private final List<String> warnings = new ArrayList<>();
    /** Whether the list of the backup may have been written. */
    private boolean mayBeComplete;
    private boolean hasFoundBlobs;
    private NewBlobs newBlobs = new NewBlobs(0, 0);

    private BackupJob(Namespace namespace, BackupDirectory backups, Options options) {
        this.namespace = namespace;
        this.backups = backups;
        this.options = options;
        this.locationId = locationId(backups);
    }

    /**
     * Adds a backup to a locked location.
     *
     * @param fetched receives the size of each piece that is copied, and may wait or fail
     */
    public static Result run(Namespace namespace, BackupDirectory backups, Options options, Clock clock,
            LongConsumer fetched) {
        return new BackupJob(namespace, backups, options).run(clock, fetched);
    }

    /** Returns a destination as a hold stores it, without the start of a very long one. */
    static String shortened(String destination) {
        String rest = destination;
        while (rest.getBytes(StandardCharsets.UTF_8).length > BackupHold.MAX_TEXT_BYTES) {
            rest = rest.substring(rest.offsetByCodePoints(0, 1));
        }
        return rest;
    }

    /** Returns whether a schedule of release 0.5.0 or later has taken a hold. */
    static boolean isScheduled(BackupHold hold) {
        return hold.id().contains(SCHEDULED);
    }

    /** Returns whether a hold is needed only until its backup is self-contained. */
    static boolean endsWithCopy(String holdId) {
        return holdId.endsWith(UNTIL_COPIED);
    }

    private static String locationId(BackupDirectory backups) {
        byte[] stored = backups.readNote(LOCATION_ID);
        String id = stored == null ? "" : new String(stored, StandardCharsets.UTF_8);
        if (!id.matches("[0-9a-f]{8}")) {
            id = randomHex();
            backups.writeNote(LOCATION_ID, id.getBytes(StandardCharsets.UTF_8));
        }
        return id;
    }

    private static String randomHex() {
        return UUID.randomUUID().toString().substring(0, 8);
    }

    /** Checks again until it has found blobs, because a client can write the first one while the backup begins. */
    private boolean includesBlobs() {
        hasFoundBlobs = hasFoundBlobs
                || (options.blobs != null && (!options.needsServerBlobs || ServerBlobs.exist(namespace)));
        return hasFoundBlobs;
    }

    private Result run(Clock clock, LongConsumer fetched) {
        String holdId = options.holdMillis == 0 ? "" : beginHold();
        BackupDirectory.Added added = copyOrDropHold(holdId, clock, fetched);
        Backup backup = added.backup();
        BackupHold hold = null;
        if (backup.isSelfContained() && endsWithCopy(holdId)) {
            namespace.contents().dropHold(holdId);
        } else if (!holdId.isEmpty()) {
            hold = namespace.contents().finishHold(holdId, backup.name(), backup.version());
        }
        List<String> shared = hold == null ? List.of() : mountsWithSharedBlobs();
        shared.stream().filter(_ -> !backup.includesBlobs()).forEach(
                mount -> warnings.add("this database is a copy, so its original can still delete the blobs of mount "
                        + mount + "; back up the original, or run nokv mount confirm-blobs if it is gone"));
        if (options.retention.keep() == 0) {
            return new Result(added, hold, !shared.isEmpty(), 0, warnings, newBlobs);
        }
        Pruning pruning = Pruning.afterBackup(backups, backup, options.retention,
                hold == null && !backup.isSelfContained() ? liveHolds() : Set.of());
        warnings.addAll(pruning.warnings());
        try {
            pruning.removed().stream().map(Backup.Origin::hold).filter(id -> !id.isEmpty())
                    .forEach(namespace.contents()::dropHold);
        } catch (NamespaceException e) {
            warnings.add("cannot drop the holds of the deleted backups: " + e.getMessage());
        }
        return new Result(added, hold, !shared.isEmpty(), pruning.removed().size(), warnings, newBlobs);
    }

    private List<String> mountsWithSharedBlobs() {
        return namespace.mounts().stream().filter(mount -> !mount.storage().blobStore().isEmpty()).map(Mount::name)
                .filter(name -> !namespace.contents().ownership(name).confirmed()).toList();
    }

    /** Returns the ids of the holds that have not expired. */
    private Set<String> liveHolds() {
        return namespace.contents().holds().stream().map(BackupHold::id).collect(Collectors.toSet());
    }

    /** Returns the id of a new hold, or an empty string if the database cannot store one. */
    private String beginHold() {
        try {
            reconcileHolds();
            String id = locationId + (options.retention.isScheduled() ? SCHEDULED : "-") + randomHex() + randomHex()
                    + (!includesBlobs() || options.keepsHold ? "" : UNTIL_COPIED);
            return namespace.contents().beginHold(id, shortened(options.destination), options.holdMillis).id();
        } catch (NamespaceException e) {
            if (!CANNOT_HOLD.contains(e.reason())) {
                throw e;
            }
            warnings.add("this backup holds no blobs, so the bytes of its files can be deleted"
                    + (options.blobs == null ? ": " : " before they are copied: ") + e.getMessage());
            return "";
        }
    }

    /** Drops this location's holds that have no backup or a self-contained one, and finishes the others. The lock excludes any job that is still running. */
    private void reconcileHolds() {
        List<BackupHold> ofDestination = namespace.contents().holds().stream()
                .filter(hold -> hold.destination().equals(shortened(options.destination))).toList();
        List<BackupHold> own = ofDestination.stream().filter(hold -> hold.id().startsWith(locationId + "-")).toList();
        List<String> names = backups.names();
        // Such a backup can still exist, on a rotated disk or on another machine.
        if (options.retention.isScheduled() && ofDestination.stream().anyMatch(hold -> hold.isFinished()
                && !hold.id().startsWith(locationId + "-") && !names.contains(hold.backup()))) {
            warnings.add("some held backups are not in " + options.destination + ", which was emptied or replaced, or "
                    + "differs between the nodes; if they are gone, release their blobs with nokv hold list and nokv hold drop");
        }
        Map<String, Backup> byHold = own.stream().allMatch(hold -> hold.isFinished() && !mayEndWithCopy(hold))
                ? Map.of()
                : backupsByHold(names);
        // A renamed list can belong to any finished hold, and is usable again under its own name.
        boolean hasRenamedList = names.stream()
                .anyMatch(name -> !Backup.LIST_FILE.matcher(name + Backup.SUFFIX).matches());
        for (BackupHold hold : own) {
            Backup backup = byHold.get(hold.id());
            if (backup != null && backup.isSelfContained() && mayEndWithCopy(hold)) {
                namespace.contents().dropHold(hold.id());
            } else if (!hold.isFinished() && backup != null && backup.version() <= hold.toVersion()) {
                finishOrDrop(hold, backup);
            } else if (!names.contains(hold.backup()) && !(hasRenamedList && hold.isFinished())) {
                namespace.contents().dropHold(hold.id());
            }
        }
    }

    /** Also accepts the holds that the schedule of release 0.8.0 has kept for its backups with blobs. */
    private boolean mayEndWithCopy(BackupHold hold) {
        return endsWithCopy(hold.id()) || (isScheduled(hold) && options.retention.isScheduled() && includesBlobs()
                && !options.keepsHold);
    }

    /** Drops a hold that began after its backup. {@link HoldRenewal} creates one if it races with a drop. */
    private void finishOrDrop(BackupHold hold, Backup backup) {
        try {
            namespace.contents().finishHold(hold.id(), backup.name(), backup.version());
        } catch (NamespaceException e) {
            if (e.reason() != Reason.INVALID_ARGUMENT) {
                throw e;
            }
            namespace.contents().dropHold(hold.id());
        }
    }

    private Map<String, Backup> backupsByHold(List<String> names) {
        Map<String, Backup> byHold = new HashMap<>();
        for (String name : names) {
            try {
                Backup backup = backups.read(name);
                if (backup.origin() != null) {
                    byHold.put(backup.origin().hold(), backup);
                }
            } catch (NokvException e) {
                if (e.code() != FailureCode.CORRUPTION && e.code() != FailureCode.UNSUPPORTED_VERSION) {
                    throw e;
                }
            }
        }
        return byHold;
    }

    private BackupDirectory.Added copyOrDropHold(String holdId, Clock clock, LongConsumer fetched) {
        try {
            return copyAndMakeRoom(holdId, clock, fetched);
        } catch (RuntimeException e) {
            // After an IO_ERROR the server may be gone, and the call would only wait for it.
            boolean isReachable = !(e instanceof NamespaceException failure) || failure.reason() != Reason.IO_ERROR;
            if (!holdId.isEmpty() && !mayBeComplete && isReachable) {
                try {
                    namespace.contents().dropHold(holdId);
                } catch (NamespaceException notDropped) {
                    e.addSuppressed(notDropped);
                }
            }
            throw e;
        }
    }

    /** Repeats the copy to a full location once, after deleting the files that no backup has. It cannot yet tell which backups are this database's. */
    private BackupDirectory.Added copyAndMakeRoom(String holdId, Clock clock, LongConsumer fetched) {
        for (boolean mayRetry = options.retention.keep() > 0;; mayRetry = false) {
            try {
                return copyAndRepair(holdId, clock, fetched);
            } catch (NokvException e) {
                if (e.code() != FailureCode.NO_SPACE || !backups.isShareable()
                        || (mayBeComplete && backupsByHold(backups.names()).containsKey(holdId))) {
                    throw e;
                }
                mayBeComplete = false;
                if (!mayRetry) {
                    throw new NokvException(e.code(), e.getMessage() + "; if " + options.destination
                            + " is full, free space with nokv backup " + options.destination + " --prune --keep N", e);
                }
                Pruning.removeUnused(backups, warnings);
            }
        }
    }

    /** Repeats the copy with a check of every part if one that it reused turns out to be damaged. Otherwise all backups would fail until a verification. */
    private BackupDirectory.Added copyAndRepair(String holdId, Clock clock, LongConsumer fetched) {
        try {
            return copy(holdId, clock, fetched);
        } catch (NokvException e) {
            if (e.code() != FailureCode.CORRUPTION || mayBeComplete || !backups.stopTrustingParts()) {
                throw e;
            }
            warnings.add("the backup has checked all its files, because one was damaged: " + e.getMessage());
            return copy(holdId, clock, fetched);
        }
    }

    /** Call this when the version of the backup has just been chosen. Only a held or self-contained backup joins tiers, because only it can be restored much later. */
    private BackupDirectory.Describer describer(String holdId, Clock clock, LongConsumer fetched) {
        long takenAtMillis = clock.wallMillis();
        Retention retention = options.retention;
        return new BackupDirectory.Describer() {

            private boolean isSelfContained;
            @Override
            public List<IncludedBlobs> includeBlobs(Backup draft) {
                if (options.blobs == null || !includesBlobs()) {
                    return List.of();
                }
                BlobBackup blobs = new BlobBackup(namespace, backups, options.blobs, fetched,
                        options.retention.isScheduled());
                List<IncludedBlobs> included = blobs.run(draft, holdId);
                newBlobs = blobs.copied();
                isSelfContained = !included.isEmpty() && included.stream().allMatch(mount -> mount.lost() == 0);
                return included;
            }

            @Override
            public Backup.Origin describe(Backup draft) {
                Backup.Origin stored = originOf(draft);
                List<String> tiers = (holdId.isEmpty() && !isSelfContained) || retention.tiers().isEmpty()
                        ? List.of()
                        : retention.dueTiers(Pruning.candidates(backups, stored, retention, new ArrayList<>()),
                                takenAtMillis);
                mayBeComplete = true;
                return new Backup.Origin(stored.database(), stored.restoreId(), stored.fromVersion(), holdId,
                        takenAtMillis,
                        retention.isScheduled(), tiers, stored.sourceVersion());
            }
        };
    }

    /** A backup of a later format whose mounts this release cannot decode counts as a database of its own, so that it causes no pruning. */
    private Backup.Origin originOf(Backup draft) {
        try {
            return backups.origin(draft);
        } catch (NokvException | NamespaceException e) {
            if (DataDirectory.supports(draft.directoryLayout())) {
                throw e;
            }
            warnings.add("this release cannot read the format " + draft.layout()
                    + ", so it deletes no old backups; upgrade this command");
            return new Backup.Origin("unknown@" + draft.name(), 0, draft.version(), "", 0, false, List.of(), 0);
        }
    }

    /** Copies the rows of a cluster or a PostgreSQL store, or else the files of a single server, a stopped node or a node of release 0.2.0. */
    private BackupDirectory.Added copy(String holdId, Clock clock, LongConsumer fetched) {
        ClusterCopy rows;
        try {
            rows = namespace.copyCluster();
        } catch (NamespaceException e) {
            if (e.reason() != Reason.UNSUPPORTED) {
                throw e;
            }
            try (DatabaseCopy files = namespace.copyDatabase()) {
                return backups.add(files, clock, fetched, describer(holdId, clock, fetched));
            }
        }
        try (rows) {
            return new RowBackups(backups).add(rows, clock, fetched, describer(holdId, clock, fetched));
        }
    }
}
