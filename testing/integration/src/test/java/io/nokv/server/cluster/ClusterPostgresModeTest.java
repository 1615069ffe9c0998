package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that is created in PostgreSQL mode. */
@Tag(Tier.SYSTEM)
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class ClusterPostgresModeTest {
    @Test
    void everyNodeHasTheMode(@TempDir Path directory) throws SQLException {
        NokvConfig mode = ConfigFile.layers(null, directory).flag("--postgres-mode", "postgres.mode", true).config();
        try (TestCluster cluster = new TestCluster(directory,
                usual -> mode.withPorts(null, usual.jdbc().port(), usual.grpc().port(), 0).withPostgresPort(0))) {
            cluster.leader();
            for (int node = 1; node <= 3; node++) {
                try (Connection connection = DriverManager
                        .getConnection("jdbc:nokv://" + cluster.node(node).jdbcAddress() + "/default");
                        Statement statement = connection.createStatement()) {
                    statement.execute("CREATE TABLE IF NOT EXISTS nodes (seen time PRIMARY KEY)");
                    statement.execute("INSERT INTO nodes VALUES ('00:00:00.00000" + node + "')");
                    assertEquals(node, statement.executeUpdate("UPDATE nodes SET seen = seen"));
                }
            }
        }
    }
}
