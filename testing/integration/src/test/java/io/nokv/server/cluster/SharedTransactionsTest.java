package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MayFail;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.fsmeta.exec.mount.LedMounts;
import io.nokv.fsmeta.forward.Leaders;
import io.nokv.proto.cluster.v1.DrainMemberRequest;
import io.nokv.proto.cluster.v1.ListRegionsRequest;
import io.nokv.proto.cluster.v1.Region;
import io.nokv.proto.cluster.v1.SplitMountRequest;
import io.nokv.server.cluster.namespace.ForwardedCalls;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A transaction that changes mounts of two regions, which two nodes lead, is as one that changes two mounts of one. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class SharedTransactionsTest {
    /** The second row is there already. */
    private static final String HALF = "INSERT INTO entries (mount, parent, name, type) VALUES"
            + " ('a', INODE_OF('a:/'), 'x', 'FILE'), ('b', INODE_OF('b:/'), 'one', 'FILE')";

    @TempDir
    private static Path directory;

    private static TestCluster cluster;
    private static final AtomicInteger transfers = new AtomicInteger();
    private static volatile boolean over;

    @BeforeAll
    static void start() throws SQLException {
        cluster = new TestCluster(directory);
        try (Connection c = connect("default"); Statement s = c.createStatement()) {
            s.execute("INSERT INTO nokv.mounts (mount) VALUES ('a'), ('b')");
        }
        cluster.ask(node -> node.splitMount(SplitMountRequest.newBuilder().setMount("b").build()));
        Await.until("different leaders", () -> regionOf("a").getLeaderId() != 0 && regionOf("b").getLeaderId() != 0
                && regionOf("a").getLeaderId() != regionOf("b").getLeaderId());
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** A transaction ends with a leadership that a test before has left where it does not stay. */
    @BeforeEach
    void awaitBalance() {
        Await.value("balanced leaders", () -> regions(), regions -> regions.stream().map(Region::getLeaderId)
                .filter(id -> id != 0).distinct().count() >= regions.size());
    }

    private static List<Region> regions() {
        return cluster.ask(node -> node.listRegions(ListRegionsRequest.getDefaultInstance())).getRegionsList();
    }

    private static Region regionOf(String mount) {
        return regions().stream().filter(region -> region.getMountsList().contains(mount)).findFirst().orElseThrow();
    }

    private static Connection connect(String mount) throws SQLException {
        return DriverManager.getConnection("jdbc:nokv://" + cluster.node(1).jdbcAddress() + "/" + mount);
    }

    private static String insert(String mount, String name) {
        return "INSERT INTO entries (mount, parent, name, type) VALUES ('" + mount + "', INODE_OF('" + mount + ":/'), '"
                + name + "', 'FILE')";
    }

    private static String names(Connection connection) throws SQLException {
        List<String> names = new ArrayList<>();
        try (Statement s = connection.createStatement();
                ResultSet rows = s.executeQuery("SELECT mount || '/' || name FROM entries WHERE mount IN ('a', 'b')")) {
            while (rows.next()) {
                names.add(rows.getString(1));
            }
        }
        return String.join(" ", names.stream().sorted().toList());
    }

    @Test
    void aTransactionSeesItsChangesInBothAndOthersSeeAllOrNothing() throws Exception {
        for (String mount : List.of("a", "b", "default")) {
            try (Connection c = connect(mount); Connection other = connect("a"); Statement s = c.createStatement()) {
                c.setAutoCommit(false);
                s.execute(insert("a", "one"));
                s.execute(insert("b", "one"));
                assertEquals("a/one b/one", names(c));
                s.execute("SAVEPOINT half");
                assertEquals("23505", assertThrows(SQLException.class, () -> s.execute(HALF)).getSQLState());
                s.execute("ROLLBACK TO half");
                assertEquals("a/one b/one", names(c));
                assertEquals(2, s.executeUpdate("UPDATE entries SET name = 'two' WHERE mount IN ('a', 'b')"));
                assertEquals("a/two b/two", names(c));
                assertEquals(2, s.executeUpdate("UPDATE entries SET name = 'one' WHERE mount IN ('a', 'b')"));
                assertEquals("", names(other));
                c.commit();
                assertEquals("a/one b/one", names(other));
                assertEquals(2, s.executeUpdate("DELETE FROM entries WHERE mount IN ('a', 'b')"));
                c.rollback();
                assertEquals("a/one b/one", names(other));
                c.setAutoCommit(true);
                assertEquals(2, s.executeUpdate("DELETE FROM entries WHERE mount IN ('a', 'b')"));
                assertEquals("", names(other));
            }
        }
    }

    private static String rows(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "('b', " + Namespace.ROOT_INODE + ", 'r" + i + "')")
                .collect(Collectors.joining(", ", "INSERT INTO entries (mount, parent, name) VALUES ", ""));
    }

    /** They go there one behind the other, and all are taken back when the first is refused. */
    @Test
    void aStatementMayChangeManyRowsOfTheOtherRegion() throws Exception {
        try (Connection c = connect("a"); Statement s = c.createStatement()) {
            c.setAutoCommit(false);
            s.execute(insert("a", "first"));
            assertEquals(600, s.executeUpdate(rows(0, 600)));
            s.execute("SAVEPOINT many");
            assertEquals("23505",
                    assertThrows(SQLException.class, () -> s.executeUpdate(rows(599, 1_000))).getSQLState());
            s.execute("ROLLBACK TO many");
            assertEquals(601, s.executeUpdate("UPDATE entries SET size = 1 WHERE mount IN ('a', 'b')"));
            c.commit();
            assertEquals(601, s.executeUpdate("DELETE FROM entries WHERE mount IN ('a', 'b') AND size = 1"));
            c.commit();
            assertEquals("", names(c));
        }
    }

    private static void awaitLeaders() {
        Await.until("a leader of each region",
                () -> regionOf("a").getLeaderId() != 0 && regionOf("b").getLeaderId() != 0);
    }

    /** Also when it is sent again: the region of the first step remembers the answers to all. */
    @Test
    void stepsOfACallMayBeInBoth() throws Exception {
        try (NamespaceClient client = NamespaceClient.connect(NamespaceClientOptions.of(cluster.grpcAddresses(), 1));
                Connection c = connect("a")) {
            RequestId id = new RequestId(1, 2);
            List<Operation> steps = List.of(create("a", Namespace.ROOT_INODE, "file"),
                    new Mutation.Create("b", Namespace.ROOT_INODE, FileName.of("tree"), NewInode.directory(0755)),
                    create("b", Mutation.resultOf(1), "file"), new Query.GetAttr("b", Mutation.resultOf(2)),
                    new MayFail(create("b", Namespace.ROOT_INODE, "tree")));
            List<MutationResult> results = client.transact(steps, id);
            assertEquals("a/file b/file b/tree", names(c));
            assertEquals(results.get(2).entry(), results.get(3).entry());
            assertEquals(Reason.ALREADY_EXISTS, results.get(4).refusal().reason());
            assertEquals(results, client.transact(steps, id));
            assertEquals(Reason.ALREADY_EXISTS, assertThrows(NamespaceException.class, () -> client
                    .transact(List.of(create("a", Namespace.ROOT_INODE, "other"), steps.get(1)), null)).reason());
            assertEquals("a/file b/file b/tree", names(c));
            client.transact(List.of(new Mutation.Unlink("a", Namespace.ROOT_INODE, FileName.of("file")),
                    new Mutation.RemoveSubtree("b", Namespace.ROOT_INODE, FileName.of("tree"))), null);
            assertEquals("", names(c));
        }
    }

    @Test
    void aForwardedCallThatIsRejectedAfterAnUnansweredAttemptNeverCommits() {
        Mutation unlink = new Mutation.Unlink("default", Namespace.ROOT_INODE, FileName.of("late"));
        RequestId id = new RequestId(3, 4);
        AtomicInteger attempts = new AtomicInteger();
        try (NamespaceClient client = NamespaceClient.connect(cluster.grpcAddresses(), 1);
                Nodes nodes = Nodes.of(cluster.config(1), cluster.config(1).cluster().hosts());
                ThreadScheduler scheduler = new ThreadScheduler(1)) {
            Leaders leaders = new ForwardedCalls(cluster.follower().regions().kv(), () -> client,
                    node -> cluster.address((int) node), nodes,
                    new Ports(new SystemClock(), new SystemEntropy(), scheduler, null));
            assertEquals(Reason.NOT_FOUND, assertThrows(NamespaceException.class,
                    () -> leaders.call(LedMounts.leaderKey(1), Leaders.Retry.BY_REQUEST_ID, there -> {
                        if (attempts.incrementAndGet() == 1) {
                            throw new NamespaceException(Reason.UNKNOWN_OUTCOME, "the attempt stalls");
                        }
                        return there.apply(unlink, id);
                    })).reason());
            client.apply(create("default", Namespace.ROOT_INODE, "late"), null);
            // The stalled attempt arrives.
            assertEquals(Reason.NOT_FOUND,
                    assertThrows(NamespaceException.class, () -> client.apply(unlink, id)).reason());
            assertTrue(client.apply(unlink, null).inodeRemoved());
        }
    }

    private static Mutation create(String mount, long parent, String name) {
        return new Mutation.Create(mount, parent, FileName.of(name), NewInode.file(0644));
    }

    /** One moves from a file in one mount to a file in the other; what is lost with a node is tried again. */
    private static void transfer() {
        try (Connection c = connect("a"); Statement s = c.createStatement()) {
            c.setAutoCommit(false);
            while (!over) {
                try {
                    s.executeUpdate("UPDATE entries SET size = size - 1 WHERE mount = 'a' AND name = 'bank'");
                    s.executeUpdate("UPDATE entries SET size = size + 1 WHERE mount = 'b' AND name = 'bank'");
                    c.commit();
                    transfers.incrementAndGet();
                } catch (SQLException e) {
                    assertTrue(Set.of("40001", "08007", "53000").contains(e.getSQLState()), e.toString());
                    c.rollback();
                }
            }
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    /** Each of the leaders goes once, while money moves and others count it. */
    @Test
    @Tag(Tier.SLOW)
    void nothingIsLostWithALeader() throws Exception {
        try (Connection c = connect("default"); Statement s = c.createStatement()) {
            s.execute(insert("a", "bank"));
            s.execute(insert("b", "bank"));
            s.execute("UPDATE entries SET size = 1000000 WHERE mount IN ('a', 'b') AND name = 'bank'");
            List<CompletableFuture<Void>> tellers = Stream.generate(() -> CompletableFuture
                    .runAsync(SharedTransactionsTest::transfer, run -> Thread.ofPlatform().start(run))).limit(2)
                    .toList();
            for (String mount : List.of("a", "b")) {
                int wanted = transfers.get() + 20;
                while (transfers.get() < wanted) {
                    assertTrue(tellers.stream().noneMatch(CompletableFuture::isDone));
                    assertEquals("2000000", total(s));
                }
                int leader = (int) regionOf(mount).getLeaderId();
                if (leader == 1) {
                    cluster.ask(node -> node
                            .drainMember(DrainMemberRequest.newBuilder().setId(1).setDrained(true).build()));
                } else {
                    cluster.stop(leader);
                    assertEquals("2000000", total(s));
                    cluster.start(leader);
                }
                awaitLeaders();
            }
            over = true;
            tellers.forEach(CompletableFuture::join);
            assertEquals("2000000", total(s));
            assertEquals(2, s.executeUpdate("DELETE FROM entries WHERE mount IN ('a', 'b')"));
        } finally {
            over = true;
            cluster.ask(node -> node.drainMember(DrainMemberRequest.newBuilder().setId(1).setDrained(false).build()));
        }
    }

    /** Who asks a leader at its end is told so, and asks again. */
    private static String total(Statement s) throws SQLException {
        while (true) {
            try (ResultSet rows = s.executeQuery(
                    "SELECT sum(size) FROM entries WHERE mount IN ('a', 'b') AND name = 'bank'")) {
                assertTrue(rows.next());
                return rows.getString(1);
            } catch (SQLException e) {
                assertEquals("53000", e.getSQLState(), e.toString());
            }
        }
    }

    @Test
    void aConflictInOneRegionLeavesNothingInTheOther() throws Exception {
        try (Connection c = connect("a"); Connection other = connect("b"); Statement s = c.createStatement()) {
            c.setAutoCommit(false);
            s.execute(insert("a", "one"));
            s.execute(insert("b", "one"));
            try (Statement first = other.createStatement()) {
                first.execute(insert("b", "one"));
            }
            assertEquals("40001", assertThrows(SQLException.class, c::commit).getSQLState());
            assertEquals("b/one", names(other));
            c.rollback();
            assertEquals(1, s.executeUpdate("DELETE FROM entries WHERE mount IN ('a', 'b')"));
            c.commit();
            assertEquals("", names(other));
        }
    }
}
