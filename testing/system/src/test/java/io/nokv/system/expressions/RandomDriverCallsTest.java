package io.nokv.system.expressions;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.testing.LocalServer;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.lang.reflect.InvocationTargetException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.sql.Array;
import java.sql.Connection;
import java.sql.Date;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLClientInfoException;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Time;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collections;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A JDBC call that succeeds with pgJDBC gives the same value with NoKV's driver, on the same server. {@code -Dnokv.seconds=N} runs for that long.
 */
@Tag(Tier.SYSTEM)
final class RandomDriverCallsTest {
    private static final String FAILED = "failed: ";
    private static final List<String> ZONES = List.of("UTC", "Europe/Berlin", "America/St_Johns", "Asia/Tokyo");
    private static final List<String> GETTERS = List.of("getString", "getBoolean", "getByte", "getShort", "getInt",
            "getLong", "getFloat", "getDouble",
            "getBigDecimal", "getBytes", "getDate", "getTime", "getTimestamp", "getObject", "getArray",
            "getCharacterStream", "getBinaryStream");
    private static final List<Class<?>> CLASSES = List.of(String.class, Boolean.class, Short.class, Integer.class,
            Long.class, Float.class, Double.class,
            BigDecimal.class, BigInteger.class, Date.class, Time.class, Timestamp.class, LocalDate.class,
            LocalTime.class, LocalDateTime.class,
            OffsetDateTime.class, UUID.class, Array.class);

    private interface Call {
        Object on(Connection connection) throws Exception;
    }

    private record Setter(String column, int sqlType, Object value) {}

    /** One example for each kind of difference. */
    private final Map<String, String> differences = new TreeMap<>();
    private LocalServer server;
    private Connection nokv;
    private Connection postgres;
    private int compared;
    /** The zone of the calls that take a Calendar. */
    private String calendarZone = "Asia/Kolkata";

    @BeforeEach
    void start(@TempDir Path directory) throws SQLException {
        server = LocalServer.start(directory);
        nokv = DriverManager.getConnection("jdbc:nokv://" + server.jdbcAddress() + "/default");
        postgres = DriverManager.getConnection("jdbc:postgresql://" + server.postgresAddress()
                + "/default?user=test&sslmode=disable&prepareThreshold=0");
        execute(SampleType.CREATE_ENUM);
    }

    @AfterEach
    void stop() throws SQLException {
        nokv.close();
        postgres.close();
        server.close();
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = postgres.createStatement()) {
            statement.execute(sql);
        }
    }

    @Test
    void statementsHaveTheSameEffects() throws SQLException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("nokv.seconds", Tier.size(0, 60)));
        TestSeed.check(RandomDriverCallsTest.class, random -> {
            RandomSessionCalls calls = new RandomSessionCalls(random);
            Deque<String> recent = new ArrayDeque<>(Collections.nCopies(12, ""));
            RandomSessionCalls.Step step = RandomSessionCalls.plain(RandomSessionCalls.TABLE);
            for (; compared < 1_500 || System.nanoTime() - end < 0; compared++, step = calls.next()) {
                String expected = step.on(postgres);
                recent.remove();
                recent.add(step.description + " -> " + expected);
                assertEquals(expected, step.on(nokv), () -> String.join("\n", recent));
            }
            System.out.println(compared + " calls compared");
        });
    }

    @Test
    void withThePropertyAnAbortedTransactionCannotCommit() throws SQLException {
        execute("CREATE TABLE t (n int PRIMARY KEY, parent int REFERENCES t DEFERRABLE INITIALLY DEFERRED)");
        assertEquals(Connection.TRANSACTION_READ_COMMITTED, nokv.getMetaData().getDefaultTransactionIsolation());
        nokv.setAutoCommit(false);
        RandomSessionCalls.Step failing = RandomSessionCalls
                .plain("INSERT INTO t VALUES (1); SAVEPOINT s; SELECT 1 / (n - 3000) FROM generate_series(1, 3000) n");
        assertEquals("error 23503", RandomSessionCalls.plain("INSERT INTO t VALUES (1, 2); COMMIT").on(nokv));
        assertEquals("error 22012", failing.on(nokv));
        assertEquals("25P02", assertThrows(SQLException.class, nokv::commit).getSQLState());
        assertEquals("error 22012", failing.on(nokv));
        assertEquals("25P02", assertThrows(SQLException.class, () -> nokv.setAutoCommit(true)).getSQLState());
        assertEquals("0", text(nokv, "SELECT count(*) FROM t"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"COMMIT", "SET LOCAL lock_timeout = 1", "INSERT INTO t (n) VALUES (1); SELECT * FROM t",
            "INSERT INTO t (n) VALUES (1); SELECT 1 / 0", "BEGIN; BEGIN; INSERT INTO t (n) VALUES (1); COMMIT"})
    void severalStatementsAndBatchKeysNeedNoProperty(String sql) {
        String insert = "INSERT INTO t (n) VALUES (?)";
        for (RandomSessionCalls.Step step : List.of(RandomSessionCalls.plain("CREATE TEMP TABLE t (id serial, n int)"),
                RandomSessionCalls.plain(sql), RandomSessionCalls.withKeys(insert, new int[1_001], true, true),
                RandomSessionCalls.batch(List.of("SET lock_timeout = 9", "DELETE FROM t WHERE n = 0", "COMMIT")),
                RandomSessionCalls.plain("BEGIN"),
                RandomSessionCalls.batch(List.of("COMMIT", "INSERT INTO t (n) VALUES (2)", "ROLLBACK")),
                RandomSessionCalls.plain("SELECT * FROM t"))) {
            assertEquals(step.on(postgres), step.on(nokv), step.description);
        }
    }

    @Test
    void aTextCanCallFunctionsThatCommitByThemselvesBeforeItsFirstChange() throws SQLException {
        execute("CREATE TABLE t (n int)");
        String set = "SET lock_timeout = 7; ";
        String call = "SELECT count(*) FROM SNAPSHOT_SUBTREE('/')";
        String insert = "INSERT INTO t VALUES (1)";
        for (String sql : List.of(set + call, "SELECT 1; " + call + "; " + insert, set + "INSERT INTO t " + call,
                set + "DROP INDEX IF EXISTS missing",
                insert + "; " + call, set + "BEGIN; " + call, set + call + "; " + insert + "; SELECT 1 / 0",
                set + "INSERT INTO t SELECT 1 / (n - 2) FROM generate_series(1, 2) n",
                set + "COMMIT; " + call + "; " + insert + "; ROLLBACK")) {
            List<String> outcomes = new ArrayList<>();
            for (Connection connection : List.of(postgres, nokv)) {
                long snapshots = Long.parseLong(text(connection, "SELECT count(*) FROM snapshots"));
                String result = RandomSessionCalls.plain(sql).on(connection);
                RandomSessionCalls.plain("ROLLBACK").on(connection);
                outcomes.add(result + ", " + text(connection, "SHOW lock_timeout") + ", "
                        + text(connection, "SELECT count(*) FROM t") + ", "
                        + text(connection, "SELECT count(*) - " + snapshots + " FROM snapshots"));
                RandomSessionCalls.plain("DELETE FROM t; RESET lock_timeout").on(connection);
            }
            assertEquals(outcomes.get(0), outcomes.get(1), sql);
        }
        assertEquals("error 25001",
                RandomSessionCalls.plain("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; " + call).on(nokv));
    }

    @Test
    void theApplicationNameIsClientInformation() throws SQLException {
        for (Connection connection : List.of(postgres, nokv)) {
            // A pool sets the name outside a transaction, and rolls back before it lends the connection.
            connection.setAutoCommit(false);
            connection.setClientInfo("ApplicationName", "ada's \\ pool");
            connection.setClientInfo("ClientUser", "ada");
            assertNotNull(connection.getWarnings());
            assertNull(connection.getClientInfo("ClientUser"));
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            connection.rollback();
            connection.setAutoCommit(true);
            assertEquals("ada's \\ pool", text(connection, "SHOW application_name"));
            text(connection, "SELECT set_config('application_name', 'job', false)");
            assertEquals(Map.of("ApplicationName", "job"), connection.getClientInfo());
            connection.setClientInfo(new Properties());
            assertEquals("", connection.getClientInfo("ApplicationName"));
            try (ResultSet names = connection.getMetaData().getClientInfoProperties()) {
                assertTrue(names.next());
                assertEquals("ApplicationName", names.getString("NAME"));
            }
            connection.close();
            assertThrows(SQLClientInfoException.class, () -> connection.setClientInfo("ApplicationName", "late"));
        }
    }

    @Test
    void avaticasDriverReceivesErrorsInPlaceOfWarnings() throws SQLException {
        try (Connection stock = stockConnection()) {
            assertEquals(List.of("error 25P01", "error 42601", "[0]", "error 25001"),
                    Stream.of("COMMIT", "SELECT 1; SELECT 2", "BEGIN", "BEGIN")
                            .map(sql -> RandomSessionCalls.plain(sql).on(stock)).toList());
        }
    }

    @Test
    void bothDriversReadAndWriteTheSameValues() throws SQLException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("nokv.seconds", Tier.size(0, 60)));
        TestSeed.check(RandomDriverCallsTest.class, random -> assertDoesNotThrow(() -> {
            for (SampleType type : SampleType.ALL) {
                compareGetters(type.sql(), "SELECT x::" + type.sql() + " FROM (VALUES (NULL), "
                        + type.values().stream().map(value -> "(" + SampleType.literal(value) + ")")
                                .collect(Collectors.joining(", "))
                        + ") v (x)");
            }
            do {
                for (Setter setter : setters(random)) {
                    calendarZone = ZONES.get(random.nextInt(ZONES.size()));
                    String set = "SELECT set_config('TimeZone', '" + ZONES.get(random.nextInt(ZONES.size()))
                            + "', false)";
                    assertEquals(text(postgres, set), text(nokv, set));
                    compareSetter(setter);
                }
            } while (System.nanoTime() - end < 0);
            System.out.println(compared + " calls compared");
            assertEquals("", String.join("\n", differences.values()));
        }));
    }

    @Test
    void aDateKeepsItsDayInTheZoneOfACalendar() {
        TestSeed.check(RandomDriverCallsTest.class, random -> assertDoesNotThrow(() -> {
            for (String zone : List.of("America/New_York", "Europe/Berlin", "Asia/Tokyo")) {
                for (int year : List.of(1500, 1753, random.nextInt(1000, 2100))) {
                    Calendar calendar = new Calendar.Builder().setTimeZone(TimeZone.getTimeZone(zone))
                            .setDate(year, Calendar.FEBRUARY, 1).build();
                    Date date = new Date(calendar.getTimeInMillis());
                    try (PreparedStatement echo = nokv.prepareStatement("SELECT ?::date")) {
                        echo.setDate(1, date, calendar);
                        ResultSet row = echo.executeQuery();
                        assertTrue(row.next());
                        assertEquals(year + "-02-01", row.getString(1), zone);
                        assertEquals(date, row.getDate(1, calendar), zone);
                    }
                }
            }
        }));
    }

    @Test
    void aLocalTimestampHasTheFieldsOfItsCalendar() throws SQLException {
        Calendar utc = Calendar.getInstance(TimeZone.getTimeZone("UTC"));
        try (Connection york = DriverManager
                .getConnection("jdbc:nokv://" + server.jdbcAddress() + "/default?timeZone=America/New_York");
                PreparedStatement echo = york.prepareStatement("SELECT ?::timestamp, ?::timestamptz")) {
            for (int year : List.of(2020, 1, 1582, 1753, 1900, 1901)) {
                Calendar own = new Calendar.Builder().setTimeZone(TimeZone.getTimeZone("America/New_York"))
                        .setDate(year, Calendar.JANUARY, 1).build();
                Timestamp time = new Timestamp(own.getTimeInMillis());
                echo.setTimestamp(1, time, year == 2020 ? utc : own);
                echo.setTimestamp(2, time, utc);
                ResultSet row = echo.executeQuery();
                assertTrue(row.next());
                assertEquals(LocalDateTime.of(year, 1, 1, year == 2020 ? 5 : 0, 0),
                        row.getObject(1, LocalDateTime.class));
                assertEquals(time, row.getTimestamp(1, year == 2020 ? utc : own));
                assertEquals(time, row.getTimestamp(2, utc));
            }
        }
    }

    @Test
    void arraysKeepMicrosecondsAndFloatsTheirDigits() throws SQLException {
        try (Statement statement = nokv.createStatement();
                ResultSet row = statement
                        .executeQuery("SELECT ARRAY[timestamptz '2020-01-01 00:00:00.000001'], 0.1::real")) {
            assertTrue(row.next());
            assertEquals(1_000, row.getObject(1, Timestamp[].class)[0].getNanos());
            assertEquals(new BigDecimal("0.1"), row.getBigDecimal(2));
        }
    }

    @Test
    void avaticasDriverLearnsThatItCannotRollBack() throws SQLException {
        execute("CREATE TABLE t (n int)");
        try (Connection stock = stockConnection();
                PreparedStatement insert = stock.prepareStatement("INSERT INTO t VALUES (1)")) {
            stock.setAutoCommit(false);
            insert.execute();
            assertTrue(assertThrows(Exception.class, stock::rollback).toString().contains("getAutoCommit"));
            assertFalse(stock.getAutoCommit());
            insert.execute();
            stock.rollback();
            assertEquals("1", text(stock, "SELECT count(*) FROM t"));
        }
    }

    @Test
    void avaticasDriverReadsALocalTimeThatItsZoneSkips() throws SQLException {
        try (Connection stock = stockConnection()) {
            assertEquals("2026-03-29 02:30:00.000", text(stock, "SELECT timestamp '2026-03-29 02:30'"));
        }
    }

    private Connection stockConnection() throws SQLException {
        Properties properties = new Properties();
        properties.setProperty("timezone", "Europe/Berlin");
        return DriverManager.getConnection(
                "jdbc:avatica:remote:url=http://" + server.jdbcAddress() + ";serialization=protobuf", properties);
    }

    @Test
    void generatedKeysBelongToTheirStatement() throws SQLException {
        execute("CREATE TABLE t (id serial, n int)");
        try (PreparedStatement insert = nokv.prepareStatement("INSERT INTO t (n) VALUES (7)",
                Statement.RETURN_GENERATED_KEYS)) {
            for (int id = 1; id <= 2; id++) {
                insert.executeUpdate();
                try (ResultSet keys = insert.getGeneratedKeys()) {
                    assertSame(insert, keys.getStatement());
                    assertTrue(keys.next());
                    assertEquals(id, keys.getInt(1));
                }
            }
        }
    }

    @Test
    void theCurrentSchemaHasItsTables() throws Exception {
        execute("CREATE TABLE t (n int)");
        String count = "SELECT count(*) FROM information_schema.tables t WHERE table_name = 't' AND ";
        for (String condition : List.of("table_schema = current_schema()", "current_schema = t.table_schema",
                "table_schema = 'public'",
                "table_schema IN ('public', 'x')", "NOT table_schema <> 'public'")) {
            assertEquals("1", text(nokv, count + condition), condition);
        }
        assertEquals("0", text(postgres, count + "table_schema = 'PUBLIC'"));
        assertEquals("0", text(nokv, count + "table_schema = 'PUBLIC'"));
    }

    @Test
    void aLocalTimestampReturnsUnchangedInEveryZone() throws SQLException {
        execute("CREATE TABLE t (v timestamp)");
        try (Connection berlin = DriverManager
                .getConnection("jdbc:nokv://" + server.jdbcAddress() + "/default?timeZone=Europe/Berlin");
                PreparedStatement insert = berlin.prepareStatement("INSERT INTO t VALUES (?) RETURNING v")) {
            for (String zone : List.of("Europe/Berlin", "Asia/Tokyo")) {
                text(berlin, "SELECT set_config('TimeZone', '" + zone + "', false)");
                for (Object time : List.of(Timestamp.valueOf("2026-01-01 12:00:00"),
                        LocalDateTime.parse("2026-03-29T02:00"), LocalDateTime.parse("2026-03-29T02:30:00.000001"),
                        LocalDateTime.parse("2026-03-29T03:30"), LocalDateTime.parse("2026-10-25T02:30"),
                        Timestamp.valueOf("2026-07-01 12:00:00"))) {
                    insert.setObject(1, time);
                    ResultSet stored = insert.executeQuery();
                    assertTrue(stored.next());
                    assertEquals(time, stored.getObject(1, time.getClass()), zone);
                }
            }
        }
    }

    private static List<Setter> setters(Random random) {
        long whole = random.nextLong() >> random.nextInt(Long.SIZE);
        double fraction = random.nextGaussian() * Math.pow(10, random.nextInt(-9, 20));
        BigDecimal exact = BigDecimal.valueOf(whole, random.nextInt(-3, 25));
        LocalDateTime time = LocalDateTime.ofEpochSecond(random.nextLong(-1L << 30, 1L << 33),
                1_000 * random.nextInt(1_000_000), ZoneOffset.UTC);
        String text = random.ints(random.nextInt(5), 0, 10)
                .mapToObj(List.of("a", " ", "\\", "'", "\"", ",", "{", "é", "😀", "NULL")::get)
                .collect(Collectors.joining());
        List<Setter> setters = new ArrayList<>(
                List.of(new Setter("bool", Types.BOOLEAN, whole > 0), new Setter("text", Types.VARCHAR, text),
                        new Setter("char(20)", Types.CHAR, text),
                        new Setter("bytea", Types.BINARY, BigInteger.valueOf(whole).toByteArray()),
                        new Setter("uuid", Types.OTHER, new UUID(whole, random.nextLong())),
                        new Setter("jsonb", Types.OTHER, "[" + exact + "]"),
                        new Setter("time", Types.TIME, time.toLocalTime()),
                        new Setter("time", Types.TIME, Time.valueOf(time.toLocalTime())),
                        new Setter("text[]", Types.ARRAY, new String[]{text, null}),
                        new Setter("int8[]", Types.ARRAY, new long[]{whole}),
                        new Setter("float8[]", Types.ARRAY, new double[]{fraction}),
                        new Setter("int8", Types.BIGINT, Long.toString(whole)),
                        new Setter("text", Types.VARCHAR, whole), new Setter("float8", Types.DOUBLE, Double.NaN),
                        new Setter("date", Types.DATE, LocalDate.MAX),
                        new Setter("timestamp", Types.TIMESTAMP, LocalDateTime.MIN),
                        new Setter("timestamptz", Types.TIMESTAMP_WITH_TIMEZONE, OffsetDateTime.MAX)));
        for (String column : List.of("int4", "int8", "numeric", "float4", "float8")) {
            setters.addAll(
                    List.of(new Setter(column, Types.SMALLINT, (short) whole), new Setter(column, Types.BIGINT, whole),
                            new Setter(column, Types.REAL, (float) fraction),
                            new Setter(column, Types.DOUBLE, fraction), new Setter(column, Types.NUMERIC, exact)));
        }
        for (String column : List.of("date", "timestamp", "timestamptz")) {
            setters.addAll(List.of(new Setter(column, Types.TIMESTAMP, time),
                    new Setter(column, Types.TIMESTAMP, Timestamp.valueOf(time)),
                    new Setter(column, Types.DATE, time.toLocalDate()),
                    new Setter(column, Types.DATE, Date.valueOf(time.toLocalDate())),
                    new Setter(column, Types.TIMESTAMP_WITH_TIMEZONE,
                            time.atOffset(ZoneOffset.ofHours(random.nextInt(-12, 13))))));
        }
        return setters;
    }

    private void compareSetter(Setter setter) throws SQLException {
        String table = '"' + "of " + setter.column + '"';
        execute("CREATE TABLE IF NOT EXISTS " + table + " (v " + setter.column + "); DELETE FROM " + table);
        for (String method : List.of("setObject", "setObject with a type", "setNull", "set with a Calendar")) {
            if (method.endsWith("Calendar") && !(setter.value instanceof java.util.Date)) {
                continue;
            }
            compare(setter.column + " " + method + " " + setter.value.getClass().getSimpleName(),
                    String.valueOf(setter.value), connection -> {
                        try (PreparedStatement insert = connection
                                .prepareStatement("INSERT INTO " + table + " VALUES (?) RETURNING v::text")) {
                            switch (method) {
                                case "set with a Calendar" -> PreparedStatement.class
                                        .getMethod("set" + setter.value.getClass().getSimpleName(), int.class,
                                                setter.value.getClass(), Calendar.class)
                                        .invoke(insert, 1, setter.value, calendar());
                                case "setNull" -> insert.setNull(1, setter.sqlType);
                                case "setObject" -> insert.setObject(1, setter.value);
                                default -> insert.setObject(1, setter.value, setter.sqlType);
                            }
                            ResultSet stored = insert.executeQuery();
                            stored.next();
                            return stored.getString(1);
                        }
                    });
        }
        compareGetters(setter.column, "SELECT DISTINCT v FROM " + table + " ORDER BY 1");
        compareGetters("text", "SELECT DISTINCT v::text FROM " + table + " ORDER BY 1");
    }

    private void compareGetters(String type, String query) throws SQLException {
        try (Statement ours = nokv.createStatement(); Statement theirs = postgres.createStatement()) {
            Map<Connection, ResultSet> rows = Map.of(nokv, ours.executeQuery(query), postgres,
                    theirs.executeQuery(query));
            while (rows.get(postgres).next()) {
                assertTrue(rows.get(nokv).next(), query);
                String value = rows.get(postgres).getString(1);
                for (String getter : GETTERS) {
                    compare(type + " " + getter, value,
                            connection -> ResultSet.class.getMethod(getter, int.class).invoke(rows.get(connection), 1));
                }
                for (Class<?> wanted : CLASSES) {
                    compare(type + " as " + wanted.getSimpleName(), value,
                            connection -> rows.get(connection).getObject(1, wanted));
                }
                compare(type + " wasNull", value, connection -> rows.get(connection).wasNull());
                compareExactly(type, value, rows);
            }
        }
    }

    private Calendar calendar() {
        return Calendar.getInstance(TimeZone.getTimeZone(calendarZone));
    }

    /** Compares the getters with a Calendar, the types, and values that are bound again. */
    private void compareExactly(String type, String value, Map<Connection, ResultSet> rows) {
        for (String getter : List.of("getDate", "getTime", "getTimestamp")) {
            compare(type + " " + getter, value, connection -> ResultSet.class
                    .getMethod(getter, int.class, Calendar.class).invoke(rows.get(connection), 1, calendar()));
        }
        compare(type + " type", value, connection -> rows.get(connection).getMetaData().getColumnType(1) + " "
                + rows.get(connection).getMetaData().getColumnTypeName(1));
        compare(type + " bound again", value, connection -> {
            try (PreparedStatement same = connection.prepareStatement("SELECT ?::text::" + type + " = ?")) {
                same.setString(1, value);
                same.setObject(2, rows.get(connection).getObject(1));
                ResultSet row = same.executeQuery();
                return row.next() && row.getBoolean(1);
            }
        });
    }

    private void compare(String kind, String value, Call call) {
        String expected = outcome(call, postgres);
        String actual = outcome(call, nokv);
        compared++;
        if (!expected.startsWith(FAILED) && !expected.equals(actual)
                && !isListedDifference(kind, value, actual)) {
            differences.putIfAbsent(kind.replaceAll("^(var)?char\\S*", "text") + actual.startsWith(FAILED),
                    kind + " of '" + value + "': " + actual + ", pgJDBC " + expected);
        }
    }

    /** Returns whether the manual lists a difference. None concerns a stored value. */
    private boolean isListedDifference(String kind, String value, String actual) {
        // Allowed: driver-values
        if (value == null || kind.contains(" set")) {
            return false;
        }
        if (actual.startsWith(FAILED)) {
            // pgJDBC also makes times of numbers and intervals, and a byte of a blank text.
            return value.isBlank()
                    ? kind.endsWith("getByte")
                    : kind.matches("\\S+ get(Date|Time|Timestamp)") && (kind.matches("(interval|date|time) .*")
                            || !value.matches("\\d{4}-\\d\\d-.*|\\d\\d:.*"));
        }
        return kind.matches("(interval|jsonb) getObject") && actual.equals("String " + value);
    }

    private static String outcome(Call call, Connection connection) {
        try {
            return shown(call.on(connection));
        } catch (Exception e) {
            return FAILED + (e instanceof InvocationTargetException ? e.getCause() : e).getMessage();
        }
    }

    private static String shown(Object value) throws SQLException, IOException {
        return switch (value) {
            case null -> "null";
            case byte[] bytes -> HexFormat.of().formatHex(bytes);
            case InputStream bytes -> shown(bytes.readAllBytes());
            case Reader text -> shown(text.readAllAsString());
            case Array array ->
                array.getArray().getClass().getSimpleName() + Arrays.deepToString((Object[]) array.getArray());
            case Time time -> "Time " + time.getTime();
            default -> value.getClass().getSimpleName() + " " + value;
        };
    }

    private static String text(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement(); ResultSet rows = statement.executeQuery(query)) {
            assertTrue(rows.next());
            return rows.getString(1);
        }
    }
}
