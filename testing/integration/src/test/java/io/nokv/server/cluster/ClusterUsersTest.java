package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLInvalidAuthorizationSpecException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users are the same at every node, whoever leads. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class ClusterUsersTest {
    @TempDir
    private Path directory;

    private static String ask(String address, String user, String statement) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:nokv://" + address + "/default?" + user);
                Statement s = connection.createStatement()) {
            if (!s.execute(statement)) {
                return "done";
            }
            try (ResultSet rows = s.getResultSet()) {
                assertTrue(rows.next());
                return rows.getString(1);
            }
        }
    }

    private static String stateOf(ClusterNode node, String user, String statement) {
        return assertThrows(SQLException.class, () -> ask(node.jdbcAddress(), user, statement)).getSQLState();
    }

    @Test
    void everyNodeKnowsTheUsers() throws Exception {
        Path password = Files.writeString(directory.resolve("password"), "secret");
        String ada = "user=ada&password=a";
        try (TestCluster cluster = new TestCluster(directory,
                config -> config.withAdminPasswordFile(password.toString()))) {
            String follower = cluster.follower().jdbcAddress();
            assertEquals("28000", assertThrows(SQLException.class, () -> ask(follower, "", "SELECT 1")).getSQLState());
            String admin = "user=admin&passwordFile=" + password;
            assertEquals("done", ask(follower, admin, "CREATE USER ada PASSWORD 'a'"));
            assertEquals("done", ask(follower, admin, "GRANT SELECT ON MOUNT \"default\" TO ada"));
            assertEquals("ada", ask(follower, ada, "SELECT CURRENT_USER"));
            for (ClusterNode node : cluster.running()) {
                assertEquals("42501",
                        stateOf(node, ada, "INSERT INTO entries (parent, name) VALUES (INODE_OF('/'), 'a')"));
                assertEquals("42501", stateOf(node, ada, "CREATE USER eve PASSWORD 'e'"));
            }
            assertEquals("done", ask(follower, admin, "REVOKE ALL ON MOUNT \"default\" FROM ada"));
            for (ClusterNode node : cluster.running()) {
                assertEquals("NSMNT", stateOf(node, ada, "SELECT count(*) FROM entries"));
            }
            seeThroughARole(cluster, admin, ada);
            changeOneDirectory(cluster, admin, ada);
            keepOwnersAcrossNodes(cluster, admin, ada);
            revokeAtEveryReplicaPort(cluster, admin, ada);
            assertEquals("done", ask(follower, admin, "GRANT SELECT ON MOUNT \"default\" TO ada"));

            String stopped = cluster.stop(cluster.leader());
            String next = stopped + "," + cluster.follower().jdbcAddress();
            assertEquals("ada", ask(next, ada, "SELECT CURRENT_USER"));
            assertEquals("3", ask(next, admin, "SELECT count(*) FROM TABLE(USERS())"));
            String replica = TestCluster.awaitReads(cluster.follower()).getReplicaJdbcAddress();
            assertEquals("28000", assertThrows(SQLException.class, () -> ask(replica, "", "SELECT 1")).getSQLState());
            assertEquals("8", askOnceKnown(replica, ada, "SELECT count(*) FROM entries"));
            assertEquals("42501", stateOf(cluster.follower(), ada, "DELETE FROM nokv.sessions"));
        }
    }

    private static void seeThroughARole(TestCluster cluster, String admin, String ada) throws SQLException {
        String any = cluster.follower().jdbcAddress();
        assertEquals("done", ask(any, admin, "CREATE ROLE readers"));
        assertEquals("done", ask(any, admin, "GRANT SELECT ON MOUNT \"default\" TO readers"));
        assertEquals("done", ask(any, admin, "GRANT readers TO ada"));
        for (ClusterNode node : cluster.running()) {
            assertEquals("0", ask(node.jdbcAddress(), ada, "SELECT count(*) FROM entries"));
        }
        assertEquals("2BP01", stateOf(cluster.follower(), admin, "DROP ROLE readers"));
        assertEquals("done", ask(any, admin, "DROP OWNED BY readers"));
        for (ClusterNode node : cluster.running()) {
            assertEquals("NSMNT", stateOf(node, ada, "SELECT count(*) FROM entries"));
        }
        assertEquals("done", ask(any, admin, "DROP ROLE readers"));
    }

    /** Through any node, in SQL and over gRPC, the directory that was granted and nothing beside it. */
    private static void changeOneDirectory(TestCluster cluster, String admin, String ada) throws SQLException {
        String any = cluster.follower().jdbcAddress();
        for (String name : List.of("own", "other")) {
            ask(any, admin, "INSERT INTO entries (parent, name, type) VALUES (INODE_OF('/'), '" + name
                    + "', 'DIRECTORY')");
        }
        long own = Long.parseLong(ask(any, admin, "SELECT INODE_OF('/own')"));
        long other = Long.parseLong(ask(any, admin, "SELECT INODE_OF('/other')"));
        assertEquals("done", ask(any, admin, "GRANT ALL ON DIRECTORY '/own' TO ada"));
        String insert = "INSERT INTO entries (parent, name) VALUES (%d, '%s')";
        for (ClusterNode node : cluster.running()) {
            String name = node.grpcAddress().replace(':', '-');
            assertEquals("done", ask(node.jdbcAddress(), ada, insert.formatted(own, "sql-" + name)));
            assertEquals("NSENT", stateOf(node, ada, insert.formatted(other, "sql-" + name)));
            int colon = node.grpcAddress().lastIndexOf(':');
            try (NamespaceClient client = NamespaceClient.connect(NamespaceClientOptions
                    .of("127.0.0.1", Integer.parseInt(node.grpcAddress().substring(colon + 1)))
                    .withLogin("ada", "a"))) {
                Mutation.Create create = new Mutation.Create("default", own, FileName.of(name), NewInode.file(0644));
                client.apply(create, null);
                assertEquals(Reason.NOT_FOUND, assertThrows(NamespaceException.class, () -> client.apply(
                        new Mutation.Create("default", other, FileName.of(name), NewInode.file(0644)), null)).reason());
            }
        }
        assertEquals("6", ask(any, ada, "SELECT count(*) FROM entries"));
    }

    private static NamespaceClient client(ClusterNode node, String user, String password) {
        String address = node.grpcAddress();
        return NamespaceClient.connect(NamespaceClientOptions
                .of("127.0.0.1", Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)))
                .withLogin(user, password));
    }

    /** A follower forwards the user's id with sessions, snapshots, steps and SQL. */
    private static void keepOwnersAcrossNodes(TestCluster cluster, String admin, String ada) throws SQLException {
        ClusterNode follower = cluster.follower();
        long own = Long.parseLong(ask(follower.jdbcAddress(), ada, "SELECT INODE_OF('/own')"));
        try (NamespaceClient ofAdmin = client(follower, "admin", "secret");
                NamespaceClient ofAda = client(follower, "ada", "a")) {
            long session = ofAdmin.createSession("default", "", Session.MAX_TTL_MILLIS).id();
            long version = ofAdmin.snapshotSubtree("default", own, "").readVersion();
            assertEquals(Reason.SESSION_NOT_FOUND,
                    assertThrows(NamespaceException.class, () -> ofAda.destroySession("default", session)).reason());
            assertEquals(Reason.NOT_PERMITTED,
                    assertThrows(NamespaceException.class, () -> ofAda.retireSnapshot("default", own, version))
                            .reason());
            ofAda.destroySession("default", ofAda.createSession("default", "", 0).id());
            assertEquals(0,
                    ofAda.transact(List.of(new Query.GetAttr("default", own)), null).getFirst().entry().parent());
        }
        ask(follower.jdbcAddress(), admin, "CREATE USER gone PASSWORD 'g'");
        ask(follower.jdbcAddress(), admin, "GRANT SELECT ON MOUNT \"default\" TO gone");
        try (Connection gone = DriverManager.getConnection("jdbc:nokv://" + follower.jdbcAddress() + "/default", "gone",
                "g");
                Statement statement = gone.createStatement()) {
            ask(follower.jdbcAddress(), admin, "DROP USER gone");
            ask(follower.jdbcAddress(), admin, "CREATE USER gone SUPERUSER");
            assertEquals("28000",
                    assertThrows(SQLException.class, () -> statement.execute("CREATE USER eve")).getSQLState());
        }
        ask(follower.jdbcAddress(), admin, "DROP USER gone");
    }

    /** When REVOKE returns, no replica port shows rows any more, including that of the leader. */
    private static void revokeAtEveryReplicaPort(TestCluster cluster, String admin, String ada) throws SQLException {
        ClusterNode leader = cluster.node(cluster.leader());
        for (ClusterNode node : cluster.running()) {
            String replica = TestCluster.awaitReads(node).getReplicaJdbcAddress();
            try (Connection reader = DriverManager.getConnection("jdbc:nokv://" + replica + "/default?" + ada);
                    Statement statement = reader.createStatement()) {
                for (int round = 0; round < 2; round++) {
                    assertTrue(statement.executeQuery("SELECT name FROM entries").next());
                    ask(leader.jdbcAddress(), admin, "REVOKE ALL ON DIRECTORY '/own' FROM ada");
                    assertFalse(statement.executeQuery("SELECT name FROM entries").next());
                    ask(leader.jdbcAddress(), admin, "GRANT ALL ON DIRECTORY '/own' TO ada");
                }
            }
        }
    }

    /** A replica hears of a new user within a second. */
    private static String askOnceKnown(String address, String user, String sql) throws SQLException {
        return Await.value("the replica to know " + user, () -> {
            try {
                return ask(address, user, sql);
            } catch (SQLInvalidAuthorizationSpecException e) {
                return null;
            }
        }, Objects::nonNull);
    }
}
