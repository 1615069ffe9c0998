package io.nokv.server.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.Programs;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.database.DataDirectoryRecipe;
import io.nokv.server.process.ClassArchive;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.DirectoryDigest;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Jvm;
import io.nokv.testing.ServerConfigs;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster before the upgrade window cannot be upgraded node by node. It is migrated once all its members have stopped
 * or are declared lost. Here release 0.9.0 runs a recorded cluster of format 8, whose upgrade is not finalized.
 */
@Tag(Tier.CLUSTER)
final class StoppedClusterUpgradeTest {
    private static final String BOTH_WAYS = "either run release 0.9.0 on every node and finalize that upgrade with nokv upgrade,"
            + " or stop all nodes and then start each with release 0.10.0";
    private static final String REJECTED = "runs an earlier release or format than this cluster, and is rejected";

    private final Path directory;
    private final HeldPorts ports = new HeldPorts(6);
    private final List<String> founders = IntStream.range(0, 3).mapToObj(this::address).toList();
    private final UpgradedServers servers;
    private final Jvm earlier;
    private final Jvm current = ClassArchive.nokv();

    StoppedClusterUpgradeTest(@TempDir Path directory) throws IOException, InterruptedException {
        this.directory = directory;
        this.servers = new UpgradedServers(directory);
        this.earlier = UpgradedServers.previous();
    }

    @BeforeEach
    void startTheEarlierCluster() throws IOException {
        DataDirectoryRecipe.unpack("nokv-8-cluster", directory);
        for (int id = 1; id <= founders.size(); id++) {
            Files.move(directory.resolve("n" + id), servers.data(id - 1));
            servers.add(earlier, "\"cluster\": {" + ServerConfigs.founder(id, founders) + "}");
        }
        servers.awaitReady();
        create(0, "first");
    }

    @AfterEach
    void stop() {
        servers.close();
        ports.close();
    }

    @Test
    void aRollingUpgradeIsRejectedAndAStoppedClusterIsMigrated() throws Exception {
        assertTheScriptsStopNoNode();
        // Neither a reservation nor a member whose removal node 3 misses may delay the migration.
        for (int port : List.of(4, 5)) {
            cluster("add", address(port)).expect(0);
        }
        try (ChildProcess gateway = startGateway(current)) {
            assertRefused(gateway);
        }
        servers.get(2).terminate();
        Map<String, Integer> before = DirectoryDigest.of(servers.data(2));
        assertRefused(servers.replace(2, current));
        assertEquals(before, DirectoryDigest.of(servers.data(2)));

        Await.until("the removal", () -> cluster("remove", "5").code() == 0);

        try (ChildProcess gateway = startGateway(earlier)) {
            gateway.readyLine();
            servers.kill();
            before = DirectoryDigest.of(servers.data(0));
            servers.replace(0, current);
            servers.replace(1, current);
            awaitWaiting(0, "[3]");
            assertContains("is waiting for nodes [3]", cluster("nodes").expect(3).err());
            servers.get(0).kill();
            assertEquals(before, DirectoryDigest.of(servers.data(0)));

            servers.replace(2, current);
            servers.replace(0, current);
            Await.until("the first mark", () -> marks().contains("nokv 9 node"));
            servers.restartAll(current);
            assertEquals(Collections.nCopies(3, "nokv 9 node"), marks());
            // The cluster is now inside the window, so the gateway of the previous release serves it again.
            Await.until("the gateway", () -> ThreeJobs.nokv(gateway, "mount", "register", "gateway").code() == 0);
        }
        create(1, "after");
        assertMounts("first", "gateway", "after");
        assertContains("can be restarted one at a time", cluster("upgrade", "--check").expect(0).out());
        assertContains("is not waiting", cluster("upgrade", "--lost", "3").expect(1).err());
    }

    @Test
    @Tag(Tier.SLOW)
    void aPartitionedNodeIsDeclaredLostAndRejectedWhenItReturns() throws Exception {
        assertContains("which has format 8; " + BOTH_WAYS, cluster("upgrade", "--check").expect(1).err());
        ChildProcess partitioned = servers.get(2);
        partitioned.signal("STOP");
        servers.get(0).kill();
        servers.get(1).kill();
        servers.replace(0, current);
        awaitWaiting(0, "[2, 3]");
        assertContains("do not respond are [2, 3]", cluster("upgrade", "--lost", "3").expect(1).err());
        servers.replace(1, current);
        awaitWaiting(0, "[3]");
        Await.until("the declaration", () -> cluster("upgrade", "--lost", "3").code() == 0);
        create(1, "after");

        partitioned.signal("CONT");
        servers.get(0).awaitLogged(REJECTED);
        assertCannotWrite(partitioned);
        create(0, "third");
        partitioned.kill();
        assertEquals(List.of("nokv 10 node", "nokv 10 node", "nokv 8 node"), marks());
        assertFalse(storedMounts(2).contains("after"));
        ChildProcess returned = servers.replace(2, earlier);
        assertNotEquals(0, returned.await());
        assertContains("runs an earlier release than the cluster", returned.errors());
        assertEquals("nokv 8 node", servers.mark(2));

        servers.replace(2, current);
        servers.awaitReady();
        assertEquals(Collections.nCopies(3, "nokv 10 node"), marks());
        assertMounts("first", "after", "third");
    }

    @Test
    @Tag(Tier.SLOW)
    void anEarlierMajorityThatReturnsExchangesNothingWithTheMigratedNode() throws Exception {
        servers.kill();
        servers.replace(0, current);
        awaitWaiting(0, "[2, 3]");
        cluster("upgrade", "--lost", "2,3").expect(0);
        servers.get(0).kill();
        servers.replace(1, earlier);
        servers.replace(2, earlier);
        create(1, "after");

        ChildProcess migrated = servers.replace(0, current);
        migrated.awaitLogged(REJECTED);
        assertCannotWrite(migrated);
        create(2, "third");
        migrated.kill();
        assertEquals(List.of("nokv 10 node", "nokv 8 node", "nokv 8 node"), marks());
        assertFalse(storedMounts(0).contains("after"));

        servers.restartAll(current);
        assertEquals(Collections.nCopies(3, "nokv 10 node"), marks());
        assertMounts("first", "after", "third");
    }

    @Test
    @Tag(Tier.SLOW)
    void aNodeWithAFullDiskDoesNotBlockTheMigration() throws Exception {
        servers.get(2).terminate();
        Path saved = Files.move(servers.data(2), directory.resolve("saved"));
        Path disk = Files.createDirectory(servers.data(2));
        assumeTrue(
                Programs.run(Map.of(), "mount", "-t", "tmpfs", "-o", "size=200m,mode=0700", "tmpfs", disk.toString())
                        .code() == 0,
                "a small tmpfs cannot be mounted here (needs root)");
        try {
            Programs.Ended copied = Programs.run(Map.of(), "cp", "-a", saved + "/.", disk.toString());
            assertEquals(0, copied.code(), copied.out());
            servers.replace(2, earlier).readyLine();
            servers.kill();
            assertContains("No space left",
                    Programs.run(Map.of("LC_ALL", "C"), "cp", "/dev/zero", disk + "/ballast").out());
            for (int server = 0; server < servers.size(); server++) {
                servers.replace(server, current);
            }
            create(0, "after");
            assertEquals("nokv 9 node", servers.mark(2));
        } finally {
            servers.kill();
            Programs.run(Map.of(), "umount", disk.toString());
        }
    }

    private void assertTheScriptsStopNoNode() throws Exception {
        Programs.require("jq", "jq", "--version");
        Path bin = Files.createDirectory(directory.resolve("bin"));
        Files.setPosixFilePermissions(Files.writeString(bin.resolve("nokv"), "#!/bin/sh\n" + current.shellLine("")),
                PosixFilePermissions.fromString("rwx------"));
        Map<String, String> environment = Map.of("PATH", bin + ":" + System.getenv("PATH"), "ADDR", founders.getFirst(),
                "SEEDS", founders.getFirst(), "CONFIG", "{}", "REPLICAS", "3");
        for (String script : List.of("scripts/cluster-restart.sh", "deploy/helm/nokv/scripts/scale-down.sh")) {
            Programs.Ended ended = Programs.run(environment, "sh", "-c", "cd \"$0\" && exec bash \"$1\" touch stopped",
                    bin.toString(), SourceTree.resolve(script).toString());
            assertEquals(1, ended.code(), ended.out());
            assertContains(BOTH_WAYS, ended.out());
        }
        assertFalse(Files.exists(bin.resolve("stopped")));
    }

    private String address(int port) {
        return "127.0.0.1:" + ports.get(port);
    }

    private ChildProcess startGateway(Jvm release) throws IOException {
        return new ChildProcess(
                release.command("server", "--gateway", "--join", String.join(",", founders), "--cluster-address",
                        address(3), "--data", directory.resolve("gateway").toString(), "--jdbc-port", "0",
                        "--grpc-port", "0", "--http-port", "0", "--postgres-port", "0"),
                Files.createTempFile(directory, "gateway", ".log"));
    }

    private static void assertRefused(ChildProcess server) {
        assertNotEquals(0, server.await());
        assertContains(BOTH_WAYS, server.errors());
    }

    private void awaitWaiting(int server, String nodes) {
        servers.get(server).awaitLogged("is waiting for nodes " + nodes + " to start with release 0.10.0");
    }

    private CapturedRun cluster(String... arguments) {
        return CapturedRun.of(Stream.of(List.of("cluster"), List.of(arguments), List.of("--addr", founders.getFirst()))
                .flatMap(List::stream).toArray(String[]::new));
    }

    /** The request stays pending after its deadline, so {@link #assertMounts} also checks that it has had no effect. */
    private static void assertCannotWrite(ChildProcess server) {
        try (NamespaceClient client = NamespaceClient.connect(
                ThreeJobs.optionsFor(server.address("grpc")).withMaxAttempts(1).withDeadline(Duration.ofSeconds(3)))) {
            assertThrows(NamespaceException.class, () -> client.registerMount("late"));
        }
    }

    /** Registers a mount, and repeats that through elections. */
    private void create(int server, String mount) {
        Await.until("the mount " + mount,
                () -> ThreeJobs.nokv(servers.get(server), "mount", "register", mount).code() == 0
                        || ThreeJobs.nokv(servers.get(server), "mount", "list").out().contains(mount));
    }

    /** Returns the mounts in the directory of a stopped node. */
    private String storedMounts(int server) {
        return CapturedRun.of("mount", "list", "--data", servers.data(server).toString()).expect(0).out();
    }

    private void assertMounts(String... expected) {
        for (int server = 0; server < servers.size(); server++) {
            String mounts = ThreeJobs.nokv(servers.get(server), "mount", "list").expect(0).out();
            assertTrue(Stream.of(expected).allMatch(mounts::contains) && !mounts.contains("late"), mounts);
        }
        ThreeJobs.nokv(servers.get(0), "fsck").expect(0);
    }

    private List<String> marks() throws IOException {
        return List.of(servers.mark(0), servers.mark(1), servers.mark(2));
    }

    private static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), text);
    }
}
