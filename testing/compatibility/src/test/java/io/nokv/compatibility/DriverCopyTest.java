package io.nokv.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.jdbc.CopyClient;
import io.nokv.testing.Tier;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.io.StringReader;
import java.io.StringWriter;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/** COPY through NoKV's driver. The bytes of pgJDBC are the reference. */
@Tag(Tier.SYSTEM)
class DriverCopyTest {
    @RegisterExtension
    static final RunningServer SERVER = new RunningServer();

    private static final String INTO = "COPY t FROM STDIN (FORMAT csv)";
    private static final int ROWS = 20_000;

    private Connection connection;
    private CopyClient copies;

    @BeforeEach
    void connect() throws SQLException {
        connection = DriverManager.getConnection(SERVER.url());
        copies = new CopyClient(connection);
        value("DROP TABLE IF EXISTS t");
        value("CREATE TABLE t (id int PRIMARY KEY, note text, data bytea)");
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    private String value(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return statement.execute(sql) && statement.getResultSet().next()
                    ? statement.getResultSet().getString(1)
                    : "";
        }
    }

    /** Returns rows that take several pieces. */
    private static String csv() {
        return IntStream.range(0, ROWS)
                .mapToObj(i -> i + "," + List.of("", "\"\"", "\"a,\n\"\"b\"", "\uD83D\uDE00\u00e9".repeat(9)).get(i % 4)
                        + ",\\x00ff\n")
                .collect(Collectors.joining());
    }

    /** Returns {@link #csv}, and then runs an action in place of the end of the input. */
    private static InputStream followedBy(Callable<?> action) {
        return new SequenceInputStream(new ByteArrayInputStream(csv().getBytes(UTF_8)), new InputStream() {
            @Override
            public int read() throws IOException {
                return read(new byte[1], 0, 1);
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                try {
                    var _ = action.call();
                    return -1;
                } catch (Exception e) {
                    throw new IOException(e);
                }
            }
        });
    }

    @Test
    void textReturnsAsItWasLoaded() throws Exception {
        assertEquals(ROWS, copies.copyIn(INTO, new StringReader(csv())));
        StringWriter out = new StringWriter();
        assertEquals(ROWS, copies.copyOut("COPY (SELECT * FROM t ORDER BY id) TO STDOUT (FORMAT csv)", out));
        assertEquals(csv(), out.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"(FORMAT text)", "(FORMAT csv, HEADER)", "(FORMAT binary)"})
    void eachFormatHasTheBytesOfPostgresProtocol(String options) throws Exception {
        for (int rows : new int[]{0, ROWS}) {
            assertEquals(rows, copies.copyIn(INTO, new StringReader(rows == 0 ? "" : csv())));
            String sql = "COPY (SELECT * FROM t ORDER BY id) TO STDOUT " + options;
            ByteArrayOutputStream expected = new ByteArrayOutputStream();
            try (Connection other = DriverManager.getConnection(SERVER.postgresUrl())) {
                other.unwrap(PGConnection.class).getCopyAPI().copyOut(sql, expected);
            }
            value("DELETE FROM t");
            assertEquals(rows,
                    copies.copyIn("COPY t FROM STDIN " + options, new ByteArrayInputStream(expected.toByteArray())));
            ByteArrayOutputStream actual = new ByteArrayOutputStream();
            assertEquals(rows, copies.copyOut(sql, actual));
            assertArrayEquals(expected.toByteArray(), actual.toByteArray());
        }
    }

    @Test
    void aListOfPathsIsLoadedIntoFiles() throws Exception {
        assertEquals(2, copies.copyIn("COPY files FROM STDIN (FORMAT csv, HEADER)",
                new StringReader("path,size\n/listed/a,3\n/listed/b,4\n")));
        assertEquals("7", value("SELECT sum(size) FROM files WHERE path LIKE '/listed/%'"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noPartOfAFailedCopyIsCommitted(boolean autoCommit) throws Exception {
        connection.setAutoCommit(autoCommit);
        String message = assertThrows(SQLException.class, () -> copies.copyIn(INTO, new StringReader(csv() + "x,,\n")))
                .getMessage();
        assertTrue(message.contains("column \"id\""), message);
        assertNothingIsStored();
        List<Callable<?>> interruptions = List.of(() -> {
            throw new IOException("the disk has failed");
        }, () -> value("SELECT 1"), () -> value("COMMIT"), () -> {
            connection.setAutoCommit(!autoCommit);
            connection.commit();
            return "";
        }, () -> copies.copyIn(INTO, new StringReader("-1,,\n")));
        for (Callable<?> interruption : interruptions) {
            assertThrows(IOException.class, () -> copies.copyIn(INTO, followedBy(interruption)));
            assertNothingIsStored();
            connection.setAutoCommit(autoCommit);
        }
        assertEquals(1, copies.copyIn(INTO, new StringReader("1,,\n")));
    }

    private void assertNothingIsStored() throws SQLException {
        try {
            connection.commit();
        } catch (SQLException e) {
            assertTrue(e.getSQLState().startsWith("25"), e::toString);
        }
        assertEquals("0", value("SELECT count(*) FROM t"));
    }

    @Test
    void aCopyRollsBackWithItsTransaction() throws Exception {
        connection.setAutoCommit(false);
        assertEquals(ROWS, copies.copyIn(INTO, new StringReader(csv())));
        assertEquals(ROWS, copies.copyOut("COPY t TO STDOUT", OutputStream.nullOutputStream()));
        connection.rollback();
        assertEquals("0", value("SELECT count(*) FROM t"));
    }

    @Test
    void aChangeIsCopiedOutAndCommitted() throws Exception {
        copies.copyIn(INTO, new StringReader("1,a,\n"));
        StringWriter out = new StringWriter();
        assertEquals(1, copies.copyOut("COPY (DELETE FROM t RETURNING note) TO STDOUT", out));
        assertEquals("a\n0", out + value("SELECT count(*) FROM t"));
    }

    @Test
    void theTimeLimitCoversTheWholeCopy() throws Exception {
        value("SET statement_timeout = 1000");
        long[] end = {0};
        InputStream slow = followedBy(() -> {
            try (Connection other = DriverManager.getConnection(SERVER.postgresUrl());
                    Statement sleep = other.createStatement()) {
                return end[0]++ == 0 && sleep.execute("SELECT pg_sleep(1)");
            }
        });
        assertEquals("57014", assertThrows(SQLException.class, () -> copies.copyIn(INTO, slow)).getSQLState());
        value("RESET statement_timeout");
        assertEquals("0", value("SELECT count(*) FROM t"));
    }

    @Test
    void aWrongCallNamesTheRightOne() {
        assertEquals("42809",
                assertThrows(SQLException.class, () -> copies.copyIn("COPY t TO STDOUT", new StringReader("")))
                        .getSQLState());
        assertEquals("42809",
                assertThrows(SQLException.class, () -> copies.copyOut(INTO, new StringWriter())).getSQLState());
        assertEquals("42809",
                assertThrows(SQLException.class, () -> copies.copyOut("SELECT 1", new StringWriter())).getSQLState());
        String message = assertThrows(SQLException.class, () -> value(INTO)).getMessage();
        assertTrue(message.contains("CopyClient"), message);
    }
}
