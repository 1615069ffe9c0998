package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.server.config.TokensSection;
import io.nokv.server.token.TestIssuer;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tokens in a cluster: forwarded changes, the journal, and connections that outlive their token. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class ClusterTokensTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    private Path directory;

    private static Connection jdbc(String address, Path token) throws SQLException {
        return DriverManager.getConnection("jdbc:nokv://" + address + "/default?tokenFile=" + token);
    }

    /** Returns the first value of the result, or the empty string. */
    private static String run(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            ResultSet rows = statement.execute(sql) ? statement.getResultSet() : null;
            return rows != null && rows.next() ? rows.getString(1) : "";
        }
    }

    private static NamespaceClient grpc(ClusterNode node, Path token) {
        return NamespaceClient.connect(NamespaceClientOptions.of(node.grpcAddress(), 1).withTokenFile(token));
    }

    private static void create(Namespace namespace, String name) {
        namespace.apply(new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of(name), NewInode.file(0644)),
                null);
    }

    @Test
    void theRolesOfATokenReachTheLeader() throws Exception {
        TestIssuer issuer = new TestIssuer();
        TokensSection tokens = issuer.publish(directory.resolve("keys"), true);
        Path admin = Files.writeString(directory.resolve("admin"), issuer.token("operator", HOUR));
        Path writer = Files.writeString(directory.resolve("writer"), issuer.token("pod:ada", HOUR, "writers"));
        Path reader = Files.writeString(directory.resolve("reader"), issuer.token("pod:ada", HOUR, "readers"));
        try (TestCluster cluster = new TestCluster(directory, config -> config.withTokens(tokens));
                Connection root = jdbc(cluster.node(cluster.leader()).jdbcAddress(), admin)) {
            run(root, "CREATE ROLE writers");
            run(root, "CREATE ROLE readers");
            run(root, "GRANT ALL ON MOUNT \"default\" TO writers");
            run(root, "GRANT SELECT ON MOUNT \"default\" TO readers");
            run(root, "INSERT INTO nokv.journals (retention_ms) VALUES (86400000)");
            ClusterNode follower = cluster.follower();
            try (NamespaceClient writes = grpc(follower, writer);
                    NamespaceClient reads = grpc(follower, reader);
                    Connection sql = jdbc(follower.jdbcAddress(), writer)) {
                create(writes, "by-grpc");
                run(sql, "INSERT INTO files (path) VALUES ('/by-sql')");
                assertEquals(Reason.NOT_PERMITTED,
                        assertThrows(NamespaceException.class, () -> create(reads, "denied")).reason());
            }
            assertEquals("2", run(root, "SELECT count(*) FROM changes WHERE user_name = 'ada' AND path LIKE '/by-%'"));
            try (Connection replica = jdbc(TestCluster.awaitReads(follower).getReplicaJdbcAddress(), reader)) {
                assertEquals("ada", run(replica, "SELECT current_user"));
            }
            outliveTheToken(cluster, follower, root, reader, issuer.token("pod:ada", Duration.ofHours(9), "readers"));
        }
    }

    private static void outliveTheToken(TestCluster cluster, ClusterNode node, Connection root, Path token,
            String renewed) throws Exception {
        try (NamespaceClient client = grpc(node, token);
                Namespace.Watch watch = client.watch("default", Namespace.ROOT_INODE, 0, 10);
                Connection pooled = jdbc(node.jdbcAddress(), token);
                Connection postgres = DriverManager.getConnection(
                        "jdbc:postgresql://" + node.postgresAddress() + "/default", "token", Files.readString(token))) {
            cluster.clock(node.id()).step(2 * HOUR.toMillis());
            assertEquals("28000", assertThrows(SQLException.class, () -> run(pooled, "SELECT 1")).getSQLState());
            try (NamespaceClient late = grpc(node, token)) {
                assertEquals(Reason.NOT_AUTHENTICATED, assertThrows(NamespaceException.class, late::mounts).reason());
            }
            run(root, "INSERT INTO files (path) VALUES ('/later')");
            assertEquals(FileName.of("later"), watch.next(60_000).name());
            assertEquals("ada", run(postgres, "SELECT current_user"));
            Files.writeString(token, renewed);
            assertEquals("ada", run(pooled, "SELECT current_user"));
        }
    }
}
