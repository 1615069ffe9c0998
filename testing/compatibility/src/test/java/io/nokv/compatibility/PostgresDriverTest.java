package io.nokv.compatibility;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.Tier;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** PostgreSQL's JDBC driver on the port for its protocol. */
@Tag(Tier.SYSTEM)
class PostgresDriverTest {
    @RegisterExtension
    static final RunningServer SERVER = new RunningServer();

    private static Connection connect(String properties) throws SQLException {
        return DriverManager.getConnection(SERVER.postgresUrl() + properties);
    }

    private static String one(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement(); ResultSet rows = statement.executeQuery(sql)) {
            assertTrue(rows.next(), sql);
            return rows.getString(1);
        }
    }

    private static String stateOf(Connection connection, String sql) {
        return assertThrows(SQLException.class, () -> one(connection, sql), sql).getSQLState();
    }

    @Test
    void readsEntriesWithBothProtocolsOfQueries() throws SQLException {
        for (String mode : new String[]{"simple", "extended", "extendedForPrepared", "extendedCacheEverything"}) {
            try (Connection c = connect("&preferQueryMode=" + mode);
                    PreparedStatement query = c.prepareStatement("SELECT name, size, mtime, mode FROM entries"
                            + " WHERE parent = INODE_OF('/data') AND size > ? ORDER BY name")) {
                // From the fifth execution on the driver prepares it by name and asks for binary values.
                for (int i = 0; i < 7; i++) {
                    query.setLong(1, 1);
                    try (ResultSet rows = query.executeQuery()) {
                        assertTrue(rows.next());
                        assertEquals("b", rows.getString(1));
                        assertEquals(20, rows.getLong("size"));
                        assertEquals(OffsetDateTime.of(2026, 2, 2, 12, 30, 0, 0, ZoneOffset.UTC),
                                rows.getObject(3, OffsetDateTime.class));
                        assertEquals(384, rows.getInt(4));
                        assertTrue(rows.next());
                        assertEquals("c", rows.getString(1));
                        assertFalse(rows.next());
                    }
                }
            }
        }
    }

    @Test
    void theDriverPreparesACachedStatementAgainAfterItsColumnsHaveChanged() throws SQLException {
        try (Connection c = connect("&prepareThreshold=1");
                Connection other = connect("");
                Statement migration = other.createStatement()) {
            migration.execute("CREATE TABLE migrated AS SELECT 1 AS a");
            try {
                assertEquals(1, countColumns(c));
                migration.execute("ALTER TABLE migrated ADD COLUMN b int");
                assertEquals(2, countColumns(c));

                c.setAutoCommit(false);
                migration.execute("ALTER TABLE migrated ADD COLUMN c int");
                assertEquals("0A000", assertThrows(SQLException.class, () -> countColumns(c)).getSQLState());
                c.rollback();
                assertEquals(3, countColumns(c));
                c.rollback();
            } finally {
                migration.execute("DROP TABLE migrated");
            }
        }
    }

    /** In {@code getObject}, pgJDBC rounds a number to the scale that the server has described for its column. */
    @Test
    void aCachedStatementDoesNotRoundToAnEarlierScale() throws SQLException {
        try (Connection c = connect("&prepareThreshold=1");
                Connection other = connect("");
                Statement migration = other.createStatement()) {
            migration.execute("CREATE TABLE prices (id int PRIMARY KEY, price numeric(10, 2))");
            try {
                migration.execute("INSERT INTO prices VALUES (1, 1.25)");
                assertEquals(new BigDecimal("1.25"), readPrice(c));
                migration.execute("ALTER TABLE prices ALTER COLUMN price TYPE numeric(10, 4)");
                migration.execute("UPDATE prices SET price = 1.2345");
                assertEquals(new BigDecimal("1.2345"), readPrice(c));

                // More digits before the point change no value, so they need no new description.
                c.setAutoCommit(false);
                migration.execute("ALTER TABLE prices ALTER COLUMN price TYPE numeric(12, 4)");
                assertEquals(new BigDecimal("1.2345"), readPrice(c));
                c.setAutoCommit(true);
            } finally {
                migration.execute("DROP TABLE prices");
            }
        }
    }

    private static Object readPrice(Connection connection) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement("SELECT price FROM prices");
                ResultSet rows = query.executeQuery()) {
            assertTrue(rows.next());
            return rows.getObject(1);
        }
    }

    private static int countColumns(Connection connection) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement("SELECT * FROM migrated");
                ResultSet rows = query.executeQuery()) {
            return rows.getMetaData().getColumnCount();
        }
    }

    @Test
    void everyTypeGoesThereAndBack() throws SQLException {
        try (Connection c = connect("&prepareThreshold=-1");
                PreparedStatement query = c.prepareStatement("SELECT CAST(? AS BIGINT), CAST(? AS INTEGER),"
                        + " CAST(? AS DOUBLE), CAST(? AS DECIMAL(38, 10)), CAST(? AS VARCHAR), CAST(? AS BOOLEAN),"
                        + " CAST(? AS TIMESTAMP), CAST(? AS DATE), CAST(? AS VARBINARY), CAST(? AS TIME)")) {
            byte[] bytes = "\0\u00e4\\x".getBytes(StandardCharsets.UTF_8);
            Timestamp time = Timestamp.from(Instant.parse("1969-07-20T20:17:40.123Z"));
            query.setLong(1, Long.MIN_VALUE);
            query.setInt(2, -7);
            query.setDouble(3, 1.25e-7);
            query.setBigDecimal(4, new BigDecimal("-12345678.9012"));
            query.setString(5, "\u00fcber\u20ac\uD83D\uDE00");
            query.setBoolean(6, true);
            query.setTimestamp(7, time);
            query.setObject(8, java.time.LocalDate.of(2024, 2, 29));
            query.setBytes(9, bytes);
            query.setObject(10, java.time.LocalTime.of(23, 59, 59));
            for (int i = 0; i < 3; i++) {
                try (ResultSet row = query.executeQuery()) {
                    assertTrue(row.next());
                    assertEquals(Long.MIN_VALUE, row.getLong(1));
                    assertEquals(-7, row.getInt(2));
                    assertEquals(1.25e-7, row.getDouble(3));
                    assertEquals(0, new BigDecimal("-12345678.9012").compareTo(row.getBigDecimal(4)));
                    assertEquals("\u00fcber\u20ac\uD83D\uDE00", row.getString(5));
                    assertTrue(row.getBoolean(6));
                    assertEquals(time, row.getTimestamp(7));
                    assertEquals("2024-02-29", row.getString(8));
                    assertArrayEquals(bytes, row.getBytes(9));
                    assertEquals(java.time.LocalTime.of(23, 59, 59), row.getObject(10, java.time.LocalTime.class));
                }
            }
        }
    }

    @Test
    void transactionsFailAndEndAsInPostgres() throws SQLException {
        try (Connection c = connect(""); Connection other = SERVER.connect()) {
            c.setAutoCommit(false);
            RunningServer.change(c, "INSERT INTO entries (parent, name) VALUES (INODE_OF('/data'), 'x')");
            assertEquals("3", one(other, "SELECT count(*) FROM entries WHERE parent = INODE_OF('/data')"));
            assertEquals("42703", stateOf(c, "SELECT nothing FROM entries"));
            assertEquals("25P02", stateOf(c, "SELECT 1"));
            c.rollback();
            RunningServer.change(c, "INSERT INTO entries (parent, name) VALUES (INODE_OF('/data'), 'y')");
            c.commit();
            assertEquals("4", one(other, "SELECT count(*) FROM entries WHERE parent = INODE_OF('/data')"));
            RunningServer.change(c, "DELETE FROM entries WHERE parent = INODE_OF('/data') AND name = 'y'");
            c.commit();
        }
    }

    @Test
    void aStatementThatTheDriverHasPreparedDoesNotRunInAFailedTransaction() throws SQLException {
        try (Connection c = connect("");
                PreparedStatement delete = c.prepareStatement("DELETE FROM entries WHERE name = ?")) {
            c.setAutoCommit(false);
            delete.setString(1, "none");
            for (int i = 0; i < 7; i++) {
                delete.executeUpdate();
            }
            assertEquals("42703", stateOf(c, "SELECT nothing FROM entries"));
            delete.setString(1, "a");
            assertEquals("25P02", assertThrows(SQLException.class, delete::executeUpdate).getSQLState());
            c.rollback();
            assertEquals("1", one(c, "SELECT count(*) FROM entries WHERE name = 'a'"));
        }
    }

    @Test
    void aSavepointTakesBackWhatFailed() throws SQLException {
        try (Connection c = connect("")) {
            c.setAutoCommit(false);
            RunningServer.change(c, "INSERT INTO entries (parent, name) VALUES (INODE_OF('/data'), 's1')");
            Savepoint savepoint = c.setSavepoint("here");
            RunningServer.change(c, "INSERT INTO entries (parent, name) VALUES (INODE_OF('/data'), 's2')");
            assertEquals("23505", assertThrows(SQLException.class, () -> RunningServer.change(c,
                    "INSERT INTO entries (parent, name) VALUES (INODE_OF('/data'), 'a')")).getSQLState());
            c.rollback(savepoint);
            assertEquals("4", one(c, "SELECT count(*) FROM entries WHERE parent = INODE_OF('/data')"));
            c.releaseSavepoint(savepoint);
            c.rollback();
            assertEquals("3", one(c, "SELECT count(*) FROM entries WHERE parent = INODE_OF('/data')"));
        }
    }

    @Test
    void aBatchIsAllOrNothing() throws SQLException {
        try (Connection c = connect("");
                PreparedStatement insert = c
                        .prepareStatement("INSERT INTO entries (parent, name) VALUES (INODE_OF('/data'), ?)")) {
            for (String name : new String[]{"n1", "n2", "a"}) {
                insert.setString(1, name);
                insert.addBatch();
            }
            assertEquals("23505", assertThrows(SQLException.class, insert::executeBatch).getSQLState());
            assertEquals("3", one(c, "SELECT count(*) FROM entries WHERE parent = INODE_OF('/data')"));
        }
    }

    @Test
    void rowsComeInPortions() throws SQLException {
        try (Connection c = connect("")) {
            c.setAutoCommit(false);
            try (Statement statement = c.createStatement()) {
                statement.setFetchSize(2);
                try (ResultSet rows = statement
                        .executeQuery("SELECT name FROM entries WHERE parent = INODE_OF('/data') ORDER BY name")) {
                    StringBuilder names = new StringBuilder();
                    while (rows.next()) {
                        names.append(rows.getString(1));
                    }
                    assertEquals("abc", names.toString());
                }
            }
        }
    }

    @Test
    void arraysAreParameters() throws SQLException {
        try (Connection c = connect("&prepareThreshold=-1");
                PreparedStatement query = c.prepareStatement(
                        "SELECT count(*) FROM entries WHERE parent = INODE_OF('/data') AND size = ANY (?)")) {
            assertEquals("_int8", query.getParameterMetaData().getParameterTypeName(1));
            query.setArray(1, c.createArrayOf("bigint", new Long[]{1L, 300L, 7L}));
            for (int i = 0; i < 3; i++) {
                try (ResultSet rows = query.executeQuery()) {
                    assertTrue(rows.next());
                    assertEquals(2, rows.getLong(1));
                }
            }
        }
    }

    @Test
    void aStatementIsCancelledOrTimesOut() throws SQLException {
        String endless = "SELECT count(*) FROM entries a, entries b, entries c, entries d, entries e, entries f,"
                + " entries g, entries h, entries i, entries j, entries k, entries l, entries m, entries n, entries o"
                + " WHERE a.size + b.size + c.size + d.size + e.size + f.size + g.size + h.size"
                + " + i.size + j.size + k.size + l.size + m.size + n.size < o.size - 9999";
        try (Connection c = connect(""); Statement statement = c.createStatement()) {
            statement.execute("SET statement_timeout = 50");
            assertEquals("57014", assertThrows(SQLException.class, () -> statement.execute(endless)).getSQLState());
            statement.execute("SET statement_timeout = 0");
            // The driver sends a cancel request on a connection of its own.
            statement.setQueryTimeout(1);
            assertEquals("57014", assertThrows(SQLException.class, () -> statement.execute(endless)).getSQLState());
            assertEquals("1", one(c, "SELECT 1"));
        }
    }
}
