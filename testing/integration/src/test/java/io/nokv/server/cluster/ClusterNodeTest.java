package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Namespace.Watch;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.client.AsynchronousCommits;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Any node answers, and what one acknowledged is there whoever leads. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class ClusterNodeTest {
    private static final int FILES = 5;
    private static final long PATIENCE_MILLIS = 300_000;

    @TempDir
    private static Path directory;
    private static TestCluster cluster;
    private static int mounts;

    /** The tests share the cluster, and each has a mount of its own. */
    private final String mount = "m" + ++mounts;

    @BeforeAll
    static void start() {
        cluster = new TestCluster(directory);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void restartStoppedNodes() {
        cluster.startAll().awaitReady();
        try (NamespaceClient client = NamespaceClient.connect(cluster.grpcAddresses(), 1)) {
            client.registerMount(mount);
        }
    }

    /** Answers the version. */
    private long create(String address, String name) {
        int colon = address.lastIndexOf(':');
        try (NamespaceClient client = NamespaceClient.connect(address.substring(0, colon),
                Integer.parseInt(address.substring(colon + 1)))) {
            return client.apply(
                    new Mutation.Create(mount, Namespace.ROOT_INODE, FileName.of(name), NewInode.file(0644)), null)
                    .version();
        }
    }

    private String names(String address) throws Exception {
        try (Connection c = DriverManager.getConnection("jdbc:nokv://" + address + "/" + mount);
                Statement s = c.createStatement();
                ResultSet rows = s.executeQuery("SELECT string_agg(name, ' ') FROM entries")) {
            assertTrue(rows.next());
            return rows.getString(1);
        }
    }

    /** What came into the root since {@code version}; since now for 0. */
    private String since(String address, long version) throws Exception {
        try (Connection c = DriverManager.getConnection("jdbc:nokv://" + address + "/" + mount);
                PreparedStatement s = c.prepareStatement(
                        "SELECT string_agg(kind || path_after, ' ') FROM SNAPSHOT_DIFF('/', ?)")) {
            s.setLong(1, version);
            ResultSet rows = s.executeQuery();
            assertTrue(rows.next());
            return rows.getString(1);
        }
    }

    /** The type of the first message that a client of PostgreSQL gets; R: it may go on. */
    private static char greeting(String address) throws Exception {
        int colon = address.lastIndexOf(':');
        byte[] names = "user\0me\0database\0default\0\0".getBytes(StandardCharsets.US_ASCII);
        try (Socket socket = new Socket(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)))) {
            socket.getOutputStream().write(
                    ByteBuffer.allocate(8 + names.length).putInt(8 + names.length).putInt(3 << 16).put(names).array());
            return (char) socket.getInputStream().read();
        }
    }

    @Test
    void aNodeThatDoesNotLeadPassesClientsOn() throws Exception {
        create(cluster.follower().grpcAddress(), "a");
        assertEquals("a", names(cluster.follower().jdbcAddress()));
        assertEquals('R', greeting(cluster.follower().postgresAddress()));
        assertEquals('R', greeting(TestCluster.awaitReads(cluster.follower()).getReplicaPostgresAddress()));
        for (long node = 1; node <= 3; node++) {
            String text = metrics();
            String leads = "nokv_cluster_leader{node=\"" + node + "\"} " + (node == cluster.leader() ? 1 : 0);
            assertTrue(text.contains("\n" + leads + "\n"), leads + "\n" + text);
            // It has no line before it has answered the one that is asked.
            String behind = "\nnokv_cluster_behind_entries{node=\"" + node + "\"} ";
            Await.until(behind, () -> metrics().contains(behind));
        }
    }

    private String metrics() throws IOException {
        URI metrics = URI.create("http://" + cluster.follower().httpAddress() + "/metrics");
        try (InputStream in = metrics.toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void theNextLeaderGoesOn() throws Exception {
        StringBuilder expected = new StringBuilder("x0");
        create(cluster.follower().grpcAddress(), "x0");
        for (int round = 1; round <= 2; round++) {
            int leader = cluster.leader();
            String stopped = cluster.stop(leader);
            create(cluster.follower().grpcAddress(), "x" + round);
            expected.append(" x").append(round);
            assertEquals(expected.toString(), names(stopped + "," + cluster.follower().jdbcAddress()));
            assertEquals(expected.toString(), names(cluster.follower().jdbcAddress()));
            cluster.start(leader);
        }
    }

    /** Whoever is connected to a node that goes on stays connected, whoever leads. */
    @Test
    void connectionsOutliveTheLeader() throws Exception {
        ClusterNode node = cluster.follower();
        int colon = node.grpcAddress().lastIndexOf(':');
        try (Connection c = DriverManager.getConnection("jdbc:nokv://" + node.jdbcAddress() + "/" + mount);
                Statement s = c.createStatement();
                NamespaceClient client = NamespaceClient.connect(node.grpcAddress().substring(0, colon),
                        Integer.parseInt(node.grpcAddress().substring(colon + 1)))) {
            String insert = "INSERT INTO entries (parent, name, type) VALUES (INODE_OF('/'), '%s', 'FILE')";
            assertEquals(1, s.executeUpdate(insert.formatted("a")));
            c.setAutoCommit(false);
            assertEquals(1, s.executeUpdate(insert.formatted("open")));
            cluster.stop(cluster.leader());
            client.apply(new Mutation.Create(mount, Namespace.ROOT_INODE, FileName.of("b"), NewInode.file(0644)),
                    null);
            c.commit();
            try (PreparedStatement batch = c.prepareStatement(insert.replace("'%s'", "?"))) {
                for (String name : List.of("c", "d", "e")) {
                    batch.setString(1, name);
                    batch.addBatch();
                }
                assertArrayEquals(new int[]{1, 1, 1}, batch.executeBatch());
            }
            c.commit();
            assertEquals("a b c d e open", names(node.jdbcAddress()));
            c.setAutoCommit(true);
            cluster.stop(IntStream.rangeClosed(1, 3).filter(id -> cluster.node(id) != null && id != node.id())
                    .findFirst().orElseThrow());
            Await.until("the node to lose its leader",
                    () -> !node.describe().getServes() && node.describe().getLeaderId() == 0);
            s.setQueryTimeout(1);
            for (String sql : List.of("SELECT count(*) FROM entries", insert.formatted("late"))) {
                SQLException late = assertThrows(SQLException.class, () -> s.execute(sql));
                // The timeout applies until the node knows that it is isolated.
                assertTrue(List.of("57014", "57P03").contains(late.getSQLState()), late.toString());
            }
        }
    }

    /** Whoever reads there sees what was acknowledged elsewhere a moment ago, and changes nothing. */
    @Test
    @Tag(Tier.SLOW)
    void everyNodeAnswersReadsFromItsReplica() throws Exception {
        StringBuilder expected = new StringBuilder("r0");
        create(cluster.follower().grpcAddress(), "r0");
        for (int round = 1; round <= 20; round++) {
            create(cluster.follower().grpcAddress(), "r" + (char) ('a' + round));
            expected.append(" r").append((char) ('a' + round));
            for (ClusterNode node : cluster.running()) {
                assertEquals(expected.toString(), names(TestCluster.awaitReads(node).getReplicaJdbcAddress()));
            }
        }
        String replica = TestCluster.awaitReads(cluster.follower()).getReplicaJdbcAddress();
        try (Connection c = DriverManager.getConnection("jdbc:nokv://" + replica + "/" + mount);
                Statement s = c.createStatement()) {
            try (ResultSet readOnly = s.executeQuery("SHOW transaction_read_only")) {
                assertTrue(readOnly.next());
                assertEquals("on", readOnly.getString(1));
            }
            SQLException refused = assertThrows(SQLException.class, () -> s.execute("DELETE FROM entries"));
            assertEquals("25006", refused.getSQLState(), refused.getMessage());
            c.setAutoCommit(false);
            for (int i = 0; i < 2; i++) {
                try (ResultSet rows = s.executeQuery("SELECT count(*) FROM entries")) {
                    assertTrue(rows.next());
                    assertEquals(21, rows.getLong(1));
                }
                create(cluster.follower().grpcAddress(), "later" + i);
            }
            c.commit();
        }
        NamespaceException refused = assertThrows(NamespaceException.class,
                () -> create(TestCluster.awaitReads(cluster.follower()).getReplicaGrpcAddress(), "no"));
        assertEquals(Reason.READ_ONLY, refused.reason());
        assertTrue(refused.getMessage().contains("on this read-only port"), refused.getMessage());
    }

    @Test
    void everyNodeKnowsWhatHasChanged() throws Exception {
        long version = create(cluster.follower().grpcAddress(), "a");
        create(cluster.follower().grpcAddress(), "b");
        for (ClusterNode node : cluster.running()) {
            assertEquals("CREATED/b", since(TestCluster.awaitReads(node).getReplicaJdbcAddress(), version));
            assertNull(since(TestCluster.awaitReads(node).getReplicaJdbcAddress(), 0));
        }
    }

    /** What a node has is looked at in a copy: the node goes on afterwards as if nobody had. */
    @Test
    @Tag(Tier.SLOW)
    void aStoppedNodeCanBeChecked(@TempDir Path own) throws Exception {
        try (TestCluster fresh = new TestCluster(own)) {
            ClusterChecks.execute(fresh.follower(), ClusterChecks.insert("default", "a"));
            int leader = fresh.leader();
            String[] fsck = {"fsck", "--data", fresh.data(leader).toString()};
            assertTrue(CapturedRun.of(fsck).expect(ExitCode.UNAVAILABLE).err().contains("LOCKED"));
            fresh.stop(leader);
            assertEquals("1 mounts, 1 directories, 1 inodes, 1 entries, 1,000 bytes: clean\n",
                    CapturedRun.of(fsck).expect(ExitCode.OK).out());
            fresh.start(leader);
            ClusterChecks.execute(fresh.follower(), ClusterChecks.insert("default", "b"));
            assertEquals(List.of("a", "b"),
                    ClusterChecks.query(ClusterChecks.url(fresh.follower()), "SELECT name FROM entries ORDER BY name"));
        }
    }

    /** The client does not wait for a majority with each change. */
    @Test
    void whatWasAnsweredIsSeenAtOnceAndKnownToBeThereAfterTheLeaderEnded() {
        try (NamespaceClient client = NamespaceClient.connect(cluster.grpcAddresses(), 8090)) {
            Namespace early = AsynchronousCommits.of(client);
            List<String> expected = new ArrayList<>();
            for (int i = 0; i < 60; i++) {
                String name = "f%02d".formatted(i);
                Entry made = early.apply(new Mutation.Create(mount, Namespace.ROOT_INODE, FileName.of(name),
                        NewInode.file(0644)), null).entry();
                expected.add(name);
                assertEquals(made.inode(),
                        early.lookup(mount, Namespace.ROOT_INODE, FileName.of(name), 0).inode());
                if (i % 20 == 10) {
                    assertEquals(expected, names(early));
                }
                if (i == 30) {
                    cluster.stop(cluster.leader());
                }
            }
            early.sync(mount);
            assertEquals(expected, names(client));
        }
    }

    private List<String> names(Namespace namespace) {
        return namespace.readDirPlus(mount, Namespace.ROOT_INODE, null, 100, 0).entries().stream()
                .map(entry -> entry.name().toString()).toList();
    }

    private void create(NamespaceClient client, int from) {
        for (int i = from; i < from + FILES; i++) {
            client.apply(new Mutation.Create(mount, Namespace.ROOT_INODE, FileName.of("f" + i), NewInode.file(0644)),
                    null);
        }
    }

    private void hear(Watch watch, int from, int to) {
        for (int i = from; i < to; i++) {
            WatchEvent event = watch.next(PATIENCE_MILLIS);
            assertNotNull(event, "f" + i);
            assertEquals(FileName.of("f" + i), event.name());
        }
    }

    /** A watch goes on when the node that serves it ends, at whichever node takes over. */
    @Test
    void everyChangeIsToldOnceWhoeverLeads() {
        try (NamespaceClient client = NamespaceClient.connect(cluster.grpcAddresses(), 8090);
                Watch watch = client.watch(mount, Namespace.ROOT_INODE, 0, 100)) {
            create(client, 0);
            hear(watch, 0, 2);
            int leader = cluster.leader();
            cluster.stop(leader);
            create(client, FILES);
            hear(watch, 2, 2 * FILES);
            cluster.start(leader);
            create(client, 2 * FILES);
            cluster.stop(cluster.leader());
            hear(watch, 2 * FILES, 3 * FILES);
            assertNull(watch.next(0));
        }
    }
}
