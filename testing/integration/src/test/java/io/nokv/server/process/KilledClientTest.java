package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.load.directory.ImportReport;
import io.nokv.load.directory.TreeImport;
import io.nokv.server.cluster.ClusterNode;
import io.nokv.server.cluster.TestCluster;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nobody waits for a client or a gateway that is gone in the middle of its work: changes of others to the same things succeed at the first
 * try.
 */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class KilledClientTest {
    private static final int DIRECTORIES = 100;
    private static final int FILES = 20;

    @TempDir
    private Path directory;
    private TestCluster cluster;

    @BeforeEach
    void start() {
        cluster = new TestCluster(directory);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static String port(String address) {
        return address.substring(address.lastIndexOf(':') + 1);
    }

    /** Gives up at the first refusal. */
    private static NamespaceClient connect(ClusterNode node) {
        return NamespaceClient.connect(NamespaceClientOptions
                .of("127.0.0.1", Integer.parseInt(port(node.grpcAddress()))).withMaxAttempts(1));
    }

    private static Connection sql(ClusterNode node) throws SQLException {
        return DriverManager.getConnection("jdbc:nokv://" + node.jdbcAddress() + "/default");
    }

    private static Entry create(Namespace namespace, String name, NewInode what) {
        return namespace.apply(new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of(name), what), null)
                .entry();
    }

    /** What the transaction that never ended would have changed is as it was, and changes for others. */
    private static void changeWhatWasContested(ClusterNode node) throws SQLException {
        try (Connection c = sql(node); Statement s = c.createStatement()) {
            try (ResultSet rows = s.executeQuery(
                    "SELECT name, size FROM entries WHERE name IN ('contested', 'half') ORDER BY name")) {
                assertEquals(true, rows.next());
                assertEquals("contested 0", rows.getString(1) + " " + rows.getLong(2));
                assertFalse(rows.next());
            }
            assertEquals(1, s.executeUpdate("UPDATE entries SET size = 2 WHERE name = 'contested'"));
            assertEquals(1, s.executeUpdate("INSERT INTO entries (parent, name) VALUES (INODE_OF('/'), 'half')"));
        }
    }

    @Test
    @Tag(Tier.SLOW)
    void aClientThatIsKilledHoldsUpNobody() throws Exception {
        Path tree = Files.createDirectory(directory.resolve("tree"));
        for (int d = 0; d < DIRECTORIES; d++) {
            Path below = Files.createDirectory(tree.resolve("d" + d));
            for (int f = 0; f < FILES; f++) {
                Files.createFile(below.resolve("f" + f));
            }
        }
        ClusterNode gateway = cluster.follower();
        try (NamespaceClient client = connect(gateway)) {
            create(client, "contested", NewInode.file(0644));
            long filled = create(client, "filled", NewInode.directory(0755)).inode();
            ServerProcess.client(DyingClient.class, directory.resolve("client.log"), port(gateway.jdbcAddress()),
                    port(gateway.grpcAddress()), Long.toString(filled), tree.toString()).kill();

            changeWhatWasContested(gateway);
            DirPage page = client.readDirPlus("default", filled, null, 100, 0);
            for (Entry entry : page.entries()) {
                client.apply(new Mutation.Unlink("default", filled, entry.name()), null);
            }
            ImportReport report = new TreeImport(client, DyingClient.importOf(tree.toString())).run();
            assertEquals(DIRECTORIES + DIRECTORIES * FILES, report.entries());
            assertEquals(0, report.failed());
            assertEquals(report.entries(), client.quota(DyingClient.IMPORTED, Namespace.ROOT_INODE).usedInodes());
        }
    }

    @Test
    void aGatewayThatIsGoneTakesItsTransactionsAlong() throws Exception {
        ClusterNode leader = cluster.node(cluster.leader());
        ClusterNode gateway = cluster.follower();
        try (NamespaceClient client = connect(leader)) {
            create(client, "contested", NewInode.file(0644));
        }
        try (Connection lost = sql(gateway); Statement s = lost.createStatement()) {
            lost.setAutoCommit(false);
            s.executeUpdate("UPDATE entries SET size = 1 WHERE name = 'contested'");
            s.executeUpdate("INSERT INTO entries (parent, name) VALUES (INODE_OF('/'), 'half')");
            gateway.close();
            changeWhatWasContested(leader);
            assertThrows(SQLException.class, lost::commit);
        }
    }
}
