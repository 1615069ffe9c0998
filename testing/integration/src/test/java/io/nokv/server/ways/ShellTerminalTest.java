package io.nokv.server.ways;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.server.testing.LocalServer;
import io.nokv.sql.avatica.MetaOptions;
import io.nokv.sql.http.AvaticaEndpoint;
import io.nokv.sql.http.EndpointOptions;
import io.nokv.sqlline.Shell;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Drives the interactive shell in a terminal, and runs the same statements as scripts. */
@Tag(Tier.SYSTEM)
final class ShellTerminalTest {
    private static final String MOVE = "BEGIN; INSERT INTO cold SELECT * FROM hot; DELETE FROM hot; COMMIT;";
    private static final String TABLES = "CREATE TABLE hot (id int); CREATE TABLE cold (id int PRIMARY KEY);"
            + "INSERT INTO hot VALUES (1), (2); INSERT INTO cold VALUES (2);";
    private static final String MARCH = "SET timezone = 'Europe/Berlin'; SELECT timestamptz '2026-03-01' AS t;";

    @TempDir
    private Path directory;
    private final ManualClock clock = new ManualClock();
    private LocalServer server;
    private AvaticaEndpoint endpoint;
    private String url;

    /** Starts a port whose sessions expire when the test moves the clock, and whose idle sockets close after a second. */
    @BeforeEach
    void start() {
        server = LocalServer.start(directory.resolve("data"));
        endpoint = AvaticaEndpoint.start(server.database().sql(), MetaOptions.defaults().withIdleNanos(200_000_000),
                new EndpointOptions(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1 << 20, 16 << 10, 64,
                        64, 1, 1, 16L << 20,
                        null),
                clock, server.database().ports().scheduler());
        url = "jdbc:nokv://127.0.0.1:" + endpoint.address().getPort() + "/default";
    }

    @AfterEach
    void stop() {
        endpoint.close();
        server.close();
    }

    private void stayIdle() {
        clock.passMillis(40 * 60_000);
        Await.until("the sessions are closed", () -> endpoint.connectionCount() == 0);
    }

    private static void assertShows(String expected, String output) {
        assertTrue(output.contains(expected), () -> "no '" + expected + "' in:\n" + output);
    }

    @Test
    void aFailedTransactionCommitsNothing() throws IOException, SQLException {
        try (ShellTerminal shell = new ShellTerminal(directory, url)) {
            checkFailedTransactions(shell);
            checkInterruptions(shell);
            checkPsqlCommands(shell);
        }
    }

    private void checkInterruptions(ShellTerminal shell) throws IOException, SQLException {
        String slow = "SELECT pg_advisory_xact_lock(1), pg_sleep(600); DELETE FROM hot;";
        Path script = Files.writeString(directory.resolve("slow.sql"), slow);
        Path forced = Files.writeString(directory.resolve("forced.sql"), "!set force true\n" + slow);
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            for (String input : List.of(slow, "!run " + script, "!run " + forced)) {
                String output = shell.interrupt(input,
                        () -> statement.executeQuery("SELECT 1 WHERE NOT pg_try_advisory_xact_lock(1)").next());
                assertShows("| 1 |", shell.type("SELECT count(*) FROM hot;"));
                assertShows("57014", output);
                assertShows("was not executed", output);
            }
        }
    }

    private void checkPsqlCommands(ShellTerminal shell) throws IOException {
        shell.type("INSERT INTO cold VALUES (1);");
        assertShows("!help", shell.paste("\\set ON_ERROR_STOP on\r" + MOVE));
        assertShows("25P02", shell.paste("BEGIN;\r\\copy cold FROM 'file'\rDELETE FROM hot; COMMIT;"));
        assertShows("| 1 |", shell.type("SELECT count(*) FROM hot;"));
        assertShows("| cold | TABLE |", shell.type("\\dt"));
        assertShows("| id | integer | not null |", shell.type("\\d cold"));
    }

    @Test
    void theShellSuitsANarrowTerminal() throws IOException {
        try (ShellTerminal shell = new ShellTerminal(directory, url, 100)) {
            shell.type("CREATE TABLE jobs (id int PRIMARY KEY, state text DEFAULT 'queued');");
            shell.type("CREATE UNIQUE INDEX one ON jobs (state) WHERE state = 'running';");
            String description = shell.type("\\d public.jobs");
            assertShows("| state | text | | 'queued'", description);
            assertShows("jobs_pkey PRIMARY KEY (id)\n one UNIQUE (state) WHERE (state = 'running')", description);
            assertShows("| path |", shell.type("\\d files"));
            String tables = shell.type("\\dt");
            assertShows("| nokv | files | TABLE |", tables);
            assertShows("| jobs | TABLE |", tables);
            assertShows("!quit", shell.type("help"));

            // With its borders, the first result has exactly 100 columns.
            String row = "SELECT 1 AS n, repeat('x', %d) AS t;";
            assertShows("| 1 | x", shell.type(row.formatted(92)));
            assertShows("n 1\nt x", shell.type(row.formatted(93)));
            shell.type("\\x");
            assertShows("n 1\nt x", shell.type(row.formatted(1)));
            shell.type("\\x");
            assertShows("| 1 | x", shell.type(row.formatted(93)));

            shell.type("BEGIN;");
            assertShows("table nosuch does not exist", shell.type("\\d nosuch"));
            shell.awaitPrompt("nokv:default*>");
            shell.type("SELEKT 'with a password: hunter2';");
            shell.awaitPrompt("nokv:default!>");
            assertShows("jobs", shell.type("\\dt"));
            shell.type("ROLLBACK;");
            shell.awaitPrompt("nokv:default>");
            shell.type("BEGIN; DELETE FROM jobs;");
            assertShows("its open transaction was rolled back", shell.exit());
            assertShows("ROLLBACK;", shell.history());
            assertFalse(shell.history().contains("hunter2"));
        }
    }

    private void checkFailedTransactions(ShellTerminal shell) throws IOException {
        shell.type(TABLES);
        String count = "SELECT count(*) FROM hot;";
        for (String move : List.of(MOVE, MOVE.replace("; ", ";\r"), "!sql " + MOVE, MOVE.replace("SELECT", "SELEKT"),
                MOVE.replace("BEGIN", "BEGIN ISOLATION LEVEL CHAOS"), MOVE.replace("BEGIN", "BEGIN; SAVEPOINT s"))) {
            String output = shell.paste(move);
            assertShows("| 2 |", shell.type(count));
            assertShows("25P02", output);
            assertShows("nothing was committed", output);
        }
        Path script = Files.writeString(directory.resolve("move.sql"), "BEGIN; DELETE FROM hot; SELECT 1 / 0; COMMIT;");
        for (String input : List.of("!run " + script, "COMMIT;", "!autocommit off", "DELETE FROM hot;", "SELECT 1 / 0;",
                "!autocommit on", "!commit", "!autocommit on", "SELECT 1; DELETE FROM hot\rWHERE id = 9;")) {
            shell.type(input);
        }
        assertShows("| 2 |", shell.type(count));
        shell.type("BEGIN; DELETE FROM hot WHERE id = 1; SAVEPOINT s; SELECT 1 / 0; ROLLBACK TO s; COMMIT;");
        assertShows("| 1 |", shell.type("SELECT 1 / 0; " + count));
    }

    @Test
    void valuesPrintAsInPsql() throws IOException {
        Path embedded = directory.resolve("embedded");
        LocalServer.start(embedded).close();
        try (ShellTerminal shell = new ShellTerminal(directory, "jdbc:nokv:file:" + embedded)) {
            String values = "SELECT 0 / 3.0 AS n, true AS b, 1e6::real AS r, 'NaN'::float8 AS d, NULL::int AS i,"
                    + " 'a'::bytea, time '12:00:00.5', 'infinity'::date;";
            assertShows("| 0.00000000000000000000 | t | 1e+06 | NaN | | \\x61 | 12:00:00.5 | infinity |",
                    shell.type(values));
            assertShows("| 2026-03-01 00:00:00+01 |", shell.type(MARCH));
            shell.type("!outputformat json");
            assertShows("{\"n\":0.00000000000000000000,\"b\":true,\"r\":1e+06,\"d\":\"NaN\",\"i\":null,",
                    shell.type(values));
        }
    }

    @Test
    void tabCompletesTablesAndColumns() throws IOException {
        try (ShellTerminal shell = new ShellTerminal(directory, url)) {
            shell.type("CREATE TABLE experiments (accuracy int, \"learning rate\" int);");
            assertShows("1 row affected", shell.type("INSERT INTO exper\t(accur\t,\"lear\t) VALUES (97, 3);"));
            assertShows("| 97 |", shell.type("SELECT max(accur\t) FROM public.exp\t e WHERE e.a\t> 0;"));
            assertShows("| checksum |", shell.type("SELECT files.checks\t FROM files WHERE eta\t IS NULL;"));
            assertShows("| files | checksum |", shell.type("!systemcolumns file\t"));
            assertShows("| accuracy |", shell.type("!describe exper\t"));
        }
    }

    @Test
    void tabCompletesFunctionsAndPaths() throws IOException {
        try (ShellTerminal shell = new ShellTerminal(directory, url)) {
            shell.type(
                    "INSERT INTO files (path, type) VALUES ('/training', 'DIRECTORY'), ('/training/it''s.txt', 'FILE');");
            assertShows("| it's.txt |", shell.type("SELECT name FROM readdirp\t'/trai\t');"));
            assertShows("| /training/it's.txt |", shell.type("SELECT PATH_O\t'default', INODE_O\t'/trai\ti\t'));"));

            // A failure of the completion leaves the transaction intact.
            shell.type("BEGIN; INSERT INTO files (path) VALUES ('/uncommitted');");
            assertShows("| /uncommitted |", shell.type("SELECT '/unc\t', '/" + "n".repeat(300) + "/\t';"));
            shell.type("COMMIT;");
            assertShows("| 1 |", shell.type("SELECT count(*) FROM files WHERE name = 'uncommitted';"));
        }
    }

    @Test
    void itReconnectsOnlyIfNoStateIsLost() throws IOException {
        try (ShellTerminal shell = new ShellTerminal(directory, url)) {
            stayIdle();
            assertShows("| 42 |", shell.type(TABLES + "BEGIN; SELECT 6 * 7; COMMIT;"));
            stayIdle();
            assertShows("reconnected", shell.type("SELECT 1;"));
            for (String state : List.of("BEGIN;", "CREATE TEMP TABLE hot (id int);", "SET timezone = 'Asia/Tokyo';",
                    "SELECT pg_advisory_lock(1);", "!autocommit off")) {
                shell.type(state);
                stayIdle();
                assertShows("not executed", shell.type("DELETE FROM hot; DELETE FROM hot;"));
                shell.type("!reconnect");
                assertShows("| 2 |", shell.type("SELECT count(*) FROM hot;"));
            }
        }
    }

    @Test
    void theDriverKnowsThatAnExpiredSessionExecutedNothing() throws SQLException, IOException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                Socket later = new Socket(endpoint.address().getAddress(), endpoint.address().getPort())) {
            stayIdle();
            // The port closes the driver's idle socket before this one.
            assertEquals(-1, later.getInputStream().read());
            assertEquals("08003", assertThrows(SQLException.class, () -> statement.execute("SELECT 1")).getSQLState());
        }
    }

    @Test
    void aScriptPrintsTheZoneThatItHasSet() {
        for (String format : List.of("table", "csv", "json")) {
            assertShows("2026-03-01 00:00:00.0+01", script(url, format, MARCH).out);
        }
        String times = "SELECT timestamptz '2026-03-01 00:00Z', timestamp '2026-03-01 12:00', 0 / 3.0, true;";
        String released = "\"2026-03-01 00:00:00.0\",\"2026-03-01 12:00:00.0\",\"0E-20\",\"true\"";
        assertShows(released, script(url, "csv", times).out);
        assertShows(released, script(url + "?timeZone=Asia/Tokyo", "csv", times).out);
        assertShows(released, script(url, "csv", MARCH + "RESET timezone;" + times).out);
        for (String set : List.of("BEGIN; SET LOCAL TIME ZONE 'Asia/Kolkata';",
                "SELECT set_config('TimeZone', 'Asia/Kolkata', false);")) {
            assertShows("\"2026-03-01 05:30:00.0+05:30\",\"2026-03-01 12:00:00.0\"",
                    script(url, "csv", set + times).out);
        }
    }

    @Test
    void aScriptEndsAtAFailureInsideAShellCommand() {
        assertShows("23505", script(url, "csv", TABLES + "\n!sql " + MOVE).err);
        assertShows("\"2\"", script(url, "csv", "SELECT count(*) FROM hot").out);
    }

    @Test
    void theWarningOfAQueryIsShown() throws IOException {
        String query = "DESCRIBE files;";
        String warning = "Warning: table files also has system columns";
        for (String each : List.of(url, "jdbc:nokv:mem:warnings")) {
            Printed printed = script(each, "csv", query);
            assertTrue(printed.out.contains("\"path\"") && !printed.out.contains("Warning"), printed.out);
            assertEquals(1, printed.err.lines().filter(line -> line.startsWith(warning)).count(), printed.err);
        }
        try (ShellTerminal shell = new ShellTerminal(directory, url)) {
            assertShows(warning, shell.type(query));
        }
    }

    private record Printed(String out, String err) {}

    private static Printed script(String url, String format, String text) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Shell.run(url, List.of(text), null, Map.of("outputFormat", format),
                new Shell.Streams(InputStream.nullInputStream(), out, err, false));
        return new Printed(out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }
}
