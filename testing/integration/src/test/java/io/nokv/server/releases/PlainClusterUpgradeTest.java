package io.nokv.server.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cli.CapturedRun;
import io.nokv.server.process.ClassArchive;
import io.nokv.server.project.Environment;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Jvm;
import io.nokv.testing.ServerConfigs;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that release 0.9.0 has created without PostgreSQL mode and private files rolls to this release, goes back, and is finalized. */
@Tag(Tier.CLUSTER)
final class PlainClusterUpgradeTest {
    private static final int NODES = 3;

    private final Path directory;
    private final UpgradedServers servers;

    PlainClusterUpgradeTest(@TempDir Path directory) {
        this.directory = directory;
        servers = new UpgradedServers(directory);
    }

    private List<String> sql(int node, String user, String... statements) throws SQLException {
        return ReleasedDefinitions.run("jdbc:nokv://" + servers.get(node).address("jdbc") + "/default"
                + (user.isEmpty() ? "" : "?user=" + user + "&password=secret"), List.of(statements));
    }

    private void roll(Jvm release) throws IOException, SQLException {
        for (int node = 0; node < NODES; node++) {
            servers.replace(node, release);
            servers.awaitReady();
            assertConverted();
        }
    }

    /** The view keeps the dialect in which it was defined, while sessions on the nodes of both releases have PostgreSQL's. */
    private void assertConverted() throws SQLException {
        for (int node = 0; node < NODES; node++) {
            assertEquals(List.of("on", "5.0", "5", "70000"), sql(node, "", "SHOW nokv.postgres_mode",
                    "SELECT five FROM old", "SELECT 5::float8::text", "SELECT n FROM wide"));
        }
    }

    @Test
    @Tag(Tier.SLOW)
    void theFirstUpgradedNodeConvertsTheDatabase() throws Exception {
        Jvm previous = UpgradedServers.previous();
        try (HeldPorts ports = new HeldPorts(NODES); servers) {
            List<String> founders = IntStream.range(0, NODES).mapToObj(node -> "127.0.0.1:" + ports.get(node)).toList();
            for (int id = 1; id <= NODES; id++) {
                servers.addPlain(previous, "\"cluster\": {" + ServerConfigs.founder(id, founders) + "}");
            }
            servers.awaitReady();
            assertEquals(List.of("off"),
                    sql(0, "", "SHOW nokv.postgres_mode", "SET nokv.dialect = nokv",
                            "CREATE VIEW old AS SELECT 5::float8::text AS five",
                            "CREATE TABLE wide (n smallint)", "INSERT INTO wide VALUES (70000)"));
            CapturedRun.of("cluster", "upgrade", "--check", "--addr", founders.getFirst()).expect(0);
            roll(ClassArchive.nokv());
            servers.restartAll(previous);
            assertConverted();
            ThreeJobs.nokv(servers.get(0), "fsck").expect(0);
            servers.restartAll(ClassArchive.nokv());
            finalizeWithAPrivateFile();
        }
    }

    private void finalizeWithAPrivateFile() throws Exception {
        sql(0, "", "CREATE USER root SUPERUSER PASSWORD 'secret'");
        sql(0, "root", "CREATE USER ada PASSWORD 'secret'", "CREATE USER ben PASSWORD 'secret'",
                "GRANT ALL ON MOUNT \"default\" TO ada, ben");
        sql(1, "ada", "INSERT INTO files (path, type, mode) VALUES ('/vault', 'DIRECTORY', 448)",
                "INSERT INTO files (path) VALUES ('/vault/key')");
        sql(0, "root", "SELECT read_version FROM SNAPSHOT_SUBTREE('/', label => 'before')");
        String keys = "SELECT count(*) FROM files%s WHERE name = 'key'";
        assertEquals(List.of("1"), sql(2, "ben", keys.formatted("")));

        String out = CapturedRun.in(new Environment(directory, Map.of("NOKV_PASSWORD", "secret")), "upgrade", "--user",
                "root", "--addr", servers.get(1).address("grpc")).expect(0).out();
        assertTrue(out.startsWith("default:/vault becomes private to ada\nfinalized the upgrade"), out);
        for (int node = 0; node < NODES; node++) {
            assertEquals("nokv 10 node", servers.mark(node));
            assertEquals(List.of("0", "1"),
                    sql(node, "ben", keys.formatted(""), keys.formatted(" FOR VERSION AS OF 'before'")));
            assertEquals(List.of("1"), sql(node, "ada", keys.formatted("")));
        }
    }
}
