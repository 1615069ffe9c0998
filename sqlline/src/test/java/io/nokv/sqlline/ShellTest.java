package io.nokv.sqlline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.sql.engine.TestSql;
import io.nokv.sql.http.EndpointFixture;
import io.nokv.testing.Tier;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sqlline.SqlLine;

/** The shell over our driver, against an engine in memory behind an endpoint. */
@Tag(Tier.SYSTEM)
class ShellTest {
    @TempDir
    static Path home;

    private static EndpointFixture fixture;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @BeforeAll
    static void start() {
        System.setProperty("x.sqlline.basedir", home.toString());
        fixture = new EndpointFixture();
    }

    @AfterAll
    static void stop() {
        fixture.close();
        assertEquals(0, fixture.engine.openSessions.get(), "every shell closed its connection");
    }

    @BeforeEach
    void empty() {
        shell(List.of("DELETE FROM files"), null, "", Map.of());
        out.reset();
        err.reset();
    }

    private int shell(List<String> statements, Path file, String in, Map<String, String> settings) {
        String url = fixture.url(EndpointFixture.Way.OURS, fixture.port());
        return Shell.run(url, statements, file, settings, new Shell.Streams(
                new ByteArrayInputStream(in.getBytes(StandardCharsets.UTF_8)), out, err, false));
    }

    private String output() {
        return out.toString(StandardCharsets.UTF_8);
    }

    private String errors() {
        return err.toString(StandardCharsets.UTF_8);
    }

    @Test
    void aLostOutputEndsTheQueryAndTheScript() {
        AtomicInteger writes = new AtomicInteger();
        OutputStream closed = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                writes.incrementAndGet();
                throw new IOException("Broken pipe");
            }
        };
        Shell.Streams streams = new Shell.Streams(InputStream.nullInputStream(), new PrintStream(closed), err, false);
        String url = fixture.url(EndpointFixture.Way.OURS, fixture.port());
        for (String format : List.of("table", "csv", "json")) {
            assertEquals(Shell.OK,
                    Shell.run(url, List.of(TestSql.numbers(3_000)), null, Map.of("outputFormat", format), streams));
            assertEquals("", errors());
            assertTrue(writes.getAndSet(0) < 10, format);
        }
        assertEquals(Shell.FAILED,
                Shell.run(url, List.of(TestSql.numbers(1), "DELETE FROM files"), null, Map.of("force", "true"),
                        streams));
        assertEquals("cannot write the output, so the rest of the script was not executed", errors().strip());
    }

    @Test
    void anErrorIsReportedOnce() {
        assertEquals(Shell.FAILED, shell(List.of("SELECT 1 / 0"), null, "", Map.of()));
        assertEquals(1, errors().strip().lines().count(), errors());
        err.reset();
        assertEquals(Shell.FAILED, shell(List.of("SELECT 1 / 0", "SELECT 1"), null, "", Map.of()));
        assertEquals("the statement failed, and the later statements were not executed",
                errors().lines().skip(1).findFirst().orElseThrow());
    }

    @Test
    void describeNamesTheSystemColumns() {
        assertEquals(Shell.OK, shell(List.of("DESCRIBE files"), null, "", Map.of()));
        assertTrue(errors().matches("(?s).*system columns.*allocated_bytes.*owner_name.*"), errors());
    }

    @Test
    void rowsGoToTheOutputAndNothingElseDoes() {
        assertEquals(Shell.OK, shell(List.of(TestSql.numbers(2)), null, "", Map.of()), errors());
        assertEquals("""
                +----+--------+------+-------------------------+-----+------+
                | id |  name  | size |           at            | uid | gid  |
                +----+--------+------+-------------------------+-----+------+
                | 0  | file-0 | 0    | 2023-11-14 22:13:20.0   | 0   | null |
                | 1  | file-1 | 4096 | 2023-11-14 22:13:20.001 | 1   | 1    |
                +----+--------+------+-------------------------+-----+------+
                """, output());
        assertEquals("", errors());
    }

    @Test
    void aTableIsAsWideAsItsRows() {
        assertEquals(Shell.OK, shell(List.of(TestSql.wide(2)), null, "", Map.of()), errors());
        List<String> lines = output().lines().toList();
        assertEquals(6, lines.size());
        assertTrue(lines.get(3).length() > 100_000, lines.get(3).length() + " characters");
        out.reset();
        assertEquals(Shell.OK, shell(List.of("!set maxwidth 60", TestSql.wide(2)), null, "", Map.of()));
        assertEquals(60, output().lines().toList().get(3).length(), "unless told otherwise");
    }

    @Test
    void jsonQuotesLabelsAndNumbersThatAreNotFinite() {
        assertEquals(Shell.OK,
                shell(List.of("SELECT 'NaN'::float8 AS \"a\"\"\", 0.5::float8 AS b, 'null' AS c, NULL::text AS d"),
                        null, "", Map.of("outputFormat", "json")));
        assertTrue(output().contains("{\"a\\\"\":\"NaN\",\"b\":0.5,\"c\":\"null\",\"d\":null}"), output());
    }

    @Test
    void csvAndJsonAreThere() {
        assertEquals(Shell.OK,
                shell(List.of(TestSql.numbers(1)), null, "", Map.of("outputFormat", "csv")));
        assertEquals("""
                "id","name","size","at","uid","gid"
                "0","file-0","0","2023-11-14 22:13:20.0","0",
                """,
                output());
        out.reset();
        assertEquals(Shell.OK, shell(List.of(TestSql.insert("say \"a\" b", 1), TestSql.FILES), null, "",
                Map.of("outputFormat", "csv")));
        assertEquals("\"name\",\"size\"\n\"say \"\"a\"\" b\",\"1\"\n", output());
        out.reset();
        assertEquals(Shell.OK,
                shell(List.of(TestSql.FILES), null, "", Map.of("outputFormat", "json")));
        assertTrue(output().startsWith("{\"resultset\":["), output());
    }

    @Test
    void csvHasNullsAndBytesAsCopyReadsThem() {
        String query = "SELECT NULL::text AS a, '' AS b, 'null' AS c, '\\x00ff'::bytea AS d, NULL::bytea AS e, ARRAY['x y', NULL] AS f";
        assertEquals(Shell.OK,
                shell(List.of(query, "!set csvDelimiter ;", query, "!set nullValue none", query), null, "",
                        Map.of("outputFormat", "csv", "showHeader", "false")));
        assertEquals("""
                ,"","null","\\x00ff",,"{""x y"",NULL}"
                ;"";"null";"\\x00ff";;"{""x y"",NULL}"
                "none";"";"null";"\\x00ff";"none";"{""x y"",NULL}"
                """, output());
    }

    @Test
    void aScriptPrintsTheSameBytesEmbeddedAndRemote() throws SQLException {
        List<String> script = List.of(TestSql.insert("ä", 1) + "; " + TestSql.insert("b", 2),
                TestSql.FILES + "; " + TestSql.EVERY_TYPE + "; " + TestSql.numbers(2500) + "; !tables");
        for (String format : List.of("table", "csv", "json", "vertical")) {
            empty();
            assertEquals(Shell.OK, shell(script, null, "", Map.of("outputFormat", format)), errors());
            String remote = output();
            out.reset();
            assertEquals(Shell.OK,
                    Shell.run("jdbc:nokv:mem:shell;mount=main", script, null, Map.of("outputFormat", format),
                            new Shell.Streams(InputStreamless.NONE, out, err, false)),
                    errors());
            assertEquals(remote, output(), format);
            assertTrue(remote.length() > 100_000, format);
        }
    }

    @Test
    void itStopsAtTheFirstErrorWithANonZeroCode() {
        assertEquals(Shell.FAILED,
                shell(List.of(TestSql.insert("a", 1) + "; SELEKT; " + TestSql.insert("b", 2)), null, "",
                        Map.of()));
        assertTrue(errors().contains("expected a statement (line 1, column 1) [SYNTAX_ERROR]"), errors());
        assertTrue(errors().contains("42601"), errors());
        assertEquals(1, fixture.engine.sizeOf("a"));
        assertEquals(-1, fixture.engine.sizeOf("b"), "not executed after the error");
    }

    @Test
    void changesTellTheirRowsOnTheErrorStream() {
        String changes = TestSql.insert("a", 1)
                + ";\nINSERT INTO files (path) VALUES ('/b'), ('/c');\n\nDELETE FROM files";
        for (String format : List.of("table", "csv", "json")) {
            assertEquals(Shell.OK, shell(List.of(changes), null, "", Map.of("outputFormat", format)));
            assertEquals("1 row affected\n2 rows affected\n3 rows affected\n", errors());
            err.reset();
        }
        assertEquals(Shell.OK, shell(List.of(), null, changes, Map.of()));
        assertEquals("line 1: 1 row affected\nline 2: 2 rows affected\nline 4: 3 rows affected\n", errors());
        err.reset();
        assertEquals(Shell.OK, shell(List.of(changes), null, "", Map.of("silent", "true")));
        assertEquals("", errors());
        assertEquals("", output());
    }

    @Test
    void unfinishedStatementsEndItBeforeAnythingRuns(@TempDir Path dir) throws IOException {
        String script = TestSql.insert("a", 1)
                + ";\nINSERT INTO files VALUES ('b, 2);\nINSERT INTO files VALUES (c, 3)";
        Path file = Files.writeString(dir.resolve("script.sql"), script);
        assertEquals(Shell.FAILED, shell(List.of(script), null, "", Map.of()));
        assertEquals(Shell.FAILED, shell(List.of(), null, script, Map.of()));
        assertEquals(Shell.FAILED, shell(List.of(), file, "", Map.of()));
        assertEquals(Shell.FAILED, shell(List.of("!run " + file), null, "", Map.of()));
        List<String> lines = errors().lines().toList();
        String said = "line 2: the quote that starts here is not terminated; nothing was executed: 'b, 2);";
        assertEquals(List.of(said, "standard input, " + said, file + ", " + said, file + ", " + said),
                lines.subList(0, 4));
        assertEquals(-1, fixture.engine.sizeOf("a"));
    }

    @Test
    void whatIsNotUtf8IsRefusedAndNeverStored() {
        byte[] latin = "INSERT INTO files (path) VALUES ('/ä')".getBytes(StandardCharsets.ISO_8859_1);
        assertEquals(Shell.FAILED, Shell.run(fixture.url(EndpointFixture.Way.OURS, fixture.port()), List.of(), null,
                new Shell.Streams(new ByteArrayInputStream(latin), out, err, false)));
        assertTrue(errors().startsWith("standard input, line 1, offset 35: byte 0xE4 is not valid UTF-8"), errors());
        assertEquals(Shell.OK, shell(List.of(TestSql.FILES), null, "", Map.of("outputFormat", "csv")));
        assertEquals("\"name\",\"size\"\n", output());
    }

    @Test
    void forceGoesOnAfterFailuresAndEndsWithTheCodeOfOne() {
        assertEquals(Shell.FAILED, shell(List.of(), null, "!set force true\nSELEKT;\n" + TestSql.insert("b", 2),
                Map.of()));
        assertEquals(2, fixture.engine.sizeOf("b"));
    }

    @Test
    void changesThatNobodyCommitsAreTold() {
        String warning = "the script ended without COMMIT";
        assertEquals(Shell.OK, shell(List.of("!autocommit off", TestSql.insert("b", 2), "!commit"), null, "",
                Map.of()), errors());
        assertFalse(errors().contains(warning), errors());
        assertEquals(Shell.OK, shell(List.of("!autocommit off", TestSql.insert("c", 2)), null, "", Map.of()));
        assertTrue(errors().contains(warning), errors());

        OpenTransaction block = new OpenTransaction();
        block.changed(1);
        assertFalse(block.hasChanges(), "autocommitted");
        block.succeeded("begin;");
        block.changed(0);
        assertFalse(block.hasChanges());
        block.changed(1);
        assertTrue(block.hasChanges());
        block.succeeded("ROLLBACK TO s;");
        assertTrue(block.hasChanges());
        block.succeeded("COMMIT AND CHAIN;");
        block.changed(1);
        assertTrue(block.hasChanges());
        block.succeeded("COMMIT;");
        block.changed(1);
        assertFalse(block.hasChanges());
    }

    @Test
    void scriptsMayHaveQuotesCommentsAndCommands(@TempDir Path dir) throws IOException {
        Path script = dir.resolve("script.sql");
        Files.writeString(script, """
                -- a comment; with a semicolon
                INSERT INTO files (path, size) VALUES ('/x;y', 1);
                /* another; one */
                !set outputformat csv
                SELECT name, size FROM
                files
                ;
                SELECT name, size FROM files""");
        assertEquals(Shell.OK, shell(List.of(), script, "", Map.of()), errors());
        assertEquals("\"name\",\"size\"\n\"x;y\",\"1\"\n".repeat(2), output());
    }

    @Test
    void pipedInputIsAScript() {
        assertEquals(Shell.OK, shell(List.of(), null, TestSql.insert("ü", 1) + ";\n!set outputformat csv\n"
                + TestSql.FILES + ";\n", Map.of()), errors());
        assertEquals("\"name\",\"size\"\n\"ü\",\"1\"\n", output());
    }

    @Test
    void exitAndQuitEndIt() {
        for (String end : List.of("exit", "QUIT ;", "!quit")) {
            out.reset();
            assertEquals(Shell.OK, shell(List.of(TestSql.numbers(1), end, "bogus"), null, "",
                    Map.of("outputFormat", "csv")), errors());
            assertEquals("", errors());
            assertTrue(output().contains("file-0"), output());
        }
    }

    @Test
    void anUnknownFormatIsRefusedWithThoseThereAre() {
        assertEquals(Shell.USAGE, shell(List.of(TestSql.numbers(1)), null, "", Map.of("outputFormat", "foo")));
        assertTrue(errors().startsWith("unknown output format foo; choose one of table, vertical, csv,"), errors());
        assertEquals("", output());
        assertEquals(new SqlLine().getOutputFormats().keySet(), new HashSet<>(Shell.FORMATS));
    }

    @Test
    void sqllinesOwnCommandsWork() {
        assertEquals(Shell.OK,
                shell(List.of("!tables", "!primarykeys dentries"), null, "", Map.of("outputFormat", "csv")),
                errors());
        assertTrue(output().contains("\"NOKV\",\"dentries\",\"TABLE\","), output());
        assertTrue(output().contains("\"NOKV\",\"dentries\",\"mount\",\"1\",\"dentries_pk\""), output());
    }

    @Test
    void whatCannotWorkIsSaidPlainly() {
        assertEquals(Shell.UNAVAILABLE, Shell.run("jdbc:nokv://127.0.0.1:1/main", List.of(TestSql.FILES), null,
                new Shell.Streams(InputStreamless.NONE, out, err, false)));
        assertTrue(errors().contains("cannot connect to 127.0.0.1:1"), errors());
        err.reset();
        assertEquals(Shell.UNAVAILABLE, Shell.run("jdbc:nokv:file:/tmp/x", List.of(TestSql.FILES), null,
                new Shell.Streams(InputStreamless.NONE, out, err, false)));
        assertTrue(errors().contains("URL needs the embedded database"), errors());
        err.reset();
        assertEquals(Shell.USAGE, shell(List.of(TestSql.FILES), null, "", Map.of("nonsense", "1")));
        assertTrue(errors().contains("nonsense"), errors());
        assertEquals(Shell.USAGE, shell(List.of(), Path.of("/does/not/exist.sql"), "", Map.of()));
        assertFalse(errors().contains("Exception"), errors());
    }

    private static final class InputStreamless {
        static final ByteArrayInputStream NONE = new ByteArrayInputStream(new byte[0]);
    }

    @Test
    void thePromptNamesTheMount() {
        assertEquals("nokv:data> ", MountPrompt.prompt("jdbc:nokv://localhost:8765/data"));
        assertEquals("nokv:data> ", MountPrompt.prompt("jdbc:nokv://localhost/data?user=me"));
        assertEquals("nokv:data> ", MountPrompt.prompt("jdbc:nokv:file:/tmp/x;mount=data"));
        assertEquals("nokv> ", MountPrompt.prompt("jdbc:nokv:mem:x"));
        assertEquals("nokv (not connected)> ", MountPrompt.prompt(null));
    }

    @Test
    void copyWritesAndReadsLocalFiles(@TempDir Path directory) throws IOException {
        String file = "'" + directory + "/it''s to me.csv'";
        Path script = Files.writeString(directory.resolve("script.sql"),
                """
                        CREATE TEMP TABLE "from" (id int, note text, data bytea);
                        \\copy (SELECT 1, 'x) to y', '\\x00ff'::bytea UNION ALL SELECT 2, '', NULL FROM (VALUES (0)) AS one) TO %1$s WITH (FORMAT csv)
                        \\COPY "from" (id, note, data) from %1$s csv;
                        \\copy (SELECT * FROM "from" ORDER BY id) to stdout
                        \\copy missing TO %1$s
                        """
                        .formatted(file));
        assertEquals(Shell.FAILED, shell(List.of(), script, "", Map.of()));
        assertEquals("1\tx) to y\t\\\\x00ff\n2\t\t\\N\n", output(), errors());
        assertTrue(errors().contains("line 3: 2 rows affected") && errors().contains("missing"), errors());
        assertEquals(2, Files.readAllLines(directory.resolve("it's to me.csv")).size());
        for (String wrong : List.of("files", "files FROM stdin", "files FROM PROGRAM 'ls'",
                "files FROM '" + directory + "/absent'")) {
            assertEquals(Shell.FAILED, shell(List.of("\\copy " + wrong), null, "", Map.of()), wrong);
        }
    }
}
