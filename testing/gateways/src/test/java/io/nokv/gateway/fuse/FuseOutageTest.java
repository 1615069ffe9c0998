package io.nokv.gateway.fuse;

import static io.nokv.gateway.fuse.MountedNamespace.MOUNT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.fsmeta.cluster.ShuffledCluster;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.support.HostPort;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.process.ClassArchive;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.Delays;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mount that outlives its server. */
@Tag(Tier.SYSTEM)
class FuseOutageTest {
    private static final int SIGCONT = 18;
    private static final int SIGSTOP = 19;

    @TempDir
    Path scratch;
    private LocalServer server;
    private int port;

    @BeforeEach
    void start() {
        TestMount.assumeMountable();
    }

    @AfterEach
    void stop() {
        if (server != null) {
            server.close();
        }
    }

    /** Starts a server, at the address of the previous one if there was one. */
    private void startServer(String data) {
        server = LocalServer.start(scratch.resolve(data), NokvConfig.defaults().withPorts(null, 0, port, 0));
        port = HostPort.parse(server.grpcAddress()).port();
    }

    private static String stored(TestMount mount, Namespace client, String path) throws IOException {
        return new String(mount.contents().readAll(client.stat(MOUNT, EntryPath.of(path), 0).entry().inode(), 0),
                UTF_8);
    }

    @Test
    void writesStayPendingThroughAnOutageThatExceedsTheTimeout() throws IOException {
        startServer("data");
        Path mounted = scratch.resolve("mounted");
        // Calls end after one attempt, as if the timeout had passed.
        try (NamespaceClient client = NamespaceClient
                .connect(NamespaceClientOptions.of(server.grpcAddress(), 1).withMaxAttempts(2));
                TestMount mount = TestMount.on(mounted, client, scratch.resolve("blobs"), Duration.ZERO);
                Descriptor log = Descriptor.open(Files.writeString(mounted.resolve("log"), "one "),
                        Descriptor.READ_WRITE | Descriptor.APPEND)) {
            log.write("two ");
            server.close();
            assertEquals(-Errno.EIO, log.call("fsync"));
            startServer("data");
            Await.until("the mount to reconnect", () -> log.call("fsync") == 0);
            log.write("three");
            assertEquals(0, log.call("fsync"));
            assertEquals("one two three", stored(mount, client, "/log"));
        }
    }

    @Test
    void aDescriptorFromBeforeARestoreIsStale() throws IOException {
        startServer("data");
        Path mounted = scratch.resolve("mounted");
        String backups = scratch.resolve("backups").toString();
        try (NamespaceClient client = server.connect();
                TestMount mount = TestMount.on(mounted, client, scratch.resolve("blobs"))) {
            Path kept = Files.writeString(mounted.resolve("kept"), "in the backup");
            CapturedRun.of("backup", backups, "--addr", server.grpcAddress()).expect(0);
            Files.writeString(kept, "after the backup");
            createFiles(client, "before", 1_100);
            List<Descriptor> old = List.of(Descriptor.open(kept, Descriptor.READ_WRITE),
                    Descriptor.open(Files.writeString(mounted.resolve("job.log"), "log"), Descriptor.READ_WRITE));
            try {
                old.forEach(descriptor -> descriptor.write("lost"));
                server.close();
                CapturedRun.of("restore", backups, "--data", scratch.resolve("restored").toString()).expect(0);
                startServer("restored");
                createFiles(client, "after", 300);
                for (Descriptor descriptor : old) {
                    assertEquals(-Errno.ESTALE, descriptor.call("fsync"));
                    assertEquals(-Errno.ESTALE, descriptor.call("pwrite", "lost", 4, 0));
                    assertEquals(-Errno.ESTALE, descriptor.call("ftruncate", 1));
                }
                assertEquals("in the backup", Files.readString(kept));
                Files.writeString(kept, " and new", StandardOpenOption.APPEND);
            } finally {
                old.forEach(descriptor -> descriptor.call("close"));
            }
            assertEquals("in the backup and new", stored(mount, client, "/kept"));
            assertEquals("in the backup and new".length(), client.du(MOUNT, Namespace.ROOT_INODE, 0).bytes());
            Await.until("the mount to drop the lost name", () -> !Files.exists(mounted.resolve("job.log")));
        }
    }

    private static void createFiles(Namespace client, String prefix, int count) {
        client.transact(IntStream.range(0, count).mapToObj(
                i -> new Mutation.Create(MOUNT, Namespace.ROOT_INODE, FileName.of(prefix + i), NewInode.file(0644)))
                .toList(), null);
    }

    @Test
    @Tag(Tier.SLOW)
    @Tag(Tier.CLUSTER)
    void callsWaitForAnElection() throws Exception {
        Path mounted = scratch.resolve("mounted");
        try (ShuffledCluster cluster = new ShuffledCluster(scratch.resolve("cluster"), ClassArchive.nokv());
                NamespaceClient client = cluster.connect(0);
                TestMount mount = TestMount.on(mounted, client, scratch.resolve("blobs"));
                Descriptor log = Descriptor.open(Files.createFile(mounted.resolve("log")), Descriptor.READ_WRITE);
                ExecutorService programs = Executors.newCachedThreadPool()) {
            log.write("pending");
            List<Future<Long>> calls;
            signal(cluster, SIGSTOP);
            try {
                Await.until("the node to lose its leader", () -> hasNoLeader(client));
                calls = List.of(programs.submit(() -> (long) log.call("fsync")),
                        programs.submit(() -> Linux.call("mkdir", mounted.resolve("made").toString(), 0755)));
                Delays.hold(Duration.ofSeconds(12));
            } finally {
                signal(cluster, SIGCONT);
            }
            for (Future<Long> call : calls) {
                assertEquals(0L, call.get());
            }
            assertEquals("pending", stored(mount, client, "/log"));
            assertTrue(client.stat(MOUNT, EntryPath.of("/made"), 0).entry().attributes().isDirectory());
        }
    }

    /** Sends a signal to all nodes but the first. */
    private static void signal(ShuffledCluster cluster, int signal) {
        for (int node = 1; node < ShuffledCluster.NODES; node++) {
            assertEquals(0, (int) Linux.call("kill", cluster.pid(node), signal));
        }
    }

    private static boolean hasNoLeader(Namespace client) {
        try {
            client.readVersion();
            return false;
        } catch (NamespaceException _) {
            return true;
        }
    }
}
