package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.jdbc.SessionStatus;
import io.nokv.kv.cluster.ClusterKv;
import io.nokv.proto.cluster.v1.DrainMemberRequest;
import io.nokv.server.queue.QueueWorkers;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A session at a node that does not lead is as one at the leader: results, types, refusals and transactions. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class SqlAtEveryNodeTest {
    private static final String INSERT = "INSERT INTO entries (parent, name, type) VALUES (INODE_OF('/'), '%s', 'FILE')";

    @TempDir
    private static Path directory;

    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = new TestCluster(directory);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Connection connect(ClusterNode node) throws SQLException {
        return DriverManager.getConnection("jdbc:nokv://" + node.jdbcAddress() + "/default");
    }

    private static Connection atFollower() throws SQLException {
        return connect(cluster.follower());
    }

    private static String shown(Object value) {
        return value instanceof byte[] bytes
                ? HexFormat.of().formatHex(bytes)
                : value == null ? "null" : value.getClass().getSimpleName() + " " + hash(value.toString());
    }

    private static String hash(String text) {
        return text.length() > 1_000 ? text.length() + " characters " + text.hashCode() : text;
    }

    private static String answer(Statement s, String sql) {
        StringBuilder out = new StringBuilder(sql);
        try {
            if (!s.execute(sql)) {
                return out.append(": ").append(s.getUpdateCount()).toString();
            }
            try (ResultSet rows = s.getResultSet()) {
                ResultSetMetaData columns = rows.getMetaData();
                while (rows.next()) {
                    out.append('\n');
                    for (int i = 1; i <= columns.getColumnCount(); i++) {
                        out.append(columns.getColumnTypeName(i)).append(' ').append(shown(rows.getObject(i)))
                                .append(", ");
                    }
                }
            }
        } catch (SQLException e) {
            out.append(": ").append(e.getSQLState()).append(' ').append(e.getMessage().lines().findFirst().orElse(""));
        }
        return out.toString();
    }

    /** Keeps the transaction usable after an error. */
    private static String answerAtSavepoint(Statement s, String sql) throws SQLException {
        s.execute("SAVEPOINT statement");
        String answer = answer(s, sql);
        if (answer(s, "SELECT 1").contains(": 25P02")) {
            s.execute("ROLLBACK TO statement");
        }
        return answer;
    }

    private static List<String> answers(ClusterNode node, List<String> statements) throws SQLException {
        List<String> answers = new ArrayList<>();
        try (Connection c = connect(node); Statement s = c.createStatement()) {
            for (String sql : statements) {
                answers.add(switch (sql) {
                    case "hold" -> {
                        c.setAutoCommit(false);
                        yield sql;
                    }
                    case "read only" -> {
                        c.setReadOnly(true);
                        yield sql;
                    }
                    case "commit" -> {
                        c.commit();
                        yield sql;
                    }
                    case "rollback" -> {
                        c.rollback();
                        yield sql;
                    }
                    default -> SessionStatus.of(c).inTransaction() ? answerAtSavepoint(s, sql) : answer(s, sql);
                });
            }
        }
        return answers;
    }

    private static void assertAlike(String... statements) throws SQLException {
        List<String> all = List.of(statements);
        assertEquals(String.join("\n", answers(cluster.node(cluster.leader()), all)),
                String.join("\n", answers(cluster.follower(), all)));
    }

    @Test
    void valuesAndRefusalsAreTheSame() throws Exception {
        assertAlike("hold", String.format(INSERT, "kept"),
                "SELECT TRUE, 1, CAST(2 AS BIGINT), 1e0/3, CAST('NaN' AS DOUBLE), CAST(1.50 AS DECIMAL(5,2)), 'ä\u0000€𝄞', x'00ff',"
                        + " CAST(NULL AS VARCHAR), TIMESTAMP '2024-02-29 12:13:14.567', DATE '1969-12-31', TIME '23:59:59',"
                        + " CURRENT_USER, REPEAT('ä', 1000000), REPEAT('ö', 1000000), REPEAT('ü', 1000000)",
                "SELECT name, type, mode, ctime > TIMESTAMP '2000-01-01 00:00:00' FROM entries", "SELECT 1/0",
                "SELECT nothing", "SELEC", "EXPLAIN SELECT name FROM entries",
                String.format(INSERT, "kept"), String.format(INSERT, "a/b"),
                "UPDATE entries SET mode = 384 RETURNING name, mode", "CREATE USER eva PASSWORD 'e'",
                "INSERT INTO nokv.mounts (mount) VALUES ('m')", "rollback",
                "SELECT count(*) FROM entries", "rollback");
        assertAlike("read only", String.format(INSERT, "a"), "CREATE USER eva PASSWORD 'e'", "BEGIN",
                "SELECT count(*) FROM entries", "COMMIT", "COMMIT", "ROLLBACK");
        assertAlike("BEGIN", "CREATE USER eva PASSWORD 'e'", "BEGIN", String.format(INSERT, "a"), "ROLLBACK",
                "SELECT count(*) FROM entries");
    }

    @Test
    void indexesAreMadeAndUsedAtEveryNode() throws Exception {
        try (Connection c = atFollower(); Statement s = c.createStatement()) {
            s.execute("CREATE INDEX labels ON xattrs (value) WHERE name = 'user.label'");
            s.execute(String.format(INSERT, "labelled"));
            s.execute("CREATE INDEX times ON entries (mtime)");
            s.execute("INSERT INTO xattrs (inode, name, value) VALUES (INODE_OF('/labelled'), 'user.label', X'61')");
        }
        assertAlike("SELECT inode = INODE_OF('/labelled') FROM xattrs WHERE name = 'user.label' AND text = 'a'",
                "SELECT name, state FROM indexes", "EXPLAIN SELECT max(mtime) FROM entries",
                "SELECT name FROM entries ORDER BY mtime_ns DESC LIMIT 1");
        try (Connection c = atFollower(); Statement s = c.createStatement()) {
            s.execute("DROP INDEX labels, times");
            s.execute("DELETE FROM entries WHERE parent = INODE_OF('/') AND name = 'labelled'");
        }
    }

    @Test
    void quotasOfOwnersHoldAtEveryNode() throws Exception {
        try (Connection c = atFollower(); Statement s = c.createStatement()) {
            s.execute("INSERT INTO nokv.owner_quotas (owner, id, limit_inodes) VALUES ('USER', 77, 1)");
            s.execute("INSERT INTO entries (parent, name, uid) VALUES (INODE_OF('/'), 'of 77', 77)");
            assertEquals("NSDQT", assertThrows(SQLException.class, () -> s.execute(
                    "INSERT INTO entries (parent, name, uid) VALUES (INODE_OF('/'), 'more', 77)")).getSQLState());
        }
        assertAlike("SELECT id, used_inodes FROM owner_quotas");
        try (Connection c = atFollower(); Statement s = c.createStatement()) {
            s.execute("DELETE FROM nokv.owner_quotas");
            s.execute("DELETE FROM entries WHERE parent = INODE_OF('/') AND name = 'of 77'");
        }
    }

    /** Neither node takes the session for one that commits by itself while the other one does not. */
    @Test
    void autocommitStaysOffWhenItsCommitFails() throws Exception {
        try (Connection a = atFollower();
                Connection b = atFollower();
                Statement s = a.createStatement();
                Statement other = b.createStatement()) {
            a.setAutoCommit(false);
            s.executeUpdate(String.format(INSERT, "both"));
            other.executeUpdate(String.format(INSERT, "both"));
            assertEquals("40001", assertThrows(SQLException.class, () -> a.setAutoCommit(true)).getSQLState());
            assertFalse(a.getAutoCommit());
            a.setAutoCommit(true);
            s.executeUpdate(String.format(INSERT, "later"));
            other.executeUpdate("DELETE FROM entries WHERE name = 'both'");
            assertEquals(1, other.executeUpdate("DELETE FROM entries"));
        }
    }

    /** Also one that runs at the leader; the transaction goes on from a savepoint. */
    @Test
    void statementsAreCancelledAndEndInTime() throws Exception {
        String endless = "SELECT count(*) FROM entries a, entries b, entries c, entries d, entries e, entries f, entries g"
                + " WHERE a.mode + b.mode + c.mode + d.mode + e.mode + f.mode + g.mode < 0";
        try (Connection c = atFollower(); Statement s = c.createStatement()) {
            c.setAutoCommit(false);
            for (int i = 0; i < 40; i++) {
                s.executeUpdate(String.format(INSERT, "e" + i));
            }
            s.execute("SAVEPOINT before");
            s.setQueryTimeout(1);
            assertEquals("57014", assertThrows(SQLException.class, () -> s.executeQuery(endless)).getSQLState());
            s.setQueryTimeout(0);
            s.execute("ROLLBACK TO before");
            CompletableFuture<String> state = CompletableFuture.supplyAsync(
                    () -> assertThrows(SQLException.class, () -> s.executeQuery(endless)).getSQLState());
            while (!state.isDone()) {
                s.cancel();
            }
            assertEquals("57014", state.join());
            s.execute("ROLLBACK TO before");
            assertEquals("SELECT count(*) FROM entries\nint8 Long 40, ", answer(s, "SELECT count(*) FROM entries"));
            c.rollback();
        }
    }

    /** It begins anew, for nobody has seen a row of it. */
    @Test
    void aQueryOutlivesTheLeadershipOfItsNode() throws Exception {
        int leader = cluster.leader();
        try (Connection c = connect(cluster.node(leader)); Statement s = c.createStatement()) {
            for (int i = 0; i < 30; i++) {
                s.executeUpdate(String.format(INSERT, "q" + i));
            }
            CompletableFuture<String> query = CompletableFuture.supplyAsync(() -> answer(s,
                    "SELECT count(*) FROM entries a, entries b, entries c, entries d WHERE a.mode + b.mode + c.mode + d.mode < 0"));
            drain(leader, true);
            Await.until("another leader", () -> cluster.leader() != leader);
            assertTrue(query.join().endsWith("int8 Long 0, "), query::join);
            drain(leader, false);
            s.executeUpdate("DELETE FROM entries");
        }
    }

    /** With the same rows: it reads on where it was, and opens directories that it had not come to. */
    @Test
    void aQueryGoesOnBehindItsFirstRow() throws Exception {
        int leader = cluster.leader();
        try (Connection c = connect(cluster.node(leader));
                Statement entries = c.createStatement();
                Statement tree = c.createStatement()) {
            for (int i = 0; i < 3; i++) {
                entries.execute(
                        "INSERT INTO entries (parent, name, type) VALUES (INODE_OF('/'), 'd" + i + "', 'DIRECTORY')");
                String parent = "(INODE_OF('/d" + i + "'), 'f";
                entries.execute("INSERT INTO entries (parent, name) VALUES " + IntStream.range(0, 3_000)
                        .mapToObj(n -> parent + n + "')").collect(Collectors.joining(", ")));
            }
            entries.setFetchSize(10);
            tree.setFetchSize(10);
            try (ResultSet all = entries.executeQuery("SELECT inode FROM entries");
                    ResultSet below = tree.executeQuery("SELECT path FROM TABLE(SUBTREE('/'))")) {
                assertTrue(all.next() && below.next());
                drain(leader, true);
                Await.until("another leader", () -> cluster.leader() != leader);
                assertRest(9_002, all);
                assertRest(9_002, below);
            }
            drain(leader, false);
            for (int i = 0; i < 3; i++) {
                entries.execute("DELETE FROM entries WHERE parent = INODE_OF('/d" + i + "')");
            }
            entries.execute("DELETE FROM entries");
        }
    }

    private static void assertRest(int count, ResultSet rows) throws SQLException {
        List<String> texts = new ArrayList<>();
        while (rows.next()) {
            texts.add(rows.getString(1));
        }
        assertEquals(count, texts.size());
        assertEquals(count, new HashSet<>(texts).size());
    }

    /** Else the cluster keeps old versions for it for ever. */
    @Test
    void aSessionThatEndsReleasesItsHold() throws Exception {
        ClusterNode node = cluster.follower();
        ClusterKv store = node.regions().kv().store();
        try (Connection c = connect(node); Statement s = c.createStatement()) {
            c.setAutoCommit(false);
            s.executeUpdate(String.format(INSERT, "left"));
            assertFalse(store.holds().isEmpty());
        }
        Await.until("the transaction to be released", () -> store.holds().isEmpty());
    }

    /** Nobody hears of the node that was lost, or that a file is there already. */
    @Test
    void singleChangesOutliveTheirLeader() throws Exception {
        int leader = cluster.leader();
        AtomicInteger made = new AtomicInteger();
        try (Connection c = atFollower(); Statement s = c.createStatement()) {
            CompletableFuture<Void> changes = CompletableFuture.runAsync(() -> {
                try {
                    while (made.get() < 40 || cluster.leader() == leader) {
                        assertEquals(1, s.executeUpdate(String.format(INSERT, "single" + made.incrementAndGet())));
                    }
                } catch (SQLException e) {
                    throw new AssertionError(e);
                }
            }, Thread::startVirtualThread);
            Await.until("ten changes", () -> {
                assertFalse(changes.isCompletedExceptionally());
                return made.get() >= 10;
            });
            drain(leader, true);
            changes.join();
            assertEquals(made.get(), s.executeUpdate("DELETE FROM entries"));
        } finally {
            drain(leader, false);
        }
    }

    private static void drain(int node, boolean drained) {
        cluster.ask(any -> any.drainMember(DrainMemberRequest.newBuilder().setId(node).setDrained(drained).build()));
    }

    private static Connection postgres(String address) throws SQLException {
        return DriverManager.getConnection("jdbc:postgresql://" + address + "/default?user=me&prepareThreshold=1");
    }

    @Test
    void postgresSettingsAndSavepointsFollowTheTransactionToTheLeader() throws Exception {
        try (Connection c = postgres(cluster.follower().postgresAddress()); Statement s = c.createStatement()) {
            s.execute("BEGIN; SAVEPOINT a; SET LOCAL application_name = inside; " + String.format(INSERT, "undone"));
            String query = "SELECT current_setting('application_name') || ' ' || count(*) FROM entries WHERE name = 'undone'";
            assertTrue(answer(s, query).endsWith("inside 1, "));
            s.execute("ROLLBACK TO a; SET TRANSACTION READ ONLY");
            assertTrue(answer(s, query).endsWith("Driver 0, "));
            assertTrue(answer(s, String.format(INSERT, "undone")).contains(": 25006"));
        }
    }

    @Test
    void aTransactionOutlivesTheLeader() throws Exception {
        int leader = cluster.leader();
        try (Connection there = connect(cluster.node(leader)); Connection here = atFollower()) {
            List<Connection> both = List.of(there, here);
            for (Connection c : both) {
                c.setAutoCommit(false);
                try (Statement s = c.createStatement()) {
                    s.executeUpdate(String.format(INSERT, "kept" + both.indexOf(c)));
                }
            }
            drain(leader, true);
            Await.until("another leader", () -> cluster.leader() != leader);
            there.commit();
            here.commit();
            here.setAutoCommit(true);
            try (Statement s = here.createStatement()) {
                assertEquals(2, s.executeUpdate("DELETE FROM entries"));
            }
        } finally {
            drain(leader, false);
        }
    }

    @Test
    void parametersAreTheSame() throws Exception {
        List<String> said = new ArrayList<>();
        for (ClusterNode node : List.of(cluster.node(cluster.leader()), cluster.follower())) {
            try (Connection c = connect(node);
                    PreparedStatement s = c.prepareStatement("SELECT CAST(? AS VARCHAR), CAST(? AS DOUBLE)")) {
                c.setAutoCommit(false);
                s.setFloat(1, 0.1f);
                s.setFloat(2, 0.1f);
                try (ResultSet rows = s.executeQuery()) {
                    rows.next();
                    said.add(rows.getString(1) + " " + rows.getString(2));
                }
                c.rollback();
            }
        }
        assertEquals(said.get(0), said.get(1));
    }

    @Test
    void aRefreshedAccessTimeFailsNoTransactionAtAnyNode() throws SQLException {
        try (NamespaceClient client = NamespaceClient.connect(cluster.grpcAddresses(), 8090)) {
            for (ClusterNode node : List.of(cluster.node(cluster.leader()), cluster.follower())) {
                List<Long> files = new ArrayList<>();
                for (String name : List.of("read-labelled", "read-locked", "read-renamed")) {
                    files.add(client.apply(new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of(name),
                            NewInode.file(0644)), null).entry().inode());
                }
                try (Connection c = connect(node); Statement s = c.createStatement()) {
                    c.setAutoCommit(false);
                    s.executeUpdate("INSERT INTO xattrs (inode, name, value) VALUES (" + files.getFirst()
                            + ", 'user.label', 'a')");
                    s.executeUpdate("UPDATE files SET path = '/read-moved' WHERE path = '/read-renamed'");
                    files.forEach(file -> client.apply(Mutation.SetAttr.refresh("default", file, 1_000L, null), null));
                    s.execute("SELECT inode FROM files WHERE path = '/read-locked' FOR UPDATE");
                    files.forEach(file -> client.apply(Mutation.SetAttr.refresh("default", file, 2_000L, null), null));
                    c.commit();
                    assertEquals(1, client.listXattrs("default", files.getFirst(), 0).size());
                    assertEquals(2_000, client.getAttr("default", files.get(1), 0).atimeNs());
                    assertEquals(3, s.executeUpdate(
                            "DELETE FROM files WHERE path IN ('/read-labelled', '/read-locked', '/read-moved')"));
                    c.commit();
                }
            }
        }
    }

    @Test
    void aRowLockHoldsAtEveryNode() throws SQLException {
        QueueWorkers.requireSharedLocks("jdbc:nokv://" + cluster.follower().jdbcAddress() + "/default",
                QueueWorkers.urls("", cluster.node(cluster.leader()).postgresAddress()).getLast(), () -> {});
    }
}
