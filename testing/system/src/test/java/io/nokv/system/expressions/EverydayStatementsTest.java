package io.nokv.system.expressions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.server.testing.LocalServer;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import io.nokv.testing.postgres.PostgresServer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.logging.Level;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Statements as people type them give PostgreSQL's rows, command tags and SQLSTATEs, over both protocols. Each line of a script is a transaction of its
 * own, which is rolled back. A line that starts with {@code !} must fail. The order of rows counts only where the statement ends with ORDER BY.
 */
@Tag(Tier.SYSTEM)
final class EverydayStatementsTest {
    private static final List<String> DATA = List.of("""
            INSERT INTO files (path, type, mode, mtime) SELECT p, 'DIRECTORY', 493, TIMESTAMPTZ '2026-01-01 00:00:00Z'
            FROM (VALUES ('/d'), ('/d/train'), ('/d/val'), ('/out')) v(p)""", """
            INSERT INTO files (path, size, uid, gid, mtime, xattrs)
            SELECT '/d/' || CASE WHEN i % 4 = 0 THEN 'val' ELSE 'train' END || '/img_' || lpad(i::text, 3, '0')
                    || (ARRAY['.jpg', '.png', '.json'])[i % 3 + 1], i * 7919 % 23 * 1000 + i % 2, i % 4, i % 3,
                TIMESTAMPTZ '2026-01-01 00:00:00Z' + (i * 11 + 5) % 31 * INTERVAL '25 hours',
                CASE WHEN i % 5 = 0 THEN '{}' ELSE jsonb_build_object('user.label', (ARRAY['cat', 'dog'])[i % 2 + 1],
                    'user.score', (i / 10.0)::numeric(3, 1)::text) END
            FROM generate_series(0, 23) i""");
    private static final List<String> TEMPORARY = List.of(
            "CREATE TEMP TABLE t (k int PRIMARY KEY, v text, n int DEFAULT 7)",
            "INSERT INTO t VALUES (1, 'a', 10), (2, 'b', 20), (3, NULL, 30)",
            "CREATE TEMP TABLE manifest (path text PRIMARY KEY, size bigint)",
            "INSERT INTO manifest VALUES ('/d/val/img_000.jpg', 0), ('/d/val/img_004.png', 5), ('/d/val/new.jpg', 6)");
    private static final Pattern ORDERED = Pattern.compile("(?i).* ORDER BY [^()]*");
    private static final Set<Integer> PLAIN_TYPES = Set.of(Types.INTEGER, Types.BIGINT, Types.VARCHAR);

    private static LocalServer server;
    /** The two sessions change the same rows in open transactions, so on one server they would wait for each other. */
    private static LocalServer jdbcServer;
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
        server = LocalServer.start(directory.resolve("wire"));
        jdbcServer = LocalServer.start(directory.resolve("jdbc"));
        reference = PostgresServer.start(
                SourceTree.resolve("testing/system/target/postgres-everyday-" + ProcessHandle.current().pid()),
                Map.of("fsync", "off", "shared_buffers", "16MB", "jit", "off", "log_min_messages", "fatal"));
        try (WireClient first = new WireClient(reference.port(), Map.of("user", "postgres"))) {
            first.run("CREATE DATABASE everyday TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C'", false);
        }
        postgres = new WireClient(reference.port(),
                Map.of("user", "postgres", "database", "everyday", "TimeZone", "UTC"));
        wire = new WireClient(RandomExpressionsTest.port(server.postgresAddress()),
                Map.of("user", "test", "TimeZone", "UTC"));
        jdbc = DriverManager.getConnection("jdbc:nokv://" + jdbcServer.jdbcAddress());
        postgres.run(
                """
                        CREATE TABLE files (path text PRIMARY KEY, name text GENERATED ALWAYS AS (substring(path FROM '[^/]*$')) STORED,
                            extension text GENERATED ALWAYS AS (substring(path FROM '\\.([^./]*)$')) STORED,
                            depth int GENERATED ALWAYS AS (length(path) - length(replace(path, '/', ''))) STORED,
                            type text DEFAULT 'FILE', size bigint DEFAULT 0, mode int DEFAULT 420, uid bigint DEFAULT 0,
                            gid bigint DEFAULT 0, mtime timestamptz DEFAULT now(), xattrs jsonb DEFAULT '{}')""",
                false);
        for (WireClient client : List.of(postgres, wire)) {
            for (String sql : Stream.concat(DATA.stream(), TEMPORARY.stream()).toList()) {
                client.run(sql, false);
            }
            client.run("UPDATE files SET mtime = '2026-01-01 00:00:00Z' WHERE type = 'DIRECTORY'", false);
        }
        DATA.forEach(sql -> assertFalse(overJdbc(sql).failed(), sql));
        assertFalse(overJdbc("UPDATE files SET mtime = '2026-01-01 00:00:00Z' WHERE type = 'DIRECTORY'").failed());
        TEMPORARY.forEach(sql -> assertFalse(overJdbc(sql).failed(), sql));
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable each : new AutoCloseable[]{jdbc, wire, postgres, reference, server, jdbcServer}) {
            if (each != null) {
                each.close();
            }
        }
    }

    /** Values of types that JDBC prints in its own way are returned as "?". The message of a change is its count. */
    private static Result overJdbc(String sql) {
        List<List<String>> all = new ArrayList<>();
        try (Statement statement = jdbc.createStatement();
                ResultSet rows = statement.execute(sql) ? statement.getResultSet() : null) {
            while (rows != null && rows.next()) {
                List<String> row = new ArrayList<>();
                for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                    row.add(PLAIN_TYPES.contains(rows.getMetaData().getColumnType(i)) ? rows.getString(i) : "?");
                }
                all.add(row);
            }
            return new Result(List.of(), List.of(), all, null, rows == null ? " " + statement.getUpdateCount() : null);
        } catch (SQLException e) {
            return Result.failure(e.getSQLState(), e.getMessage());
        }
    }

    private static Result run(WireClient client, String sql) throws IOException {
        client.send(sql, List.of(), false);
        return client.receive();
    }

    private static List<String> lines(List<List<String>> rows, String sql) {
        Stream<String> lines = rows.stream().map(List::toString);
        return (ORDERED.matcher(sql).matches() ? lines : lines.sorted()).toList();
    }

    /** Returns the first difference in a transaction, or null. */
    private static String difference(String line) throws IOException {
        boolean mustFail = line.startsWith("!");
        for (String sql : line.substring(mustFail ? 1 : 0).split("; ", -1)) {
            Result expected = run(postgres, sql);
            Result actual = run(wire, sql);
            Result second = overJdbc(sql);
            if (!Objects.equals(expected.state(), actual.state())
                    || !lines(expected.rows(), sql).equals(lines(actual.rows(), sql))
                    || (!expected.failed() && !postgres.tag().equals(wire.tag()))) {
                return sql + "\n  PostgreSQL: " + postgres.tag() + " " + expected + "\n  NoKV: " + wire.tag() + " "
                        + actual;
            }
            if (!Objects.equals(expected.state(), second.state()) || !agrees(sql, expected, second)) {
                return sql + "\n  PostgreSQL: " + expected + "\n  over JDBC: " + second + second.message();
            }
            if (expected.failed()) {
                return mustFail ? null : sql + "\n  fails in both: " + expected;
            }
        }
        return mustFail ? line + "\n  succeeds in both" : null;
    }

    private static boolean agrees(String sql, Result expected, Result overJdbc) {
        if (expected.failed()) {
            return true;
        }
        if (overJdbc.message() != null) {
            return !postgres.tag().matches(".* \\d+") || postgres.tag().endsWith(overJdbc.message());
        }
        List<String> first = overJdbc.rows().isEmpty() ? List.of() : overJdbc.rows().getFirst();
        return lines(overJdbc.rows(), sql).equals(lines(expected.rows().stream().map(row -> IntStream
                .range(0, first.size()).mapToObj(i -> "?".equals(first.get(i)) ? "?" : row.get(i)).toList()).toList(),
                sql));
    }

    private static void everywhere(String sql) throws IOException {
        run(postgres, sql);
        run(wire, sql);
        overJdbc(sql);
    }

    @ParameterizedTest
    @ValueSource(strings = {"changes-in-with", "merge", "temporary-tables", "aggregates", "jobs", "values",
            "less-common", "names", "conversions"})
    void statementsMeanWhatTheyMeanInPostgres(String script) throws IOException {
        List<String> differences = new ArrayList<>();
        for (String line : linesOf(script)) {
            everywhere("BEGIN");
            differences.add(difference(line));
            everywhere("ROLLBACK");
        }
        assertEquals("", differences.stream().filter(Objects::nonNull).collect(Collectors.joining("\n")));
    }

    /** A line fails this test when NoKV starts to agree with PostgreSQL, so that the manual lists no difference that is gone. */
    @Test
    void theManualListsEachIntendedDifference() throws IOException {
        String manual = (Files.readString(SourceTree.resolve("docs/reference/sql/compatibility.md"))
                + Files.readString(SourceTree.resolve("docs/reference/sql/statements.md"))).replaceAll("\\s+", " ");
        List<String> problems = new ArrayList<>();
        for (String line : linesOf("differences")) {
            String[] fields = line.split(" \\| ", 3);
            List<String> outcomes = List.of();
            everywhere("BEGIN");
            for (String sql : fields[2].split("; ", -1)) {
                outcomes = Stream.of(run(postgres, sql), run(wire, sql), overJdbc(sql))
                        .map(result -> result.failed() ? result.state() : "accepted").toList();
            }
            everywhere("ROLLBACK");
            if (outcomes.getFirst().equals(fields[0])
                    || !outcomes.subList(1, 3).equals(List.of(fields[0], fields[0]))) {
                problems.add(line + "\n  in PostgreSQL, NoKV and over JDBC: " + outcomes);
            }
            if (!manual.contains(fields[1])) {
                problems.add(line + "\n  is not in the manual");
            }
        }
        assertEquals("", String.join("\n", problems));
    }

    private static List<String> linesOf(String script) throws IOException {
        try (InputStream in = EverydayStatementsTest.class.getResourceAsStream("/everyday/" + script + ".sql")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines()
                    .filter(each -> !each.isBlank() && !each.startsWith("--")).toList();
        }
    }
}
