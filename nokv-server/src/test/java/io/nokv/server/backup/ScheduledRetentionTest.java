package io.nokv.server.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.base.vfs.ForwardingVfs;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsFile;
import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.content.StagedContent;
import io.nokv.content.store.BlobStore;
import io.nokv.fsmeta.api.BackupHold;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.DatabaseCopy;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.blob.HoldRecord;
import io.nokv.fsmeta.runtime.RestoreMarker;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.server.config.ConfigException;
import io.nokv.server.config.ConfigLayers;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Months of a backup schedule, on a manual clock: its tiers, holds and verifications. */
final class ScheduledRetentionTest {
    private static final long HOUR = 3_600_000;
    private static final long DAY = 24 * HOUR;

    private final ManualClock clock = new ManualClock();
    private final ThreadScheduler scheduler = new ThreadScheduler(1);
    @TempDir
    private Path directory;
    private Database database;

    @BeforeEach
    void open() throws IOException {
        // A compaction of the idle database would replace the table that some tests damage.
        DatabaseOptions defaults = DatabaseOptions.defaults();
        EngineOptions engine = defaults.engine();
        database = Database.open("data",
                new Ports(clock, new SystemEntropy(), scheduler,
                        new RealVfs(Files.createDirectories(directory.resolve("data")))),
                new DatabaseOptions(engine.withCompactions(engine.compactions().withQuietNanos(0)),
                        defaults.transactions(), defaults.trashMillis(), "default"));
    }

    @AfterEach
    void close() {
        database.close();
        scheduler.close();
    }

    private Path destination() {
        return directory.resolve("backups");
    }

    /** Returns a schedule that keeps one backup, with further pairs of a field and its value. */
    private BackupSchedule schedule(String... settings) {
        ConfigLayers layers = new ConfigLayers().environment(
                Map.of("NOKV_BACKUP_DESTINATION", destination().toString(), "NOKV_BACKUP_KEEP", "1"));
        for (int i = 0; i < settings.length; i += 2) {
            layers = layers.flag("--test", "backup." + settings[i], settings[i + 1]);
        }
        return new BackupSchedule(layers.config().backup(), database, () -> true);
    }

    private void pollAfter(BackupSchedule schedule, long millis) {
        clock.passMillis(millis);
        schedule.poll();
    }

    private BackupJob.Result backUpManually(int keep, long holdMillis) {
        try (BackupDirectory backups = BackupDirectory.openOrCreate(destination(), clock)) {
            return BackupJob.run(database.namespace(), backups,
                    new BackupJob.Options(destination().toString(), keep, holdMillis), clock, _ -> {});
        }
    }

    /** Returns the month, day and hour of each backup. */
    private List<String> stored() {
        try (BackupDirectory backups = BackupDirectory.open(destination())) {
            return backups.names().stream().map(name -> name.substring(4, 11)).toList();
        }
    }

    private List<String> held() {
        return database.namespace().contents().holds().stream().filter(BackupHold::isFinished)
                .map(hold -> hold.backup().substring(4, 11)).toList();
    }

    private static double metric(BackupSchedule schedule, String name) {
        return schedule.metrics().lines().filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length()))).findFirst().orElseThrow();
    }

    @Test
    void theTiersKeepTheFirstBackupOfEachPeriodWithItsHold() {
        BackupSchedule schedule = schedule("hourly", "2", "daily", "2", "monthly", "3");
        for (long millis : List.of(0L, 20 * DAY, 20 * DAY, 18 * DAY, DAY, 31 * DAY, DAY, DAY, HOUR, HOUR, HOUR)) {
            pollAfter(schedule, millis);
        }
        List<String> kept = List.of("0210T00", "0301T00", "0401T00", "0402T00", "0403T00", "0403T02", "0403T03");
        assertEquals(kept, stored());
        assertEquals(kept, held());

        pollAfter(schedule("daily", "1"), DAY);
        assertEquals(kept, stored().subList(0, kept.size()), "an omitted tier deletes nothing");
        backUpManually(1, DAY);
        assertEquals(kept.size() + 2, stored().size(), "nor does --keep");
        assertThrows(ConfigException.class, () -> schedule("monthly", "3", "holdMillis", "30d"));
    }

    @Test
    void aScheduleKeepsManualBackupsAndThoseOfEarlierReleases() throws IOException {
        Backup backup = backUpManually(0, 0).added().backup();
        Backup.Origin origin = backup.origin();
        Files.write(destination().resolve(backup.name() + Backup.SUFFIX),
                new Backup(backup.name(), backup.version(), backup.layout(), backup.parts(),
                        new Backup.Origin(origin.database(), 0, origin.fromVersion(), "", 0, false, List.of(), 0))
                        .encode());
        clock.passMillis(HOUR);
        backUpManually(0, DAY);
        BackupSchedule schedule = schedule();
        pollAfter(schedule, HOUR);
        pollAfter(schedule, HOUR);
        assertEquals(List.of("0101T00", "0101T01", "0101T03"), stored());
        assertTrue(schedule.status().lastAttempt().warnings().toString().contains("before 0.5.0"));
        backUpManually(1, DAY);
        assertEquals(1, stored().size());
    }

    private BlobId addBlob(String name) throws IOException {
        Path store = Files.createDirectories(directory.resolve("blobs"));
        database.namespace().contents().setStorage("default", MountStorage.NONE.withBlobStore(store.toString()));
        database.namespace().contents().setOption("default", MountOption.SERVE_BLOBS, true);
        try (MountContents contents = MountContents.open(database.namespace(), "default", ContentOptions.DEFAULT);
                StagedContent staged = contents.stage(0)) {
            staged.write(new byte[100]);
            create(name);
            long inode = database.namespace().stat("default", EntryPath.of("/" + name), 0).entry().inode();
            database.namespace().transact(List.copyOf(MountContents.replace("default", inode, staged.finish())), null);
            staged.committed();
            return staged.finish().extents().getFirst().blob();
        }
    }

    @Test
    void selfContainedBackupsCountAsHeldWithoutAHold() throws IOException {
        addBlob("f");
        schedule("blobs", "false").poll();
        pollAfter(schedule("blobs", "true", "holdMillis", "3d", "keep", "2"), HOUR);
        assertEquals(List.of("0101T00", "0101T01"), held(), "an explicit lifetime stays");

        BackupSchedule schedule = schedule("daily", "2", "keep", "2");
        pollAfter(schedule, HOUR);
        assertEquals(List.of(), database.namespace().contents().holds());
        assertEquals(List.of("0101T01", "0101T02"), stored());
        assertEquals(0, metric(schedule, "nokv_backup_unheld"));

        BackupSchedule restarted = schedule("blobs", "true", "daily", "2");
        pollAfter(restarted, 60_000);
        assertNull(restarted.status().lastAttempt());
        assertEquals(60, metric(restarted, "nokv_backup_age_seconds"));
        pollAfter(restarted, DAY);
        pollAfter(restarted, HOUR);
        assertEquals(List.of("0101T02", "0102T02", "0102T03"), stored());
    }

    @Test
    void aFullDestinationLosesItsUnusedFilesBeforeTheBackupFails() throws IOException {
        backUpManually(0, DAY);
        Path unused = Files.write(destination().resolve("parts/of-a-deleted-backup"), new byte[1]);
        create("f");
        Vfs full = new ForwardingVfs(new RealVfs(destination())) {

            @Override
            public VfsFile open(String path, Mode mode) {
                if (mode != Mode.READ && Files.exists(unused)) {
                    throw new NokvException(FailureCode.NO_SPACE, path + ": no space left");
                }
                return super.open(path, mode);
            }
        };
        try (BackupDirectory backups = BackupDirectory.openOrCreate(full, "full")) {
            BackupJob.run(database.namespace(), backups, new BackupJob.Options("full", 2, DAY), clock, _ -> {});
        }
        assertEquals(2, stored().size());
    }

    @Test
    void aScheduleVerifiesNewBlobsAtOnceAndEachOlderOneInTurn() throws IOException {
        List<BlobId> old = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            old.add(addBlob("f" + i));
        }
        schedule("blobs", "true").poll();
        assertEquals(0, verifyInTurn().size());
        for (BlobId blob : old) {
            Files.write(destination().resolve("blobs/" + BlobStore.name(blob)), new byte[10]);
        }
        BlobId added = addBlob("new");
        pollAfter(schedule("blobs", "true"), HOUR);
        Files.write(destination().resolve("blobs/" + BlobStore.name(added)), new byte[10]);

        Set<BlobId> found = verifyInTurn();
        assertTrue(found.contains(added) && found.size() < old.size(), found.toString());
        for (int round = 1; round < VerificationRotation.ROUNDS; round++) {
            found = verifyInTurn();
        }
        assertEquals(old.size() + 1, found.size());
    }

    @Test
    void eachRoundOfVerificationsReadsAShareOfTheOlderBlobs() throws IOException {
        schedule("blobs", "true").poll();
        List<BlobId> blobs = new ArrayList<>();
        for (int i = 0; i < 4 * VerificationRotation.ROUNDS; i++) {
            // The last bits of an id are the same for all blobs of a mount.
            blobs.add(new BlobId(i, ((long) i << 39) | 2));
            Path file = destination().resolve("blobs/" + BlobStore.name(blobs.getLast()));
            Files.createDirectories(file.getParent());
            Files.createFile(file);
        }
        try (BackupDirectory backups = BackupDirectory.open(destination())) {
            for (int round = 0; round <= VerificationRotation.ROUNDS; round++) {
                VerificationRotation rotation = new VerificationRotation(backups);
                assertEquals(round == 0 ? blobs.size() : 4,
                        blobs.stream().filter(blob -> !rotation.skips(blob)).count(), "round " + round);
                blobs.forEach(rotation::addIntact);
                rotation.finish();
            }
        }
    }

    /** Runs the verification of a schedule, and returns the blobs that are marked as damaged. */
    private Set<BlobId> verifyInTurn() throws IOException {
        try (BackupDirectory backups = BackupDirectory.open(destination())) {
            ScheduledVerification.run(backups, database, NokvConfig.defaults().backup(), _ -> {});
        }
        try (Stream<Path> files = Files.walk(destination().resolve("blobs"))) {
            return files.map(file -> file.getFileName().toString()).filter(name -> name.endsWith(".damaged"))
                    .map(name -> BlobId.parse(name.replace(".damaged", ""))).collect(Collectors.toSet());
        }
    }

    /** Fills the database with as many holds as it accepts. */
    private void exhaustHolds(long ttlMillis) {
        try (Txn txn = database.store().begin()) {
            for (int i = 0; i < 10_000; i++) {
                txn.put(ContentKeys.hold("h" + i), new HoldRecord(new BackupHold("h" + i, "elsewhere", "", 1, 1,
                        clock.wallMillis(), clock.wallMillis() + ttlMillis), 1).encode());
            }
            Topic.HOLDS.announce(txn, Keys.SYSTEM_MOUNT);
            txn.commit();
        }
    }

    @Test
    void backupsWithoutAHoldLeaveTheHeldOneAndItsHoldLasts() {
        BackupSchedule schedule = schedule("holdMillis", "3d");
        schedule.poll();
        assertEquals(0, metric(schedule, "nokv_backup_unheld"));
        exhaustHolds(5 * DAY);
        for (int day = 0; day < 4; day++) {
            pollAfter(schedule, DAY);
        }
        assertEquals(List.of("0101T00", "0105T00"), stored());
        assertEquals(List.of("0101T00"), held());
        assertEquals(1, metric(schedule, "nokv_backup_unheld"));

        pollAfter(schedule, DAY);
        assertEquals(List.of("0106T00"), stored());
        assertEquals(0, metric(schedule, "nokv_backup_unheld"));
    }

    @Test
    void theHoldsOutlastADestinationThatFailsForMonths() throws IOException {
        BackupSchedule schedule = schedule("daily", "2");
        schedule.poll();
        pollAfter(schedule, DAY);
        Files.move(destination(), directory.resolve("away"));
        Files.writeString(destination(), "not a directory");
        for (int i = 0; i < 6; i++) {
            pollAfter(schedule, 10 * DAY);
        }
        assertEquals(6, schedule.status().failures());
        assertEquals(List.of("0101T00", "0102T00"), held());
        assertEquals(59 * DAY / 1e3, metric(schedule, "nokv_backup_verification_overdue_seconds"), DAY / 1e3);
    }

    @Test
    void theHoldsOfALostDatabaseEndAfterAWarning() throws IOException {
        BackupSchedule lost = schedule("daily", "2");
        lost.poll();
        pollAfter(lost, DAY);
        RestoreMarker.write(database.store());
        database.close();
        clock.passMillis(HOUR);
        open();
        BackupSchedule schedule = schedule("daily", "2");
        pollAfter(schedule, DAY);
        assertEquals(List.of("0101T00", "0102T00", "0103T01"), held());
        String warnings = schedule.status().lastAttempt().warnings().toString();
        for (int i = 0; i < 4; i++) {
            pollAfter(schedule, 10 * DAY);
        }
        assertEquals(List.of("0202T01", "0212T01"), held());
        assertTrue(warnings.contains("2 backups from before the restore") && warnings.contains("2026-02-01"), warnings);
    }

    private void create(String name) {
        database.namespace().apply(
                new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of(name), NewInode.file(0644)), null);
    }

    @Test
    void aTimeIsRejectedWhileTheVersionsAreAheadOfTheClock() {
        clock.passMillis(HOUR / 4);
        Instant healthy = Instant.ofEpochMilli(clock.wallMillis());
        clock.passMillis(1_000);
        backUpManually(0, 0);
        clock.stepWallMillis(365 * DAY);
        create("with the wrong clock");
        backUpManually(0, 0);
        clock.stepWallMillis(-365 * DAY);
        clock.passMillis(HOUR / 4);
        create("f");
        long version = database.namespace().readVersion();
        Instant noted = Instant.ofEpochMilli(clock.wallMillis());
        clock.passMillis(1_000);
        try (BackupDirectory backups = BackupDirectory.open(destination())) {
            assertThrows(NokvException.class, () -> RestorePoint.asOf(backups, null, noted, clock.wallMillis()));
            create("later");
            String last = backUpManually(0, 0).added().backup().name();
            for (long now : List.of(clock.wallMillis(), clock.wallMillis() + 400 * DAY)) {
                for (String name : new String[]{null, last}) {
                    String error = assertThrows(NokvException.class, () -> RestorePoint.asOf(backups, name, noted, now))
                            .getMessage();
                    assertTrue(error.contains("ahead of the clock"), error);
                }
                assertEquals(backups.names().getFirst(),
                        RestorePoint.asOf(backups, null, healthy, now).backup().name());
            }
            try (Database restored = Restore.whole(backups, RestorePoint.atVersion(backups, null, version),
                    directory.resolve("restored"), DatabaseOptions.defaults())) {
                assertEquals(2,
                        restored.namespace().readDir("default", Namespace.ROOT_INODE, null, 9, 0).items().size());
            }
        }
    }

    @Test
    void theDailyVerificationFindsDamageAndTheNextBackupRepairsIt() throws IOException {
        Path blobs = Files.createDirectory(directory.resolve("blobs"));
        database.namespace().contents().setStorage("default",
                MountStorage.NONE.withBlobStore(blobs.toUri().toString()));
        BlobId blob;
        try (MountContents contents = MountContents.open(database.namespace(), "default", ContentOptions.DEFAULT);
                StagedContent staged = contents.stage(0)) {
            staged.write(new byte[100_000]);
            Content content = staged.finish();
            blob = content.extents().getFirst().blob();
            create("f");
            long inode = database.namespace().lookupPath("default", new byte[]{'/', 'f'}, false, 0).inode();
            database.namespace().transact(List.copyOf(MountContents.replace("default", inode, content)), null);
            staged.committed();
        }
        BackupSchedule schedule = schedule("daily", "5", "intervalMillis", "20h");
        schedule.poll();
        database.namespace().apply(new Mutation.Unlink("default", Namespace.ROOT_INODE, FileName.of("f")), null);
        pollAfter(schedule, 20 * HOUR);
        Path table = firstTable();
        byte[] intact = Files.readAllBytes(table);
        Files.write(table, new byte[intact.length]);
        Files.delete(blobs.resolve(BlobStore.name(blob)));
        pollAfter(schedule, 3 * HOUR);
        assertEquals(0, metric(schedule, "nokv_backup_damaged_files"), "no verification is due");
        pollAfter(schedule, HOUR);
        assertEquals(1, metric(schedule, "nokv_backup_damaged_files"));
        assertEquals(1, metric(schedule, "nokv_backup_missing_blobs"));

        BackupSchedule restarted = schedule("daily", "5", "intervalMillis", "20h");
        pollAfter(restarted, HOUR);
        assertEquals(1, metric(restarted, "nokv_backup_missing_blobs"));
        pollAfter(restarted, 15 * HOUR);
        assertArrayEquals(intact, Files.readAllBytes(table));
        assertEquals(List.of(), restarted.status().lastAttempt().warnings());
        assertEquals(0, metric(restarted, "nokv_backup_damaged_files"));
    }

    @Test
    void aBackupThatCannotReadAReusedFileRepairsItAtOnce() throws IOException {
        BackupSchedule schedule = schedule();
        schedule.poll();
        Path table = firstTable();
        byte[] intact = Files.readAllBytes(table);
        Files.write(table, new byte[intact.length]);
        pollAfter(schedule, HOUR);
        assertEquals(List.of("0101T01"), stored());
        assertArrayEquals(intact, Files.readAllBytes(table));
    }

    private Path firstTable() throws IOException {
        try (Stream<Path> parts = Files.list(destination().resolve("parts"))) {
            return parts.filter(part -> part.toString().endsWith(".sst")).sorted().findFirst().orElseThrow();
        }
    }

    @Test
    void keptBackupsWhoseHoldsHaveEndedAreNamed() {
        BackupSchedule schedule = schedule("keep", "10", "intervalMillis", "1h", "holdMillis", "150min");
        pollAfter(schedule, 0);
        String first = schedule.status().lastAttempt().backup();
        pollAfter(schedule, HOUR);
        pollAfter(schedule, HOUR);
        assertEquals(List.of(), schedule.status().lastAttempt().warnings());
        pollAfter(schedule, HOUR);
        assertEquals(List.of("the holds of 1 kept backups have ended, so their files may have lost their bytes: from "
                + first + " to " + first), schedule.status().lastAttempt().warnings());
    }

    @Test
    void aBackupOfALaterFormatIsTakenButNotRestored() {
        Namespace later = (Namespace) Proxy.newProxyInstance(getClass().getClassLoader(),
                new Class<?>[]{Namespace.class}, (_, call, _) -> {
                    if (call.getName().equals("copyCluster")) {
                        return database.namespace().copyCluster();
                    }
                    DatabaseCopy copy = database.namespace().copyDatabase();
                    return Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{DatabaseCopy.class},
                            (_, method, arguments) -> method.getName().equals("layout")
                                    ? "nokv 99"
                                    : method.invoke(copy, arguments));
                });
        try (BackupDirectory backups = BackupDirectory.openOrCreate(destination(), clock)) {
            Backup backup = BackupJob.run(later, backups, new BackupJob.Options("d", 0, 0), clock, _ -> {}).added()
                    .backup();
            assertEquals("nokv 99", backup.layout());
            assertEquals(FailureCode.UNSUPPORTED_VERSION, assertThrows(NokvException.class, () -> Restore.whole(backups,
                    new RestorePoint(backup, null, List.of()), directory.resolve("restored"),
                    DatabaseOptions.defaults())).code());
        }
    }

    @Test
    void frequentManualBackupsDoNotSuppressTheTiers() {
        BackupSchedule schedule = schedule("daily", "3", "intervalMillis", "1d");
        for (int i = 0; i < 4; i++) {
            backUpManually(1, DAY);
            pollAfter(schedule, HOUR);
            clock.passMillis(11 * HOUR);
        }
        assertEquals(List.of("0101T01", "0102T01", "0102T12"), stored());
    }

    @Test
    void aRenamedBackupKeepsItsHoldUntilItIsDeleted() throws IOException {
        String name = backUpManually(0, DAY).added().backup().name();
        Path renamed = Files.move(destination().resolve(name + Backup.SUFFIX),
                destination().resolve("2025-final.json"));
        clock.passMillis(HOUR);
        backUpManually(1, DAY);
        assertEquals(List.of("0101T00", "0101T01"), held());

        Files.delete(renamed);
        clock.passMillis(HOUR);
        backUpManually(1, DAY);
        assertEquals(List.of("0101T02"), held());
    }

    @Test
    void theHoldsOfAReplacedDestinationStayAndAreReported() throws IOException {
        BackupSchedule schedule = schedule();
        schedule.poll();
        Files.move(destination(), directory.resolve("rotated"));
        pollAfter(schedule, HOUR);
        assertEquals(List.of("0101T00", "0101T01"), held());
        assertTrue(schedule.status().lastAttempt().warnings().toString().contains("nokv hold drop"));

        database.namespace().contents().dropHold(database.namespace().contents().holds().getFirst().id());
        pollAfter(schedule, HOUR);
        assertEquals(List.of(), schedule.status().lastAttempt().warnings());
    }

    @Test
    void aDestinationThatSystemdDeletesIsRejected() {
        List<String> mounts = List.of("1 0 8:1 / / rw - ext4 /dev/sda1 rw",
                "2 1 8:1 /var/tmp/systemd-private-1f-nokv.service-x/tmp /var/tmp rw - ext4 /dev/sda1 rw",
                "3 2 8:2 / /var/tmp/disk rw - ext4 /dev/sda2 rw");
        assertThrows(NokvException.class, () -> PrivateTmp.requireOutside(Path.of("/var/tmp/backups"), mounts));
        List.of("/var/tmp2", "/var/tmp/disk/backups", "/tmp")
                .forEach(path -> PrivateTmp.requireOutside(Path.of(path), mounts));
    }
}
