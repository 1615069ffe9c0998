package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.config.TlsSection;
import io.nokv.server.tls.Certificates;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The nodes of a cluster speak TLS with each other, and with nobody else. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class ClusterTlsTest {
    @TempDir
    private Path directory;

    private static boolean isAnswered(NokvConfig config) {
        try (Nodes nodes = Nodes.of(config, config.cluster().hosts())) {
            return nodes.ask(config.cluster().members().get(1)) != null;
        }
    }

    @Test
    void nodesKnowEachOtherByTheirCertificates() throws Exception {
        try (TestCluster cluster = new TestCluster(directory,
                config -> config.withTls(Certificates.withAuthority("server", false)))) {
            int leader = cluster.leader();
            String url = "jdbc:nokv://" + cluster.follower().jdbcAddress() + "/default?sslrootcert="
                    + Certificates.file("ca.crt");
            try (Connection connection = DriverManager.getConnection(url);
                    Statement statement = connection.createStatement()) {
                assertEquals(1,
                        statement.executeUpdate("INSERT INTO entries (parent, name) VALUES (INODE_OF('/'), 'a')"));
                try (ResultSet rows = statement.executeQuery("SELECT count(*) FROM entries")) {
                    assertTrue(rows.next());
                    assertEquals(1, rows.getInt(1));
                }
            }
            assertTrue(leader > 0);
            NokvConfig node = cluster.config(1);
            // A busy machine may need longer than an answer may take.
            NokvConfig renewed = node.withTls(Certificates.withAuthority("renewed", false));
            assertTrue(IntStream.range(0, 20).anyMatch(_ -> isAnswered(renewed)));
            // A client's certificate is from the same authority, and for no member.
            assertFalse(isAnswered(node.withTls(Certificates.withAuthority("client", false))));
            assertFalse(isAnswered(node.withTls(Certificates.withAuthority("elsewhere", false))));
            assertFalse(isAnswered(node.withTls(Certificates.withAuthority("stranger", false))));
            assertFalse(isAnswered(node.withTls(new TlsSection(null, null, null, null))));
        }
    }
}
