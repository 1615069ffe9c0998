package io.nokv.server.cluster;

import static io.nokv.server.cluster.ClusterChecks.copy;
import static io.nokv.server.cluster.ClusterChecks.insert;
import static io.nokv.server.cluster.ClusterChecks.isReady;
import static io.nokv.server.cluster.ClusterChecks.leaders;
import static io.nokv.server.cluster.ClusterChecks.openAccounts;
import static io.nokv.server.cluster.ClusterChecks.query;
import static io.nokv.server.cluster.ClusterChecks.transfer;
import static io.nokv.server.cluster.ClusterChecks.transfers;
import static io.nokv.server.cluster.ClusterChecks.url;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that is cut off releases its clients, and one that lags in a region gives no torn copy. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class CutLinksTest {
    private static final String NAMES = "SELECT name FROM entries ORDER BY name";

    @TempDir
    private Path directory;

    private static void isolate(TestCluster cluster, int node, boolean now) {
        IntStream.rangeClosed(1, 3).filter(other -> other != node).forEach(other -> cluster.cut(node, other, now));
    }

    /** Returns the addresses of all nodes, that of {@code first} in front. */
    private static String hosts(TestCluster cluster, int first, Function<ClusterNode, String> address) {
        return IntStream.range(0, 3).mapToObj(i -> address.apply(cluster.node((first - 1 + i) % 3 + 1)))
                .collect(Collectors.joining(","));
    }

    private static void create(NamespaceClient client, String name) {
        client.apply(new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of(name), NewInode.file(0644)),
                null);
    }

    private static ServingStatus health(ClusterNode node) {
        ManagedChannel channel = Grpc.newChannelBuilder(node.grpcAddress(), InsecureChannelCredentials.create())
                .build();
        try {
            return HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance()).getStatus();
        } finally {
            channel.shutdownNow();
        }
    }

    private static String next(Namespace.Watch watch) {
        WatchEvent event = null;
        while (event == null) {
            event = watch.next(1_000);
        }
        return event.name().toString();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clientsLeaveAnIsolatedNodeAndItServesAgainAfterHealing(boolean leads) throws Exception {
        try (TestCluster cluster = TestCluster.withLinks(directory)) {
            int cut = leads ? cluster.leader() : (int) cluster.follower().id();
            ClusterNode node = cluster.node(cut);
            Await.until("readiness", () -> cluster.running().stream().allMatch(ClusterChecks::isReady));
            assertEquals(ServingStatus.SERVING, health(node));
            String jdbc = "jdbc:nokv://" + hosts(cluster, cut, ClusterNode::jdbcAddress) + "/default";
            String postgres = "jdbc:postgresql://" + hosts(cluster, cut, ClusterNode::postgresAddress)
                    + "/default?user=test";
            String grpc = hosts(cluster, cut, ClusterNode::grpcAddress);
            try (NamespaceClient writer = NamespaceClient.connect(grpc, 1);
                    NamespaceClient watcher = NamespaceClient.connect(grpc, 1);
                    Namespace.Watch watch = watcher.watchSubtree("default", Namespace.ROOT_INODE, 0);
                    Connection idlePostgres = DriverManager.getConnection(postgres);
                    Connection busyJdbc = DriverManager.getConnection(url(node));
                    Statement statement = busyJdbc.createStatement()) {
                create(writer, "before");
                assertEquals("before", next(watch));
                statement.execute("DELETE FROM entries WHERE name = 'none'");
                isolate(cluster, cut, true);
                long begun = System.nanoTime();

                String state = assertThrows(SQLException.class, () -> statement.execute(insert("default", "hanging")))
                        .getSQLState();
                assertTrue(Set.of("08007", "57P03").contains(state), state);
                create(writer, "during");
                assertEquals("during", next(watch));
                System.out.println("clients were released after " + (System.nanoTime() - begun) / 1_000_000 + " ms");
                assertFalse(isReady(node));
                assertEquals(ServingStatus.NOT_SERVING, health(node));
                assertEquals("57P03", assertThrows(SQLException.class, () -> query(url(node), NAMES)).getSQLState());
                Await.until("the disconnect", () -> !isValid(idlePostgres));
                assertEquals(List.of("before", "during"), query(jdbc, NAMES));
                assertEquals(List.of("before", "during"), query(postgres, NAMES));
            }
            isolate(cluster, cut, false);
            long healed = System.nanoTime();
            Await.until("readiness", () -> isReady(node));
            try (Connection connection = DriverManager.getConnection(url(node));
                    Statement statement = connection.createStatement();
                    NamespaceClient client = NamespaceClient.connect(node.grpcAddress(), 1)) {
                statement.execute(insert("default", "healed"));
                create(client, "later");
                assertEquals(List.of("before", "during", "healed", "later"), query(connection, NAMES));
            }
            System.out.println("the node served after " + (System.nanoTime() - healed) / 1_000_000 + " ms");
        }
    }

    @Test
    void theDriverPrefersTheLeaderAndANodeReadsAroundABrokenLink() throws Exception {
        try (TestCluster cluster = TestCluster.withLinks(directory)) {
            Await.until("readiness", () -> cluster.running().stream().allMatch(ClusterChecks::isReady));
            String jdbc = "jdbc:nokv://" + hosts(cluster, (int) cluster.follower().id(), ClusterNode::jdbcAddress)
                    + "/default";
            try (Connection connection = DriverManager.getConnection(jdbc)) {
                assertEquals(List.of(Integer.toString(cluster.leader())),
                        query(connection, "SELECT node FROM pg_catalog.pg_stat_sessions WHERE is_current"));
            }

            openAccounts(cluster);
            Await.until("the regions", () -> leaders(cluster).stream().filter(id -> id != 0).distinct().count() == 2);
            List<Integer> leaders = leaders(cluster);
            int third = 6 - leaders.get(0) - leaders.get(1);
            cluster.cut(third, leaders.get(1), true);
            transfer(cluster.node(leaders.get(0)));
            assertEquals(1, transfers(url(cluster.node(third))));
            transfer(cluster.node(third));
            assertEquals(2, transfers(url(cluster.node(third))));
        }
    }

    private static boolean isValid(Connection connection) {
        try {
            return connection.isValid(0);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private CapturedRun backup(String... where) {
        return CapturedRun
                .of(Stream.concat(Stream.of("backup", directory.resolve("backups").toString()), Stream.of(where))
                        .toArray(String[]::new));
    }

    /** Makes the node record that it has every commit so far. A copy of its files does that at once, whereas a backup of rows does not. */
    private static void advanceCompleteVersion(ClusterNode node) {
        try (NamespaceClient client = NamespaceClient.connect(node.grpcAddress(), 1)) {
            client.copyDatabase().close();
        }
    }

    /** Restores the newest backup, and returns how many transfers it has. */
    private long restoredTransfers(String name) throws SQLException {
        String data = directory.resolve(name).toString();
        CapturedRun.of("restore", directory.resolve("backups").toString(), "--data", data).expect(ExitCode.OK);
        CapturedRun.of("fsck", "--data", data).expect(ExitCode.OK);
        return transfers("jdbc:nokv:file:" + data);
    }

    private long recoveredTransfers(Path node, String name) throws SQLException, IOException {
        CapturedRun.of("cluster", "recover", "--yes", "--data", node.toString()).expect(ExitCode.OK);
        // A recovered node counts as another database, so a shared location would have no default backup.
        Files.move(directory.resolve("backups"), directory.resolve("before-" + name));
        backup("--data", node.toString()).expect(ExitCode.OK);
        return restoredTransfers(name);
    }

    @Test
    @Tag(Tier.SLOW)
    void aNodeThatLagsInOneRegionIsCopiedAndRecoveredWithoutHalfTransactions() throws Exception {
        Path early = directory.resolve("early");
        Path late = directory.resolve("late");
        Path current = directory.resolve("current");
        try (TestCluster cluster = TestCluster.withLinks(directory)) {
            openAccounts(cluster);
            Await.until("the regions", () -> leaders(cluster).stream().filter(id -> id != 0).distinct().count() == 2);
            List<Integer> leaders = leaders(cluster);
            int lagging = 6 - leaders.get(0) - leaders.get(1);
            ClusterNode writer = cluster.node(leaders.get(0));
            transfer(writer);
            backup("--addr", cluster.node(lagging).grpcAddress()).expect(ExitCode.OK);
            assertEquals(1, restoredTransfers("whole"));

            advanceCompleteVersion(cluster.node(lagging));
            cluster.cut(lagging, leaders.get(1), true);
            for (int i = 0; i < 5; i++) {
                transfer(writer);
            }
            // The records of these transactions still exist in this copy, and are deleted in the next one.
            cluster.stop(lagging);
            copy(cluster.data(lagging), early);
            cluster.start(lagging);
            // A running node reads the region at its leader, through the coordinator.
            String around = directory.resolve("around").toString();
            String restored = directory.resolve("restored").toString();
            CapturedRun.of("backup", around, "--addr", cluster.node(lagging).grpcAddress()).expect(ExitCode.OK);
            CapturedRun.of("restore", around, "--data", restored).expect(ExitCode.OK);
            assertEquals(6, transfers("jdbc:nokv:file:" + restored));
            assertFalse(isReady(cluster.node(lagging)));
            cluster.stop(lagging);
            copy(cluster.data(lagging), late);
            backup("--data", late.toString()).expect(ExitCode.OK);
            assertEquals(1, restoredTransfers("stopped"));

            backup("--addr", cluster.node(leaders.get(1)).grpcAddress()).expect(ExitCode.OK);
            advanceCompleteVersion(cluster.node(leaders.get(1)));
            transfer(writer);
            // As after a crash: the last commit may be above the complete version, and is then rolled back whole.
            copy(cluster.data(leaders.get(1)), current);
        }
        assertEquals(1, recoveredTransfers(early, "from-early"));
        assertEquals(1, recoveredTransfers(late, "from-late"));
        long kept = recoveredTransfers(current, "from-current");
        assertTrue(kept == 6 || kept == 7, kept + " transfers");
    }
}
