package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.kv.KvOptions;
import io.nokv.server.cli.CapturedRun;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.InputStream;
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
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

/** Tests for dataset work on a spread mount, through a gateway. They share one cluster, and each uses its own directory. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GatewayDatasetTest {
    private static final String MOUNT = "default";
    /** More rows than a transaction buffers in memory, so that its commit is staged. */
    private static final int STAGED_ROWS = KvOptions.defaults().bufferedWrites() + 1_000;

    private TestCluster cluster;
    private Connection connection;

    @BeforeAll
    void start(@TempDir Path directory) throws SQLException {
        cluster = TestCluster.withGateway(directory, 3);
        connection = connect();
    }

    @AfterAll
    void stop() throws SQLException {
        try (TestCluster _ = cluster; Connection _ = connection) {
            assertEquals(0, cluster.gateway().database().namespace().checkDatabase(_ -> {}, _ -> {}).findings());
        }
    }

    private Connection connect() throws SQLException {
        return DriverManager.getConnection("jdbc:postgresql://" + cluster.gateway().postgresAddress() + "/" + MOUNT);
    }

    /** Executes a statement, and returns the first value of its result or its update count. */
    private static long run(Connection session, String sql) throws SQLException {
        try (Statement statement = session.createStatement()) {
            if (!statement.execute(sql)) {
                return statement.getUpdateCount();
            }
            try (ResultSet rows = statement.getResultSet()) {
                assertTrue(rows.next(), sql);
                return rows.getLong(1);
            }
        }
    }

    private long run(String sql) throws SQLException {
        return run(connection, sql);
    }

    /** Copies files of size 1 into the subdirectories d0 and d1 of {@code root}, which are in different regions. */
    private void load(String root, int files) throws SQLException, IOException {
        PGConnection client = connection.unwrap(PGConnection.class);
        String copy = "COPY files FROM STDIN (PATH '" + root + "')";
        client.getCopyAPI().copyIn(copy, new StringReader("d0/\nd1/\n"));
        cluster.split(MOUNT, root + "/d1");
        String list = IntStream.range(0, files).mapToObj(i -> "d" + i % 2 + "/f" + i + ",1\n")
                .collect(Collectors.joining("", "path,size\n", ""));
        assertEquals(files, client.getCopyAPI().copyIn(copy, new StringReader(list)));
    }

    @Test
    @Tag(Tier.SLOW)
    void largeStatementsCommitAcrossRegions() throws Exception {
        load("/large", STAGED_ROWS);
        String where = " WHERE path LIKE '/large/%/f%'";
        assertEquals(STAGED_ROWS, run("UPDATE files SET size = 2" + where));
        assertEquals(2L * STAGED_ROWS, run("SELECT sum(size) FROM files" + where));
        assertEquals(STAGED_ROWS, run("INSERT INTO files (path, size) SELECT '/large/d' || i % 2 || '/f' || i, 3"
                + " FROM generate_series(100, " + (STAGED_ROWS + 99) + ") g(i)"
                + " ON CONFLICT (path) DO UPDATE SET size = files.size + excluded.size"));
        assertEquals(5L * STAGED_ROWS, run("SELECT sum(size) FROM files" + where));
        assertEquals(STAGED_ROWS, run("DELETE FROM files" + where + " AND size > 2"));
        assertEquals(200, run("SELECT bytes FROM DU('/large')"));
    }

    @Test
    @Tag(Tier.SLOW)
    void aSetOperationSpillsOnTheGateway() throws Exception {
        load("/spill", 800);
        // The right input has 79 MB, which exceeds the memory limit of a statement.
        String wide = "SELECT path, path || repeat('x', 100000) FROM files WHERE path LIKE '/spill/%/f%'";
        String query = wide + " EXCEPT " + wide + " AND name NOT LIKE 'f_' ORDER BY 1";
        List<String> paths = new ArrayList<>();
        try (Statement statement = connection.createStatement(); ResultSet rows = statement.executeQuery(query)) {
            while (rows.next()) {
                paths.add(rows.getString(1));
            }
        }
        assertEquals(IntStream.range(0, 10).mapToObj(i -> "/spill/d" + i % 2 + "/f" + i).sorted().toList(), paths);
    }

    @Test
    void aListenerReceivesTheChangesOfBothRegionsInOrder() throws Exception {
        load("/listen", 2);
        try (Connection listener = connect()) {
            run(listener, "LISTEN \"/listen\"");
            run("INSERT INTO files (path) VALUES ('/listen/d1/first')");
            run("INSERT INTO files (path) VALUES ('/listen/d0/second')");
            List<PGNotification> received = new ArrayList<>();
            Await.until("two notifications", () -> {
                received.addAll(List.of(listener.unwrap(PGConnection.class).getNotifications(100)));
                return received.size() >= 2;
            });
            assertTrue(received.get(0).getParameter().contains("first"), received.get(0).getParameter());
            assertTrue(received.get(1).getParameter().contains("second"), received.get(1).getParameter());
        }
    }

    @Test
    void queriesPinnedSessionsAndExportsReadASnapshotByLabel(@TempDir Path directory) throws Exception {
        load("/label", 20);
        String where = " WHERE path LIKE '/label/%/f%'";
        run("SELECT read_version FROM SNAPSHOT_SUBTREE('/label', label => 'v1')");
        assertEquals(20, run("UPDATE files SET size = 7" + where));
        assertEquals(20, run("SELECT sum(size) FROM files FOR VERSION AS OF 'v1'" + where));
        try (Connection pinned = DriverManager
                .getConnection("jdbc:nokv://" + cluster.gateway().jdbcAddress() + "/" + MOUNT + "?snapshot=v1")) {
            assertEquals(20, run(pinned, "SELECT sum(size) FROM files" + where));
            assertEquals("25006",
                    assertThrows(SQLException.class, () -> run(pinned, "DELETE FROM files" + where)).getSQLState());
        }

        Path parquet = directory.resolve("v1.parquet");
        CapturedRun.of("export", parquet.toString(), "--addr", cluster.gateway().grpcAddress(), "--path", "/label",
                "--at", "v1").expect(0);
        run("CREATE TEMP TABLE exported (path text, size bigint)");
        try (InputStream in = Files.newInputStream(parquet)) {
            connection.unwrap(PGConnection.class).getCopyAPI().copyIn("COPY exported FROM STDIN (FORMAT parquet)", in);
        }
        assertEquals(20, run("SELECT sum(size) FROM exported WHERE path LIKE '/d_/f%'"));
    }

    @Test
    void aSnapshotExpires() throws Exception {
        load("/expiry", 2);
        run("SELECT read_version FROM SNAPSHOT_SUBTREE('/expiry', label => 'brief', ttl => 1)");
        Await.until("the snapshot to expire", () -> run("SELECT count(*) FROM snapshots WHERE label = 'brief'") == 0);
        assertEquals("NSSNF", assertThrows(SQLException.class,
                () -> run("SELECT count(*) FROM files FOR VERSION AS OF 'brief'")).getSQLState());
    }
}
