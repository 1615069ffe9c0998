package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.nokv.base.error.Closer;
import io.nokv.base.error.NokvException;
import io.nokv.proto.cluster.v1.ClusterNodeGrpc;
import io.nokv.proto.cluster.v1.GetNodeRequest;
import io.nokv.proto.cluster.v1.Node;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DataDirectoryRecipe;
import io.nokv.server.supervisor.ServerSupervisor;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.Directories;
import io.nokv.testing.DirectoryDigest;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The clusters of every earlier format, and the backups of release 0.2.0, open whole. For each later format, its release has grown the directory of
 * {@link DataDirectoryRecipe} to three nodes, has run {@code nokv cluster split second}, and was killed.
 *
 * <p>In the fixtures of 0.2.0, three nodes held the mounts a and b in regions of their own. Each mount has eight
 * files of 1,000 bytes in /bank, a snapshot of them and a quota. Clients moved bytes from the files of a to those of b in transactions. The backup was
 * taken in a pause; then all nodes were killed during transfers, of which some had only one part.
 */
@Tag(Tier.INTEGRATION)
class UpgradeTest {
    @TempDir
    private Path directory;

    private static String answer(Statement statement, String query) throws SQLException {
        try (ResultSet rows = statement.executeQuery(query)) {
            assertTrue(rows.next(), query);
            return rows.getString(1);
        }
    }

    private static void assertWhole(String url) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            assertEquals("8 2000 2000",
                    answer(statement, "SELECT count(*) || ' ' || min(total) || ' ' || max(total) FROM"
                            + " (SELECT sum(size) AS total FROM all_mounts.entries WHERE type = 'FILE' GROUP BY name) t"));
            assertEquals("16000", answer(statement, "SELECT sum(used_bytes) FROM quotas WHERE mount IN ('a', 'b')"));
            assertEquals("16 1000 1000",
                    answer(statement, "SELECT count(*) || ' ' || min(t.size) || ' ' || max(t.size) FROM snapshots s,"
                            + " LATERAL TABLE(SUBTREE(s.mount || ':/bank', snapshot => s.read_version)) t WHERE s.mount IN ('a', 'b')"));
            assertEquals(2, statement.executeUpdate(
                    "INSERT INTO entries (mount, parent, name) VALUES ('a', 16777216, 'new'), ('b', 16777216, 'new')"));
            assertEquals(2, statement.executeUpdate("DELETE FROM entries WHERE mount IN ('a', 'b') AND name = 'new'"));
        }
    }

    @Test
    @Tag(Tier.CLUSTER)
    void aClusterThatCrashedDuringTransactionsOverRegions() throws Exception {
        DataDirectoryRecipe.unpack("nokv-2-cluster", directory);
        try (TestCluster cluster = migrateWithAnInterruption()) {
            for (ClusterNode node : cluster.running()) {
                assertWhole("jdbc:nokv://" + node.jdbcAddress());
            }
        }
        CapturedRun.of("fsck", "--data", directory.resolve("n1").toString()).expect(0);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5, 6, 7, 8})
    @Tag(Tier.CLUSTER)
    void aClusterOfEachLaterFormat(int format) throws Exception {
        DataDirectoryRecipe.unpack("nokv-" + format + "-cluster", directory);
        try (TestCluster cluster = migrateWithAnInterruption()) {
            for (ClusterNode node : cluster.running()) {
                DataDirectoryRecipe.checkNamespace("jdbc:nokv://" + node.jdbcAddress());
            }
            String address = cluster.node(1).grpcAddress();
            assertTrue(CapturedRun.of("upgrade", "--addr", address).expect(0).out().contains("has format 10"));
            CapturedRun.of("fsck", "--addr", address).expect(0);
        }
    }

    private String mark(int node) throws IOException {
        return Files.readString(directory.resolve("n" + node + "/nokv.format")).strip();
    }

    /** Stops all nodes when the first has marked its directory and the second cannot, and then starts them again. A waiting node writes nothing when it stops. */
    private TestCluster migrateWithAnInterruption() throws IOException {
        String earlier = mark(1);
        TestCluster cluster = TestCluster.stopped(directory, 3);
        try {
            Path obstacle = Files.createDirectories(directory.resolve("n2/nokv.format.tmp/child"));
            try (Closer waiting = new Closer()) {
                List<ServerSupervisor> servers = new ArrayList<>();
                for (int node : cluster.founderIds()) {
                    servers.add(DirectoryDeployment.start(cluster.data(node), cluster.config(node)));
                    waiting.register(servers.getLast());
                }
                Await.until("the first mark", () -> !mark(1).equals(earlier));
                assertTrue(servers.stream().allMatch(server -> server.database() == null));
            }
            Directories.delete(obstacle.getParent());
            assertEquals(List.of("nokv 9 node", earlier), List.of(mark(1), mark(2)));
            try (ExecutorService threads = Executors.newCachedThreadPool()) {
                CompletableFuture.allOf(cluster.founderIds().stream()
                        .map(node -> CompletableFuture.runAsync(() -> cluster.start(node), threads))
                        .toArray(CompletableFuture<?>[]::new)).join();
            }
            cluster.startAll().awaitReady();
            assertEquals(Collections.nCopies(3, "nokv 9 node"), List.of(mark(1), mark(2), mark(3)));
            return cluster;
        } catch (IOException | RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
    }

    @Test
    void aBackupOfSeveralRegions() throws Exception {
        Path backup = Files.createDirectory(directory.resolve("backup"));
        DataDirectoryRecipe.unpack("backup-2-cluster", backup);
        Path data = directory.resolve("data");
        CapturedRun.of("restore", backup.toString(), "--data", data.toString()).expect(0);
        assertWhole("jdbc:nokv:file:" + data);
        CapturedRun.of("fsck", "--data", data.toString()).expect(0);
    }

    @Test
    @Tag(Tier.CLUSTER)
    void aNodeDoesNotStartBesideOneOfAnEarlierRelease() throws Exception {
        DataDirectoryRecipe.unpack("nokv-2-cluster", directory);
        Map<String, Integer> before = DirectoryDigest.of(directory);
        Server older = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new ClusterNodeGrpc.ClusterNodeImplBase() {
                    @Override
                    public void getNode(GetNodeRequest request, StreamObserver<Node> out) {
                        out.onNext(Node.newBuilder().setId(2).build());
                        out.onCompleted();
                    }
                }).build().start();
        try (HeldPorts ports = new HeldPorts(2)) {
            NokvConfig config = LocalServer.config().withCluster(new ClusterSection(1,
                    Map.of(1, "127.0.0.1:" + ports.get(0), 2, "127.0.0.1:" + older.getPort(), 3,
                            "127.0.0.1:" + ports.get(1))));
            String message = assertThrows(NokvException.class, () -> ClusterNode.start(directory.resolve("n1"), config))
                    .getMessage();
            assertTrue(message.contains("stop all nodes"), message);
            assertEquals(before, DirectoryDigest.of(directory));
        } finally {
            older.shutdownNow().awaitTermination();
        }
    }
}
