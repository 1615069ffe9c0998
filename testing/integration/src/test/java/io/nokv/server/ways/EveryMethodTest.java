package io.nokv.server.ways;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.jdbc.NokvDriver;
import io.nokv.server.ways.EveryMethod.Source;
import io.nokv.server.ways.EveryMethod.Values;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Array;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.Driver;
import java.sql.ParameterMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whatever an application calls, our driver answers, or refuses with a sentence and an SQLSTATE. */
@Tag(Tier.CLUSTER)
class EveryMethodTest {
    private static final String QUERY = """
            SELECT CAST('ä' AS VARCHAR) AS c_varchar, true AS c_boolean, 7 AS c_integer, CAST(7 AS BIGINT) AS c_bigint,
                CAST(0.5 AS DOUBLE) AS c_double, 1.25 AS c_decimal, DATE '2026-02-02' AS c_date, TIME '12:30:00' AS c_time,
                TIMESTAMP '2026-02-02 12:30:00' AS c_timestamp, X'00FF' AS c_varbinary, CAST(NULL AS VARCHAR) AS c_null
            """;
    private static final String CHANGE = "UPDATE entries SET size = ? WHERE parent = INODE_OF('/') AND name = 'nothing'";
    private static final List<Values> SILLY = List.of(new Values(null, 0, false), new Values(null, 2, true),
            new Values("", -1, true),
            new Values("nothing", Long.MAX_VALUE, false), new Values("%", Long.MIN_VALUE, true));

    @TempDir
    Path directory;
    private OpenWay open;
    private final List<String> wrong = new ArrayList<>();

    @AfterEach
    void close() {
        open.close();
        assertEquals("", String.join("\n", wrong));
    }

    private static List<Values> ordinaryAndSilly(String text) {
        return Stream.concat(Stream.of(new Values(text, 1, true)), SILLY.stream()).toList();
    }

    /** @param text where an ordinary call has one */
    private void call(String text, Class<?> type, Source source) throws Exception {
        for (Values values : ordinaryAndSilly(text)) {
            wrong.addAll(new EveryMethod(values).call(type, source).wrong());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "OURS"})
    void ofDriversConnectionsAndMetaData(Way way) throws Exception {
        open = way.open(directory);
        call(open.url(), Driver.class, NokvDriver::new);
        call(QUERY, Connection.class, open::connect);
        Connection c = open.connect();
        call("%", DatabaseMetaData.class, c::getMetaData);
        DatabaseMetaData m = c.getMetaData();
        c.close();
        call("%", DatabaseMetaData.class, () -> m);
        call(QUERY, Connection.class, () -> c);
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "OURS"})
    void ofStatements(Way way) throws Exception {
        open = way.open(directory);
        Connection c = open.connect();
        call(QUERY, Statement.class, c::createStatement);
        call("1", PreparedStatement.class, () -> c.prepareStatement(CHANGE));
        call("1", PreparedStatement.class, () -> c.prepareStatement(QUERY));
        call("1", Array.class, () -> c.createArrayOf("VARCHAR", new Object[]{"a"}));
        call("1", ParameterMetaData.class, () -> c.prepareStatement(CHANGE).getParameterMetaData());
        Statement s = c.createStatement();
        PreparedStatement p = c.prepareStatement(CHANGE);
        Statement orphan = c.createStatement();
        PreparedStatement preparedOrphan = c.prepareStatement(CHANGE);
        s.close();
        p.close();
        call(QUERY, Statement.class, () -> s);
        call("1", PreparedStatement.class, () -> p);
        c.close();
        call(QUERY, Statement.class, () -> orphan);
        call("1", PreparedStatement.class, () -> preparedOrphan);
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "OURS"})
    void ofResults(Way way) throws Exception {
        open = way.open(directory);
        Connection c = open.connect();
        Statement s = c.createStatement();
        ResultSet[] current = {onFirstRow(s)};
        Source row = () -> current[0] = current[0].isClosed() || current[0].getRow() != 1 ? onFirstRow(s) : current[0];
        int columns = current[0].getMetaData().getColumnCount();
        for (int column : IntStream.rangeClosed(1, columns).toArray()) {
            Values values = new Values(current[0].getMetaData().getColumnLabel(column), column, true);
            wrong.addAll(new EveryMethod(values).call(ResultSet.class, row)
                    .call(ResultSetMetaData.class, current[0]::getMetaData).wrong());
        }
        call("c_varchar", ResultSet.class, row);
        call("c_varchar", ResultSetMetaData.class, current[0]::getMetaData);
        call("c_varchar", ResultSet.class, () -> s.executeQuery(QUERY));
        ResultSet closed = s.executeQuery(QUERY);
        closed.close();
        call("c_varchar", ResultSet.class, () -> closed);
        ResultSet orphan = onFirstRow(c.createStatement());
        c.close();
        call("c_varchar", ResultSet.class, () -> orphan);
    }

    private static ResultSet onFirstRow(Statement s) throws SQLException {
        ResultSet r = s.executeQuery(QUERY);
        assertTrue(r.next());
        return r;
    }

    private static void assertRefused(String state, Executable read) {
        assertEquals(state, assertThrows(SQLException.class, read).getSQLState());
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "OURS"})
    void aColumnThatIsNotThereIsRefused(Way way) throws SQLException {
        open = way.open(directory);
        try (Connection c = open.connect(); Statement s = c.createStatement()) {
            ResultSet r = s.executeQuery(QUERY);
            assertRefused("24000", () -> r.getString(1));
            assertRefused("24000", () -> r.getBoolean("c_boolean"));
            assertTrue(r.next());
            for (int column : List.of(0, r.getMetaData().getColumnCount() + 1)) {
                assertRefused("22023", () -> r.getString(column));
                assertRefused("22023", () -> r.getBytes(column));
                assertRefused("22023", () -> r.getMetaData().getColumnName(column));
            }
            assertRefused("42703", () -> r.getDouble("nothing"));
            r.close();
            assertRefused("55000", () -> r.getString(1));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "OURS"})
    void aScrollingResultIsRefusedWithTheStatement(Way way) throws SQLException {
        open = way.open(directory);
        try (Connection c = open.connect()) {
            for (int type : List.of(ResultSet.TYPE_SCROLL_INSENSITIVE, ResultSet.TYPE_SCROLL_SENSITIVE)) {
                assertFalse(c.getMetaData().supportsResultSetType(type));
                assertEquals("0A000", assertThrows(SQLFeatureNotSupportedException.class,
                        () -> c.createStatement(type, ResultSet.CONCUR_READ_ONLY)).getSQLState());
                assertEquals("0A000", assertThrows(SQLFeatureNotSupportedException.class,
                        () -> c.prepareStatement(QUERY, type, ResultSet.CONCUR_READ_ONLY)).getSQLState());
            }
            assertThrows(SQLFeatureNotSupportedException.class,
                    () -> c.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE));
        }
    }

    /** ORDER BY has NULL last in ascending order and first in descending order: it is the highest value. */
    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "OURS"})
    void nullIsTheHighestValue(Way way) throws SQLException {
        open = way.open(directory);
        try (Connection c = open.connect(); Statement s = c.createStatement()) {
            DatabaseMetaData m = c.getMetaData();
            assertTrue(m.nullsAreSortedHigh());
            assertFalse(m.nullsAreSortedLow() || m.nullsAreSortedAtStart() || m.nullsAreSortedAtEnd());
            for (String order : List.of("ASC", "DESC")) {
                ResultSet r = s.executeQuery("SELECT x FROM (VALUES (1), (NULL), (2)) AS t (x) ORDER BY x " + order);
                assertTrue(r.next());
                assertEquals(order.equals("DESC"), r.getObject(1) == null);
            }
        }
    }
}
