package io.nokv.gateway.fuse;

import static io.nokv.gateway.fuse.MountedNamespace.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.gateway.GatewayMetrics;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Directory leases through the real kernel. The watch of these mounts is silent, so only a recall can tell them of a change. */
@Tag(Tier.SYSTEM)
class MountLeasesTest {
    @TempDir
    Path scratch;
    private final AtomicInteger reads = new AtomicInteger();

    @BeforeEach
    void requireFuse() {
        TestMount.assumeMountable();
    }

    private Path mounted(String path) {
        return scratch.resolve("mounted").resolve(path);
    }

    private TestMount mount(NamespaceClient client, ObservedClient.Observer observer) throws IOException {
        Namespace observed = ObservedClient.of(client, (method, arguments) -> {
            if (method.equals("watchSubtree")) {
                arguments[1] = inode(client, "/.probe");
            } else if (List.of("lookup", "leaseDirectory", "readDir", "getAttr").contains(method)) {
                reads.incrementAndGet();
            }
            observer.before(method, arguments);
        });
        return TestMount.on(mounted(""), observed, new FuseMount.Options(Duration.ZERO, false, GatewayMetrics.NONE),
                Protocol.ALL_FEATURES);
    }

    private static long inode(Namespace client, String path) {
        return client.stat(MOUNT, EntryPath.of(path), 0).entry().inode();
    }

    private static long create(Namespace client, long parent, String name, NewInode inode) {
        return client.apply(new Mutation.Create(MOUNT, parent, FileName.of(name), inode), null).entry().inode();
    }

    /** Creates /NAME/inner/file for each name. */
    private static void populate(Namespace client, String... names) {
        for (String name : names) {
            long outer = create(client, Namespace.ROOT_INODE, name, NewInode.directory(0755));
            create(client, create(client, outer, "inner", NewInode.directory(0755)), "file", NewInode.file(0644));
        }
        create(client, Namespace.ROOT_INODE, ".probe", NewInode.directory(0755));
    }

    /** Waits until a path is resolved without the server. */
    private void awaitLeased(String path) {
        Await.until("a lease of " + path, () -> {
            int before = reads.get();
            return Files.exists(mounted(path)) && reads.get() == before;
        });
    }

    private int mode(String path) throws IOException {
        return (int) Files.getAttribute(mounted(path), "unix:mode") & 0777;
    }

    private static void rename(Namespace client, String directory, String from, String to) {
        long parent = inode(client, directory);
        client.apply(new Mutation.Rename(MOUNT, parent, FileName.of(from), MOUNT, parent, FileName.of(to),
                Mutation.RenameMode.REPLACE), null);
    }

    @Test
    void theNextCallSeesEachChangeOfAnotherClient() throws Exception {
        try (LocalServer server = LocalServer.start(scratch.resolve("data"));
                NamespaceClient client = server.connect()) {
            populate(client, "a", "b", "c", "d", "e");
            try (TestMount _ = mount(client, (_, _) -> {});
                    Connection connection = DriverManager.getConnection("jdbc:nokv://" + server.jdbcAddress());
                    Statement sql = connection.createStatement()) {
                awaitLeased("a/inner/file");
                rename(client, "/a", "inner", "moved");
                assertFalse(Files.exists(mounted("a/inner/file")));
                assertTrue(Files.exists(mounted("a/moved/file")));

                awaitLeased("b/inner/file");
                assertFalse(Files.exists(mounted("b/inner/new")));
                create(client, inode(client, "/b/inner"), "new", NewInode.directory(0755));
                assertEquals(3, Files.getAttribute(mounted("b/inner"), "unix:nlink"));
                try (Stream<Path> names = Files.list(mounted("b/inner"))) {
                    assertEquals(2, names.count());
                }

                awaitLeased("c/inner/file");
                sql.execute("UPDATE files SET mode = 448 WHERE path IN ('/c/inner', '/c/inner/file')");
                assertEquals(List.of(0700, 0700), List.of(mode("c/inner"), mode("c/inner/file")));

                awaitLeased("d/inner/file");
                Files.createLink(mounted("e/link"), mounted("d/inner/file"));
                assertEquals(0644, mode("d/inner/file"));
                client.apply(new Mutation.SetAttr(MOUNT, inode(client, "/e/link"), 0600, null, null, null, null, null,
                        null), null);
                assertEquals(0600, mode("d/inner/file"));

                awaitLeased("e/inner/file");
                Files.move(mounted("e/inner"), mounted("a/taken"));
                rename(client, "/a", "taken", "gone");
                assertThrows(NoSuchFileException.class, () -> mode("a/taken"));
            }
        }
    }

    @Test
    void aWorkingDirectoryHasTheModeThatAnotherClientHasSet() throws Exception {
        try (LocalServer server = LocalServer.start(scratch.resolve("data"));
                NamespaceClient client = server.connect()) {
            populate(client, "a");
            try (TestMount _ = mount(client, (_, _) -> {});
                    Descriptor directory = Descriptor.open(mounted("a/inner"), 0)) {
                // Like a working directory, this link reaches the inode without a lookup.
                Path link = Path.of("/proc/self/fd/" + directory.number());
                Await.until("a lease of the directory", () -> {
                    int before = reads.get();
                    return Files.exists(link.resolve("file")) && Files.exists(mounted("a/inner/file"))
                            && reads.get() == before;
                });
                // The first change recalls the lease, and the others find the directory without a lease.
                for (int mode = 0700; mode < 0710; mode++) {
                    client.apply(new Mutation.SetAttr(MOUNT, inode(client, "/a/inner"), mode, null, null, null, null,
                            null, null), null);
                    assertEquals(mode, (int) Files.getAttribute(link, "unix:mode") & 0777);
                }
            }
        }
    }

    @Test
    void aRecallKeepsTheWorkingDirectoryOfAProgram() throws Exception {
        try (LocalServer server = LocalServer.start(scratch.resolve("data"));
                NamespaceClient client = server.connect()) {
            populate(client, "a");
            try (TestMount _ = mount(client, (_, _) -> {});
                    ChildProcess shell = new ChildProcess(new ProcessBuilder("bash", "-c", "echo in; read; /bin/pwd -P")
                            .directory(mounted("a/inner").toFile()), scratch.resolve("shell.log"))) {
                shell.awaitLine("in");
                awaitLeased("a/inner/file");
                create(client, inode(client, "/a/inner"), "new", NewInode.file(0644));
                shell.say("");
                assertTrue(shell.awaitLine("/").endsWith("/a/inner"));
            }
        }
    }

    @Test
    void aMountThatHearsNoRecallStopsUsingItsCopyBeforeTheChange() throws Exception {
        CountDownLatch network = new CountDownLatch(1);
        try (LocalServer server = LocalServer.start(scratch.resolve("data"));
                NamespaceClient client = server.connect()) {
            populate(client, "a");
            try (TestMount _ = mount(client, (method, arguments) -> {
                if (method.equals("renewDirectoryLeases") && ((DirectoryLease.Renewal) arguments[1]).waitMillis() > 0) {
                    network.await();
                }
            })) {
                try {
                    awaitLeased("a/inner/file");
                    rename(client, "/a", "inner", "moved");
                    assertFalse(Files.exists(mounted("a/inner/file")));
                } finally {
                    network.countDown();
                }
            }
        }
    }

    @Test
    void aServerCanTurnLeasesOff() throws Exception {
        Path file = Files.writeString(scratch.resolve("nokv.json"), "{\"grpc\": {\"directoryLeases\": false}}");
        NokvConfig config = ConfigFile.find(file, scratch).withPorts(null, 0, 0, 0).withPostgresPort(0);
        try (LocalServer server = LocalServer.start(scratch.resolve("data"), config);
                NamespaceClient client = server.connect()) {
            populate(client, "a");
            AtomicInteger leaseCalls = new AtomicInteger();
            try (TestMount _ = mount(client, (method, _) -> leaseCalls.addAndGet(method.contains("ease") ? 1 : 0))) {
                for (int i = 0; i < 10; i++) {
                    assertTrue(Files.exists(mounted("a/inner/file")));
                }
                assertTrue(reads.get() >= 30, reads + " reads");
                assertEquals(1, leaseCalls.get());
            }
        }
    }
}
