package io.nokv.server.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cluster.SteppedClock;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.ConfigLayers;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program that opens a data directory without the server's configuration keeps history and trash for as long as the server does. */
@Tag(Tier.SYSTEM)
class RetentionFileTest {
    private static final String MOUNT = "default";
    private static final String LONG_PERIODS = "{\"retentionMillis\": \"7 d\", \"trashMillis\": \"30 d\"}";

    @TempDir
    private Path directory;

    private Path data() {
        return directory.resolve("data");
    }

    private void runServer(String json) throws IOException {
        Path file = Files.writeString(directory.resolve("nokv.json"), json);
        LocalServer.start(data(), ConfigFile.find(file, directory).withPorts(null, 0, 0, 0).withPostgresPort(0))
                .close();
    }

    private DatabaseOptions applied(DatabaseOptions options) {
        return RetentionFile.extendDefaults(new RealVfs(data()), "data", options);
    }

    /** Moves a new directory to the trash {@code days} ago, and returns its inode number. */
    private long removeTree(int days) {
        SteppedClock clock = new SteppedClock();
        clock.step(-Duration.ofDays(days).toMillis());
        try (ThreadScheduler scheduler = new ThreadScheduler(1);
                Database database = Database.open("data",
                        new Ports(clock, new SystemEntropy(), scheduler, new RealVfs(data())),
                        DatabaseOptions.defaults().keepingTrash())) {
            FileName name = FileName.of("tree");
            long inode = database.namespace()
                    .apply(new Mutation.Create(MOUNT, Namespace.ROOT_INODE, name, NewInode.directory(0755)), null)
                    .entry().inode();
            database.namespace().apply(new Mutation.RemoveSubtree(MOUNT, Namespace.ROOT_INODE, name), null);
            return inode;
        }
    }

    private static boolean exists(Namespace namespace, long inode) {
        try {
            return namespace.getAttr(MOUNT, inode, 0) != null;
        } catch (NamespaceException e) {
            assertEquals(Reason.NOT_FOUND, e.reason());
            return false;
        }
    }

    private static int trashEntries(Namespace namespace) {
        return namespace.readDir(MOUNT, Namespace.TRASH_INODE, null, 10, 0).items().size();
    }

    @Test
    void aFileUrlKeepsTheTrashForTheServersPeriod() throws Exception {
        runServer(LONG_PERIODS);
        long expired = removeTree(40);
        removeTree(2);
        try (Connection _ = DriverManager.getConnection("jdbc:nokv:file:" + data());
                SharedDatabases.Lease shared = SharedDatabases.ofDirectory(data(), DatabaseOptions.defaults())) {
            Namespace namespace = shared.database().namespace();
            // Inodes are deleted only after every expired entry has left the trash.
            Await.until("the expired tree to be deleted", () -> !exists(namespace, expired));
            assertEquals(1, trashEntries(namespace));
        }
    }

    @Test
    void aRestoreKeepsTheTrashOfAnOldBackup() throws Exception {
        runServer(LONG_PERIODS);
        removeTree(2);
        String backups = directory.resolve("backups").toString();
        Path restored = directory.resolve("restored");
        CapturedRun.of("backup", backups, "--data", data().toString()).expect(0);
        CapturedRun.of("restore", backups, "--data", restored.toString()).expect(0);
        try (Database database = Database.open(restored, DatabaseOptions.defaults().keepingTrash())) {
            assertEquals(1, trashEntries(database.namespace()));
        }
    }

    @Test
    void onlyDefaultValuesAreExtended() throws IOException {
        DatabaseOptions defaults = DatabaseOptions.defaults();
        runServer(LONG_PERIODS);
        assertEquals(Duration.ofDays(7).toMillis(), applied(defaults).transactions().retentionMillis());
        assertEquals(Duration.ofDays(30).toMillis(), applied(defaults).trashMillis());
        assertEquals(0, applied(defaults.withTrashMillis(0)).trashMillis());
        assertEquals(60_000, applied(defaults.withRetentionMillis(60_000)).transactions().retentionMillis());

        runServer("{\"retentionMillis\": \"2 h\", \"trashMillis\": 0}");
        assertEquals(Duration.ofHours(2).toMillis(), applied(defaults).transactions().retentionMillis());
        assertEquals(defaults.trashMillis(), applied(defaults).trashMillis());

        runServer("{}");
        assertFalse(Files.exists(data().resolve("nokv.retention")));
    }

    @Test
    void aDamagedFileIsRejectedUntilTheServerRewritesIt() throws IOException {
        runServer(LONG_PERIODS);
        Files.writeString(data().resolve("nokv.retention"), "retentionMillis=6048");
        NokvException rejected = assertThrows(NokvException.class,
                () -> Database.open(data(), DatabaseOptions.defaults()));
        assertEquals(FailureCode.CORRUPTION, rejected.code());
        assertTrue(rejected.getMessage().contains("nokv.retention"), rejected.getMessage());

        runServer(LONG_PERIODS);
        assertEquals(Duration.ofDays(30).toMillis(), applied(DatabaseOptions.defaults()).trashMillis());
    }

    @Test
    void theConfigurationOfADirectoryWithoutAServerApplies() throws IOException {
        Files.createDirectory(data());
        Files.writeString(directory.resolve("nokv.json"), LONG_PERIODS.replace("{", "{\"data\": \"data\", "));
        long expired = removeTree(40);
        removeTree(2);
        try (Database database = Database.open(data(), DatabaseOptions.defaults())) {
            Await.until("the expired tree to be deleted", () -> !exists(database.namespace(), expired));
            assertEquals(1, trashEntries(database.namespace()));
        }
        assertEquals(DatabaseOptions.defaults().trashMillis(),
                RetentionFile.addTo(new ConfigLayers(), directory.resolve("other")).config().trashMillis());
    }

    @Test
    void aConfigurationInAPipeNeverTurnsIntoTheDefaults() throws Exception {
        Path full = pipe("full", LONG_PERIODS);
        for (int read = 0; read < 2; read++) {
            assertEquals(Duration.ofDays(30).toMillis(), ConfigFile.find(full, directory).trashMillis());
        }
        assertTrue(CapturedRun.of("status", "--config", pipe("drained", "").toString(), "--data", data().toString())
                .expect(2).err().contains("the pipe is empty"));
    }

    private Path pipe(String name, String content) throws Exception {
        Path pipe = directory.resolve(name);
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        Thread.ofPlatform().daemon().start(new FutureTask<>(() -> Files.writeString(pipe, content)));
        return pipe;
    }

    private long trashDays(Path data) {
        return Duration.ofMillis(RetentionFile.extendDefaults(data, DatabaseOptions.defaults()).trashMillis()).toDays();
    }

    @Test
    void aMistakeInTheConfigurationDoesNotShortenThePeriods() throws IOException {
        Path data = Files.createDirectory(directory.resolve("nokv-data"));
        Files.createFile(directory.resolve("nokv.project"));
        Files.writeString(directory.resolve("nokv.json"), LONG_PERIODS.replace("{", "{\"bakup\": {}, "));
        assertEquals(30, trashDays(data));

        Files.writeString(directory.resolve("nokv.json"), LONG_PERIODS.replace("}", ""));
        assertTrue(assertThrows(NokvException.class, () -> trashDays(data)).getMessage().contains("nokv.json"));
        assertEquals(1, trashDays(Files.createDirectory(directory.resolve("other"))));

        Files.writeString(directory.resolve("nokv.json"), "{oops, \"data\": \"other\"}");
        assertThrows(NokvException.class, () -> trashDays(directory.resolve("other")));
    }

    @Test
    void theConfigurationAppliesThroughASymlink() throws IOException {
        Path data = Files.createDirectories(directory.resolve("project/nokv-data"));
        Files.writeString(data.resolveSibling("nokv.json"), LONG_PERIODS);
        assertEquals(30, trashDays(Files.createSymbolicLink(directory.resolve("link"), data)));
    }

    @Test
    void aSyntaxErrorOutsideAProjectMattersOnlyIfItHidesAPeriod() throws IOException {
        Path data = Files.createDirectory(directory.resolve("nokv-data"));
        Files.writeString(directory.resolve("nokv.json"), "{oops}");
        assertEquals(1, trashDays(data));
        Files.writeString(directory.resolve("nokv.json"), LONG_PERIODS.replace("{", "{oops, "));
        assertThrows(NokvException.class, () -> trashDays(data));
    }
}
