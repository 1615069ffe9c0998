package io.nokv.server.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.process.LargeJob.Outcome;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;

/** The jobs of {@link LargeWorkTest} that use SQL. Each checks that a result is whole, and that a change is whole or absent. */
final class LargeSqlJobs {
    private LargeSqlJobs() {}

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    static long number(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement(); ResultSet rows = statement.executeQuery(sql)) {
            assertTrue(rows.next(), sql);
            return rows.getLong(1);
        }
    }

    private static String series(int count) {
        return "generate_series(1, " + count + ") AS s (i)";
    }

    private static String list(int count, String format) {
        return IntStream.range(0, count).mapToObj(format::formatted).collect(Collectors.joining(", "));
    }

    /** Selects one row of many long columns, which are constants or are computed. */
    static void wideRows(LargeJob job) throws Exception {
        int columns = job.size(300);
        int length = job.size(1_000_000);
        String column = job.random.nextBoolean() ? "repeat('x', " + length + ")" : "repeat('x', " + length + " * i)";
        String sql = "SELECT " + list(columns, column + " AS c%d") + " FROM " + series(1);
        job.together(job.size(8), _ -> {
            try (Statement statement = job.connect().createStatement(); ResultSet rows = statement.executeQuery(sql)) {
                assertTrue(rows.next());
                for (int i = 1; i <= columns; i++) {
                    assertEquals(length, rows.getString(i).length());
                }
                assertFalse(rows.next());
            }
        });
    }

    /** Sends long values through an operator that has to keep them. */
    static void longValues(LargeJob job) throws Exception {
        int length = job.size(1_000_000);
        int rows = Math.min(job.costlySize(200_000_000) / length + 1, 100_000);
        String values = "(SELECT i, rpad(CAST(i AS text), " + (length + 6) + ", 'x') AS v FROM " + series(rows) + ")";
        List<String> queries = List.of("SELECT count(*) FROM (SELECT v FROM %s AS a ORDER BY v LIMIT 1000000) AS b",
                "SELECT count(DISTINCT v) FROM %s AS a",
                "SELECT count(*) FROM (SELECT v, count(*) FROM %s AS a GROUP BY v) AS b",
                "SELECT count(*) FROM %1$s AS a JOIN %1$s AS b ON a.v = b.v",
                "SELECT cardinality(array_agg(v)) FROM %s AS a", "SELECT jsonb_array_length(jsonb_agg(v)) FROM %s AS a",
                "SELECT length(string_agg(v, '')) / " + (length + 6) + " FROM %s AS a",
                "SELECT max(n) FROM (SELECT row_number() OVER (ORDER BY v) AS n FROM %s AS a) AS b",
                "SELECT count(*) FROM (SELECT v FROM %1$s AS a UNION SELECT v FROM %1$s AS b) AS c",
                "SELECT count(*) FROM %1$s AS a WHERE v IN (SELECT v FROM %1$s AS b)",
                "WITH w AS MATERIALIZED %s SELECT count(v) FROM w WHERE i <= (SELECT max(i) FROM w)");
        int first = job.random.nextInt(queries.size());
        job.together(job.size(6), client -> {
            String sql = queries.get((first + client) % queries.size()).formatted(values);
            assertEquals(rows, number(job.connect(), sql), sql);
        });
    }

    /** Opens results with long rows in many sessions, leaves them unread, and then reads one to its end. */
    static void unreadResults(LargeJob job) throws Exception {
        int length = job.size(200_000);
        int each = job.size(4);
        int sessions = job.costlySize(100);
        // The sorts of all sessions write at most 500 MB.
        int rows = Math.min(job.costlySize(500), 500_000_000 / (length * each * sessions));
        Map<Integer, ResultSet> open = new ConcurrentHashMap<>();
        job.together(sessions, client -> {
            Connection connection = job.connect();
            connection.setAutoCommit(false);
            ResultSet result = null;
            for (int i = 0; i < each; i++) {
                Statement statement = connection.createStatement();
                statement.setFetchSize(2);
                result = statement.executeQuery(
                        "SELECT repeat('x', " + length + ") || i FROM " + series(rows) + " ORDER BY i DESC");
            }
            open.put(client, result);
        });
        for (ResultSet result : open.values().stream().limit(1).toList()) {
            job.attempt(() -> {
                int left = rows;
                for (; result.next(); left--) {
                    assertEquals(Integer.toString(left), result.getString(1).substring(length));
                }
                assertEquals(0, left);
            });
        }
    }

    /** Keeps many temporary tables, with a row just below or above the size at which a table needs a file. */
    static void temporaryTables(LargeJob job) throws Exception {
        int tables = job.costlySize(250);
        int length = job.random.nextBoolean() ? 15_000 : 17_000;
        boolean hasKey = job.random.nextInt(4) == 0;
        job.together(job.size(12), _ -> {
            Connection connection = job.connect();
            for (int i = 0; i < tables; i++) {
                execute(connection, "CREATE TEMP TABLE t" + i + " (v text" + (hasKey ? " PRIMARY KEY)" : ")"));
                execute(connection, "INSERT INTO t" + i + " VALUES (repeat('x', " + (length + i) + "))");
            }
            assertEquals(length, number(connection, "SELECT length(v) FROM t0"));
        });
    }

    /** Checks the number of files below a subdirectory of the job against the outcome of the change that created them. */
    private static void assertWholeOrAbsent(LargeJob job, String below, long files, Outcome outcome) throws Exception {
        long found = job.insist(() -> {
            try (Connection connection = job.connect()) {
                return number(connection, "SELECT count(*) FROM files WHERE type = 'FILE' AND path LIKE '/"
                        + job.directory + "/" + below + "/%'");
            }
        });
        assertEquals(outcome == Outcome.DONE || (outcome == Outcome.UNKNOWN && found > 0) ? files : 0, found,
                below + " after " + outcome);
    }

    private static String insert(LargeJob job, String below, int files, int attributeLength) {
        return "INSERT INTO files (path, xattrs) SELECT '/" + job.directory + "/" + below
                + "/' || lpad(CAST(i AS text), 250, 'n'), jsonb_build_object('user.a', repeat('x', " + attributeLength
                + ")) FROM " + series(files);
    }

    /** Fills the write buffers of many transactions, keeps them all open, and then commits a few. */
    static void openTransactions(LargeJob job) throws Exception {
        int length = job.size(60_000);
        int files = Math.min(job.costlySize(7_000_000) / (length + 600) + 1, 2_000);
        Map<Integer, Connection> open = new ConcurrentHashMap<>();
        int sessions = job.size(60);
        job.together(sessions, client -> {
            Connection connection = job.connect();
            connection.setAutoCommit(false);
            execute(connection, insert(job, "t" + client, files, length));
            open.put(client, connection);
        });
        for (int client = 0; client < Math.min(sessions, 3); client++) {
            Connection connection = open.get(client);
            assertWholeOrAbsent(job, "t" + client, files,
                    connection == null ? Outcome.REJECTED : job.attempt(connection::commit));
        }
    }

    /** Inserts and rewrites many files, with one statement each. */
    static void largeStatements(LargeJob job) throws Exception {
        int length = job.size(60_000);
        int files = Math.min(job.costlySize(80_000_000) / (length + 600) + 1, 30_000);
        largeStatements(job, "s", files, length);
    }

    static void largeStatements(LargeJob job, String below, int files, int length) throws Exception {
        assertWholeOrAbsent(job, below, files,
                job.attempt(() -> execute(job.connect(), insert(job, below, files, length))));
        String mine = " WHERE path LIKE '/" + job.directory + "/" + below + "/%'";
        Outcome outcome = job.attempt(() -> execute(job.connect(),
                "UPDATE files SET xattrs = xattrs || '{\"user.b\": \"1\"}', size = 1" + mine + " RETURNING size"));
        job.insist(() -> {
            try (Connection connection = job.connect()) {
                long unchanged = number(connection, "SELECT count(*) FROM files" + mine + " AND size = 0");
                long changed = number(connection, "SELECT count(*) FROM files" + mine + " AND size = 1");
                assertTrue(outcome == Outcome.UNKNOWN || (outcome == Outcome.DONE ? unchanged : changed) == 0,
                        outcome + ": " + changed + " changed, " + unchanged + " unchanged");
                return true;
            }
        });
    }

    /** Copies long rows into temporary tables over PostgreSQL's protocol. */
    static void copies(LargeJob job) throws Exception {
        byte[] line = (job.text(job.size(900_000)) + "\n").getBytes(UTF_8);
        int rows = Math.min(job.costlySize(60_000_000) / line.length + 1, 50_000);
        job.together(job.size(8), _ -> {
            Connection connection = job.connect(true);
            execute(connection, "CREATE TEMP TABLE t (v text)");
            CopyIn copy = connection.unwrap(PGConnection.class).getCopyAPI().copyIn("COPY t FROM STDIN");
            for (int i = 0; i < rows; i++) {
                copy.writeToCopy(line, 0, line.length);
            }
            assertEquals(rows, copy.endCopy());
            assertEquals((long) rows * (line.length - 1), number(connection, "SELECT sum(length(v)) FROM t"));
        });
    }

    /** Keeps many prepared statements with long texts and long parameters. */
    static void preparedStatements(LargeJob job) throws Exception {
        String text = job.text(job.size(900_000));
        int each = job.costlySize(100);
        job.together(job.size(10), client -> {
            Connection connection = job.connect();
            if (connection.isWrapperFor(PGConnection.class)) {
                connection.unwrap(PGConnection.class).setPrepareThreshold(1);
            }
            for (int i = 0; i < each; i++) {
                PreparedStatement statement = connection.prepareStatement(
                        "SELECT length(? || '" + text + "') AS c" + client + "_" + i);
                statement.setString(1, text.substring(0, text.length() / 8));
                try (ResultSet rows = statement.executeQuery()) {
                    assertTrue(rows.next());
                    assertEquals(text.length() + text.length() / 8, rows.getInt(1));
                }
            }
        });
    }

    /** Opens sessions up to and past the server's limits, and lets each keep a transaction. */
    static void manySessions(LargeJob job) throws Exception {
        int sessions = job.costlySize(1_100);
        List<Connection> open = new ArrayList<>();
        for (int i = 0; i < sessions; i++) {
            job.attempt(() -> {
                Connection connection = job.connect();
                connection.setAutoCommit(false);
                assertEquals(1, number(connection, "SELECT count(*) FROM files WHERE path = '/" + job.directory + "'"));
                open.add(connection);
            });
        }
        job.together(open.size(),
                client -> assertEquals(50_000, number(open.get(client), "SELECT length(repeat('x', 50000))")));
    }
}
