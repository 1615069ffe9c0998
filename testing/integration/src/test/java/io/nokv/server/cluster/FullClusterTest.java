package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.testing.Await;
import io.nokv.testing.Delays;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Base64;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three real nodes on small file systems that fill up. {@code FullDisksTest} covers the same in the simulator. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
@Timeout(900)
class FullClusterTest {
    private static final String NO_SPACE = "53100";
    private static final Set<String> TRANSIENT = Set.of("53000", "40001", "57P03");
    private static final int LINKS = 50;

    @TempDir
    private Path directory;
    private TestCluster cluster;
    private final Random random = new Random(1);
    private int writes;
    private String lastError = "";

    private static boolean run(String... command) throws Exception {
        return new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start().waitFor() == 0;
    }

    private Path disk(int node) {
        return directory.resolve("n" + node);
    }

    @BeforeEach
    void start() throws Exception {
        for (int node = 1; node <= 3; node++) {
            Assumptions.assumeTrue(
                    run("mount", "-t", "tmpfs", "-o", "size=96m,mode=0700", "tmpfs",
                            Files.createDirectory(disk(node)).toString()),
                    "a small tmpfs cannot be mounted here (needs root)");
        }
        NokvConfig shortRetention = ConfigFile
                .find(Files.writeString(directory.resolve("nokv.json"), "{\"retentionMillis\": \"1 min\"}"), directory);
        cluster = new TestCluster(directory,
                ports -> shortRetention.withPorts(null, ports.jdbc().port(), ports.grpc().port(), 0));
    }

    @AfterEach
    void stop() throws Exception {
        try {
            if (cluster != null) {
                cluster.close();
            }
        } finally {
            for (int node = 1; node <= 3; node++) {
                run("umount", disk(node).toString());
            }
        }
    }

    private interface Work {
        void run(Connection connection) throws SQLException;
    }

    /** Runs {@code work} on a node, again while leaders change. Returns the SQLSTATE of its failure, or null. */
    private String on(int node, Work work) {
        while (true) {
            try (Connection connection = DriverManager
                    .getConnection("jdbc:nokv://" + cluster.node(node).jdbcAddress() + "/default")) {
                work.run(connection);
                return null;
            } catch (SQLException e) {
                if (!TRANSIENT.contains(e.getSQLState())) {
                    lastError = e.getMessage();
                    return e.getSQLState();
                }
            }
        }
    }

    private String write(int node) {
        String failure = on(node, connection -> {
            try (PreparedStatement insert = connection.prepareStatement(
                    "INSERT INTO files (path, target) VALUES (?, ?)" + ", (?, ?)".repeat(LINKS - 1))) {
                for (int i = 0; i < LINKS; i++) {
                    byte[] target = new byte[3_000];
                    random.nextBytes(target);
                    insert.setString(2 * i + 1, "/" + writes + "-" + i);
                    insert.setString(2 * i + 2, Base64.getEncoder().encodeToString(target));
                }
                insert.executeUpdate();
            }
        });
        writes += failure == null ? 1 : 0;
        return failure;
    }

    private void requireFiles(int node, int count) {
        assertEquals(null, on(node, connection -> {
            try (Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery("SELECT count(*) FROM files WHERE type = 'SYMLINK'")) {
                assertTrue(rows.next());
                assertEquals(count, rows.getInt(1));
            }
        }));
    }

    private void writeUntilFull() {
        String failure;
        do {
            failure = write(1);
        } while (failure == null);
        assertEquals(NO_SPACE, failure);
    }

    private void restartLeader() {
        int leader = cluster.leader();
        cluster.stop(leader);
        requireFiles(leader % 3 + 1, writes * LINKS);
        cluster.start(leader);
        requireFiles(leader, writes * LINKS);
    }

    private void deleteAll() {
        assertEquals(null, on(2, connection -> {
            try (Statement statement = connection.createStatement()) {
                assertEquals(writes * LINKS, statement.executeUpdate("DELETE FROM files WHERE type = 'SYMLINK'"));
            }
        }), () -> lastError);
    }

    @Test
    @Tag(Tier.SLOW)
    void aDeleteFreesTheDisksThatNokvHasFilled() {
        writeUntilFull();
        Delays.hold(Duration.ofSeconds(15));
        writeUntilFull();
        restartLeader();
        deleteAll();
        int deleted = writes;
        while (writes < deleted + deleted / 2) {
            String failure = write(3);
            if (failure != null) {
                assertEquals(NO_SPACE, failure);
                Delays.hold(Duration.ofSeconds(2));
            }
        }
        requireFiles(1, (writes - deleted) * LINKS);
    }

    @Test
    void twoDisksThatAnotherProcessHasFilledStopOnlyNewData() throws Exception {
        assertEquals(null, write(1));
        FullServerTest.fill(disk(1).resolve("ballast"));
        FullServerTest.fill(disk(2).resolve("ballast"));
        // Writes succeed until the leader has heard of both disks. Large ones would use up the reserve on a slow machine.
        Await.until("new data to be rejected", () -> NO_SPACE.equals(on(1, connection -> {
            try (Statement statement = connection.createStatement()) {
                statement.executeUpdate("INSERT INTO files (path) VALUES ('/' || gen_random_uuid())");
            }
        })));
        restartLeader();
        Delays.hold(Duration.ofSeconds(3));
        for (int node = 1; node <= 3; node++) {
            assertEquals(NO_SPACE, write(node));
        }
        deleteAll();
        Files.delete(disk(1).resolve("ballast"));
        while (write(2) != null) {
            Delays.hold(Duration.ofMillis(200));
        }
        requireFiles(3, LINKS);
    }
}
