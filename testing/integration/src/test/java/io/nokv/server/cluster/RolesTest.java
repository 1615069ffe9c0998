package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.proto.cluster.v1.MemberRole;
import io.nokv.proto.cluster.v1.Node;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.console.ConsoleRequests;
import io.nokv.server.embedded.Gateway;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that only answer clients, and nodes that only hold the rows. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class RolesTest {
    @TempDir
    private Path directory;

    private static String ask(Statement select, String sql) throws SQLException {
        try (ResultSet rows = select.executeQuery(sql)) {
            assertTrue(rows.next(), sql);
            return rows.getString(1);
        }
    }

    @Test
    void aStoreLeadsAndAGatewayAnswers() throws SQLException {
        try (TestCluster cluster = new TestCluster(directory)) {
            int gateway = cluster.join(ClusterSection.GATEWAY);
            int store = cluster.join(ClusterSection.STORE);
            cluster.awaitRole(gateway, MemberRole.MEMBER_ROLE_GATEWAY);
            cluster.awaitRole(store, MemberRole.MEMBER_ROLE_FOLLOWER);
            Node said = cluster.node(store).describe();
            assertEquals("", said.getJdbcAddress() + said.getGrpcAddress() + said.getPostgresAddress()
                    + said.getReplicaJdbcAddress());
            CapturedRun.of("migrate", "transfer-leader", String.valueOf(store), "--addr", cluster.address(gateway))
                    .expect(ExitCode.OK);
            try (Connection connection = DriverManager
                    .getConnection("jdbc:nokv://" + cluster.node(gateway).jdbcAddress() + "/default");
                    Statement statement = connection.createStatement()) {
                statement.execute("INSERT INTO entries (parent, name, type) VALUES (INODE_OF('/'), 'a', 'FILE')");
                assertEquals("a", ask(statement, "SELECT name FROM entries WHERE parent = INODE_OF('/')"));
                assertEquals("GATEWAY", ask(statement, "SELECT role FROM nodes WHERE node = " + gateway));
                assertEquals("is a storage-only node and does not serve clients",
                        ask(statement, "SELECT note FROM nodes WHERE node = " + store));
                assertEquals("LEADER", ask(statement, "SELECT role FROM nodes WHERE node = " + store));
            }
            aGatewayStoresNothing(cluster, gateway);
            onlyTheGatewayHasDataPages(cluster.node(gateway), cluster.node(store));
            aProgramEmbedsAGateway(cluster, cluster.node(gateway));
            cluster.stop(gateway);
            cluster.awaitSize(4);
        }
    }

    private void aGatewayStoresNothing(TestCluster cluster, int id) throws SQLException {
        ClusterNode gateway = cluster.node(id);
        assertFalse(Files.exists(directory.resolve("joined1")));
        assertEquals(List.of(), gateway.regions().all());
        assertTrue(gateway.regions().routes().stream().allMatch(route -> route.region().peerOn(id) == null));
        Await.value("the gateway to be ready", gateway::describe,
                node -> (node.getProblem() + node.getNotReady()).isEmpty());
        // On a busy machine, a node can miss the deadline of one status request.
        Await.value("the status to show the gateway",
                () -> CapturedRun.of("cluster", "status", "--addr", cluster.address(1)).out(),
                status -> status.contains(gateway.jdbcAddress()));
        try (Connection postgres = DriverManager
                .getConnection("jdbc:postgresql://" + gateway.postgresAddress() + "/default?user=anybody");
                Statement statement = postgres.createStatement();
                NamespaceClient client = NamespaceClient.connect(gateway.grpcAddress(), 1)) {
            assertEquals("a", ask(statement, "SELECT name FROM entries"));
            assertEquals(1, client.readDir("default", Namespace.ROOT_INODE, null, 10, 0).items().size());
        }
    }

    private static void onlyTheGatewayHasDataPages(ClusterNode gateway, ClusterNode store) {
        ConsoleRequests console = new ConsoleRequests(gateway.httpAddress(), null);
        String version = console.write("SELECT read_version FROM SNAPSHOT_SUBTREE('/'); UPDATE entries SET size = 7")
                .at("/results/0/rows/0/0").asText();
        assertEquals("7", console.get("browse").json().at("/items/0/stat/size").asText());
        assertEquals("0", console.get("entry?path=/a&at=" + version).json().at("/stat/size").asText());
        assertEquals("/a", console.get("diff?since=" + version).json().at("/changes/0/after/path").asText());
        for (String page : List.of("overview", "space", "past", "hot", "statements", "nodes", "trash", "sessions",
                "versions", "snapshots", "consumers")) {
            assertEquals(200, console.get(page).status(), page);
        }
        assertEquals(403, new ConsoleRequests(store.httpAddress(), null).post("sql", "SELECT 1").status());
    }

    private void aProgramEmbedsAGateway(TestCluster cluster, ClusterNode other) throws SQLException {
        try (Gateway embedded = Gateway.connect(cluster.address(1), cluster.address(2));
                Connection connection = DriverManager.getConnection("jdbc:nokv:gateway:" + cluster.address(3));
                Statement statement = connection.createStatement()) {
            embedded.namespace().apply(
                    new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of("b"), NewInode.file(0644)), null);
            assertEquals("2", ask(statement, "SELECT count(*) FROM entries"));
            // A gateway that gets no listing from the root region's leader lists only the stores.
            Await.value("all gateways to be listed",
                    () -> ask(statement, "SELECT count(*) FROM nodes WHERE role = 'GATEWAY'"), "3"::equals);
            // A change of the users has reached every gateway when it returns.
            embedded.namespace().users().create("admin", null, true, true);
            assertNotNull(other.database().namespace().users().find("admin"));
            cluster.node(1).database().namespace().users().drop("admin");
            assertTrue(embedded.namespace().users().isEmpty());
        }
    }

    @Test
    void aServerThatWorksAloneHasEveryRole() {
        NokvConfig config = LocalServer.config();
        for (String role : new String[]{ClusterSection.GATEWAY, ClusterSection.STORE}) {
            NokvConfig narrowed = config.withCluster(config.cluster().as(role));
            NokvException refusal = assertThrows(NokvException.class,
                    () -> DirectoryDeployment.start(directory.resolve("alone"), narrowed).close());
            assertTrue(refusal.getMessage().contains("cluster.join"), refusal::getMessage);
        }
        NokvConfig founder = config
                .withCluster(new ClusterSection(null, null, "127.0.0.1:1", null).as(ClusterSection.GATEWAY));
        NokvException refusal = assertThrows(NokvException.class,
                () -> ClusterNode.start(directory.resolve("founder"), founder).close());
        assertTrue(refusal.getMessage().contains("a gateway cannot start a new cluster"), refusal::getMessage);
    }
}
