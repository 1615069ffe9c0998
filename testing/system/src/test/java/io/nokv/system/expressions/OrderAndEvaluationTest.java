package io.nokv.system.expressions;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.server.testing.LocalServer;
import io.nokv.testing.SourceTree;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import io.nokv.testing.postgres.PostgresServer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Inner orders and volatile expressions give PostgreSQL's rows in PostgreSQL's order, over both protocols. All three sessions seed {@code random()}
 * alike, so an evaluation too many or too few changes the result. {@code -Dnokv.statements=10000} compares that many random queries.
 */
@Tag(Tier.SYSTEM)
final class OrderAndEvaluationTest {
    private static final String FILES = """
            INSERT INTO files (path, type, size, uid, mtime) SELECT '/d/f' || i, 'FILE', i * 7 % 23, i % 4,
                TIMESTAMPTZ '2026-01-01 00:00:00Z' + (i * 11 + 5) % 31 * INTERVAL '1 day' FROM generate_series(0, 29) i ORDER BY 1""";

    private static LocalServer server;
    private static PostgresServer reference;
    private static WireClient postgres;
    private static WireClient wire;
    private static Connection jdbc;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException, SQLException {
        assumeTrue(PostgresServer.hasBinaries(), "PostgreSQL's binaries are there for Linux on x86-64 only");
        // As in production: Calcite has assertions that its own rewritings break.
        ClassLoader.getSystemClassLoader().setPackageAssertionStatus("org.apache.calcite", false);
        RandomExpressionsTest.QUIET.forEach(logger -> logger.setLevel(Level.SEVERE));
        server = LocalServer.start(directory);
        reference = PostgresServer.start(
                SourceTree.resolve("testing/system/target/postgres-order-" + ProcessHandle.current().pid()),
                Map.of("fsync", "off", "shared_buffers", "16MB", "jit", "off", "log_min_messages", "fatal"));
        try (WireClient first = new WireClient(reference.port(), Map.of("user", "postgres"))) {
            first.run("CREATE DATABASE ordered TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C'", false);
        }
        postgres = new WireClient(reference.port(), Map.of("user", "postgres", "database", "ordered"));
        wire = new WireClient(RandomExpressionsTest.port(server.postgresAddress()), Map.of("user", "test"));
        jdbc = DriverManager.getConnection("jdbc:nokv://" + server.jdbcAddress());
        postgres.run("CREATE TABLE files (path text, name text GENERATED ALWAYS AS (substr(path, 4)) STORED, type text,"
                + " size bigint, uid int, mtime timestamptz)", false);
        for (WireClient client : List.of(postgres, wire)) {
            client.run(FILES, false);
            client.run(
                    "CREATE VIEW oldest_first AS SELECT path, size, uid FROM files WHERE type = 'FILE' ORDER BY mtime",
                    false);
        }
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable each : new AutoCloseable[]{jdbc, wire, postgres, reference, server}) {
            if (each != null) {
                each.close();
            }
        }
    }

    private interface Client {
        List<List<String>> run(String sql) throws IOException, SQLException;
    }

    private static List<List<String>> overJdbc(String sql) throws SQLException {
        List<List<String>> all = new ArrayList<>();
        try (Statement statement = jdbc.createStatement();
                ResultSet rows = statement.execute(sql) ? statement.getResultSet() : null) {
            while (rows != null && rows.next()) {
                List<String> row = new ArrayList<>();
                for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                    row.add(rows.getString(i));
                }
                all.add(row);
            }
        }
        return all;
    }

    private static List<List<String>> rows(Client client, double seed, List<String> statements)
            throws IOException, SQLException {
        List<List<String>> all = new ArrayList<>();
        client.run("BEGIN");
        try {
            client.run("SELECT setseed(" + seed + ")");
            for (String sql : statements) {
                all.addAll(client.run(sql));
            }
        } finally {
            client.run("ROLLBACK");
        }
        return all;
    }

    private static void compare(double seed, List<String> statements) throws IOException, SQLException {
        List<List<String>> expected = rows(sql -> postgres.run(sql, false).rows(), seed, statements);
        String text = "SELECT setseed(" + seed + "); " + String.join("; ", statements);
        assertEquals(expected, rows(sql -> wire.run(sql, false).rows(), seed, statements), text);
        assertEquals(expected, rows(OrderAndEvaluationTest::overJdbc, seed, statements), "over JDBC: " + text);
    }

    static Stream<String> cases() throws IOException {
        try (InputStream in = OrderAndEvaluationTest.class.getResourceAsStream("/order-and-evaluation.sql")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("--"));
        }
    }

    @ParameterizedTest
    @MethodSource("cases")
    void statementsGivePostgresRows(String line) throws IOException, SQLException {
        // The last statement shows how many numbers the others have drawn.
        compare(0.25, List.of((line + "; SELECT floor(random() * 1000000)::int").split("; ")));
    }

    @Test
    void randomQueriesGivePostgresRows() {
        TestSeed.check(getClass(), random -> {
            for (int i = Integer.getInteger("nokv.statements", Tier.size(40, 2_000)); i > 0; i--) {
                double seed = random.nextInt(64) / 64.0;
                List<String> statements = new OrderedQueries(random).statements();
                assertDoesNotThrow(() -> compare(seed, statements), statements::toString);
            }
        });
    }

    @Test
    void randomWindowsGivePostgresRows() {
        TestSeed.check(getClass(), random -> {
            for (int i = Integer.getInteger("nokv.statements", Tier.size(30, 2_000)); i > 0; i--) {
                String query = new WindowQueries(random).query();
                assertDoesNotThrow(() -> compare(0, List.of(query)), query);
            }
        });
    }

    @Test
    void aBackslashEscapesInLike() throws IOException, SQLException {
        List<String> exclude = List.of(
                "INSERT INTO files (path, type) VALUES ('/s/keep_me/a', 'FILE'), ('/s/keepxme/a', 'FILE')",
                "DELETE FROM files WHERE type = 'FILE' AND NOT (path::text LIKE E'/s/keep\\\\_me/%')",
                "SELECT path FROM files WHERE type = 'FILE'");
        assertEquals(List.of(List.of("/s/keep_me/a")), rows(sql -> postgres.run(sql, false).rows(), 0, exclude));
        assertEquals(List.of(List.of("/s/keep_me/a")), rows(sql -> wire.run(sql, false).rows(), 0, exclude));
        assertEquals(List.of(List.of("/s/keep_me/a")), rows(OrderAndEvaluationTest::overJdbc, 0, exclude));
    }
}
