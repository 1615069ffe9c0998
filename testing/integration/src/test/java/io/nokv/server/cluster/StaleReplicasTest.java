package io.nokv.server.cluster;

import static io.nokv.server.cluster.ClusterChecks.copy;
import static io.nokv.server.cluster.ClusterChecks.createAccounts;
import static io.nokv.server.cluster.ClusterChecks.isReady;
import static io.nokv.server.cluster.ClusterChecks.leaders;
import static io.nokv.server.cluster.ClusterChecks.mergeLastRegion;
import static io.nokv.server.cluster.ClusterChecks.openAccounts;
import static io.nokv.server.cluster.ClusterChecks.query;
import static io.nokv.server.cluster.ClusterChecks.splitOffB;
import static io.nokv.server.cluster.ClusterChecks.status;
import static io.nokv.server.cluster.ClusterChecks.transfer;
import static io.nokv.server.cluster.ClusterChecks.transfers;
import static io.nokv.server.cluster.ClusterChecks.url;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.NokvException;
import io.nokv.cluster.member.NodeFiles;
import io.nokv.proto.cluster.v1.DirectoryMark;
import io.nokv.proto.cluster.v1.SplitMountRequest;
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
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas and routes that are out of date never give a wrong result. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class StaleReplicasTest {
    @TempDir
    private Path directory;

    @Test
    void aFollowerThatIsRestoredFromAnOlderCopyCatchesUp() throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            int leader = cluster.leader();
            int restored = (int) cluster.follower().id();
            cluster.awaitRows(restored);
            cluster.stop(restored);
            Path older = copy(cluster.data(restored), directory.resolve("older"));
            cluster.start(restored);
            // The node has not read the users yet, and must wait for them instead of asking for a password.
            assertEquals(List.of(),
                    query("jdbc:postgresql://" + cluster.node(restored).postgresAddress() + "/default?user=test",
                            "SELECT name FROM entries"));
            createAccounts(cluster);
            cluster.ask(node -> node.splitMount(SplitMountRequest.newBuilder().setMount("b").build()));
            transfer(cluster.node(leader));
            assertEquals(1, transfers(url(cluster.node(restored))));
            cluster.stop(restored);

            forgetProgress(cluster);
            ClusterNode node = cluster.start(restored, older);
            // A backup succeeds only when the node's own replicas have everything.
            Await.until("a backup",
                    () -> CapturedRun
                            .of("backup", directory.resolve("backups").toString(), "--addr", node.grpcAddress())
                            .code() == ExitCode.OK);
            Await.until("a full majority", () -> status(cluster, leader).contains("1 more of its nodes may fail"));
            cluster.stop(6 - leader - restored);
            transfer(node);
            assertEquals(2, transfers(url(node)));
        }
    }

    @Test
    @Tag(Tier.SLOW)
    void aFollowerThatIsRestoredFromBeforeAMergeCatchesUpOrIsReported() throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            openAccounts(cluster);
            int leader = cluster.leader();
            int restored = (int) cluster.follower().id();
            cluster.stop(restored);
            Path older = copy(cluster.data(restored), directory.resolve("older"));
            cluster.start(restored);
            transfer(cluster.node(leader));
            Await.until("readiness", () -> cluster.running().stream().allMatch(ClusterChecks::isReady));
            mergeLastRegion(cluster);
            transfer(cluster.node(leader));
            assertEquals(2, transfers(url(cluster.node(restored))));
            cluster.stop(restored);

            forgetProgress(cluster);
            ClusterNode node = cluster.start(restored, older);
            Await.until("one region or a stopped replica",
                    () -> (isReady(node) && node.regions().all().size() == 1)
                            || node.describe().getProblem().equals("STOPPED"));
            if (node.describe().getProblem().equals("STOPPED")) {
                assertFalse(isReady(node));
                assertTrue(status(cluster, leader).contains("No further node may fail"));
            } else {
                assertEquals(2, transfers(url(node)));
            }
        }
    }

    @Test
    void aQueryOverAllMountsMissesNoneWhileRegionsAreSplitAndMerged() throws Exception {
        try (TestCluster cluster = new TestCluster(directory);
                ExecutorService readers = Executors.newCachedThreadPool()) {
            openAccounts(cluster);
            AtomicBoolean done = new AtomicBoolean();
            List<Future<Integer>> results = cluster.running().stream()
                    .map(node -> readers.submit(() -> readUntil(done, node))).toList();
            try {
                for (int i = 0; i < Tier.size(2, 100); i++) {
                    mergeLastRegion(cluster);
                    Await.until("the regions", () -> leaders(cluster).size() == 1);
                    splitOffB(cluster);

                }
            } finally {
                done.set(true);
            }
            for (Future<Integer> result : results) {
                System.out.println("complete results: " + result.get());
            }
        }
    }

    private static int readUntil(AtomicBoolean done, ClusterNode node) throws SQLException {
        int results = 0;
        try (Connection connection = DriverManager.getConnection(url(node))) {
            while (!done.get() || results == 0) {
                try {
                    assertEquals(List.of("a", "b"),
                            query(connection, "SELECT mount FROM all_mounts.entries ORDER BY mount"));
                    results++;
                } catch (SQLException e) {
                    assertTrue(Set.of("40001", "53000", "57P01", "57P03").contains(e.getSQLState()), e.toString());
                }
            }
        }
        return results;
    }

    /** Restarts the running nodes without their record of each other, so that only Raft can notice an older copy. */
    private static void forgetProgress(TestCluster cluster) throws IOException {
        for (ClusterNode node : List.copyOf(cluster.running())) {
            int number = (int) node.id();
            cluster.stop(number);
            Files.deleteIfExists(cluster.data(number).resolve(NodeFiles.PEERS));
            cluster.start(number);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOlderCopyStopsBeforeItVotesEvenIfOnlyARestartedPeerKnowsBetter(boolean startsFirst) throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            cluster.awaitRows(3);
            cluster.stop(3);
            Path older = copy(cluster.data(3), directory.resolve("older"));
            cluster.start(3);
            createAccounts(cluster);
            String id = cluster.node(3).describe().getDirectoryId();
            long start = cluster.node(3).describe().getProgressOrThrow(id).getStart();
            Await.until("node 2 to see the progress", () -> cluster.node(2).describe()
                    .getProgressOrDefault(id, DirectoryMark.getDefaultInstance()).getDurable() > start);
            List.of(1, 2, 3).forEach(cluster::stop);
            if (!startsFirst) {
                cluster.start(2);
            }
            ClusterNode stale = cluster.start(3, older);
            // A process would exit, which node 2 waits for.
            CompletableFuture<String> exit = stale.ended().whenCompleteAsync((_, _) -> cluster.stop(3));
            if (startsFirst) {
                cluster.start(2);
            }
            String reason = exit.get(1, TimeUnit.MINUTES);
            assertTrue(reason.contains("is an older copy"), reason);
            assertEquals(0, cluster.node(2).describe().getLeaderId());
            assertTrue(assertThrows(NokvException.class, () -> cluster.start(3, older)).getMessage()
                    .contains("is an older copy"));

            cluster.start(3);
            transfer(cluster.node(cluster.leader()));
            assertEquals(1, transfers(url(cluster.node(3))));
        }
    }
}
