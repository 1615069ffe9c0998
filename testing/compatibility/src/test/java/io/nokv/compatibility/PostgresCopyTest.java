package io.nokv.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.Tier;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;
import org.postgresql.copy.CopyManager;

/** Many rows at once, and cursors, as clients of PostgreSQL use them. */
@Tag(Tier.SYSTEM)
class PostgresCopyTest {
    @RegisterExtension
    static final RunningServer SERVER = new RunningServer();

    private static final String INTO = "COPY entries (parent, name, size) FROM STDIN ";

    private long data;

    private static Connection connect() throws SQLException {
        return DriverManager.getConnection(SERVER.postgresUrl());
    }

    private static String rows(Connection connection, String sql) throws SQLException {
        StringBuilder all = new StringBuilder();
        try (Statement statement = connection.createStatement()) {
            if (statement.execute(sql)) {
                ResultSet rows = statement.getResultSet();
                while (rows.next()) {
                    all.append(rows.getString(1)).append(' ');
                }
            }
        }
        return all.toString().strip();
    }

    @BeforeEach
    void find() throws SQLException {
        try (Connection c = connect()) {
            data = Long.parseLong(rows(c, "SELECT INODE_OF('/data')"));
        }
    }

    @Test
    void tablesAreCopiedToTheClientAndBack() throws SQLException, IOException {
        try (Connection c = connect()) {
            CopyManager copies = c.unwrap(PGConnection.class).getCopyAPI();
            StringWriter out = new StringWriter();
            assertEquals(3, copies.copyOut("COPY (SELECT name, size, mtime FROM entries WHERE parent = " + data
                    + " ORDER BY name) TO STDOUT (FORMAT csv, HEADER)", out));
            assertEquals("name,size,mtime", out.toString().lines().findFirst().orElseThrow());
            String many = IntStream.range(0, 1_234).mapToObj(i -> data + ",many-" + i + "," + i + "\n")
                    .collect(Collectors.joining());
            assertEquals(1_234, copies.copyIn(INTO + "CSV", new StringReader(many)));
            assertEquals("760761",
                    rows(c, "SELECT sum(size) FROM entries WHERE parent = " + data + " AND name LIKE 'many-%'"));
            ByteArrayOutputStream binary = new ByteArrayOutputStream();
            String columns = "entries (parent, name, size) ";
            copies.copyOut("COPY (SELECT parent, 'copy-' || name, size FROM entries WHERE name LIKE 'many-%')"
                    + " TO STDOUT (FORMAT binary)", binary);
            assertEquals(1_234, copies.copyIn("COPY " + columns + "FROM STDIN (FORMAT binary)",
                    new ByteArrayInputStream(binary.toByteArray())));
            assertEquals("760761", rows(c, "SELECT sum(size) FROM entries WHERE name LIKE 'copy-many-%'"));
            rows(c, "DELETE FROM entries WHERE name LIKE '%many-%'");
        }
    }

    @Test
    void aPermanentTableIsCopiedInEveryFormat() throws SQLException, IOException {
        try (Connection c = connect()) {
            CopyManager copies = c.unwrap(PGConnection.class).getCopyAPI();
            rows(c, "CREATE TABLE notes (id int PRIMARY KEY, body text, score numeric CHECK (score >= 0), n serial)");
            rows(c, "CREATE INDEX ON notes (body)");
            rows(c, "INSERT INTO notes SELECT n, CASE WHEN n > 1 THEN E'a\\t\"b\",\\n' || n END, n / 4.0"
                    + " FROM generate_series(1, 1234) n");
            String all = "SELECT concat(id, body, score) FROM notes ORDER BY body";
            String expected = rows(c, all);
            String columns = "COPY notes (id, body, score) ";
            for (String format : new String[]{"text", "csv", "binary"}) {
                ByteArrayOutputStream out = new ByteArrayOutputStream();
                assertEquals(1_234, copies.copyOut(columns + "TO STDOUT (FORMAT " + format + ")", out));
                rows(c, "DELETE FROM notes");
                assertEquals(1_234, copies.copyIn(columns + "FROM STDIN (FORMAT " + format + ")",
                        new ByteArrayInputStream(out.toByteArray())));
                assertEquals(expected, rows(c, all));
            }
            assertEquals(2, copies.copyIn(columns + "FROM STDIN (FORMAT jsonl)",
                    new StringReader("{\"id\": -1, \"body\": \"x\"}\n{\"id\": -2, \"score\": 1.5}\n")));
            String good = IntStream.range(-900, -100).mapToObj(i -> i + "\tx\t0\n").collect(Collectors.joining());
            assertFailure(failure(c, columns + "FROM STDIN", good + "7\tx\t0\n"), "23505", "line 801");
            assertFailure(failure(c, columns + "FROM STDIN", good + "-900\tx\t0\n"), "23505", "line 801");
            assertFailure(failure(c, columns + "FROM STDIN", good + "0\tx\t-1\n"), "23514", "line 801");
            assertEquals("1236", rows(c, "SELECT count(DISTINCT n) FROM notes"));
            rows(c, "DROP TABLE notes");
        }
    }

    /** A copy is one change, whatever ends it. */
    @Test
    void aCopyThatFailsLeavesNothing() throws SQLException {
        try (Connection c = connect()) {
            CopyManager copies = c.unwrap(PGConnection.class).getCopyAPI();
            String first = data + "\tx\t1\n";
            for (String[] failing : new String[][]{{first + data + "\ty\n", "22P04"}, {first + first, "23505"},
                    {first + data + "\ty\tmuch\n", "22P02"}}) {
                assertEquals(failing[1], assertThrows(SQLException.class,
                        () -> copies.copyIn(INTO, new StringReader(failing[0]))).getSQLState());
            }
            CopyIn given = copies.copyIn(INTO);
            byte[] bytes = first.getBytes(StandardCharsets.UTF_8);
            given.writeToCopy(bytes, 0, bytes.length);
            given.cancelCopy();
            assertEquals("a b c", rows(c, "SELECT name FROM entries WHERE parent = " + data + " ORDER BY name"));
        }
    }

    private static SQLException failure(Connection connection, String sql, String data) {
        return assertThrows(SQLException.class,
                () -> connection.unwrap(PGConnection.class).getCopyAPI().copyIn(sql, new StringReader(data)));
    }

    private static void assertFailure(SQLException failure, String sqlState, String message) {
        assertEquals(sqlState, failure.getSQLState(), failure.getMessage());
        assertTrue(failure.getMessage().contains(message), failure.getMessage());
    }

    @Test
    void anErrorNamesTheLineAndTheColumn() throws SQLException {
        String valid = data + ",\"two\nlines\",1\n"
                + IntStream.range(3, 737).mapToObj(i -> data + ",f" + i + ",1\n").collect(Collectors.joining());
        try (Connection c = connect()) {
            assertFailure(failure(c, INTO + "CSV", valid + data + ",x,n/a\n"), "22P02",
                    "line 737, column \"size\": 'n/a'");
            assertFailure(failure(c, INTO + "CSV", data + ",x,1\n" + data + ",a,1\n"), "23505", "line 2: ");
            assertFailure(failure(c, INTO + "CSV", data + ",x\n"), "22P04", "line 1, column \"size\": missing data");
            assertFailure(
                    failure(c, INTO + "(FORMAT jsonl)", "{\"parent\":" + data + ",\"name\":\"x\",\"size\":\"big\"}"),
                    "22P02", "line 1, column \"size\": ");
        }
    }

    @Test
    void aListOfPathsGetsItsParentsAndAttributes() throws SQLException, IOException {
        try (Connection c = connect()) {
            c.setAutoCommit(false);
            CopyManager copies = c.unwrap(PGConnection.class).getCopyAPI();
            assertEquals(4,
                    copies.copyIn("COPY files FROM STDIN (FORMAT csv, HEADER, PATH '/data/set', TIME_ZONE 'UTC')",
                            new StringReader("""
                                    Title
                                    Size;Path;Label;Modified;Inode
                                    2;b/2.jpg;cat;20.12.2026;7
                                    1;a/x/1.jpg;;;
                                    ;b/;pets;21.12.2026;
                                    ;link;;;7
                                    \\.
                                    """)));
            assertEquals(1,
                    copies.copyIn("COPY files (path, label) FROM STDIN", new StringReader("/data/set/t\\tb\tdog\n")));
            assertEquals("a:0:3 x:0:2 1.jpg:1:1 b:0:2 2.jpg:2:2 link:2:2 t\tb:0:1",
                    rows(c, "SELECT name || ':' || size || ':' || link_count FROM SUBTREE('/data/set') ORDER BY path"));
            assertEquals("cat dog pets", rows(c, "SELECT text FROM xattrs WHERE name = 'user.label' ORDER BY 1"));
            assertEquals("1797811200000000000",
                    rows(c, "SELECT mtime_ns FROM inodes WHERE inode = INODE_OF('/data/set/b')"));
            c.rollback();
        }
    }

    @Test
    void aListThatFailsLeavesNothing() throws SQLException {
        String copy = "COPY files FROM STDIN";
        try (Connection c = connect()) {
            assertFailure(failure(c, copy, "/data/0/new\n/data/b\n"), "23505", "line 2: /data/b: ");
            assertFailure(failure(c, copy, "/data/0/new\n/data/b/f\n"), "NSNDR", "line 2: ");
            assertFailure(failure(c, copy, "/data/0/new\n/data//f\n"), "NSNAM", "line 2: ");
            assertFailure(failure(c, copy, "path,mtime\nx,01/02/2026\n"), "22P02", "line 2, column \"mtime\": ");
            assertFailure(failure(c, copy + " (FORMAT xml)", ""), "22023", "FORMAT");
            assertFailure(failure(c, copy + " (FORMAT parquet)", "PAR1"), "22P04", "Parquet");
            assertEquals("a b c", rows(c, "SELECT name FROM entries WHERE parent = " + data + " ORDER BY name"));
        }
    }

    @Test
    void aCursorGivesItsRowsWhenTheyAreAskedFor() throws SQLException {
        String declare = "DECLARE few CURSOR FOR SELECT name FROM entries WHERE parent = " + data + " ORDER BY name";
        try (Connection c = connect()) {
            assertEquals("25P01", assertThrows(SQLException.class, () -> rows(c, declare)).getSQLState());
            rows(c, declare.replace("CURSOR", "CURSOR WITH HOLD"));
            assertEquals("a", rows(c, "FETCH few"));
            c.setAutoCommit(false);
            rows(c, "INSERT INTO entries (parent, name) VALUES (" + data + ", 'bb')");
            assertEquals("b c", rows(c, "FETCH FORWARD 5 FROM few"));
            rows(c, "CLOSE few");
            rows(c, declare);
            rows(c, "SAVEPOINT s");
            rows(c, "MOVE 2 IN few");
            assertEquals("bb c", rows(c, "FETCH ALL FROM few"));
            assertEquals("", rows(c, "FETCH NEXT FROM few"));
            assertEquals("55000", assertThrows(SQLException.class, () -> rows(c, "FETCH PRIOR few")).getSQLState());
            c.rollback();
            assertEquals("34000", assertThrows(SQLException.class, () -> rows(c, "FETCH few")).getSQLState());
            c.rollback();
        }
    }
}
