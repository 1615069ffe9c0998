package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.InsecureChannelCredentials;
import io.nokv.server.cluster.admin.SessionCalls;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.sql.api.SessionRegistry;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code pg_stat_sessions}, and the signals to the sessions of other nodes. */
@Tag(Tier.CLUSTER)
class ClusterSessionsTest {
    private static final String SLEEP = "SELECT pg_sleep(100000)";

    @TempDir
    private static Path directory;

    private static TestCluster cluster;

    @BeforeAll
    static void start() throws IOException, SQLException {
        Path password = Files.writeString(directory.resolve("password"), "admin");
        cluster = TestCluster.withGateway(
                new TestCluster(directory, config -> config.withAdminPasswordFile(password.toString())), 3);
        try (Connection admin = connect("jdbc", cluster.node(1), "admin")) {
            for (String user : List.of("ada", "bob")) {
                text(admin, "CREATE USER " + user + " PASSWORD '" + user + "'");
                text(admin, "GRANT ALL ON MOUNT \"default\" TO " + user);
            }
            text(admin, "CREATE TABLE t (id int PRIMARY KEY)");
            text(admin, "GRANT ALL ON t TO PUBLIC");
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Connection connect(String protocol, ClusterNode node, String user) throws SQLException {
        return DriverManager.getConnection((protocol.equals("jdbc")
                ? "jdbc:nokv://" + node.jdbcAddress()
                : "jdbc:postgresql://" + node.postgresAddress()) + "/default", user, user);
    }

    private static String text(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            List<String> values = new ArrayList<>();
            if (statement.execute(sql)) {
                try (ResultSet rows = statement.getResultSet()) {
                    while (rows.next()) {
                        values.add(String.valueOf(rows.getObject(1)));
                    }
                }
            }
            return String.join(", ", values);
        }
    }

    private static String idOf(Connection connection) throws SQLException {
        return text(connection, "SELECT session_id FROM pg_stat_sessions WHERE is_current");
    }

    private static String row(Connection observer, String id) throws SQLException {
        return text(observer, "SELECT concat_ws('|', node, protocol, usename, client_addr, state, query)"
                + " FROM pg_stat_sessions WHERE session_id = " + id);
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc", "postgresql"})
    void anyNodeListsCancelsAndTerminatesASessionOfAGateway(String protocol) throws Exception {
        ClusterNode gateway = cluster.gateway();
        try (Connection ada = connect(protocol, gateway, "ada");
                Connection adaElsewhere = connect("jdbc", cluster.node(2), "ada");
                Connection bob = connect(protocol, cluster.node(2), "bob");
                Connection admin = connect("postgresql", cluster.node(3), "admin")) {
            String id = idOf(ada);
            String prefix = gateway.id() + "|" + protocol + "|ada|127.0.0.1|";
            FutureTask<String> sleep = new FutureTask<>(
                    () -> assertThrows(SQLException.class, () -> text(ada, SLEEP)).getSQLState());
            Thread.ofVirtual().start(sleep);
            Await.until("the statement to run", () -> row(admin, id).equals(prefix + "active|" + SLEEP));
            assertEquals("", row(bob, id));
            assertEquals("false",
                    text(bob, "SELECT pg_cancel_backend(" + id + ") OR pg_terminate_backend(" + id + ")"));
            assertEquals("true", text(adaElsewhere, "SELECT pg_cancel_backend('" + id + "')"));
            assertEquals("57014", sleep.get());

            ada.setAutoCommit(false);
            text(ada, "INSERT INTO t VALUES (1)");
            Await.until("the session to be idle",
                    () -> row(admin, id).equals(prefix + "idle in transaction|INSERT INTO t VALUES (1)"));
            assertEquals("true", text(admin, "SELECT pg_terminate_backend('" + id + "')"));
            Await.until("the session to end", () -> row(admin, id).isEmpty());
            String state = assertThrows(SQLException.class, ada::commit).getSQLState();
            assertTrue(state.startsWith("08") || state.equals("57P01"), state);
            assertEquals("0", text(admin, "SELECT count(*) FROM t"));
            assertEquals("false", text(admin, "SELECT pg_terminate_backend(" + id + ")"));
        }
    }

    @Test
    void aTerminatedJdbcSessionNamesTheCauseAndHidesPasswords() throws Exception {
        try (Connection bob = connect("jdbc", cluster.node(1), "bob");
                Connection admin = connect("jdbc", cluster.gateway(), "admin")) {
            String id = idOf(bob);
            text(bob, "ALTER USER bob PASSWORD 'bob'");
            assertFalse(row(admin, id).contains("PASSWORD"), row(admin, id));
            assertEquals("true", text(admin, "SELECT pg_terminate_backend(session_id) FROM pg_stat_sessions"
                    + " WHERE session_id = " + id));
            Await.until("the session to end", () -> row(admin, id).isEmpty());
            SQLException failure = assertThrows(SQLException.class, () -> text(bob, "SELECT 1"));
            assertEquals("08003", failure.getSQLState());
            assertTrue(failure.getMessage().contains("pg_terminate_backend"), failure.getMessage());
        }
    }

    /** A statement that ends many sessions would otherwise wait for the hung node once for each. */
    @Test
    void aDeliveredSignalDoesNotWaitForAHungNode() throws Exception {
        try (Connection ada = connect("jdbc", cluster.node(1), "ada");
                ServerSocket hung = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Nodes nodes = new Nodes(InsecureChannelCredentials.create())) {
            SessionCalls calls = new SessionCalls(
                    () -> Map.of(0L, "127.0.0.1:" + hung.getLocalPort(), 1L, cluster.storeAddresses().getFirst()),
                    nodes);

            assertEquals(new SessionRegistry.Delivery(true, List.of()),
                    calls.signal(Long.parseLong(idOf(ada)), SessionRegistry.Signal.CANCEL, null));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc", "postgresql"})
    void anyNodeNamesTheSessionThatBlocksAnother(String protocol) throws Exception {
        try (Connection holder = connect(protocol, cluster.gateway(), "ada");
                Connection waiter = connect("jdbc", cluster.node(2), "bob");
                Connection bob = connect(protocol, cluster.node(1), "bob");
                Connection admin = connect(protocol, cluster.node(3), "admin")) {
            String holding = text(holder, "SELECT pg_backend_pid()");
            String waiting = text(waiter, "SELECT pg_backend_pid()");
            text(admin, "CREATE TABLE " + protocol + " AS SELECT 1 AS id");
            text(admin, "GRANT ALL ON " + protocol + " TO PUBLIC");
            holder.setAutoCommit(false);
            text(holder, "UPDATE " + protocol + " SET id = 2");
            FutureTask<String> update = new FutureTask<>(
                    () -> text(waiter, "UPDATE " + protocol + " SET id = id + 10 RETURNING id"));
            Thread.ofVirtual().start(update);
            String blockers = "SELECT pid || ' ' || wait_event || ' ' || pg_blocking_pids(pid)::text FROM pg_stat_activity WHERE wait_event_type = 'Lock'";
            Await.until("the wait", () -> text(admin, blockers).equals(waiting + " transactionid {" + holding + "}"));
            assertEquals(waiting + " " + holding, text(admin, "SELECT w.pid || ' ' || h.pid FROM pg_locks w"
                    + " JOIN pg_locks h USING (locktype, transactionid) WHERE h.granted AND NOT w.granted"));
            assertEquals(waiting + " transactionid {}", text(bob, blockers));
            assertEquals(waiting, text(bob, "SELECT pid FROM pg_locks"));
            assertEquals("false", text(bob, "SELECT pg_terminate_backend(" + holding + ")"));
            assertEquals("true", text(admin, "SELECT pg_terminate_backend(" + holding + ")"));
            assertEquals("11", update.get());
            assertEquals("", text(admin, blockers) + text(admin, "SELECT pid FROM pg_locks"));
        }
    }

    @Test
    void advisoryLocksAreListedAndACancelEndsTheirWait() throws Exception {
        try (Connection holder = connect("postgresql", cluster.node(1), "ada");
                Connection waiter = connect("jdbc", cluster.gateway(), "ada");
                Connection observer = connect("jdbc", cluster.node(2), "ada")) {
            String waiting = text(waiter, "SELECT pg_backend_pid()");
            text(holder, "SELECT pg_advisory_lock(4294967298), pg_advisory_lock_shared(3, -4)");
            FutureTask<String> lock = new FutureTask<>(
                    () -> assertThrows(SQLException.class, () -> text(waiter, "SELECT pg_advisory_lock(3, -4)"))
                            .getSQLState());
            Thread.ofVirtual().start(lock);
            String locks = "SELECT concat_ws(' ', classid, objid, objsubid, mode, granted::text) FROM pg_locks WHERE locktype = 'advisory' ORDER BY 1";
            String held = "1 2 1 ExclusiveLock true, %s3 4294967292 2 ShareLock true";
            Await.until("the wait",
                    () -> text(observer, locks).equals(held.formatted("3 4294967292 2 ExclusiveLock false, ")));
            assertEquals(text(holder, "SELECT pg_backend_pid()"),
                    text(observer, "SELECT unnest(pg_blocking_pids(" + waiting + "))"));
            assertEquals("true", text(observer, "SELECT pg_cancel_backend(" + waiting + ")"));
            assertEquals("57014", lock.get());
            Await.until("the end of the wait", () -> text(observer, locks).equals(held.formatted("")));
            text(holder, "SELECT pg_advisory_unlock_all()");
            assertEquals("", text(observer, locks));
        }
    }

    @Test
    void bothViewsHaveTheSessionsOfAllNodesWithDistinctProcessIds() throws SQLException {
        try (Connection jdbc = connect("jdbc", cluster.node(1), "admin");
                Connection _ = connect("postgresql", cluster.node(2), "admin");
                Connection admin = connect("postgresql", cluster.node(1), "admin");
                PreparedStatement cancel = admin.prepareStatement("SELECT pg_cancel_backend(?)")) {
            Await.until("the sessions of other tests to end",
                    () -> text(jdbc, "SELECT count(*) FROM pg_stat_sessions").equals("3"));
            assertEquals("3",
                    text(jdbc, "SELECT count(DISTINCT pid) FROM pg_stat_activity JOIN pg_stat_sessions USING (pid)"));
            assertEquals("int4", cancel.getParameterMetaData().getParameterTypeName(1));
            assertEquals("false", text(admin, "SELECT pg_cancel_backend('" + Long.MAX_VALUE + "')"));
        }
    }
}
