package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.lsm.DiskReserve;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.supervisor.ServerSupervisor;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The disk of one node is full: the others go on without it, also when it led. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class FullNodeTest {
    private static final int TRANSACTIONS = 12;
    private static final int LINKS = 80;

    @TempDir
    private Path directory;

    private TestCluster cluster;

    @BeforeEach
    void start() throws Exception {
        for (int node = 1; node <= 3; node++) {
            Path disk = Files.createDirectory(directory.resolve("n" + node));
            Assumptions.assumeTrue(run("mount", "-t", "tmpfs", "-o", "size=200m,mode=0700", "tmpfs", disk.toString()),
                    "a small tmpfs cannot be mounted here (needs root)");
        }
        cluster = new TestCluster(directory);
    }

    @AfterEach
    void stop() throws Exception {
        try {
            if (cluster != null) {
                cluster.close();
            }
        } finally {
            for (int node = 1; node <= 3; node++) {
                run("umount", directory.resolve("n" + node).toString());
            }
        }
    }

    private static boolean run(String... command) throws Exception {
        return new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start().waitFor() == 0;
    }

    /** Asks again under the same id when the leader went before it knew the outcome, or for longer than the client waits. */
    private static void transact(Namespace namespace, List<Operation> steps, RequestId id) {
        while (true) {
            try {
                namespace.transact(steps, id);
                return;
            } catch (NamespaceException e) {
                assertTrue(e.reason().retryable(), e::toString);
            }
        }
    }

    /** Leaves a node only its reserve; returns what takes the space. */
    private Path fill(int node) throws Exception {
        Path ballast = directory.resolve("n" + node).resolve("ballast");
        FullServerTest.fill(ballast);
        return ballast;
    }

    private NamespaceClient connect(int node) {
        return NamespaceClient.connect(NamespaceClientOptions.of(cluster.node(node).grpcAddress(), 1));
    }

    /** It lacks the newest rows, and has those that lead read for it. */
    private static void serveClientsOf(ClusterNode full) throws Exception {
        try (NamespaceClient client = NamespaceClient.connect(NamespaceClientOptions.of(full.grpcAddress(), 1));
                Connection sql = DriverManager
                        .getConnection("jdbc:nokv://" + full.jdbcAddress() + "/default");
                Statement statement = sql.createStatement()) {
            List<String> names = new ArrayList<>();
            FileName after = null;
            do {
                NamePage page = client.readDir("default", Namespace.ROOT_INODE, after, 500, 0);
                page.items().forEach(item -> names.add(item.name().toString()));
                after = page.next();
            } while (after != null);
            assertEquals(TRANSACTIONS * LINKS, names.size());
            assertEquals(1, statement.executeUpdate(
                    "INSERT INTO entries (parent, name, type) VALUES (INODE_OF('/'), 'last', 'FILE')"));
            try (ResultSet rows = statement
                    .executeQuery("SELECT count(*), max(name) FROM entries WHERE name IN ('0-0', 'last')")) {
                assertTrue(rows.next());
                assertEquals("2 last", rows.getString(1) + " " + rows.getString(2));
            }
        }
    }

    private static void write(NamespaceClient client) {
        byte[] target = new byte[4_000];
        Arrays.fill(target, (byte) 'x');
        for (int i = 0; i < TRANSACTIONS; i++) {
            List<Operation> links = new ArrayList<>();
            for (int j = 0; j < LINKS; j++) {
                links.add(new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of(i + "-" + j),
                        NewInode.symlink(target)));
            }
            transact(client, links, new RequestId(1, i));
        }
        assertEquals(TRANSACTIONS * LINKS, client.quota("default", Namespace.ROOT_INODE).usedInodes());
    }

    @Test
    void aLeaderWithoutSpaceHandsOver() throws Exception {
        int full = cluster.leader();
        Path ballast = fill(full);
        try (NamespaceClient client = connect(full % 3 + 1)) {
            write(client);
        }
        // It looks at its disk now and then, and may have taken all of these writes before.
        Await.until("another leader", () -> cluster.leader() != full);
        assertEquals("its disk is full", cluster.node(full).describe().getProblem());
        serveClientsOf(cluster.node(full));
        Files.delete(ballast);
    }

    @Test
    @Tag(Tier.SLOW)
    void aNodeWithoutAReserveStartsOnADiskThatIsFullToTheLastByte() throws Exception {
        int full = cluster.leader() % 3 + 1;
        cluster.stop(full);
        Path disk = directory.resolve("n" + full);
        Files.delete(disk.resolve(DataDirectory.ENGINE).resolve(DiskReserve.FILE));
        FullServerTest.fill(disk.resolve("ballast"));
        try (ServerSupervisor server = DirectoryDeployment.start(disk, cluster.config(full))) {
            ClusterNode readOnly = ClusterNode.of(server);
            try (NamespaceClient client = connect(full % 3 + 1)) {
                write(client);
            }
            assertEquals("its disk is full", readOnly.describe().getProblem());
            serveClientsOf(readOnly);

            Files.delete(disk.resolve("ballast"));
            Await.until("the node to restart", () -> {
                assertFalse(server.ended().isDone());
                return ClusterNode.of(server).database() != readOnly.database();
            });
            cluster.awaitRows(full);
            assertEquals("", ClusterNode.of(server).describe().getProblem());
            assertFalse(server.ended().isDone());
        }
    }

    /** It takes nothing before its log meets the end of the disk, and needs nobody to go on. */
    @Test
    @Tag(Tier.SLOW)
    void aFollowerWithoutSpaceGoesOnWhenThereIsSome() throws Exception {
        int full = cluster.leader() % 3 + 1;
        cluster.stop(full);
        Path disk = directory.resolve("n" + full);
        Path ballast = disk.resolve("ballast");
        Files.delete(disk.resolve(DataDirectory.ENGINE).resolve(DiskReserve.FILE));
        // Less than what a store leaves free for its log.
        Files.write(ballast, new byte[(int) (disk.toFile().getUsableSpace() - (15 << 20))]);
        cluster.start(full);
        Await.until("the node to report its full disk",
                () -> cluster.node(full).describe().getProblem().equals("its disk is full"));
        try (NamespaceClient client = connect(full % 3 + 1)) {
            write(client);
        }
        assertEquals("its disk is full", cluster.node(full).describe().getProblem());
        serveClientsOf(cluster.node(full));
        assertTrue(cluster.members().get((long) full).getEntriesBehind() >= TRANSACTIONS);
        Files.delete(ballast);
        Await.until("the node to catch up", () -> {
            assertEquals(3, cluster.members().size());
            return cluster.members().get((long) full).getEntriesBehind() <= 0;
        });
        Await.until("the node to report no problem", () -> cluster.node(full).describe().getProblem().isEmpty());
    }
}
