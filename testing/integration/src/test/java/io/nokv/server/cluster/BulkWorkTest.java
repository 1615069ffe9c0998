package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.runtime.InstalledPostgres;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.lsm.EngineStats;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.PostgresDatabases;
import io.nokv.server.database.PostgresStore;
import io.nokv.server.database.ServedDatabase;
import io.nokv.server.testing.LocalServer;
import io.nokv.sql.api.SqlEngine;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/** Bulk work with runs on each kind of store, against a single server that writes and checks each row by itself; and the budgets of that work. */
@Tag(Tier.SYSTEM)
final class BulkWorkTest {
    /** A statement of a few hundred rows is then staged and ingested. */
    private static final KvOptions SMALL = KvOptions.defaults().withBufferedWrites(256);
    private static final int TABLE_ROWS = 2_000;
    private static final int BUDGET_ROWS = 120_000;
    private static final int BUDGET_FILES = 10_000;

    @TempDir
    private Path directory;

    private static DatabaseOptions with(KvOptions transactions) {
        DatabaseOptions usual = DatabaseOptions.defaults();
        return new DatabaseOptions(usual.engine(), transactions, usual.trashMillis(), usual.mount());
    }

    private void compare(ServedDatabase database, SqlEngine engine, int tableRows) {
        TestSeed.check(BulkWorkTest.class, random -> {
            long seed = random.nextLong();
            Map<String, List<String>> expected;
            try (Database reference = Database.open(directory.resolve("reference"),
                    with(KvOptions.defaults().withUsesRuns(false)));
                    BulkWorkload workload = new BulkWorkload(reference, reference.sql(), seed)) {
                expected = workload.observeAll(1, tableRows);
                assertEquals(0, reference.storeStats().transfers().ingests());
            }
            try (BulkWorkload workload = new BulkWorkload(database, engine, seed)) {
                Map<String, List<String>> actual = workload.observeAll(1_000, tableRows);
                expected.forEach((name, rows) -> {
                    assertFalse(rows.isEmpty(), name);
                    assertEquals(List.of(), difference(rows, actual.get(name)), name);
                });
            }
        });
    }

    /** Returns the first rows that the lists have in different numbers, each with its surplus in {@code actual}. */
    private static List<String> difference(List<String> expected, List<String> actual) {
        Map<String, Integer> surplus = new TreeMap<>();
        expected.forEach(row -> surplus.merge(row, -1, Integer::sum));
        actual.forEach(row -> surplus.merge(row, 1, Integer::sum));
        return surplus.entrySet().stream().filter(row -> row.getValue() != 0).limit(20).map(Object::toString).toList();
    }

    @Test
    void onASingleServer() {
        try (Database database = Database.open(directory.resolve("data"), with(SMALL))) {
            compare(database, database.sql(), TABLE_ROWS);
            assertTrue(database.storeStats().transfers().ingests() > 5);
        }
    }

    @Test
    void onAPostgresStore() throws IOException {
        String json = "{\"store\": {\"url\": \"" + InstalledPostgres.shared().database() + "\"}}";
        NokvConfig config = ConfigFile.find(Files.writeString(directory.resolve("nokv.json"), json), directory);
        try (Database database = PostgresDatabases.open(PostgresStore.of(config.store()),
                Files.createDirectory(directory.resolve("data")), with(SMALL), _ -> {})) {
            compare(database, database.sql(), TABLE_ROWS);
        }
    }

    @Test
    @Tag(Tier.CLUSTER)
    void inACluster() {
        try (TestCluster cluster = new TestCluster(directory.resolve("cluster"))) {
            cluster.leader();
            MountCuts.spread(cluster, "default", 3);
            ClusterNode node = cluster.follower();
            compare(node.database(), node.sql(), KvOptions.defaults().bufferedWrites() + TABLE_ROWS);
        }
    }

    /** Checks the cost of some work for each row, including its background work. */
    private static void assertCost(Database database, int rows, double maxGets, double maxLogBytes, Executable work)
            throws Throwable {
        EngineStats before = database.storeStats();
        work.execute();
        ((KvTxnRunner) database.store()).kv().awaitBackground();
        EngineStats after = database.storeStats();
        double gets = (after.reads().gets() - before.reads().gets()) / (double) rows;
        double logBytes = (after.log().bytes() - before.log().bytes()) / (double) rows;
        assertTrue(gets <= maxGets && logBytes <= maxLogBytes, gets + " gets and " + logBytes + " log bytes");
    }

    @Test
    void bulkWorkStaysWithinItsBudgets() throws Throwable {
        // The budgets are for each row. READ COMMITTED would add a fixed number of reads for its row locks.
        try (LocalServer server = LocalServer.start(directory);
                Connection connection = DriverManager
                        .getConnection("jdbc:postgresql://" + server.postgresAddress() + "/default");
                Statement sql = connection.createStatement()) {
            Database database = server.database();
            CopyManager copy = connection.unwrap(PGConnection.class).getCopyAPI();
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            sql.execute("CREATE TABLE t (id bigint PRIMARY KEY, path text)");
            assertCost(database, BUDGET_ROWS, 0.05, 5, () -> copy.copyIn("COPY t FROM STDIN",
                    lines(BUDGET_ROWS, i -> i + "\t/images/" + i * 31 % 9_973)));
            assertCost(database, BUDGET_ROWS, 0.05, 5, () -> sql.execute("CREATE INDEX ON t (path)"));

            assertCost(database, BUDGET_FILES, 0.2, 250, () -> copy.copyIn("COPY files FROM STDIN",
                    lines(BUDGET_FILES, i -> "/data/" + i / 1_000 + "/" + i + ".jpg")));
            sql.execute("SELECT 1 FROM SNAPSHOT_SUBTREE('/data', label => 'v1')");
            sql.execute("INSERT INTO xattrs (inode, name, text) SELECT inode, 'user.split', 'train' FROM files"
                    + " WHERE type = 'FILE'");
            assertCost(database, BUDGET_FILES, 0.2, 350,
                    () -> sql.execute("SELECT 1 FROM CREATE_DRAFT('/data', '/draft')"));
            assertCost(database, BUDGET_FILES, 5, 250,
                    () -> sql.execute("SELECT 1 FROM RESTORE_SUBTREE('/data', 'v1')"));
        }
    }

    private static Reader lines(int count, IntFunction<String> line) {
        return new StringReader(IntStream.range(0, count).mapToObj(line).collect(Collectors.joining("\n", "", "\n")));
    }
}
