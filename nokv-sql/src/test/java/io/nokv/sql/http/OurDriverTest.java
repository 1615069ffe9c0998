package io.nokv.sql.http;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.jdbc.SearchPathCatalog;
import io.nokv.sql.engine.TestSql;
import io.nokv.sql.http.EndpointFixture.Way;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.io.ByteArrayInputStream;
import java.io.StringReader;
import java.math.BigDecimal;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.sql.SQLSyntaxErrorException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransactionRollbackException;
import java.sql.SQLTransientConnectionException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.List;
import java.util.Properties;
import java.util.TimeZone;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What our driver does and the stock one cannot. */
@Tag(Tier.SYSTEM)
class OurDriverTest {
    private EndpointFixture fixture;
    private LossyProxy proxy;

    @BeforeEach
    void start() throws Exception {
        fixture = new EndpointFixture();
        proxy = new LossyProxy(fixture.port());
    }

    @AfterEach
    void stop() throws Exception {
        proxy.close();
        fixture.close();
        assertEquals(0, fixture.engine.openResults.get(), "every result was closed");
    }

    private Connection connect() throws SQLException {
        return DriverManager.getConnection(fixture.url(Way.OURS, proxy.port()));
    }

    private static void update(Connection c, String sql) throws SQLException {
        try (Statement s = c.createStatement()) {
            s.executeUpdate(sql);
        }
    }

    private static void await(BooleanSupplier condition) {
        Await.until("the server to reach the expected state", condition::getAsBoolean);
    }

    @Test
    void theEventLoopAnswersPointQueriesThatNeedNoWait() throws SQLException {
        try (Connection c = connect(); PreparedStatement p = c.prepareStatement(TestSql.SIZE)) {
            update(c, TestSql.insert("warm", 1));
            update(c, TestSql.insert("cold", 2));
            assertEquals(List.of(1L), values(p, "warm"));
            assertEquals(1, fixture.engine.queriesOnLoop.get());
            assertEquals(List.of(2L), values(p, "cold"));
            assertEquals(1, fixture.engine.queriesOnLoop.get());
            proxy.loseNextAnswers(1);
            assertEquals(List.of(1L), values(p, "warm"));
            int onLoop = fixture.engine.queriesOnLoop.get();
            c.setAutoCommit(false);
            assertEquals(List.of(1L), values(p, "warm"));
            assertEquals(onLoop, fixture.engine.queriesOnLoop.get());
        }
    }

    @Test
    void theEventLoopWalksFewFilesAndGivesUpOnMany() throws SQLException {
        try (Connection c = connect();
                PreparedStatement p = c.prepareStatement("SELECT size FROM files WHERE path LIKE ?")) {
            update(c,
                    "INSERT INTO files (path, size) SELECT '/d' || n / 10 || '/' || n, n FROM generate_series(0, 999) n");
            assertEquals(LongStream.range(70, 80).boxed().toList(), values(p, "/d7/%"));
            assertEquals(1, fixture.engine.queriesOnLoop.get());
            p.setFetchSize(3);
            assertEquals(LongStream.range(80, 90).boxed().toList(), values(p, "/d8/%"));
            p.setFetchSize(0);
            int onLoop = fixture.engine.queriesOnLoop.get();
            assertEquals(1_100, values(p, "/d%").size());
            assertEquals(10, values(p, "/d7/%").size());
            assertEquals(onLoop, fixture.engine.queriesOnLoop.get());
        }
    }

    private static List<Long> values(PreparedStatement p, String key) throws SQLException {
        p.setString(1, key);
        List<Long> values = new ArrayList<>();
        try (ResultSet rows = p.executeQuery()) {
            while (rows.next()) {
                values.add(rows.getLong(1));
            }
        }
        return values;
    }

    /** The stock driver counts one and the server two. */
    @Test
    void anUpdateWhoseAnswerIsLostIsAppliedOnce() throws SQLException {
        try (Connection c = connect();
                PreparedStatement p = c.prepareStatement(
                        TestSql.GROW)) {
            update(c, TestSql.insert("a", 0));
            for (int i = 1; i <= 10; i++) {
                proxy.loseNextAnswers(1);
                p.setString(1, "a");
                assertEquals(1, p.executeUpdate());
                assertEquals(i, fixture.engine.sizeOf("a"));
            }
            c.setAutoCommit(false);
            p.executeUpdate();
            proxy.loseNextAnswers(1);
            c.commit();
            assertEquals(11, fixture.engine.sizeOf("a"), "committed once, and told so");
            proxy.loseNextAnswers(4);
            p.executeUpdate();
            c.commit();
            assertEquals(12, fixture.engine.sizeOf("a"), "a closing port may reset more than one connection");
            c.setAutoCommit(true);
            proxy.loseNextAnswers(1);
            SQLException refused = assertThrows(SQLException.class, () -> update(c, TestSql.insert("a", 1)));
            assertEquals("23505", refused.getSQLState(), "an error is replayed as well");
        }
    }

    /** A large answer is kept for a request that comes again, unless the request changed nothing. */
    @Test
    void aChangeThatReturnsMuchIsAppliedOnce() throws SQLException {
        try (Connection c = connect(); Statement s = c.createStatement()) {
            update(c, TestSql.insert("a", 0));
            proxy.loseNextAnswers(1);
            ResultSet r = s.executeQuery(TestSql.grow("a") + " RETURNING repeat('x', 100000)");
            assertTrue(r.next());
            assertEquals(100_000, r.getString(1).length());
            assertEquals(1, fixture.engine.sizeOf("a"));
        }
    }

    @Test
    void aQueryWhoseAnswersAreLostStillReadsEveryRowOnce() throws SQLException {
        try (Connection c = connect(); Statement s = c.createStatement()) {
            s.setFetchSize(100);
            ResultSet r = s.executeQuery(TestSql.numbers(1000));
            for (int i = 0; i < 1000; i++) {
                if (i % 250 == 50) {
                    proxy.loseNextAnswers(1);
                }
                assertTrue(r.next());
                assertEquals(i, r.getLong(1));
            }
            assertFalse(r.next());
        }
    }

    @Test
    void whenEachAnswerIsLostTheOutcomeIsCalledUnknown() throws SQLException {
        try (Connection c = connect()) {
            update(c, TestSql.insert("a", 0));
            proxy.loseNextAnswers(5);
            SQLException e = assertThrows(SQLException.class,
                    () -> update(c, TestSql.grow("a")));
            assertEquals("08S01", e.getSQLState());
            assertTrue(e.getMessage().contains("the last request may or may not have taken effect"), e.getMessage());
            assertEquals(1, fixture.engine.sizeOf("a"));
        }
    }

    /** The stock driver does not send it before the next prepare, and the update commits itself. */
    @Test
    void setAutoCommitReachesStatementsPreparedEarlier() throws SQLException {
        try (Connection c = connect(); PreparedStatement p = c.prepareStatement(TestSql.INSERT)) {
            c.setAutoCommit(false);
            p.setString(1, "a");
            p.setLong(2, 1);
            p.executeUpdate();
            assertEquals(-1, fixture.engine.sizeOf("a"), "held back");
            c.rollback();
            assertEquals(-1, fixture.engine.sizeOf("a"));
            p.executeUpdate();
            c.setAutoCommit(true);
            assertEquals(1, fixture.engine.sizeOf("a"), "setAutoCommit(true) commits");
            c.setReadOnly(true);
            p.setString(1, "b");
            assertEquals("25006", assertThrows(SQLException.class, p::executeUpdate).getSQLState());
        }
    }

    @Test
    void cancelEndsARunningStatement() throws Exception {
        try (Connection c = connect();
                Statement s = c.createStatement();
                PreparedStatement p = c.prepareStatement(TestSql.BLOCKED)) {
            CompletableFuture<Throwable> failure = CompletableFuture.supplyAsync(
                    () -> assertThrows(SQLException.class, () -> s.executeQuery(TestSql.BLOCKED)));
            await(() -> fixture.engine.blocked.get() == 1);
            s.cancel();
            assertEquals("57014", ((SQLException) failure.get()).getSQLState());
            CompletableFuture<Throwable> second = CompletableFuture
                    .supplyAsync(() -> assertThrows(SQLException.class, p::executeQuery));
            await(() -> fixture.engine.blocked.get() == 1);
            p.cancel();
            assertEquals("57014", ((SQLException) second.get()).getSQLState());
            assertTrue(s.executeQuery(TestSql.numbers(1)).next(), "the statement is usable afterwards");
            s.cancel();
            assertTrue(s.executeQuery(TestSql.numbers(1)).next(), "a cancel of nothing leaves no trace");
        }
    }

    @Test
    void cancelEndsAResultThatIsBeingRead() throws SQLException {
        try (Connection c = connect(); Statement s = c.createStatement()) {
            ResultSet r = s.executeQuery(TestSql.ENDLESS);
            assertTrue(r.next());
            s.cancel();
            SQLException e = assertThrows(SQLException.class, () -> {
                while (r.next()) {
                    // Reads what has arrived already.
                }
            });
            assertEquals("57014", e.getSQLState());
        }
    }

    @Test
    void timeLimitsReachTheServer() throws SQLException {
        try (Connection c = connect(); Statement s = c.createStatement()) {
            s.setQueryTimeout(1);
            SQLTimeoutException e = assertThrows(SQLTimeoutException.class,
                    () -> s.executeQuery(TestSql.BLOCKED));
            assertTrue(e.getMessage().contains("its limit of 1000 ms"), e.getMessage());
        }
        try (Connection c = DriverManager
                .getConnection(fixture.url(Way.OURS, proxy.port()) + "?statementTimeoutMillis=1");
                PreparedStatement p = c.prepareStatement(TestSql.BLOCKED)) {
            assertThrows(SQLTimeoutException.class, p::executeQuery);
        }
    }

    @Test
    void aSilentServerIsNotWaitedForBeyondTheNetworkTimeout() throws SQLException {
        try (Connection c = connect()) {
            c.setNetworkTimeout(null, 50);
            try (Statement s = c.createStatement()) {
                SQLException e = assertThrows(SQLException.class, () -> s.executeQuery(TestSql.BLOCKED));
                assertEquals("08S01", e.getSQLState());
                assertTrue(s.isClosed());
            }
            assertTrue(c.isClosed());
            assertThrows(SQLException.class, c::createStatement);
        }
    }

    @Test
    void setMaxRowsLimitsPreparedStatementsToo() throws SQLException {
        try (Connection c = connect(); PreparedStatement p = c.prepareStatement(TestSql.numbers(3210))) {
            p.setMaxRows(7);
            int rows = 0;
            for (ResultSet r = p.executeQuery(); r.next();) {
                rows++;
            }
            assertEquals(7, rows);
        }
    }

    @Test
    void aSmallQueryIsOneRoundTripAndAPreparedOneToo() throws SQLException {
        try (Connection c = connect(); PreparedStatement p = c.prepareStatement(TestSql.SIZE)) {
            int before = proxy.requests.get();
            try (Statement s = c.createStatement(); ResultSet r = s.executeQuery(TestSql.FILES)) {
                assertFalse(r.next());
            }
            assertEquals(1, proxy.requests.get() - before, "createStatement, executeQuery, read, close, close");
            p.setString(1, "a");
            assertFalse(p.executeQuery().next());
            assertEquals(2, proxy.requests.get() - before);
            assertTrue(c.isValid(5));
            assertEquals(3, proxy.requests.get() - before, "isValid asks the server");
        }
    }

    @Test
    void isValidIsFalseWhenTheServerIsGone() throws SQLException {
        Connection c = connect();
        assertTrue(c.isValid(5));
        fixture.endpoint.close();
        assertFalse(c.isValid(5));
        c.abort(Runnable::run);
        assertFalse(c.isValid(5));
    }

    @Test
    void aResultThatIsClosedEarlyIsFreedAtTheServer() throws SQLException {
        try (Connection c = connect(); Statement s = c.createStatement()) {
            ResultSet r = s.executeQuery(TestSql.ENDLESS);
            assertTrue(r.next());
            assertEquals(1, fixture.engine.openResults.get());
            r.close();
            assertEquals(0, fixture.engine.openResults.get());
        }
    }

    @Test
    void keysIndexesAndFunctionsAreReported() throws SQLException {
        try (Connection c = connect()) {
            update(c, "CREATE INDEX by_label ON xattrs (value) WHERE name = 'user.label'");
            DatabaseMetaData meta = SearchPathCatalog.of(c);
            assertEquals(List.of("mount", "name", "parent"),
                    DriversTest.values(meta.getPrimaryKeys(null, "NOKV", "dentries"), "COLUMN_NAME"));
            assertEquals(List.of("1", "3", "2"),
                    DriversTest.values(meta.getPrimaryKeys(null, "NOKV", "dentries"), "KEY_SEQ"));
            assertEquals(List.of("f", "f", "f"),
                    DriversTest.values(meta.getIndexInfo(null, null, "XATTRS", true, true), "NON_UNIQUE"));
            try (ResultSet r = meta.getIndexInfo(null, null, "XATTRS", false, true)) {
                assertTrue(r.next() && r.next() && r.next() && r.next());
                assertEquals("by_label", r.getString("INDEX_NAME"));
                assertTrue(r.getBoolean("NON_UNIQUE"));
                assertEquals("value", r.getString("COLUMN_NAME"));
                assertEquals("name = 'user.label'", r.getString("FILTER_CONDITION"));
                assertFalse(r.next());
            }
            try (ResultSet r = meta.getFunctions(null, null, "du")) {
                assertTrue(r.next());
                assertEquals("DU", r.getString("FUNCTION_NAME"));
                assertTrue(r.getString("REMARKS").startsWith("DU("));
                assertFalse(r.next());
            }
            try (ResultSet r = c.getMetaData().getImportedKeys(null, null, "files")) {
                assertFalse(r.next());
            }
            assertEquals("PostgreSQL", c.getMetaData().getDatabaseProductName());
            assertTrue(meta.getDatabaseProductVersion().endsWith("(NoKV " + meta.getDriverVersion() + ")"));
            assertEquals("NoKV JDBC Driver", c.getMetaData().getDriverName());
            assertTrue(c.getMetaData().storesLowerCaseIdentifiers());
            assertTrue(c.getMetaData().supportsTransactions());
            assertEquals("public", c.getSchema());
        }
    }

    @Test
    void aNumberThatDoesNotFitIsRefused() throws SQLException {
        try (Connection c = connect();
                Statement s = c.createStatement();
                ResultSet r = s.executeQuery(TestSql.EVERY_TYPE)) {
            assertTrue(r.next());
            assertEquals(42, r.getInt("c_bigint"));
            assertEquals(12_345, r.getShort("c_decimal"));
            assertEquals("22003", assertThrows(SQLDataException.class, () -> r.getByte("c_decimal")).getSQLState());
            assertTrue(r.next());
            for (Class<?> type : new Class<?>[]{Integer.class, Short.class, Byte.class}) {
                assertEquals("22003",
                        assertThrows(SQLDataException.class, () -> r.getObject("c_bigint", type)).getSQLState());
            }
            assertEquals("22003", assertThrows(SQLDataException.class, () -> r.getShort("c_integer")).getSQLState());
            assertEquals("22003", assertThrows(SQLDataException.class, () -> r.getInt("c_bigint")).getSQLState());
            assertEquals(Long.MAX_VALUE, r.getLong("c_bigint"));
            for (Number each : new Number[]{1e19, new BigDecimal("1e19"), -1e300}) {
                try (PreparedStatement p = c
                        .prepareStatement(each instanceof Double ? TestSql.echo("DOUBLE") : TestSql.echo("DECIMAL"))) {
                    p.setObject(1, each);
                    ResultSet echo = p.executeQuery();
                    assertTrue(echo.next());
                    assertEquals("22003", assertThrows(SQLDataException.class, () -> echo.getLong(1)).getSQLState());
                }
            }
        }
    }

    /** What Avatica's own conversions would cut off reaches the server whole. */
    @Test
    void aParameterWithATypeIsNotCutOff() throws SQLException {
        try (Connection c = connect(); PreparedStatement p = c.prepareStatement(TestSql.echo("BIGINT"))) {
            p.setObject(1, 5_000_000_000L, Types.INTEGER);
            ResultSet echo = p.executeQuery();
            assertTrue(echo.next());
            assertEquals(5_000_000_000L, echo.getLong(1));
            p.setObject(1, new BigDecimal("7.5"), Types.BIGINT);
            ResultSet fraction = p.executeQuery();
            assertTrue(fraction.next());
            assertEquals(8, fraction.getLong(1), "the server has rounded 7.5");
            p.setObject(1, new BigDecimal("7.04"), Types.DECIMAL, 0);
            ResultSet rounded = p.executeQuery();
            assertTrue(rounded.next());
            assertEquals(7, rounded.getLong(1));
        }
    }

    @Test
    void aCalendarGivesTheZoneOfATimestamp() throws SQLException {
        Timestamp noon = Timestamp.from(Instant.parse("2026-07-01T12:00:00Z"));
        Calendar utc = Calendar.getInstance(TimeZone.getTimeZone("UTC"));
        try (Connection c = DriverManager
                .getConnection(fixture.url(Way.OURS, fixture.port()) + "?timeZone=Europe/Berlin");
                Statement s = c.createStatement()) {
            s.execute("CREATE TABLE events (at timestamp)");
            try (PreparedStatement insert = c.prepareStatement("INSERT INTO events VALUES (?)")) {
                insert.setTimestamp(1, noon, utc);
                insert.executeUpdate();
            }
            ResultSet stored = s.executeQuery("SELECT at FROM events");
            assertTrue(stored.next());
            assertEquals("2026-07-01 12:00:00", stored.getString(1));
            assertEquals(noon, stored.getTimestamp(1, utc));
        }
    }

    /** Whatever zone the program runs in. */
    @Test
    void timesAreShownInTheZoneOfTheConnection() throws SQLException {
        TimeZone zone = TimeZone.getDefault();
        try {
            for (String id : new String[]{"UTC", "America/New_York", "Asia/Kathmandu"}) {
                TimeZone.setDefault(TimeZone.getTimeZone(id));
                try (Connection c = DriverManager
                        .getConnection(fixture.url(Way.OURS, fixture.port()) + "?timeZone=UTC");
                        Statement s = c.createStatement();
                        ResultSet r = s.executeQuery(TestSql.EVERY_TYPE)) {
                    assertTrue(r.next());
                    assertEquals("2023-11-14 22:13:20.123+00", r.getString("c_timestamp"));
                    assertEquals(1_700_000_000_123L, r.getTimestamp("c_timestamp").getTime());
                    assertEquals(LocalDateTime.parse("2023-11-14T22:13:20.123"),
                            r.getObject("c_timestamp", LocalDateTime.class));
                    assertEquals(Instant.ofEpochMilli(1_700_000_000_123L), r.getObject("c_timestamp", Instant.class));
                    assertEquals("2023-11-14", r.getObject("c_date", java.time.LocalDate.class).toString());
                    assertEquals("12:34:56.789", r.getObject("c_time", java.time.LocalTime.class).toString());
                    try (PreparedStatement p = c.prepareStatement(TestSql.echo("TIMESTAMPTZ"))) {
                        for (Object value : new Object[]{LocalDateTime.parse("2001-02-03T04:05:06.789"),
                                OffsetDateTime.parse("2001-02-03T05:05:06.789+01:00"),
                                Instant.parse("2001-02-03T04:05:06.789Z")}) {
                            p.setObject(1, value);
                            ResultSet echo = p.executeQuery();
                            assertTrue(echo.next());
                            assertEquals("2001-02-03 04:05:06.789+00", echo.getString(1));
                        }
                    }
                }
            }
        } finally {
            TimeZone.setDefault(zone);
        }
    }

    @Test
    void valuesComeAsTheClassAskedFor() throws SQLException {
        try (Connection c = connect();
                Statement s = c.createStatement();
                ResultSet r = s.executeQuery(TestSql.EVERY_TYPE)) {
            assertTrue(r.next());
            assertEquals(42, r.getObject("c_bigint", Integer.class));
            assertEquals(42L, r.getObject("c_bigint"));
            assertEquals("\\x0001ff7f", r.getString("c_varbinary"), "bytes as text are hexadecimal");
            assertArrayEquals(new byte[]{0, 1, -1, 127}, r.getObject("c_varbinary", byte[].class));
            SQLException e = assertThrows(SQLException.class, () -> r.getObject("c_bigint", Instant.class));
            assertTrue(e.getMessage().contains("cannot be read as java.time.Instant"), e.getMessage());
            assertTrue(r.next() && r.next());
            assertNull(r.getObject("c_bigint", Integer.class));
            assertNull(r.getObject("c_timestamp", LocalDateTime.class));
            assertNull(r.getObject("c_boolean", Boolean.class));
        }
    }

    @Test
    void streamsAreParameters() throws SQLException {
        try (Connection c = connect();
                PreparedStatement text = c.prepareStatement(TestSql.echo("VARCHAR"));
                PreparedStatement bytes = c.prepareStatement(TestSql.echo("VARBINARY"))) {
            text.setCharacterStream(1, new StringReader("from a reader"));
            ResultSet r = text.executeQuery();
            assertTrue(r.next());
            assertEquals("from a reader", r.getString(1));
            bytes.setBinaryStream(1, new ByteArrayInputStream(new byte[]{5, 6}));
            ResultSet b = bytes.executeQuery();
            assertTrue(b.next());
            assertArrayEquals(new byte[]{5, 6}, b.getBytes(1));
        }
    }

    @Test
    void errorsAreOfTheClassForTheirState() throws SQLException {
        try (Connection c = connect(); Connection other = connect(); Statement s = c.createStatement()) {
            SQLException syntax = assertThrows(SQLSyntaxErrorException.class, () -> s.execute("SELEKT"));
            assertEquals("syntax error at or near \"SELEKT\": expected a statement (line 1, column 1) [SYNTAX_ERROR]",
                    syntax.getMessage());
            update(c, TestSql.insert("a", 1));
            assertThrows(SQLIntegrityConstraintViolationException.class,
                    () -> s.executeUpdate(TestSql.insert("a", 1)));
            c.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            c.setAutoCommit(false);
            update(c, TestSql.grow("a"));
            update(other, TestSql.grow("a"));
            assertThrows(SQLTransactionRollbackException.class, c::commit);
            c.setAutoCommit(true);
            assertThrows(SQLFeatureNotSupportedException.class,
                    () -> c.prepareStatement("DELETE FROM files", new int[]{1}));
            assertEquals(1, c.prepareStatement("DELETE FROM files", Statement.NO_GENERATED_KEYS).executeUpdate());
            assertThrows(SQLFeatureNotSupportedException.class, c::createBlob);
            s.addBatch(TestSql.insert("a", 1));
            s.addBatch(TestSql.insert("a", 2));
            BatchUpdateException batch = assertThrows(BatchUpdateException.class, s::executeBatch);
            assertEquals("23505", batch.getSQLState());
            assertEquals(0, fixture.engine.fileCount());
            SQLException unset = assertThrows(SQLException.class,
                    () -> c.prepareStatement(TestSql.SIZE).executeQuery());
            assertEquals("07002", unset.getSQLState());
            assertEquals("07005",
                    assertThrows(SQLException.class, () -> s.executeUpdate(TestSql.FILES)).getSQLState());
            assertEquals("07005", assertThrows(SQLException.class,
                    () -> c.prepareStatement("DELETE FROM files").executeQuery()).getSQLState());
            assertEquals("07005",
                    assertThrows(SQLException.class, () -> s.executeQuery("DELETE FROM files")).getSQLState());
            s.executeUpdate(TestSql.insert("a", 1));
            ResultSet text = s.executeQuery(TestSql.FILES);
            assertTrue(text.next());
            SQLException noNumber = assertThrows(SQLException.class, () -> text.getInt(1));
            assertEquals("22005", noNumber.getSQLState());
            assertEquals("column 1 (varchar) cannot be read as long", noNumber.getMessage());
        }
    }

    @Test
    void theUsualPropertiesOfPgJdbcApply() throws SQLException {
        String url = "jdbc:nokv://127.0.0.1:" + proxy.port()
                + "/main?socketTimeout=30&connectTimeout=5&tcpKeepAlive=true"
                + "&reWriteBatchedInserts=true&defaultRowFetchSize=7&ApplicationName=it's&currentSchema=nokv";
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            assertEquals(30_000, connection.getNetworkTimeout());
            assertEquals(7, statement.getFetchSize());
            assertEquals("it's", connection.getClientInfo("ApplicationName"));
            ResultSet path = statement.executeQuery("SHOW search_path");
            assertTrue(path.next());
            assertEquals("nokv", path.getString(1));
        }
        refused(url + "&socketTimeout=soon", "'socketTimeout' must be a whole number");
    }

    @Test
    void urlsAndPropertiesAreChecked() {
        int port = proxy.port();
        refused("jdbc:nokv://127.0.0.1:" + port + "/main?fetchsize=5", "unknown connection property 'fetchsize'");
        refused("jdbc:nokv://127.0.0.1:" + port + "/main?fetchSize=many", "'fetchSize' must be a whole number");
        refused("jdbc:nokv://127.0.0.1:" + port + "/a/b", "the path must be a single mount name");
        refused("jdbc:nokv://127.0.0.1:port/main", "'port' is not a valid port");
        refused("jdbc:nokv:///main", "the host is missing");
        refused("jdbc:nokv:http://x", "it must start with");
        refused("jdbc:nokv:file:", "the directory is missing");
        refused("jdbc:nokv:file:/tmp/x", "URL needs the embedded database");
        refused("jdbc:nokv://127.0.0.1:1/main", "cannot connect to 127.0.0.1:1");
        refused("jdbc:nokv://127.0.0.1:" + port + "/main?password=secret", "does not accept passwords");
        Properties typo = new Properties();
        typo.setProperty("usr", "me");
        SQLException e = assertThrows(SQLException.class,
                () -> DriverManager.getConnection(fixture.url(Way.OURS, port), typo));
        assertTrue(e.getMessage().contains("unknown connection property 'usr'"), e.getMessage());
    }

    private static void refused(String url, String why) {
        SQLException e = assertThrows(SQLException.class, () -> DriverManager.getConnection(url), url);
        assertTrue(e.getMessage().contains(why), e.getMessage());
        assertTrue(e.getSQLState().startsWith("08") || e.getSQLState().equals("28000"), e.getSQLState());
        if (why.startsWith("cannot connect")) {
            assertInstanceOf(SQLTransientConnectionException.class, e);
        }
    }

    @Test
    void nullParametersAndManyThreadsOnOneConnection() throws Exception {
        try (Connection c = connect()) {
            update(c, TestSql.insert("n", 0));
            CompletableFuture<?>[] all = new CompletableFuture<?>[8];
            for (int t = 0; t < all.length; t++) {
                all[t] = CompletableFuture.runAsync(() -> {
                    try (PreparedStatement p = c.prepareStatement(TestSql.GROW)) {
                        for (int i = 0; i < 50; i++) {
                            p.setString(1, "n");
                            assertEquals(1, p.executeUpdate());
                            p.setNull(1, Types.VARCHAR);
                        }
                    } catch (SQLException e) {
                        throw new AssertionError(e);
                    }
                });
            }
            CompletableFuture.allOf(all).get();
            assertEquals(400, fixture.engine.sizeOf("n"));
        }
    }
}
