package io.nokv.server.ways;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a change made comes back with it, by RETURNING and as generated keys of our driver. */
@Tag(Tier.CLUSTER)
class GeneratedKeysTest {
    private static final String INSERT = "INSERT INTO entries (parent, name) VALUES (INODE_OF('/'), ?)";

    @TempDir
    private Path directory;

    private static List<Object> column(ResultSet rows) throws SQLException {
        return column(rows, rows.getMetaData().getColumnLabel(1));
    }

    private static List<Object> column(ResultSet rows, String label) throws SQLException {
        List<Object> values = new ArrayList<>();
        while (rows.next()) {
            values.add(rows.getObject(label));
        }
        return values;
    }

    private static List<Object> inodes(Connection c, String names) throws SQLException {
        try (Statement s = c.createStatement()) {
            return column(s.executeQuery("SELECT inode FROM entries WHERE name LIKE '" + names + "' ORDER BY inode"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void returningIsAResultOfEveryDriver(Way way) throws SQLException {
        try (OpenWay open = way.open(directory);
                Connection c = open.connect();
                Statement s = c.createStatement();
                PreparedStatement p = c.prepareStatement(INSERT + " RETURNING inode, name")) {
            assertTrue(s.execute(INSERT.replace("?", "'a'") + " RETURNING name AS made"));
            assertEquals(-1, s.getUpdateCount());
            assertEquals("made", s.getResultSet().getMetaData().getColumnLabel(1));
            assertEquals(List.of("a"), column(s.getResultSet()));
            p.setString(1, "b");
            List<Object> made = column(p.executeQuery());
            assertEquals(inodes(c, "b"), made);
            assertEquals(1, inodes(c, "b").size(), "made once");
            assertEquals(List.of("a", "b"),
                    column(s.executeQuery("DELETE FROM entries WHERE name < 'c' RETURNING name")));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "OURS"})
    void theInodeOfAnInsertIsItsKey(Way way) throws SQLException {
        try (OpenWay open = way.open(directory);
                Connection c = open.connect();
                Statement s = c.createStatement();
                PreparedStatement p = c.prepareStatement(INSERT, Statement.RETURN_GENERATED_KEYS)) {
            assertTrue(c.getMetaData().supportsGetGeneratedKeys());
            p.setString(1, "a");
            assertEquals(1, p.executeUpdate());
            assertEquals(inodes(c, "a"), column(p.getGeneratedKeys(), "inode"));
            p.setString(1, "b");
            assertFalse(p.execute());
            assertEquals(1, p.getUpdateCount());
            assertNull(p.getResultSet());
            assertEquals(inodes(c, "b"), column(p.getGeneratedKeys(), "inode"));
            assertEquals(1, s.executeUpdate(INSERT.replace("?", "'c'") + "; -- c", Statement.RETURN_GENERATED_KEYS));
            try (ResultSet keys = s.getGeneratedKeys()) {
                assertTrue(keys.next());
                assertEquals(inodes(c, "c").getFirst(), keys.getLong("inode"));
                assertFalse(keys.next());
            }
            assertEquals(1, s.executeUpdate("DELETE FROM entries WHERE name = 'a'"));
            assertFalse(s.getGeneratedKeys().next(), "not asked for");
            assertEquals(1, s.executeUpdate("DELETE FROM entries WHERE name = 'b'", Statement.RETURN_GENERATED_KEYS));
            assertEquals(List.of("b"), column(s.getGeneratedKeys(), "name"));
            assertTrue(s.execute("SELECT 7", Statement.RETURN_GENERATED_KEYS));
            assertEquals(List.of(7), column(s.getResultSet()));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "OURS"})
    void columnsByName(Way way) throws SQLException {
        try (OpenWay open = way.open(directory); Connection c = open.connect(); Statement s = c.createStatement()) {
            String many = IntStream.range(0, 6000).mapToObj(i -> "(16777216, 'f" + i + "')")
                    .collect(Collectors.joining(", "));
            s.setMaxRows(10);
            assertEquals(6000, s.executeUpdate("INSERT INTO entries (parent, name) VALUES " + many,
                    new String[]{"INODE", "name"}));
            ResultSet keys = s.getGeneratedKeys();
            assertEquals(2, keys.getMetaData().getColumnCount());
            s.setMaxRows(0);
            assertEquals(inodes(c, "f%"), column(keys).stream().sorted().toList());
            assertEquals("0A000", assertThrows(SQLException.class,
                    () -> s.executeUpdate("DELETE FROM entries", new int[]{1})).getSQLState());
            assertEquals("42703", assertThrows(SQLException.class,
                    () -> c.prepareStatement("DELETE FROM entries", new String[]{"nickname"})).getSQLState());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "OURS"})
    void theIdentityOfAnInsertIsItsKey(Way way) throws SQLException {
        try (OpenWay open = way.open(directory); Connection c = open.connect(); Statement s = c.createStatement()) {
            s.execute("CREATE TABLE keyed (v text, id bigint GENERATED ALWAYS AS IDENTITY)");
            assertEquals(2,
                    s.executeUpdate("INSERT INTO keyed VALUES ('a'), ('b'); -- two", Statement.RETURN_GENERATED_KEYS));
            assertEquals("[1, 2]", column(s.getGeneratedKeys(), "id").toString());
            try (PreparedStatement p = c.prepareStatement("INSERT INTO keyed VALUES (?)",
                    Statement.RETURN_GENERATED_KEYS)) {
                p.setString(1, "c");
                assertEquals(1, p.executeUpdate());
                assertEquals("[3]", column(p.getGeneratedKeys(), "id").toString());
                p.addBatch();
                p.addBatch();
                assertEquals("[1, 1]", Arrays.toString(p.executeBatch()));
                assertEquals("[4, 5]", column(p.getGeneratedKeys(), "id").toString());
            }
            try (PreparedStatement p = c.prepareStatement("INSERT INTO keyed VALUES ('d') RETURNING 7",
                    Statement.RETURN_GENERATED_KEYS)) {
                p.addBatch();
                p.addBatch();
                assertEquals("[1, 1]", Arrays.toString(p.executeBatch()));
                assertEquals("[7, 7]", column(p.getGeneratedKeys()).toString());
            }
            assertEquals(7, s.executeUpdate("DELETE FROM keyed; DROP TABLE keyed"));
        }
    }
}
