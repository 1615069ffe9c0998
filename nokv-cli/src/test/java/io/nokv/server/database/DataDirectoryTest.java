package io.nokv.server.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cluster.ClusterNode;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which directories become databases. */
class DataDirectoryTest {
    @TempDir
    Path directory;

    @Test
    void aWorldWritableDirectoryIsRefused() throws Exception {
        Path open = Files.createDirectory(directory.resolve("open"));
        Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rwxrwxrwx"));
        refused(open, "is world-writable (mode rwxrwxrwx)");
        assertEquals(0, Files.list(open).count());
    }

    @Test
    void aSymlinkIsRefused() throws Exception {
        Path link = Files.createSymbolicLink(directory.resolve("link"),
                Files.createDirectory(directory.resolve("real")));
        refused(link, "is a symbolic link");
    }

    @Test
    void aFileIsRefused() throws Exception {
        refused(Files.writeString(directory.resolve("file"), ""), "is not a directory");
    }

    @Test
    void aDirectoryOfSomethingElseIsRefusedUntouched() throws Exception {
        Path home = Files.createDirectory(directory.resolve("home"));
        Files.writeString(home.resolve("letter.txt"), "dear");
        refused(home, "is not empty and contains no NoKV database (it contains letter.txt)");
        assertEquals(List.of(home.resolve("letter.txt")), Files.list(home).toList());
    }

    @Test
    void aLayoutOfTheFutureIsRefused() throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        Files.writeString(data.resolve("nokv.format"), "nokv 99\n");
        NokvException e = assertThrows(NokvException.class, () -> Database.open(data, DatabaseOptions.defaults()));
        assertEquals(FailureCode.UNSUPPORTED_VERSION, e.code());
        assertTrue(e.getMessage().contains("nokv 99"), e.getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"nokv 99\n", "nokv 99 node\n"})
    @Tag(Tier.CLUSTER)
    void aClusterNodeRejectsAnUnknownFormatAndChangesNothing(String format) throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        Path marker = Files.writeString(data.resolve("nokv.format"), format);
        try (ServerSocket reserved = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            NokvConfig config = LocalServer.config()
                    .withCluster(new ClusterSection(null, null, "127.0.0.1:" + reserved.getLocalPort(), null));
            NokvException e = assertThrows(NokvException.class, () -> ClusterNode.start(data, config).close());
            assertEquals(format, Files.readString(marker));
            assertFalse(Files.exists(data.resolve(DataDirectory.ENGINE)));
            assertEquals(FailureCode.UNSUPPORTED_VERSION, e.code());
        }
    }

    @Test
    void askingAboutADatabaseThatIsNotThereMakesNone() {
        Path absent = directory.resolve("absent");
        for (List<String> command : List.of(List.of("mount", "list"), List.of("quota", "list"), List.of("fsck"),
                List.of("stats"), List.of("snapshot", "list"))) {
            String[] arguments = new String[command.size() + 2];
            command.toArray(arguments);
            arguments[command.size()] = "--data";
            arguments[command.size() + 1] = absent.toString();
            CapturedRun run = CapturedRun.of(arguments).expect(ExitCode.FAILED);
            assertTrue(run.err().contains("no database in " + absent), run.err());
            assertFalse(Files.exists(absent));
        }
    }

    @Test
    void aWrongDirectoryIsToldFromAMissingOne() throws Exception {
        Path file = Files.writeString(directory.resolve("file"), "");
        Path other = Files.createDirectory(directory.resolve("other"));
        assertTrue(fsck(other, ExitCode.FAILED).contains("no database in " + other + ", which is empty; create one"));
        Files.writeString(other.resolve("letter.txt"), "dear");
        assertTrue(fsck(other, ExitCode.FAILED).contains("which contains other files (such as letter.txt)"));
        assertTrue(fsck(file, ExitCode.FAILED).contains("which is not a directory"));
        assertTrue(fsck(directory.resolve("absent"), ExitCode.FAILED).contains("which does not exist; create one"));
    }

    @Test
    void whoMayUseADirectoryIsSaid() throws Exception {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("r-x------"));
        String said = DataDirectory.noPermission(directory);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        assertTrue(said.contains(directory + " (it belongs to " + Files.getOwner(directory) + ", mode r-x------)"),
                said);
    }

    @Test
    void aLockedDatabaseIsReachedByOptionsThatTheCommandHas() {
        Path data = directory.resolve("data");
        try (Database database = Database.open(data, DatabaseOptions.defaults())) {
            String check = fsck(data, ExitCode.UNAVAILABLE);
            assertTrue(check.contains("LOCKED: the database in " + database + " is open in another process")
                    && check.endsWith("with --addr HOST:PORT\n"), check);
            String list = CapturedRun.of("mount", "list", "--data", data.toString()).expect(ExitCode.UNAVAILABLE).err();
            assertTrue(list.endsWith("with --addr HOST:PORT\n"), list);
            String stats = CapturedRun.of("stats", "--data", data.toString()).expect(ExitCode.UNAVAILABLE).err();
            assertTrue(stats.endsWith("with --http HOST:PORT\n"), stats);
        }
    }

    private static String fsck(Path data, int code) {
        return CapturedRun.of("fsck", "--data", data.toString()).expect(code).err();
    }

    @Test
    void twoUsersOfOneProcessShareOneDatabase() {
        Path data = directory.resolve("data");
        try (SharedDatabases.Lease first = SharedDatabases.ofDirectory(data, DatabaseOptions.defaults())) {
            try (SharedDatabases.Lease second = SharedDatabases.ofDirectory(data, DatabaseOptions.defaults())) {
                assertTrue(first.database() == second.database());
            }
            first.database().namespace().registerMount("still-open");
            NokvException e = assertThrows(NokvException.class, () -> Database.open(data, DatabaseOptions.defaults()));
            assertEquals(FailureCode.LOCKED, e.code());
        }
        try (SharedDatabases.Lease again = SharedDatabases.ofDirectory(data, DatabaseOptions.defaults())) {
            assertEquals("still-open", again.database().namespace().mount("still-open").name());
        }
    }

    private static void refused(Path path, String why) {
        NokvException e = assertThrows(NokvException.class, () -> Database.open(path, DatabaseOptions.defaults()));
        assertEquals(FailureCode.INVALID_ARGUMENT, e.code());
        assertTrue(e.getMessage().contains(path.toString()) && e.getMessage().contains(why), e.getMessage());
    }
}
