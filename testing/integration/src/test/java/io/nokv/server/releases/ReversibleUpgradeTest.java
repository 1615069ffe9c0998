package io.nokv.server.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.runtime.InstalledPostgres;
import io.nokv.kv.postgres.PostgresAddress;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.process.ClassArchive;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Jvm;
import io.nokv.testing.ServerConfigs;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Release 0.9.0 can serve its database again until {@code nokv upgrade} has run, with each kind of store. */
@Tag(Tier.CLUSTER)
final class ReversibleUpgradeTest {
    private final Path directory;
    private final UpgradedServers servers;
    private final ThreeJobs jobs;
    private final Jvm previous;

    ReversibleUpgradeTest(@TempDir Path directory) throws IOException, InterruptedException {
        this.directory = directory;
        this.servers = new UpgradedServers(directory);
        this.jobs = new ThreeJobs(directory);
        this.previous = UpgradedServers.previous();
    }

    /** {@code ConversionTest} cuts the power at each write of the last step. */
    @Test
    void aSingleServer() throws Exception {
        try (servers) {
            servers.add(previous);
            goBackAndUpgradeAgain();
            Path obstacle = blockMark(0);
            nokv("upgrade").expect(1);
            servers.kill();
            unblock(obstacle);
            Files.writeString(obstacle, "nokv");
            servers.restartAll(ClassArchive.nokv());
            assertFormat(9);
            finish();
        }
    }

    @Test
    void aCluster() throws Exception {
        try (HeldPorts ports = new HeldPorts(4); servers) {
            List<String> founders = IntStream.range(0, 3).mapToObj(node -> "127.0.0.1:" + ports.get(node)).toList();
            for (int id = 1; id <= founders.size(); id++) {
                servers.add(previous, "\"cluster\": {" + ServerConfigs.founder(id, founders) + "}");
            }
            goBackAndUpgradeAgain();
            servers.add(ClassArchive.nokv(), "\"cluster\": {\"address\": \"127.0.0.1:%d\", \"join\": [\"%s\"]}"
                    .formatted(ports.get(3), founders.getFirst()));
            servers.awaitReady();
            assertMarks("nokv 9 node");

            // All nodes are killed when some directories have the new mark, and the root has no decision.
            Path obstacle = blockMark(3);
            assertContains("node 4 has not stored format 10", nokv("upgrade").expect(1).err());
            assertEquals("nokv 10 node", servers.mark(0));
            assertContains("pending", nokv("status").expect(0).out());
            servers.kill();
            unblock(obstacle);
            servers.restartAll(ClassArchive.nokv());
            Await.until("the cluster to complete the upgrade", () -> servers.mark(3).equals("nokv 10 node"));
            finish();
            assertMarks("nokv 10 node");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag(Tier.SLOW)
    void aPostgresStore(boolean active) throws Exception {
        if (!active) {
            Tier.requireAll();
        }
        InstalledPostgres postgres = InstalledPostgres.shared();
        PostgresAddress address = postgres.database();
        try (servers) {
            for (int server = 0; server < (active ? 2 : 1); server++) {
                servers.add(previous, "\"store\": {\"url\": \"" + address + "\", \"active\": " + active + "}");
            }
            goBackAndUpgradeAgain();
            try (Connection dump = postgres.connect(address.database()); Statement statement = dump.createStatement()) {
                statement.execute("BEGIN; LOCK nokv.servers IN ACCESS SHARE MODE");
                assertContains("pg_dump", nokv("upgrade").expect(1).err());
                try (ChildProcess _ = new ChildProcess(
                        ClassArchive.nokv().command("upgrade", "--addr", servers.get(0).address("grpc")),
                        directory.resolve("upgrade.log"))) {
                    Await.until("the upgrade to wait for the dump", () -> postgres.count(address.database(),
                            "SELECT count(*) FROM pg_stat_activity WHERE query LIKE '%DROP CONSTRAINT%'"
                                    + " AND wait_event_type = 'Lock' AND datname = current_database()") > 0);
                    servers.kill();
                }
            }
            servers.restartAll(ClassArchive.nokv());
            finish();
            // An active server of 0.9.0 joins with this statement, possibly after it has checked the format.
            assertEquals("23514", assertThrows(SQLException.class, () -> postgres.execute(address.database(),
                    "INSERT INTO nokv.servers VALUES ('old', 9, '', '', now(), 0, 0, 0, 9)")).getSQLState());
        }
    }

    private void goBackAndUpgradeAgain() throws Exception {
        servers.awaitReady();
        jobs.run(servers.get(0));
        assertContains("the server runs release 0.9.0", nokv("upgrade").expect(0).err());
        for (int server = 0; server < servers.size(); server++) {
            if (server > 0) {
                assertContains("cannot finalize the upgrade", nokv("upgrade").expect(1).err());
            }
            servers.replace(server, ClassArchive.nokv());
            servers.awaitReady();
        }
        jobs.run(servers.get(0));
        assertFormat(9);
        ChildProcess.run(previous.command("restore", backUpAndRestore(9).toString(), "--data",
                directory.resolve("restored-by-previous").toString()));

        servers.restartAll(previous);
        jobs.run(servers.get(0));
        for (int server = 0; server < servers.size(); server++) {
            servers.get(server).terminate();
        }
        servers.restartAll(ClassArchive.nokv());
    }

    private void finish() throws Exception {
        assertContains("has format 10", nokv("upgrade").expect(0).out());
        assertContains("nothing to finalize", nokv("upgrade").expect(0).out());
        assertFormat(10);
        jobs.run(servers.get(0));
        backUpAndRestore(10);
        servers.kill();
        ChildProcess rejected = servers.replace(0, previous);
        assertNotEquals(0, rejected.await());
        assertTrue(rejected.errors().matches("(?s).*(does not support: nokv 10|has format 10).*"), rejected::errors);
    }

    private void assertFormat(int format) {
        for (int server = 0; server < servers.size(); server++) {
            String status = ThreeJobs.nokv(servers.get(server), "status").expect(0).out();
            assertContains("format:        " + format, status);
            assertEquals(format == 9, status.contains("pending; nokv upgrade"), status);
        }
        String finding = (format == 9 ? "warning " : "ok      ") + " format: the database has format " + format;
        assertContains(finding, CapturedRun.of("doctor", "--config", servers.config(0).toString()).out());
        assertContains(finding, CapturedRun.of("doctor", "--data", directory.resolve("none").toString(), "--http",
                servers.get(0).address("http")).out());
    }

    /** Checks that a restore keeps the format, and returns the backup. */
    private Path backUpAndRestore(int format) throws IOException {
        Path backup = directory.resolve("backup-" + format);
        Path restored = directory.resolve("restored-" + format);
        nokv("backup", backup.toString()).expect(0);
        CapturedRun.of("restore", backup.toString(), "--data", restored.toString()).expect(0);
        assertEquals("nokv " + format, UpgradedServers.markOf(restored));
        if (servers.mark(0).endsWith("node")) {
            Path node = directory.resolve("restored-node-" + format);
            CapturedRun.of("restore", backup.toString(), "--as-node", "--config", servers.config(0).toString(),
                    "--data", node.toString()).expect(0);
            assertEquals("nokv " + format + " node", UpgradedServers.markOf(node));
        }
        return backup;
    }

    /** Makes the next write of a server's mark fail, and returns the obstacle. */
    private Path blockMark(int server) throws IOException {
        return Files.createDirectories(servers.data(server).resolve("nokv.format.tmp/child")).getParent();
    }

    private static void unblock(Path obstacle) throws IOException {
        Files.delete(obstacle.resolve("child"));
        Files.delete(obstacle);
    }

    private void assertMarks(String expected) throws IOException {
        for (int server = 0; server < servers.size(); server++) {
            assertEquals(expected, servers.mark(server));
        }
    }

    private CapturedRun nokv(String... arguments) {
        return ThreeJobs.nokv(servers.get(0), arguments);
    }

    private static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), text);
    }
}
