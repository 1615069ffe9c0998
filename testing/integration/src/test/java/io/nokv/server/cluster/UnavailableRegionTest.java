package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.RegionUnavailable;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.proto.cluster.v1.Region;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.metrics.MountMetrics;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two of five nodes stop with the majority of a data region. Checks what SQL, the Java client, the metrics and the commands show. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class UnavailableRegionTest {
    private static final String PREFIX = "default:";

    @TempDir
    private Path directory;

    @Test
    void otherRegionsServeAndEveryMessageLeadsToTheRemedy() throws Exception {
        try (TestCluster cluster = TestCluster.stopped(directory, 5)) {
            Bank.spreadOver(cluster).close();
            ClusterChecks.execute(cluster.node(1), "INSERT INTO nokv.mounts (mount) VALUES ('other')");
            ClusterChecks.execute(cluster.node(1), ClusterChecks.insert("other", "account"));
            long other = cluster.split("other", "/");
            Map<Long, String> paths = new TreeMap<>();
            for (int i = 0; i < 24; i += 4) {
                paths.put(cluster.split("default", "/d" + i), PREFIX + "/d" + i);
            }
            cluster.insist("operators --pause");
            List<Region> regions = cluster.awaitThreeReplicas();
            List<Region> named = regions.stream().filter(region -> paths.containsKey(region.getId())).toList();
            Region ofOther = regions.stream().filter(region -> region.getId() == other).findFirst().orElseThrow();
            List<Long> stopped = pairs(5).filter(pair -> !isLost(regions.getFirst(), pair))
                    .filter(pair -> named.stream().map(region -> isLost(region, pair)).distinct().count() == 2)
                    .min(Comparator.comparing(pair -> isLost(ofOther, pair))).orElseThrow();
            Region lost = named.stream().filter(region -> isLost(region, stopped)).findFirst().orElseThrow();
            Region healthy = named.stream().filter(region -> !isLost(region, stopped)).findFirst().orElseThrow();
            int survivor = cluster.founderIds().stream().filter(id -> !stopped.contains(id.longValue())).findFirst()
                    .orElseThrow();
            String url = ClusterChecks.url(cluster.node(survivor));
            String lostInode = inodeOf(url, paths.get(lost.getId()));
            String healthyInode = inodeOf(url, paths.get(healthy.getId()));
            stopped.forEach(id -> cluster.stop(id.intValue()));

            String name = lost.getId() + " (from " + paths.get(lost.getId()) + ")";
            String error = RegionUnavailable.describe(name, stopped);
            Await.value("the error of a query", () -> listing(url, lostInode), result -> result.contains(error));
            Await.value("the result of a query", () -> listing(url, healthyInode), "[account]"::equals);
            for (int i = 0; i < 16; i++) {
                ClusterChecks.execute(cluster.node(survivor),
                        "INSERT INTO entries (parent, name, type) VALUES (%s, 'new%d', 'DIRECTORY')"
                                .formatted(healthyInode, i));
            }
            assertEquals(List.of("17"), ClusterChecks.query(url,
                    "SELECT count(*) FROM entries WHERE mount = 'default' AND parent = " + healthyInode));
            if (!isLost(ofOther, stopped)) {
                ClusterChecks.execute(cluster.node(survivor), ClusterChecks.insert("other", "second"),
                        "UPDATE entries SET size = 5 WHERE mount = 'other'");
                assertEquals(List.of("10"),
                        ClusterChecks.query(url, "SELECT sum(size) FROM entries WHERE mount = 'other'"));
            }
            assertEquals(isLost(ofOther, stopped) ? List.of() : List.of("nokv_mount_used_bytes{mount=\"other\"} 10"),
                    MountMetrics.text(cluster.node(survivor).database().namespace(), true).lines()
                            .filter(line -> line.startsWith("nokv_mount_used_bytes")).toList());
            try (NamespaceClient client = NamespaceClient
                    .connect(NamespaceClientOptions.of(cluster.node(survivor).grpcAddress(), 1).withMaxAttempts(2))) {
                NamespaceException failure = assertThrows(NamespaceException.class,
                        () -> client.lookup("default", Long.parseLong(lostInode), FileName.of("account"), 0));
                assertEquals(List.of(Reason.OVERLOADED, error), List.of(failure.reason(), failure.getMessage()));
                assertTrue(failure.isRegionUnavailable());
                Mutation create = new Mutation.Create("default", Long.parseLong(lostInode), FileName.of("new"),
                        NewInode.file(0644));
                failure = assertThrows(NamespaceException.class, () -> client.apply(create, null));
                assertTrue(failure.isRegionUnavailable(), failure.toString());
            }

            String status = CapturedRun.of("cluster", "status", "--addr", cluster.address(survivor)).expect(3).out();
            assertTrue(status.contains("Unavailable regions: ") && status.contains(" (from " + PREFIX + "/d")
                    && status.contains("Start the nodes " + stopped), status);
            String listed = CapturedRun.of("cluster", "regions", "--addr", cluster.address(survivor)).out();
            assertTrue(listed.contains(paths.get(lost.getId())), listed);
            for (long id : stopped) {
                String rejection = CapturedRun
                        .of("cluster", "remove", String.valueOf(id), "--addr", cluster.address(survivor)).expect(1)
                        .err();
                assertTrue(rejection.contains("nokv cluster recover"), rejection);
            }
            assertStatementsWaitWithinTheirLimit(cluster, url, lostInode, stopped);
        }
    }

    private static void assertStatementsWaitWithinTheirLimit(TestCluster cluster, String url, String lostInode,
            List<Long> stopped) throws Exception {
        String limited = url + (url.contains("?") ? "&" : "?") + "statementTimeoutMillis=";
        String count = "SELECT count(*) FROM entries WHERE mount = 'default' AND name = 'account' AND parent = "
                + lostInode;
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<List<String>> query = threads.submit(() -> ClusterChecks.query(limited + 300_000, count));
            Future<List<String>> change = threads.submit(() -> ClusterChecks.query(limited + 300_000,
                    "INSERT INTO entries (parent, name) VALUES (" + lostInode + ", 'late') RETURNING name"));
            try {
                SQLException late = assertThrows(SQLException.class, () -> ClusterChecks.query(limited + 4_000, count));
                assertEquals("57014", late.getSQLState(), late::toString);
            } finally {
                stopped.forEach(id -> cluster.start(id.intValue()));
            }
            assertEquals(List.of(List.of("1"), List.of("late")), List.of(query.get(), change.get()));
        }
    }

    private static Stream<List<Long>> pairs(long nodes) {
        return LongStream.rangeClosed(1, nodes).boxed()
                .flatMap(one -> LongStream.rangeClosed(one + 1, nodes).mapToObj(other -> List.of(one, other)));
    }

    private static boolean isLost(Region region, List<Long> stopped) {
        return region.getMembersList().containsAll(stopped);
    }

    private static String inodeOf(String url, String path) throws SQLException {
        return ClusterChecks.query(url, "SELECT INODE_OF('" + path + "')").getFirst();
    }

    /** Returns the names in a directory, or the message of the failure. */
    private static String listing(String url, String inode) {
        try {
            return ClusterChecks.query(url, "SELECT name FROM entries WHERE mount = 'default' AND parent = " + inode)
                    .toString();
        } catch (SQLException e) {
            return e.getMessage();
        }
    }
}
