package io.nokv.server.cluster;

import static io.nokv.server.supervisor.Servers.databaseOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.lsm.DiskReserve;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.supervisor.ServerSupervisor;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A single server whose disk another process fills to the last byte. */
@Tag(Tier.SYSTEM)
class FullServerTest {
    private static final String MOUNT = "default";

    @TempDir
    private Path disk;

    private static boolean run(String... command) throws Exception {
        return new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start().waitFor() == 0;
    }

    static void fill(Path ballast) throws IOException {
        try (OutputStream out = Files.newOutputStream(ballast)) {
            for (byte[] block = new byte[1 << 20]; block.length > 0;) {
                try {
                    out.write(block);
                } catch (IOException e) {
                    block = new byte[block.length / 2];
                }
            }
        }
    }

    private static List<Mutation> links(String name) {
        byte[] target = new byte[4_000];
        Arrays.fill(target, (byte) 'x');
        List<Mutation> links = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            links.add(
                    new Mutation.Create(MOUNT, Namespace.ROOT_INODE, FileName.of(name + i), NewInode.symlink(target)));
        }
        return links;
    }

    private static int count(NamespaceClient client) {
        return client.readDir(MOUNT, Namespace.ROOT_INODE, null, 500, 0).items().size();
    }

    /** The database has no reserve, because no server has opened it before. */
    @Test
    void itStartsOnAFullDiskServesReadsAndAcceptsWritesWhenThereIsSpace() throws Exception {
        Assumptions.assumeTrue(run("mount", "-t", "tmpfs", "-o", "size=32m,mode=0700", "tmpfs", disk.toString()),
                "a small tmpfs cannot be mounted here (needs root)");
        NokvConfig config = LocalServer.config();
        try {
            try (Database database = Database.open(disk.resolve("data"), DatabaseOptions.defaults())) {
                database.namespace().transact(links("before"), null);
            }
            fill(disk.resolve("ballast"));
            try (ServerSupervisor server = DirectoryDeployment.start(disk.resolve("data"), config);
                    NamespaceClient client = NamespaceClient.connect(server.addresses().grpc(), 1)) {
                Database readOnly = databaseOf(server);
                assertEquals(100, count(client));
                NamespaceException rejected = assertThrows(NamespaceException.class,
                        () -> readOnly.namespace().transact(links("rejected"), null));
                assertEquals(Reason.NO_SPACE, rejected.reason());

                assertTrue(readiness(server.httpAddress()).startsWith("503 "));

                Files.delete(disk.resolve("ballast"));
                Await.until("the database to reopen", () -> databaseOf(server) != readOnly);
                client.transact(links("after"), null);
                assertEquals(200, count(client));
            }
        } finally {
            run("umount", disk.toString());
        }
    }

    @Test
    void itUsesItsReserveOnADiskThatAnotherProcessHasFilled() throws Exception {
        Assumptions.assumeTrue(run("mount", "-t", "tmpfs", "-o", "size=64m,mode=0700", "tmpfs", disk.toString()),
                "a small tmpfs cannot be mounted here (needs root)");
        NokvConfig config = LocalServer.config();
        Path ballast = disk.resolve("ballast");
        try {
            try (LocalServer server = LocalServer.start(disk.resolve("data"), config)) {
                server.database().namespace().transact(links("before"), null);
                fill(ballast);
                requireOnlyDeletions(server, "before0");
            }
            fill(disk.resolve("more"));
            try (LocalServer server = LocalServer.start(disk.resolve("data"), config);
                    NamespaceClient client = NamespaceClient.connect(server.grpcAddress(), 1)) {
                requireOnlyDeletions(server, "before1");
                assertEquals(98, count(client));
                Files.delete(ballast);
                Await.until("the server to be ready", () -> readiness(server.httpAddress()).startsWith("200"));
                client.transact(links("after"), null);
                assertEquals(198, count(client));
            }
        } finally {
            run("umount", disk.toString());
        }
    }

    /** The reserve holds no space, as on a file system that compresses, so the log or a flush meets the end of the disk. */
    @Test
    void itGoesOnWhenThereIsSpace() throws Exception {
        Assumptions.assumeTrue(run("mount", "-t", "tmpfs", "-o", "size=64m,mode=0700", "tmpfs", disk.toString()),
                "a small tmpfs cannot be mounted here (needs root)");
        NokvConfig config = LocalServer.config();
        try (ServerSupervisor server = DirectoryDeployment.start(disk.resolve("data"), config);
                NamespaceClient client = NamespaceClient.connect(server.addresses().grpc(), 1)) {
            client.transact(links("before"), null);
            Database first = databaseOf(server);
            Path ballast = disk.resolve("ballast");
            Path reserve = disk.resolve("data").resolve(DataDirectory.ENGINE).resolve(DiskReserve.FILE);
            // The engine may allocate the reserve again before the disk is full.
            do {
                Files.write(reserve, new byte[0]);
                fill(ballast);
            } while (Files.size(reserve) > 0);
            assertThrows(NamespaceException.class, () -> {
                for (int i = 0; i < 100_000; i++) {
                    first.namespace().createSession(MOUNT, "x".repeat(Session.MAX_CLIENT_BYTES), 60_000);
                }
            });
            assertEquals(100, count(client));
            Files.delete(ballast);
            Await.until("the server to be ready", () -> databaseOf(server).reasonNotReady() == null);
            client.transact(links("after"), null);
            assertEquals(200, count(client));
        } finally {
            run("umount", disk.toString());
        }
    }

    private static void requireOnlyDeletions(LocalServer server, String name) {
        Await.until("the server to report its disk",
                () -> readiness(server.httpAddress()).matches("(?s)503 .*the disk is full.*"));
        Namespace namespace = server.database().namespace();
        assertEquals(Reason.NO_SPACE,
                assertThrows(NamespaceException.class, () -> namespace.transact(links("rejected"), null)).reason());
        namespace.apply(new Mutation.Unlink(MOUNT, Namespace.ROOT_INODE, FileName.of(name)), null);
    }

    /** Returns the status and the body of {@code /readyz}. */
    private static String readiness(String httpAddress) {
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpResponse<String> response = http
                    .sendAsync(HttpRequest.newBuilder(URI.create("http://" + httpAddress + "/readyz")).build(),
                            HttpResponse.BodyHandlers.ofString())
                    .join();
            return response.statusCode() + " " + response.body();
        }
    }
}
