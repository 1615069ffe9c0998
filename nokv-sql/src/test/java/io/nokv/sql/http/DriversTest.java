package io.nokv.sql.http;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.jdbc.SearchPathCatalog;
import io.nokv.sql.engine.TestSql;
import io.nokv.sql.http.EndpointFixture.Way;
import io.nokv.testing.Tier;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.List;
import java.util.Properties;
import java.util.TimeZone;
import org.apache.calcite.avatica.AvaticaClientRuntimeException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What holds for every driver: ours, and the stock one with either codec. */
@Tag(Tier.SYSTEM)
@TestInstance(Lifecycle.PER_CLASS)
public class DriversTest {
    private EndpointFixture fixture;

    /** What the drivers connect to. */
    protected EndpointFixture open() {
        return new EndpointFixture();
    }

    @BeforeAll
    void start() {
        fixture = open();
    }

    @AfterAll
    void stop() {
        fixture.close();
        assertEquals(0, fixture.engine.openResults.get(), "every result was closed");
        assertEquals(0, fixture.engine.openSessions.get(), "every session was closed");
    }

    @BeforeEach
    void empty() throws SQLException {
        try (Connection c = fixture.connect(Way.OURS); Statement s = c.createStatement()) {
            s.executeUpdate("DELETE FROM files");
        }
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void everyTypeArrivesWithItsValueAndItsNull(Way way) throws SQLException {
        try (Connection c = fixture.connect(way);
                Statement s = c.createStatement();
                ResultSet r = s.executeQuery(TestSql.EVERY_TYPE)) {
            assertTrue(r.next());
            assertEquals("héllo wörld ✓ 日本", r.getString(1));
            assertEquals(42L, r.getObject(2));
            assertEquals(7, r.getObject(3));
            assertEquals(1.5, r.getObject(4));
            assertEquals(new BigDecimal("12345.678"), r.getBigDecimal(5));
            assertEquals(true, r.getObject(6));
            assertArrayEquals(new byte[]{0, 1, -1, 127}, r.getBytes(7));
            assertEquals(1_700_000_000_123L, r.getTimestamp(8).getTime());
            String offset = way == Way.OURS ? "+00" : "";
            assertEquals("2023-11-14 22:13:20.123" + offset, r.getString(8));
            assertEquals("2023-11-14", r.getString(9));
            assertEquals("12:34:56.789", r.getString(10));
            assertTrue(r.next());
            assertEquals("", r.getString(1));
            assertEquals(Long.MAX_VALUE, r.getLong(2));
            assertEquals(Integer.MIN_VALUE, r.getInt(3));
            assertEquals(way == Way.OURS ? "1" : "1.0", r.getString(4));
            assertEquals("-0.001", r.getString(5));
            assertArrayEquals(new byte[0], r.getBytes(7));
            assertEquals("1969-12-31 23:59:59.999" + offset, r.getString(8));
            assertTrue(r.next());
            for (int i = 1; i <= 10; i++) {
                assertNull(r.getObject(i), "column " + i);
                assertTrue(r.wasNull());
            }
            assertFalse(r.next());
        }
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void parametersOfEveryTypeComeBack(Way way) throws SQLException {
        try (Connection c = fixture.connect(way)) {
            assertEquals("ünïcode ✓", echo(c, "VARCHAR", "ünïcode ✓", Types.VARCHAR).getString(1));
            assertEquals(Long.MIN_VALUE, echo(c, "BIGINT", Long.MIN_VALUE, Types.BIGINT).getLong(1));
            assertEquals(5L, echo(c, "BIGINT", 5, Types.INTEGER).getLong(1));
            assertEquals(5L, echo(c, "BIGINT", "5", Types.VARCHAR).getLong(1));
            assertEquals(0.25, echo(c, "DOUBLE", 0.25, Types.DOUBLE).getDouble(1));
            assertEquals(new BigDecimal("1.2500"),
                    echo(c, "DECIMAL", new BigDecimal("1.2500"), Types.DECIMAL).getBigDecimal(1));
            assertTrue(echo(c, "BOOLEAN", true, Types.BOOLEAN).getBoolean(1));
            assertArrayEquals(new byte[]{-128, 0, 9},
                    echo(c, "VARBINARY", new byte[]{-128, 0, 9}, Types.VARBINARY).getBytes(1));
            assertNull(echo(c, "VARCHAR", null, Types.VARCHAR).getString(1));
            try (PreparedStatement p = c.prepareStatement(TestSql.echo("TIMESTAMP"))) {
                p.setTimestamp(1, new Timestamp(1_234_567_890_123L), Calendar.getInstance(TimeZone.getTimeZone("UTC")));
                ResultSet r = p.executeQuery();
                assertTrue(r.next());
                assertEquals(1_234_567_890_123L, r.getTimestamp(1).getTime());
            }
        }
    }

    private static ResultSet echo(Connection c, String type, Object value, int sqlType) throws SQLException {
        PreparedStatement p = c.prepareStatement(TestSql.echo(type));
        if (value == null) {
            p.setNull(1, sqlType);
        } else {
            p.setObject(1, value, sqlType);
        }
        ResultSet r = p.executeQuery();
        assertTrue(r.next());
        return r;
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void aParameterThatCannotBeConvertedIsRefusedByItsNumber(Way way) throws SQLException {
        try (Connection c = fixture.connect(way); PreparedStatement p = c.prepareStatement("SELECT to_hex(?)")) {
            p.setString(1, "five");
            SQLException e = assertThrows(SQLException.class, p::executeQuery);
            assertEquals("22P02", e.getSQLState());
            assertTrue(e.getMessage().contains("parameter 1"), e.getMessage());
            p.setBigDecimal(1, new BigDecimal("1.5"));
            assertEquals("22003", assertThrows(SQLException.class, p::executeQuery).getSQLState());
            p.setLong(1, 3);
            assertTrue(p.executeQuery().next(), "the statement still works");
        }
    }

    /** Spark sends 0, and got an empty table from Avatica's own server. */
    @ParameterizedTest
    @EnumSource(Way.class)
    void fetchSizeZeroReadsAllRows(Way way) throws SQLException {
        try (Connection c = fixture.connect(way)) {
            for (int fetchSize : new int[]{0, 1, 100, 7_000}) {
                int rows = fetchSize == 1 ? 50 : 3_210;
                try (PreparedStatement p = c.prepareStatement(TestSql.numbers(rows))) {
                    p.setFetchSize(fetchSize);
                    assertEquals(rows, count(p.executeQuery()), "prepared, fetch size " + fetchSize);
                }
                try (Statement s = c.createStatement()) {
                    s.setFetchSize(fetchSize);
                    assertEquals(rows, count(s.executeQuery(TestSql.numbers(rows))),
                            "statement, fetch size " + fetchSize);
                }
            }
        }
    }

    private static int count(ResultSet r) throws SQLException {
        int n = 0;
        while (r.next()) {
            assertEquals(n, r.getLong(1));
            n++;
        }
        return n;
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void aLargeResultStreamsInBoundedFrames(Way way) throws SQLException {
        try (Connection c = fixture.connect(way); Statement s = c.createStatement()) {
            long before = fixture.engine.rowsRead.get();
            ResultSet r = s.executeQuery(TestSql.numbers(100000));
            assertTrue(r.next());
            long first = fixture.engine.rowsRead.get() - before;
            assertTrue(first <= 5_001, "rows read for the first frame: " + first);
            r.close();
            before = fixture.engine.rowsRead.get();
            ResultSet wide = s.executeQuery(TestSql.wide(200));
            assertTrue(wide.next());
            long wideRows = fixture.engine.rowsRead.get() - before;
            assertTrue(wideRows <= 12, "a frame ends at about 1 MiB: " + wideRows + " rows of 100 kB were read");
            int rows = 1;
            while (wide.next()) {
                rows++;
            }
            assertEquals(200, rows);
        }
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void setMaxRowsLimitsStatements(Way way) throws SQLException {
        try (Connection c = fixture.connect(way); Statement s = c.createStatement()) {
            s.setMaxRows(5);
            assertEquals(5, count(s.executeQuery(TestSql.numbers(3210))));
        }
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void updateCountsAreLong(Way way) throws SQLException {
        fixture.engine.extraUpdateCount = 5_000_000_000L;
        try (Connection c = fixture.connect(way); Statement s = c.createStatement()) {
            assertEquals(5_000_000_000L, s.executeLargeUpdate("DELETE FROM files"));
            assertEquals(Integer.MAX_VALUE, s.executeUpdate("DELETE FROM files"));
            try (PreparedStatement p = c.prepareStatement("DELETE FROM files")) {
                assertEquals(5_000_000_000L, p.executeLargeUpdate());
                assertFalse(p.execute());
                assertEquals(5_000_000_000L, p.getLargeUpdateCount());
            }
        } finally {
            fixture.engine.extraUpdateCount = 0;
        }
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void errorsHaveTheirStateAndNoStackTrace(Way way) throws SQLException {
        try (Connection c = fixture.connect(way); Statement s = c.createStatement()) {
            SQLException syntax = assertThrows(SQLException.class, () -> s.executeQuery("SELEKT 1"));
            assertEquals("42601", syntax.getSQLState());
            assertTrue(syntax.getMessage().contains("(line 1, column 1) [SYNTAX_ERROR]"), syntax.getMessage());
            assertEquals("42601",
                    assertThrows(SQLException.class, () -> c.prepareStatement("SELEKT 1")).getSQLState());
            fixture.engine.whilePlanning = () -> {
                throw new IllegalStateException("secret detail of the implementation");
            };
            SQLException crash = assertThrows(SQLException.class, () -> s.executeQuery("SELECT 1"));
            fixture.engine.whilePlanning = () -> {};
            assertEquals("XX000", crash.getSQLState());
            java.io.StringWriter all = new java.io.StringWriter();
            crash.printStackTrace(new java.io.PrintWriter(all));
            assertFalse(all.toString().contains("secret"), all.toString());
            assertFalse(all.toString().contains("ProbedEngine"), all.toString());
            s.executeUpdate(TestSql.insert("a", 1));
            assertEquals("23505", assertThrows(SQLException.class,
                    () -> s.executeUpdate(TestSql.insert("a", 1))).getSQLState());
        }
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void aResultThatFailsInTheMiddleFailsThere(Way way) throws SQLException {
        try (Connection c = fixture.connect(way);
                PreparedStatement p = c.prepareStatement(TestSql.failsAfter(250))) {
            p.setFetchSize(100);
            ResultSet r = p.executeQuery();
            int rows = 0;
            Exception failure = null;
            try {
                while (r.next()) {
                    rows++;
                }
            } catch (SQLException | RuntimeException e) {
                failure = e;
            }
            assertTrue(rows >= 199, rows + " rows came before the failure; Avatica's reader looks one row ahead");
            assertTrue(failure != null && failure.toString().contains("division by zero"), String.valueOf(failure));
        }
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void transactionsCommitRollBackAndConflict(Way way) throws SQLException {
        try (Connection c = fixture.connect(way); Connection other = fixture.connect(way)) {
            assertTrue(c.getAutoCommit());
            assertFalse(c.isReadOnly());
            assertEquals(Connection.TRANSACTION_READ_COMMITTED, c.getTransactionIsolation());
            c.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            c.setAutoCommit(false);
            assertFalse(c.getAutoCommit());
            update(c, TestSql.insert("a", 1));
            assertEquals(-1, fixture.engine.sizeOf("a"), "not committed yet");
            c.commit();
            assertEquals(1, fixture.engine.sizeOf("a"));
            update(c, TestSql.grow("a"));
            c.rollback();
            assertEquals(1, fixture.engine.sizeOf("a"));
            update(c, TestSql.grow("a"));
            update(other, TestSql.grow("a"));
            Exception conflict = assertThrows(Exception.class, c::commit, "conflict");
            assertEquals("40001", switch (conflict) {
                case SQLException e -> e.getSQLState();
                // The stock driver lets failures of commit() through as they are.
                case AvaticaClientRuntimeException e -> e.getSqlState();
                default -> conflict.toString();
            });
            assertEquals(2, fixture.engine.sizeOf("a"));
            c.rollback();
        }
    }

    private static void update(Connection c, String sql) throws SQLException {
        try (Statement s = c.createStatement()) {
            s.executeUpdate(sql);
        }
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void commitInAutocommitModeIsAnErrorAndRollbackIsNot(Way way) throws SQLException {
        try (Connection c = fixture.connect(way)) {
            c.rollback();
            Exception e = assertThrows(Exception.class, c::commit);
            assertTrue(e.toString().contains("cannot commit in autocommit mode"), e.toString());
        }
    }

    /** One transaction in autocommit mode: a batch that fails at its third row leaves nothing. */
    @ParameterizedTest
    @EnumSource(Way.class)
    void aBatchIsAllOrNothing(Way way) throws SQLException {
        try (Connection c = fixture.connect(way)) {
            try (PreparedStatement p = c.prepareStatement(TestSql.INSERT)) {
                for (String key : new String[]{"a", "b", "a", "c"}) {
                    p.setString(1, key);
                    p.setLong(2, 1);
                    p.addBatch();
                }
                assertThrows(SQLException.class, p::executeBatch);
                assertEquals(0, fixture.engine.fileCount());
                for (int i = 0; i < 100; i++) {
                    p.setString(1, "k" + i);
                    p.setLong(2, i);
                    p.addBatch();
                }
                assertEquals(100, p.executeBatch().length);
                assertEquals(100, fixture.engine.fileCount());
                assertTrue(c.getAutoCommit());
            }
            try (Statement s = c.createStatement()) {
                s.addBatch(TestSql.grow("k7"));
                s.addBatch(TestSql.insert("z", 26));
                assertArrayEquals(new int[]{1, 1}, s.executeBatch());
                assertEquals(8, fixture.engine.sizeOf("k7"));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void twoResultsOfOneConnectionAreReadAlternately(Way way) throws SQLException {
        try (Connection c = fixture.connect(way);
                PreparedStatement a = c.prepareStatement(TestSql.numbers(500));
                PreparedStatement b = c.prepareStatement(TestSql.numbers(500))) {
            a.setFetchSize(10);
            b.setFetchSize(10);
            ResultSet ra = a.executeQuery();
            ResultSet rb = b.executeQuery();
            for (int i = 0; i < 500; i++) {
                assertTrue(ra.next());
                assertTrue(rb.next());
                assertEquals(ra.getString(2), rb.getString(2));
            }
            assertFalse(ra.next());
            assertFalse(rb.next());
            assertTrue(a.executeQuery().next(), "executed again");
        }
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void aFailedStatementAbortsItsTransaction(Way way) throws SQLException {
        try (Connection c = fixture.connect(way); Statement s = c.createStatement()) {
            s.execute("CREATE TABLE hot (id int)");
            s.execute("CREATE TABLE cold (id int CHECK (id < 2))");
            s.execute("INSERT INTO hot VALUES (1), (2)");
            c.setAutoCommit(false);
            assertEquals("23514", assertThrows(SQLException.class,
                    () -> s.execute("INSERT INTO cold SELECT * FROM hot")).getSQLState());
            assertEquals("25P02", assertThrows(SQLException.class, () -> s.execute("DELETE FROM hot")).getSQLState());
            assertThrows(Exception.class, c::commit);
            assertEquals(List.of("1", "2"), values(s.executeQuery("SELECT id FROM hot ORDER BY id"), "id"));
            s.execute("DROP TABLE hot, cold");
            c.commit();
        }
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void metadataListsTablesColumnsAndTypes(Way way) throws SQLException {
        try (Connection c = fixture.connect(way)) {
            DatabaseMetaData lists = SearchPathCatalog.of(c);
            try (ResultSet r = lists.getTables(null, null, "%entries", new String[]{"TABLE"})) {
                assertTrue(r.next());
                assertEquals("dentries", r.getString("TABLE_NAME"));
                assertEquals("NOKV", r.getString("TABLE_SCHEM"));
                assertTrue(r.next());
                assertEquals("entries", r.getString("TABLE_NAME"));
                assertFalse(r.getString("REMARKS").isEmpty());
                assertFalse(r.next());
            }
            try (ResultSet r = lists.getColumns(null, "nokv", "DENTRIES", "%")) {
                assertTrue(r.next());
                assertEquals("mount", r.getString("COLUMN_NAME"));
                assertEquals("VARCHAR", r.getString("TYPE_NAME"));
                assertTrue(r.getInt("COLUMN_SIZE") > 0);
                assertFalse(r.getString("REMARKS").isEmpty());
                assertTrue(r.next());
                assertEquals("BIGINT", r.getString("TYPE_NAME"));
                assertEquals(19, r.getInt("COLUMN_SIZE"));
                assertEquals(Types.BIGINT, r.getInt("DATA_TYPE"));
                assertEquals("NO", r.getString("IS_NULLABLE"));
                assertEquals(2, r.getInt("ORDINAL_POSITION"));
            }
            assertEquals(List.of("limit_bytes", "limit_inodes"),
                    values(lists.getColumns(null, null, "owner\\_quotas", "limit\\_%"), "COLUMN_NAME"));
            try (ResultSet r = lists.getTypeInfo()) {
                int n = 0;
                while (r.next()) {
                    n++;
                }
                assertEquals(10, n);
            }
            assertEquals(List.of("ALL_MOUNTS", "NOKV", "PUBLIC"), values(lists.getSchemas(), "TABLE_SCHEM"));
            assertEquals(List.of("ALL_MOUNTS"),
                    values(lists.getTables(null, "ALL_MOUNTS", "entries", null), "TABLE_SCHEM"));
            assertEquals(List.of("ALL_MOUNTS", "NOKV"),
                    values(lists.getColumns(null, "%", "entries", "size"), "TABLE_SCHEM"));
            assertEquals(List.of("TABLE", "VIEW"), values(lists.getTableTypes(), "TABLE_TYPE"));
        }
    }

    static List<String> values(ResultSet rows, String column) throws SQLException {
        try (rows) {
            List<String> values = new ArrayList<>();
            while (rows.next()) {
                values.add(rows.getString(column));
            }
            return values;
        }
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void anUnknownMountIsRefusedByName(Way way) {
        Properties properties = new Properties();
        properties.setProperty("mount", "nowhere");
        Exception e = assertThrows(Exception.class,
                () -> DriverManager.getConnection(fixture.url(way, fixture.port(way)), properties).close());
        assertTrue(e.toString().contains("nowhere"), e.toString());
    }
}
