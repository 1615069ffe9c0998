package io.nokv.server.releases;

import static io.nokv.server.cli.UserShell.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.nokv.base.format.StorageFormat;
import io.nokv.fsmeta.runtime.InstalledPostgres;
import io.nokv.kv.postgres.PostgresAddress;
import io.nokv.server.backup.Backup;
import io.nokv.server.backup.BackupDirectory;
import io.nokv.server.cli.UserShell;
import io.nokv.server.cluster.TestCluster;
import io.nokv.server.config.ConfigLayers;
import io.nokv.server.database.DataDirectoryRecipe;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Directories;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The backup command of the previous release copies the newest format. The current release restores that backup, and the
 * previous one never serves it. The previous release restores backups until the upgrade is finalized.
 */
@Tag(Tier.SYSTEM)
final class ReleasedBackupsTest {
    private static final String BYTES = "x".repeat(10_000);

    private final UserShell shell;

    ReleasedBackupsTest(@TempDir Path directory) {
        shell = UserShell.at(directory);
    }

    @Test
    void aCopiedServer() throws Exception {
        LocalServer.start(shell.file("original")).close();
        shell.ok("backup ./shared --data original");
        String ofOriginal = newest("shared").name();
        shell.copy("original", "data");
        try (LocalServer server = LocalServer.start(shell.file("data"))) {
            succeed("backup shared --keep 1 --addr " + server.grpcAddress() + " | Z");
            assertContains(ofOriginal, shell.ok("backup ./shared --list").out());
            check(server.grpcAddress(), StorageFormat.NEWEST);
        }
    }

    @Test
    void aPostgresStore() throws Exception {
        try (LocalServer server = startOn(InstalledPostgres.shared().database())) {
            check(server.grpcAddress(), StorageFormat.NEWEST);
        }
    }

    @Test
    @Tag(Tier.CLUSTER)
    void aCluster() throws Exception {
        try (TestCluster cluster = new TestCluster(shell.cd("cluster").directory())) {
            check(cluster.follower().grpcAddress(), StorageFormat.NEWEST);
        }
    }

    @Test
    void aServerWhoseUpgradeIsNotFinalized() throws Exception {
        DataDirectoryRecipe.unpack("nokv-7", shell.cd("data").directory());
        try (LocalServer server = LocalServer.start(shell.file("data"))) {
            check(server.grpcAddress(), StorageFormat.OLDEST);
        }
    }

    @Test
    void aPostgresStoreWhoseUpgradeIsNotFinalized() throws Exception {
        PostgresAddress address = InstalledPostgres.shared().database();
        Path config = Files.writeString(shell.file("store.json"), """
                {"store": {"url": "%s"}, "grpc": {"port": 0}, "jdbc": {"port": 0}, "http": {"port": 0},
                 "postgres": {"port": 0}}""".formatted(address));
        try (ChildProcess founder = new ChildProcess(Release.previous()
                .command(List.of("server", "--config", config.toString())).directory(shell.directory().toFile()),
                shell.file("founder.log"))) {
            founder.readyLine();
            founder.terminate();
        }
        try (LocalServer server = startOn(address)) {
            check(server.grpcAddress(), StorageFormat.OLDEST);
        }
    }

    @Test
    void thePreviousReleaseBacksUpBlobs() throws Exception {
        UserShell project = shell.cd("project");
        project.ok("init");
        Files.writeString(project.cd("folder").file("f"), BYTES);
        project.ok("push ./folder /ds --label v1");
        try (LocalServer server = LocalServer.start(project.file("nokv-data"))) {
            succeed("backup backups --blobs --addr " + server.grpcAddress() + " | Z",
                    "backup backups --verify | none");
        }
        Directories.delete(project.directory());
        shell.ok("restore ./backups --data new");
        shell.ok("pull /ds@v1 ./pulled --data new");
        assertEquals(BYTES, Files.readString(shell.file("pulled/f")));
    }

    /** An operator who goes back to the previous release still has the blobs, and prunes the backups of both releases. */
    @Test
    void thePreviousReleaseRestoresAndPrunesABackupWithBlobs() throws Exception {
        UserShell project = shell.cd("project");
        ChildProcess.run(project.prepare(Release.previous().command(List.of("init"))));
        Files.writeString(project.cd("folder").file("f"), BYTES);
        project.ok("push ./folder /ds --label v1");
        project.ok("backup ./../backups --blobs");
        succeed("restore backups --data old | .", "pull /ds@v1 pulled --data old | .",
                "backup backups --blobs --keep 1 --data project/nokv-data | removed: 1");
        assertEquals(BYTES, Files.readString(shell.file("pulled/f")));
    }

    private LocalServer startOn(PostgresAddress store) {
        return LocalServer.start(shell.file("data"), new ConfigLayers().flag("--store", "store.url", store).config()
                .withPorts(null, 0, 0, 0).withPostgresPort(0));
    }

    private void check(String address, int format) throws Exception {
        String at = " --addr " + address;
        shell.ok("mount set-storage default --blob-store " + shell.file("blobs") + at);
        shell.ok("blobs claim" + at);
        Files.writeString(shell.cd("folder").file("f"), BYTES);
        shell.ok("push ./folder /ds --label v1" + at);
        shell.ok("backup ./own" + at);
        Backup own = newest("own");
        shell.ok("mount register later" + at);
        succeed("backup backups" + at + " | held until", "backup backups --keep 1" + at + " | removed: 1",
                "backup backups --list | Z", "backup backups --verify | none");
        assertEquals(own.layout(), newest("backups").layout());

        if (format == StorageFormat.OLDEST) {
            succeed("restore backups --data old | .", "mount list --data old | later",
                    "restore own --data ofCurrent | .", "fsck --data ofCurrent | .");
        } else {
            assertNoRestore();
        }

        shell.ok("backup ./backups --verify");
        shell.ok("restore ./backups --data new");
        assertEquals("nokv " + format + "\n", Files.readString(shell.file("new/nokv.format")));
        assertContains("later", shell.ok("mount list --data new").out());
        assertEquals(shell.ok("mount storage later" + at).out(), shell.ok("mount storage later --data new").out());
        shell.ok("fsck --data new");
        shell.ok("pull /ds@v1 ./pulled --data new");
        assertEquals(BYTES, Files.readString(shell.file("pulled/f")));
        shell.ok("restore ./backups --as-of " + own.version() + " --data before");
        assertFalse(shell.ok("mount list --data before").out().contains("later"));
        shell.ok("backup ./backups --keep 1" + at);
        assertEquals(2, shell.ok("backup ./backups --list").out().lines().count());
        shell.ok("backup ./backups --verify");
    }

    private void assertNoRestore() throws Exception {
        String reason = "data format that this release does not support";
        assertRejected("restore backups --data old", reason);
        assertFalse(Files.exists(shell.file("old/nokv.format")));
        assertRejected("restore backups --path /ds --to /ds --data partial", reason);
    }

    private Backup newest(String location) {
        try (BackupDirectory backups = BackupDirectory.open(shell.file(location))) {
            return backups.find(null);
        }
    }

    /** Runs commands, each followed by a pattern of its output. */
    private void succeed(String... commands) throws Exception {
        ReleasedCommandsTest.run(shell.directory(), List.of(commands));
    }

    private void assertRejected(String command, String reason) throws Exception {
        try (ChildProcess old = new ChildProcess(
                Release.previous().command(ReleasedCommands.words(command)).directory(shell.directory().toFile()),
                Files.createTempFile(shell.directory(), "log", ""))) {
            assertNotEquals(0, old.await(), command);
            assertContains(reason, old.errors());
        }
    }
}
