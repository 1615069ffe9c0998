package io.nokv.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.runtime.InstalledPostgres;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.PostgresDatabases;
import io.nokv.server.database.PostgresStore;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A backup that is restored or queried 60 days later, when everything in it is overdue. */
@Tag(Tier.SYSTEM)
final class OldBackupTest {
    private static final String MOUNT = "default";
    private static final long ROOT = Namespace.ROOT_INODE;
    private static final long HOUR = 3_600_000;
    private static final long DAY = 24 * HOUR;

    private final ManualClock clock = new ManualClock();
    private final ThreadScheduler scheduler = new ThreadScheduler(1);
    @TempDir
    private Path directory;
    /** A version from before the deletion of /report, which no snapshot keeps. */
    private long beforeDeletion;
    private Instant backedUp;

    @BeforeEach
    void backUpSixtyDaysAgo() throws IOException {
        clock.stepWallMillis(System.currentTimeMillis() - 60 * DAY - clock.wallMillis());
        Files.createDirectory(directory.resolve("original"));
        try (Database database = open("original");
                BackupDirectory backups = BackupDirectory.openOrCreate(directory.resolve("backups"), clock)) {
            Namespace namespace = database.namespace();
            namespace.journals().set(MOUNT, 30 * DAY, 0);
            namespace.journals().createConsumer(MOUNT, "indexer", ROOT, 0, false);
            long data = mkdir(namespace, "data");
            namespace.snapshotSubtree(MOUNT, data, "monthly", 30 * DAY);
            BlobId blob = namespace.contents().beginUploads(MOUNT, 0, 1, 0).blobs().getFirst();
            namespace.transact(List.of(new Mutation.Create(MOUNT, ROOT, FileName.of("report"), NewInode.file(0644)),
                    new Mutation.WriteContent(MOUNT, Mutation.resultOf(0),
                            new ContentChange.Replace(Content.ofExtents(5, List.of(new Extent(0, 5, blob, 0)))))),
                    null);
            beforeDeletion = namespace.readVersion();
            namespace.apply(new Mutation.Unlink(MOUNT, ROOT, FileName.of("report")), null);
            clock.passMillis(3 * HOUR);
            namespace.drafts().create(MOUNT, data, 0, ROOT, FileName.of("draft"), _ -> {});
            namespace.apply(new Mutation.RemoveSubtree(MOUNT, ROOT, FileName.of("draft")), null);
            namespace.scheduleSnapshots(MOUNT, data, 0, 1, 0);
            Await.until("the scheduled snapshot", () -> namespace.snapshots(MOUNT).size() == 2);
            mkdir(namespace, "last");
            // A journal is trimmed by pages, so the old changes must not share one with those after the restore.
            awaitJournaled(namespace, "/last");
            backedUp = Instant.ofEpochMilli(clock.wallMillis());
            BackupJob.run(namespace, backups, new BackupJob.Options(path("backups"), 0, 30 * DAY), clock, _ -> {});
        }
    }

    @AfterEach
    void close() {
        scheduler.close();
    }

    private String path(String name) {
        return directory.resolve(name).toString();
    }

    /** Opens a database on the manual clock. It keeps history for a day, which is longer than the commands' default. */
    private Database open(String name) {
        DatabaseOptions defaults = DatabaseOptions.defaults();
        return Database.open(name,
                new Ports(clock, new SystemEntropy(), scheduler, new RealVfs(directory.resolve(name))),
                new DatabaseOptions(defaults.engine(), defaults.transactions().withRetentionMillis(DAY), DAY, MOUNT));
    }

    private static long mkdir(Namespace namespace, String name) {
        return namespace.apply(new Mutation.Create(MOUNT, ROOT, FileName.of(name), NewInode.directory(0755)), null)
                .entry().inode();
    }

    private static void awaitJournaled(Namespace namespace, String path) {
        Await.until("the journal to have " + path,
                () -> namespace.journals().read(MOUNT, JournalQuery.ALL, 100).stream()
                        .anyMatch(change -> Arrays.equals(change.path(), path.getBytes(StandardCharsets.UTF_8))));
    }

    /** Returns the kinds of which the database still has the backup's object. */
    private Set<String> survivors(Namespace namespace) {
        List<SnapshotInfo> old = namespace.snapshots(MOUNT).stream()
                .filter(one -> one.createdAtMillis() <= backedUp.toEpochMilli()).toList();
        return Map.of("snapshot", old.stream().anyMatch(one -> one.label().equals("monthly")),
                "schedule", old.stream().anyMatch(one -> one.label().startsWith("auto-")),
                "journal",
                namespace.journals().read(MOUNT, JournalQuery.ALL, 100).stream()
                        .anyMatch(change -> change.version() <= beforeDeletion),
                "consumer", !namespace.journals().consumers(MOUNT).getFirst().expired(),
                "trash", !namespace.readDir(MOUNT, Namespace.TRASH_INODE, null, 10, 0).items().isEmpty(),
                "hold", !namespace.contents().holds().isEmpty())
                .entrySet().stream().filter(Map.Entry::getValue).map(Map.Entry::getKey).collect(Collectors.toSet());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothingExpiresDuringTheGracePeriod(boolean isCopy) {
        String name = isCopy ? "original" : "restored";
        String out = (isCopy
                ? CapturedRun.of("mark-restored", "--data", path(name))
                : CapturedRun.of("restore", path("backups"), "--data", path(name))).expect(0).out();
        clock.passMillis(60 * DAY + HOUR);
        long late;
        try (Database database = open(name)) {
            Namespace namespace = database.namespace();
            ((KvTxnRunner) database.store()).kv().collectGarbage();
            database.collectBlobs();
            long report = namespace.lookupPath(MOUNT, "/report".getBytes(StandardCharsets.UTF_8), false, beforeDeletion)
                    .inode();
            assertEquals(5, namespace.contents().read(MOUNT, report, 0, 0, 10, beforeDeletion).content().size());
            namespace.snapshotSubtree(MOUNT, mkdir(namespace, "other"), "late", HOUR);
            late = mkdir(namespace, "late");
            namespace.apply(new Mutation.RemoveSubtree(MOUNT, ROOT, FileName.of("late")), null);
        }
        clock.passMillis(6 * DAY);
        try (Database database = open(name)) {
            Namespace namespace = database.namespace();
            Await.until("the new objects to expire on time, and the schedule to run",
                    () -> namespace.batchGetAttr(MOUNT, List.of(late), 0).getFirst() == null
                            && namespace.snapshots(MOUNT).stream().noneMatch(one -> one.label().equals("late"))
                            && namespace.snapshots(MOUNT).stream()
                                    .anyMatch(one -> one.createdAtMillis() == clock.wallMillis()));
            assertEquals(Set.of("snapshot", "schedule", "journal", "consumer", "trash", "hold"), survivors(namespace));
            assertEquals(1, namespace.drafts().list(MOUNT).size());
        }
        assertTrue(out.contains("grace period of 7 days"), out);
        clock.passMillis(DAY);
        try (Database database = open(name)) {
            Await.value("the old objects to expire", () -> survivors(database.namespace()), Set::isEmpty);
            assertEquals(0, database.check(_ -> {}).findings());
        }
    }

    @Test
    void anOpenBackupKeepsItsHistoryAndItsTime() {
        try (BackupDirectory backups = BackupDirectory.open(directory.resolve("backups"));
                Database database = Restore.look(backups, RestorePoint.of(backups, null), DatabaseOptions.defaults())) {
            ((KvTxnRunner) database.store()).kv().advanceSafePoint();
            assertEquals(2, database.namespace().readDir(MOUNT, ROOT, null, 10, beforeDeletion).items().size());
            assertEquals(6, survivors(database.namespace()).size());
            assertEquals(Reason.READ_ONLY,
                    assertThrows(NamespaceException.class, () -> mkdir(database.namespace(), "new")).reason());
        }
    }

    private CapturedRun sql(String script, String... options) {
        return CapturedRun.of(Stream.concat(Stream.of("sql", "--backup", path("backups"), "--format", "csv", "-e",
                "!set showHeader false", "-e", script), Stream.of(options)).toArray(String[]::new));
    }

    private List<String> rows(String script, String... options) {
        return sql(script, options).expect(0).out().replace("\"", "").lines().toList();
    }

    private List<String> fingerprint() throws IOException {
        List<String> files = new ArrayList<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.sorted().toList()) {
                files.add(file + " " + Files.getLastModifiedTime(file) + " " + Files.size(file));
            }
        }
        return files;
    }

    @Test
    void sqlReadsTheBackupAndChangesNothing() throws IOException {
        List<String> before = fingerprint();
        assertEquals(List.of("/report", "/data", "/report", "2", "true"), rows("""
                SELECT path FROM changes WHERE operation = 'DELETE' AND old_size = 5;
                SELECT path FROM files FOR VERSION AS OF 'monthly' WHERE path <> '/';
                SELECT path FROM files FOR VERSION AS OF %d WHERE size = 5;
                SELECT count(*) FROM snapshots;
                SELECT now() = CAST('%s' AS timestamptz);
                """.formatted(beforeDeletion, backedUp)));
        assertEquals(List.of("/data"),
                rows("SELECT path FROM files FOR SYSTEM_TIME AS OF now() - INTERVAL '1' HOUR WHERE path <> '/'"));
        assertEquals(List.of("/report"), rows("SELECT path FROM files WHERE size = 5", "--as-of", "" + beforeDeletion));
        List<String> changes = List.of("DELETE FROM files", "CREATE TABLE t (k int)",
                "CREATE USER ann SUPERUSER PASSWORD 'secret'",
                "DELETE FROM nokv.consumers", "DELETE FROM nokv.journals", "CREATE VIEW v AS SELECT 1 AS one",
                "SELECT * FROM SNAPSHOT_SUBTREE('/')", "INSERT INTO mounts (mount) VALUES ('m')");
        String errors = sql("!set force true\n" + String.join(";\n", changes)).expect(1).err();
        assertEquals(changes.size(), errors.lines().filter(line -> line.contains("25006")).count(), errors);
        assertEquals(before, fingerprint());
    }

    @Test
    void sqlRejectsWrongArgumentsAndADamagedBackup() throws IOException {
        sql("SELECT 1", "--data", path("original")).expect(2);
        sql("SELECT 1", "jdbc:nokv:mem:x").expect(2);
        sql("SELECT 1", "--as-of", "March").expect(2);
        sql("SELECT 1", "--region", "eu-west-1").expect(2);
        CapturedRun.of("sql", "jdbc:nokv:mem:x", "--as-of", "2026-01-31T08:30Z", "-e", "SELECT 1").expect(2);
        assertTrue(sql("SELECT 1", "--backup-name", "missing").expect(1).err().contains("missing"));
        try (Stream<Path> parts = Files.walk(directory.resolve("backups/parts"))) {
            Files.writeString(parts.filter(Files::isRegularFile).findFirst().orElseThrow(), "damaged");
        }
        assertTrue(sql("SELECT 1").expect(1).err().contains("is damaged"));
    }

    @Test
    void sqlReadsTheBackupOfAPostgresStore() throws IOException {
        Path file = Files.writeString(directory.resolve("nokv.json"), "{\"data\": \"" + path("data")
                + "\", \"store\": {\"url\": \"" + InstalledPostgres.shared().database() + "\"}}");
        NokvConfig config = ConfigFile.find(file, directory);
        try (Database database = PostgresDatabases.open(PostgresStore.of(config.store()), directory.resolve("data"),
                DatabaseOptions.of(config), _ -> {})) {
            database.namespace().journals().set(MOUNT, DAY, 0);
            mkdir(database.namespace(), "stored");
            // A backup of rows lacks the change log, so its journal would have a GAP row for a pending change.
            awaitJournaled(database.namespace(), "/stored");
        }
        CapturedRun.of("backup", path("rows.tar"), "--config", file.toString()).expect(0);
        assertTrue(CapturedRun
                .of("sql", "--backup", path("rows.tar"), "--config", file.toString(), "-e", "SELECT path FROM changes")
                .expect(0).out().contains("/stored"));
    }
}
