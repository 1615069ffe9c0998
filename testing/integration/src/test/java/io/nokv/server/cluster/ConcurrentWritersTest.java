package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.runtime.InstalledPostgres;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.standalone.PostgresDeployment;
import io.nokv.server.supervisor.ServerSupervisor;
import io.nokv.server.supervisor.Servers;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/** SQL clients that share missing directories and quotas. The connections alternate between the two protocols and between the servers. */
@Tag(Tier.SYSTEM)
final class ConcurrentWritersTest {
    private static final int WORKERS = 8;
    private static final int ROUNDS = Tier.size(2, 10);

    @TempDir
    private Path directory;
    private final List<Connection> workers = new ArrayList<>();
    private final List<String> urls = new ArrayList<>();

    @AfterEach
    void disconnect() {
        for (Connection worker : workers) {
            try {
                worker.close();
            } catch (SQLException _) {
                // The server has stopped after a failure.
            }
        }
        workers.clear();
    }

    @Test
    void onASingleServer() throws Exception {
        try (LocalServer server = LocalServer.start(directory)) {
            add(server.jdbcAddress(), server.postgresAddress());
            check();
        }
    }

    @Test
    @Tag(Tier.CLUSTER)
    void inACluster() throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            cluster.leader();
            MountCuts.spread(cluster, "default", 3);
            cluster.running().forEach(node -> add(node.jdbcAddress(), node.postgresAddress()));
            check();
        }
    }

    @Test
    void onServersThatShareAPostgresStore() throws Exception {
        String json = "{\"store\": {\"url\": \"" + InstalledPostgres.shared().database() + "\", \"active\": true}}";
        NokvConfig config = ConfigFile.find(Files.writeString(directory.resolve("nokv.json"), json), directory)
                .withPorts(null, 0, 0, 0).withPostgresPort(0);
        try (ServerSupervisor one = PostgresDeployment.start(Files.createDirectory(directory.resolve("one")), config);
                ServerSupervisor two = PostgresDeployment.start(Files.createDirectory(directory.resolve("two")),
                        config)) {
            for (ServerSupervisor server : List.of(one, two)) {
                add(Servers.serving(server).addresses().jdbc(), server.addresses().postgres());
            }
            check();
        }
    }

    private void add(String jdbcAddress, String postgresAddress) {
        urls.add("jdbc:nokv://" + jdbcAddress);
        urls.add("jdbc:postgresql://" + postgresAddress + "/default?user=test");
    }

    private void check() throws Exception {
        for (int i = 0; i < WORKERS; i++) {
            workers.add(DriverManager.getConnection(urls.get(i % urls.size())));
        }
        workersBelowOneMissingDirectoryAllCommit();
        copiesBelowOneMissingDirectoryAllCommit();
        quotaChangesAbortOnlyTheTransactionsThatTheyConcern();
        concurrentUpdatesOfOneQuotaLoseNothing();
        disconnect();
    }

    private String run(int worker, String sql) throws SQLException {
        try (Statement statement = workers.get(worker).createStatement()) {
            if (!statement.execute(sql)) {
                return Long.toString(statement.getUpdateCount());
            }
            ResultSet rows = statement.getResultSet();
            assertTrue(rows.next(), sql);
            return rows.getString(1);
        }
    }

    private List<String> runConcurrently(int count, IntFunction<String> sql) throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<String> results = new ArrayList<>();
            for (Future<String> result : threads.invokeAll(IntStream.range(0, count)
                    .<Callable<String>>mapToObj(worker -> () -> run(worker, sql.apply(worker))).toList())) {
                results.add(result.get());
            }
            return results;
        }
    }

    private void workersBelowOneMissingDirectoryAllCommit() throws Exception {
        int inodes = ROUNDS * (4 + WORKERS);
        run(0, "INSERT INTO files (path, type) VALUES ('/out', 'DIRECTORY')");
        run(0, "INSERT INTO nokv.quotas (scope, limit_inodes) VALUES (INODE_OF('/out'), " + inodes + ")");
        for (int round = 0; round < ROUNDS; round++) {
            String path = "'/out/run" + round + "/day/part%d/f%d'";
            runConcurrently(WORKERS, _ -> "BEGIN");
            List<String> numbers = runConcurrently(WORKERS, worker -> "INSERT INTO files (path, size) VALUES ("
                    + path.formatted(worker % 2, worker) + ", 10) RETURNING inode");
            runConcurrently(WORKERS, _ -> "COMMIT");
            assertEquals(numbers,
                    runConcurrently(WORKERS, worker -> "SELECT INODE_OF(" + path.formatted(worker % 2, worker) + ")"));
        }
        assertEquals(inodes + " " + 10 * ROUNDS * WORKERS,
                run(0, "SELECT used_inodes || ' ' || used_bytes FROM quotas WHERE scope = INODE_OF('/out')"));
        assertEquals(Integer.toString(inodes), run(1, "SELECT count(*) FROM files WHERE path LIKE '/out/%'"));
    }

    private void copiesBelowOneMissingDirectoryAllCommit() throws Exception {
        for (int worker : List.of(1, 3)) {
            run(worker, "BEGIN");
            workers.get(worker).unwrap(PGConnection.class).getCopyAPI().copyIn(
                    "COPY files (path, size) FROM STDIN WITH (FORMAT csv)",
                    new StringReader("/copied/deep/f" + worker + ",1\n"));
        }
        run(1, "COMMIT");
        run(3, "COMMIT");
        assertEquals("3", run(0, "SELECT count(*) FROM files WHERE path LIKE '/copied/%'"));
    }

    private void quotaChangesAbortOnlyTheTransactionsThatTheyConcern() throws Exception {
        run(0, "INSERT INTO files (path) VALUES ('/limited/f'), ('/free/f'), ('/moving/tree/f')");
        run(0, "INSERT INTO nokv.quotas (scope, limit_bytes) VALUES (INODE_OF('/limited'), 100)");
        String tree = run(0, "SELECT INODE_OF('/moving/tree')");
        runConcurrently(6, _ -> "BEGIN");
        runConcurrently(4, worker -> "INSERT INTO files (path, size) VALUES ('/" + (worker < 2 ? "free" : "limited")
                + "/f" + worker + "', 10)");
        run(4, "INSERT INTO entries (parent, name) VALUES (" + tree + ", 'concerned')");
        run(5, "INSERT INTO files (path, size) VALUES ('/limited/large', 60)");
        run(7, "UPDATE files SET path = '/limited/tree' WHERE path = '/moving/tree'");
        run(7, "UPDATE nokv.quotas SET limit_bytes = 50 WHERE scope = INODE_OF('/limited')");
        runConcurrently(4, _ -> "COMMIT");
        assertConflict(4, "move of directory " + tree + " into the quota");
        assertConflict(5, "its limit was lowered");
        assertEquals("20", run(0, "SELECT used_bytes FROM quotas WHERE scope = INODE_OF('/limited')"));
    }

    private void assertConflict(int worker, String cause) {
        SQLException failure = assertThrows(SQLException.class, () -> run(worker, "COMMIT"));
        assertEquals("40001", failure.getSQLState());
        assertTrue(failure.getMessage().contains(cause), failure.getMessage());
    }

    /** Each statement changes two quotas, so a retry must not repeat the first change. */
    private void concurrentUpdatesOfOneQuotaLoseNothing() throws Exception {
        run(0, "INSERT INTO nokv.owner_quotas (owner, id, limit_bytes, limit_inodes) VALUES ('USER', 1, 1, 1), ('USER', 2, 1, 1)");
        int rounds = 2 * ROUNDS;
        for (int round = 0; round < rounds; round++) {
            assertEquals(List.of("2", "2", "2"), runConcurrently(3, worker -> "UPDATE nokv.owner_quotas SET "
                    + (worker == 0 ? "limit_bytes = limit_bytes + 1" : "limit_inodes = limit_inodes + 1")));
        }
        assertEquals((1 + rounds) + " " + (1 + 2 * rounds),
                run(0, "SELECT string_agg(DISTINCT limit_bytes || ' ' || limit_inodes, ',') FROM owner_quotas"));
    }
}
