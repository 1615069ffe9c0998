package io.nokv.server.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Capability;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.EarlierReleases;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.process.ClassArchive;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The current commands and client work against the server of an earlier release, or name the release that they need. */
@Tag(Tier.SYSTEM)
final class EarlierServersTest {
    private static NamespaceException invalid() {
        return new NamespaceException(Reason.INVALID_ARGUMENT, "invalid");
    }

    @TempDir
    private Path directory;

    @Test
    void theCommandsWorkWithThePreviousRelease() throws Exception {
        try (ReleasedServer server = new ReleasedServer(Release.of("0.8.0"), directory)) {
            runCurrent(prepareSession(server.endpoints(), "0\\.[1-8]\\.0"));
        }
    }

    @Test
    void onlyTheScansNeedALaterServerThanRelease7() throws Exception {
        Release release = Release.of("0.7.0");
        try (ReleasedServer server = new ReleasedServer(release, directory)) {
            Endpoints at = server.endpoints();
            List<String> session = prepareSession(at, "0\\.[1-7]\\.0");
            String error = CapturedRun
                    .of("import", directory.resolve("source").toString(), "--mount", "rejected", "--addr", at.grpc())
                    .expect(1).err();
            assertTrue(error.contains("requires a server of release 0.8.0"), error);
            assertFalse(CapturedRun.of("mount", "list", "--addr", at.grpc()).expect(0).out().contains("rejected"));

            int first = 0;
            for (int i = 0; i < session.size(); i++) {
                if (session.get(i).matches("\\S+ \\| (import|load) .*")) {
                    runCurrent(session.subList(first, i));
                    ReleasedCommandsTest.run(release, directory, List.of(session.get(i)));
                    first = i + 1;
                }
            }
            runCurrent(session.subList(first, session.size()));
            assertFalse(CapturedRun.of("status", "--addr", at.grpc()).expect(0).out().contains("upgrade:"));
            assertCapabilities(at, Capability.SESSION_DIRECTORIES);
            assertSetsApplicationName(at);
        }
    }

    /** Creates the files of the recorded session of commands, and returns its lines for the matching releases. */
    private List<String> prepareSession(Endpoints at, String releases) throws IOException {
        Files.writeString(Files.createDirectories(directory.resolve("source/sub")).resolve("a.txt"), "hello");
        CapturedRun.of("backup", directory.resolve("backups").toString(), "--addr", at.grpc()).expect(0);
        return Release.lines(Release.RECORDS.resolve("command-session.txt")).stream()
                .filter(line -> line.matches(releases + " .*"))
                .map(line -> line.replace("GRPC", at.grpc()).replace("HTTP", at.http())
                        .replace("DIRECTORY", directory.toString())
                        .replace("URL", "jdbc:nokv://" + at.jdbc() + "/data"))
                .toList();
    }

    private void runCurrent(List<String> lines) throws IOException, InterruptedException {
        assertEquals(lines, Release.output(
                ClassArchive.nokv().withMain(ReleasedCommands.class).command(lines).directory(directory.toFile())));
    }

    private static void assertSetsApplicationName(Endpoints server) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:nokv://" + server.jdbc() + "/data")) {
            assertEquals("", connection.getClientInfo("ApplicationName"));
            connection.setClientInfo("ApplicationName", "ada's \\ pool");
            assertEquals("ada's \\ pool", connection.getClientInfo("ApplicationName"));
            connection.setAutoCommit(false);
            connection.setClientInfo("ApplicationName", "job");
            // This call fails once a transaction has begun.
            connection.setReadOnly(true);
            assertEquals("job", connection.getClientInfo("ApplicationName"));
        }
    }

    @Test
    void anImportOfEitherReleaseMirrorsATreeOnTheOtherServer() throws Exception {
        Release release = Release.of("0.8.0");
        Path source = Files.createDirectory(directory.resolve("source"));
        Files.writeString(Files.createDirectory(source.resolve("sub")).resolve("stays"), "a");
        try (ReleasedServer earlier = new ReleasedServer(release, directory);
                LocalServer current = LocalServer.start(directory.resolve("current"))) {
            for (Map.Entry<Release, String> pair : List.of(Map.entry(release, earlier.endpoints().grpc()),
                    Map.entry(release, current.grpcAddress()), Map.entry(Release.of("0.7.0"), current.grpcAddress()))) {
                String[] command = {"import", source.toString(), "--delete", "--addr", pair.getValue()};
                Path first = Files.writeString(source.resolve("first"), "b");
                CapturedRun.of(command).expect(0);
                Path second = Files.move(first, source.resolve("sub/second"));
                String summary = Release.output(pair.getKey().command(List.of(command))).toString();
                assertTrue(summary.contains("1 created") && summary.contains("1 deleted"), summary);
                Files.delete(second);
                summary = CapturedRun.of(command).expect(0).out();
                assertTrue(summary.contains("0 created") && summary.contains("1 deleted"), summary);
            }
        }
    }

    @Test
    void aPullWorksWithoutHistoryMarks() throws Exception {
        Release release = Release.of("0.6.0");
        try (ReleasedServer server = new ReleasedServer(release, directory)) {
            String address = server.endpoints().grpc();
            Path source = Files.createDirectory(directory.resolve("source"));
            Path pulled = directory.resolve("pulled");
            Files.writeString(source.resolve("a.txt"), "hello");
            CapturedRun.of("mount", "set-storage", "default", "--blob-store", directory.resolve("blobs").toString(),
                    "--addr", address).expect(0);
            ChildProcess
                    .run(release
                            .command(List.of("push", source.toString(), "/set", "--label", "v1", "--addr", address)));
            for (int pull = 0; pull < 2; pull++) {
                String notice = CapturedRun.of("pull", "/set@v1", pulled.toString(), "--addr", address).expect(0).err();
                assertTrue(notice.contains("requires a server of release 0.7.0"), notice);
                assertEquals("hello", Files.readString(pulled.resolve("a.txt")));
            }
            Files.writeString(pulled.resolve("b.txt"), "new");
            String error = CapturedRun.of("push", pulled.toString(), "/set", "--label", "v2", "--addr", address)
                    .expect(1).err();
            assertTrue(error.contains("a push requires a server of release 0.7.0"), error);
            CapturedRun.of("status", "--addr", address).expect(0);
            assertCapabilities(server.endpoints(), Capability.RETAINED_BLOB_SIZES);
            try (NamespaceClient client = NamespaceClient.connect(ThreeJobs.optionsFor(address))) {
                assertLacks(Capability.PUSHES, () -> client.drafts().publishPatch("default",
                        new Patch(Namespace.ROOT_INODE, 1, 1, 1, new CommitLabel("v2", "", "")), _ -> {}));
            }
        }
    }

    @Test
    void anInvalidArgumentOfACurrentServerIsNoMissingCapability() {
        try (LocalServer server = LocalServer.start(directory); NamespaceClient client = server.connect()) {
            assertFalse(EarlierReleases.lacks(client, Capability.IMPLIED_DIRECTORIES, invalid()));
        }
    }

    /** Checks with both transports that the server has exactly the capabilities up to {@code last}. */
    private static void assertCapabilities(Endpoints server, Capability last) {
        for (boolean pipelined : List.of(true, false)) {
            try (NamespaceClient client = NamespaceClient
                    .connect(ThreeJobs.optionsFor(server.grpc()).withPipelined(pipelined))) {
                assertEquals(EnumSet.range(Capability.PATH_CALLS, last), client.capabilities());
                assertLacks(Capability.FINALIZED_UPGRADES, client::finalizeUpgrade);
                assertTrue(EarlierReleases.lacks(client, Capability.FINALIZED_UPGRADES, invalid()));
            }
        }
    }

    private static void assertLacks(Capability capability, Runnable call) {
        NamespaceException error = assertThrows(NamespaceException.class, call::run);
        assertEquals(Reason.UNSUPPORTED, error.reason());
        assertEquals(capability.requirement(), error.getMessage());
    }
}
