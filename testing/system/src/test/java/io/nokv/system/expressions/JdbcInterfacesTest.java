package io.nokv.system.expressions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.testing.LocalServer;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringReader;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Array;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.Date;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.JDBCType;
import java.sql.ParameterMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.sql.Time;
import java.sql.Timestamp;
import java.sql.Types;
import java.sql.Wrapper;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Calls every method of JDBC's interfaces through pgJDBC, and through NoKV's driver. The outcomes must be equal,
 * except for the methods in {@code driver-differences.txt}. Each line of that list must still be needed.
 */
@Tag(Tier.SYSTEM)
final class JdbcInterfacesTest {
    private static final String DIFFERENCES = "testing/system/src/test/resources/driver-differences.txt";
    private static final List<String> FURTHER_TYPES = List.of("json", "oid", "serial", "bigserial", "smallserial",
            "int GENERATED ALWAYS AS IDENTITY", "numeric(5,-2)", "time(1)", "timestamp(0)", "interval(3)",
            "varchar(4)[]",
            "numeric(6,1)[]", "int2[]", "bool[]", "uuid[]", "timestamptz[]", "text NOT NULL DEFAULT 'a'");
    private static final String SCHEMA = """
            CREATE TABLE parent (a int, b text, code text UNIQUE, PRIMARY KEY (b, a));
            CREATE TABLE child (id serial PRIMARY KEY, "Note" text NOT NULL DEFAULT '1', a int, b text, code text
                REFERENCES parent (code) ON DELETE SET NULL ON UPDATE RESTRICT DEFERRABLE,
                FOREIGN KEY (b, a) REFERENCES parent ON DELETE CASCADE DEFERRABLE INITIALLY DEFERRED);
            CREATE UNIQUE INDEX queued ON child (a DESC, "Note") WHERE code = 'queued';
            CREATE INDEX ON child (b);
            CREATE VIEW notes AS SELECT id, "Note" FROM child;
            CREATE SEQUENCE tickets;
            COMMENT ON TABLE child IS 'rows with a parent';
            COMMENT ON COLUMN child.a IS 'the number of the parent';
            CREATE ROLE readers;
            GRANT SELECT, UPDATE ON child TO readers;
            GRANT SELECT ON parent TO PUBLIC;
            INSERT INTO child DEFAULT VALUES""";
    /** The catalog, schema and name for the lists of DatabaseMetaData. */
    private static final List<List<@Nullable String>> NAMES = Stream
            .of("- - -", "default public every_type", "- public child", "- public parent", "- pub% %e%", "- - notes",
                    "- nokv files", "- nokv du", "- public CHILD", "other public child")
            .map(JdbcInterfacesTest::names).toList();

    private interface Opener {
        Object open(Connection connection) throws SQLException;
    }

    /**
     * An object on which all methods of an interface are called.
     *
     * @param numbers the values for parameters of type int
     * @param text the value for parameters of type String
     */
    private record Subject(Class<?> type, Opener opener, List<Integer> numbers, String text) {}

    private LocalServer server;

    private static List<@Nullable String> names(String words) {
        return Stream.of(words.split(" ", -1)).map(word -> word.equals("-") ? null : word).toList();
    }

    @BeforeEach
    void start(@TempDir Path directory) throws SQLException {
        server = LocalServer.start(directory);
        List<String> types = Stream.concat(SampleType.ALL.stream().map(SampleType::sql), FURTHER_TYPES.stream())
                .toList();
        try (Connection connection = connect(true); Statement statement = connection.createStatement()) {
            statement.execute("CREATE USER test SUPERUSER PASSWORD 'secret'");
        }
        try (Connection connection = connect(true); Statement statement = connection.createStatement()) {
            statement.execute(SampleType.CREATE_ENUM);
            statement.execute(IntStream.range(0, types.size()).mapToObj(i -> "c" + (i + 1) + " " + types.get(i))
                    .collect(Collectors.joining(", ", "CREATE TABLE every_type (", ")")));
            for (String sql : SCHEMA.split(";", -1)) {
                statement.execute(sql);
            }
        }
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private Connection connect(boolean withPgJdbc) throws SQLException {
        return DriverManager.getConnection(withPgJdbc
                ? "jdbc:postgresql://" + server.postgresAddress()
                        + "/default?user=test&password=secret&sslmode=disable&connectTimeout=0"
                        + "&prepareThreshold=0"
                : "jdbc:nokv://" + server.jdbcAddress()
                        + "/default?user=test&password=secret");
    }

    private static ResultSet firstRow(Connection connection, String query) throws SQLException {
        ResultSet rows = connection.createStatement().executeQuery(query);
        rows.next();
        return rows;
    }

    private static List<Integer> upTo(int last) {
        return IntStream.rangeClosed(1, last).boxed().toList();
    }

    private static List<Subject> subjects() {
        List<Integer> one = List.of(1);
        int count = SampleType.ALL.size() + FURTHER_TYPES.size();
        String parameters = SampleType.ALL.stream().map(type -> "CAST(? AS " + type.sql() + ")")
                .collect(Collectors.joining(", ", "SELECT ", ""));
        String select = "SELECT id FROM child WHERE id = 1";
        return List.of(
                new Subject(DatabaseMetaData.class, Connection::getMetaData,
                        List.of(0, 1, 2, 4, 8, 1003, 1004, 1005, 1007, 1008), ""),
                new Subject(ResultSetMetaData.class, c -> firstRow(c, "SELECT * FROM every_type").getMetaData(),
                        upTo(count), ""),
                new Subject(ResultSetMetaData.class,
                        c -> firstRow(c, "SELECT \"Note\" AS text, id + 1, 1.50, NULL, f.path, f.size, f.mtime"
                                + " FROM child, files f").getMetaData(),
                        upTo(7), ""),
                new Subject(ParameterMetaData.class, c -> c.prepareStatement(parameters).getParameterMetaData(),
                        upTo(SampleType.ALL.size() + 1), ""),
                new Subject(Connection.class, c -> c, List.of(1, 2), select),
                new Subject(Statement.class, Connection::createStatement, List.of(1, 1000), select),
                new Subject(PreparedStatement.class, c -> {
                    PreparedStatement statement = c.prepareStatement("SELECT CAST(? AS text) AS echo");
                    statement.setString(1, "unchanged");
                    return statement;
                }, one, "1"), new Subject(CallableStatement.class, c -> {
                    CallableStatement call = c.prepareCall("{? = call abs(?)}");
                    call.registerOutParameter(1, Types.INTEGER);
                    call.setInt(2, -1);
                    call.execute();
                    return call;
                }, one, "name"), new Subject(ResultSet.class, c -> firstRow(c, select), one, "id"),
                new Subject(Array.class, c -> firstRow(c, "SELECT ARRAY[1, 2]").getArray(1), one, ""),
                new Subject(Savepoint.class, c -> {
                    c.setAutoCommit(false);
                    return c.setSavepoint("named");
                }, one, ""), new Subject(Driver.class, c -> DriverManager.getDriver(c.getMetaData().getURL()), one,
                        "jdbc:other:"));
    }

    @Test
    void everyMethodAnswersAsInPgJdbc() throws Exception {
        Set<String> differences = new TreeSet<>();
        int calls = 0;
        for (Subject subject : subjects()) {
            try (Side postgres = new Side(true, subject); Side nokv = new Side(false, subject)) {
                for (Method method : methodsOf(subject.type)) {
                    for (List<Supplier<@Nullable Object>> arguments : arguments(subject, method)) {
                        String expected = postgres.call(method, arguments);
                        String actual = nokv.call(method, arguments);
                        calls++;
                        if (!expected.equals(actual)) {
                            differences.add(signature(subject, method) + firstDifference(expected, actual));
                        }
                    }
                }
            }
        }
        System.out.println(calls + " calls compared");
        // Allowed: driver-differences
        List<String> problems = new ArrayList<>();
        for (String line : Files.readAllLines(SourceTree.resolve(DIFFERENCES))) {
            if (!line.isBlank() && !line.startsWith("#")
                    && !differences.removeIf(Pattern.compile(line + "\\b.*").asMatchPredicate())) {
                problems.add("no longer differs: " + line);
            }
        }
        problems.addAll(differences);
        assertEquals("", String.join("\n", problems));
    }

    @Test
    void theSchemaPublicMatchesInUpperCase() throws SQLException, IOException {
        try (Connection connection = connect(false)) {
            DatabaseMetaData catalog = connection.getMetaData();
            assertEquals(render(catalog.getTables(null, "public", "%", null)),
                    render(catalog.getTables(null, "PUBLIC", "%", null)));
            assertTrue(render(catalog.getPrimaryKeys(null, "PUBLIC", "child")).contains("default, public, child, id"));
        }
    }

    /** The methods that a statement inherits are called on the subject of their own interface. */
    private static List<Method> methodsOf(Class<?> type) {
        return Stream.of(type.getMethods())
                .filter(method -> method.getDeclaringClass() == type || method.getDeclaringClass() == Wrapper.class)
                .sorted(Comparator.comparing(Method::toString)).toList();
    }

    private static String signature(Subject subject, Method method) {
        return Stream.of(method.getParameterTypes()).map(Class::getSimpleName)
                .collect(Collectors.joining(",", subject.type.getSimpleName() + "." + method.getName() + "(", ")"));
    }

    private static String firstDifference(String expected, String actual) {
        List<String> theirs = expected.lines().toList();
        List<String> ours = actual.lines().toList();
        int line = 0;
        while (line < theirs.size() && line < ours.size() && theirs.get(line).equals(ours.get(line))) {
            line++;
        }
        return ": pgJDBC " + (line < theirs.size() ? theirs.get(line) : "ends") + "; NoKV "
                + (line < ours.size() ? ours.get(line) : "ends");
    }

    /** Returns the argument lists for a method. An argument is created for each call, because a driver consumes a stream. */
    private static List<List<Supplier<@Nullable Object>>> arguments(Subject subject, Method method) {
        boolean isList = subject.type == DatabaseMetaData.class && method.getReturnType() == ResultSet.class
                && method.getParameterCount() > 0;
        Class<?>[] types = method.getParameterTypes();
        List<List<Supplier<@Nullable Object>>> all = new ArrayList<>();
        for (List<@Nullable String> names : isList ? NAMES : NAMES.subList(0, 1)) {
            List<List<Supplier<@Nullable Object>>> lists = List.of(List.of());
            for (int i = 0; i < types.length; i++) {
                String name = i < names.size() ? names.get(i) : null;
                List<Supplier<@Nullable Object>> values = !isList
                        ? samples(subject, method, i)
                        : types[i] == String.class
                                ? List.of(() -> name)
                                : types[i] == String[].class
                                        ? List.of(() -> null, () -> new String[]{"VIEW", "SEQUENCE", "SYSTEM TABLE"})
                                        : types[i] == int.class ? List.of(() -> 1) : samples(subject, method, i);
                lists = lists.stream().flatMap(start -> values.stream()
                        .map(value -> Stream.concat(start.stream(), Stream.of(value)).toList())).toList();
            }
            all.addAll(lists);
        }
        return all;
    }

    private static List<Supplier<@Nullable Object>> samples(Subject subject, Method method, int position) {
        Class<?> type = method.getParameterTypes()[position];
        String name = method.getName();
        if (type == int.class) {
            // The result's type, concurrency and holdability follow the text of a statement.
            int option = position - (name.equals("createStatement") ? 0 : 1);
            boolean hasOptions = name.matches("createStatement|prepare.*")
                    && method.getParameterCount() - position + option > 1;
            boolean isType = (position == 1 && name.matches("setNull|setObject|registerOutParameter"))
                    || (position == 2 && name.equals("setObject"));
            return (hasOptions
                    ? List.of(List.of(1003), List.of(1007), List.of(1)).get(option)
                    : isType ? List.of(Types.INTEGER) : subject.numbers).stream()
                    .<Supplier<@Nullable Object>>map(number -> () -> number).toList();
        }
        return type == boolean.class ? List.of(() -> false, () -> true) : List.of(() -> sample(subject, method, type));
    }

    private static @Nullable Object sample(Subject subject, Method method, Class<?> type) {
        return switch (type.getSimpleName()) {
            case "byte" -> (byte) 1;
            case "short" -> (short) 1;
            case "long" -> 1L;
            case "float" -> 1.5f;
            case "double" -> 1.5;
            case "Object" -> 1;
            case "String" -> method.getName().equals("createArrayOf") ? "int4" : subject.text;
            case "BigDecimal" -> new BigDecimal("1.50");
            case "byte[]" -> new byte[]{49};
            case "int[]" -> new int[]{1};
            case "String[]" -> new String[]{"id"};
            case "Object[]" -> new Integer[]{1};
            case "Date" -> Date.valueOf("2026-03-01");
            case "Time" -> Time.valueOf("12:00:00");
            case "Timestamp" -> Timestamp.valueOf("2026-03-01 12:00:00.5");
            case "Calendar" -> Calendar.getInstance(TimeZone.getTimeZone("Asia/Tokyo"));
            case "InputStream" -> new ByteArrayInputStream(new byte[]{49});
            case "Reader" -> new StringReader("1");
            case "Class" -> method.getDeclaringClass() == Wrapper.class ? subject.type : Integer.class;
            case "Map" -> Map.of();
            case "Properties" -> new Properties();
            case "SQLType" -> JDBCType.INTEGER;
            case "Executor" -> (Executor) Runnable::run;
            default -> null;
        };
    }

    /** One driver with its subject. A subject that calls can change is opened again for each call. */
    private final class Side implements AutoCloseable {
        private final boolean isPgJdbc;
        private final Subject subject;
        private Connection connection;
        private Object target;

        Side(boolean isPgJdbc, Subject subject) throws SQLException {
            this.isPgJdbc = isPgJdbc;
            this.subject = subject;
            connection = connect(isPgJdbc);
            target = subject.opener.open(connection);
        }

        String call(Method method, List<Supplier<@Nullable Object>> arguments) throws Exception {
            String outcome = outcome(method, arguments);
            if (target instanceof AutoCloseable used) {
                used.close();
                connection = connection.isClosed() ? connect(isPgJdbc) : connection;
                target = subject.opener.open(connection);
            }
            return outcome;
        }

        private String outcome(Method method, List<Supplier<@Nullable Object>> arguments) throws Exception {
            try {
                String result = render(method.invoke(target, arguments.stream().map(Supplier::get).toArray()));
                return subject.type == PreparedStatement.class && method.getName().startsWith("set")
                        ? render(((PreparedStatement) target).executeQuery())
                        : result;
            } catch (SQLException _) {
                return "fails";
            } catch (InvocationTargetException e) {
                return isPgJdbc || e.getCause() instanceof SQLException ? "fails" : "throws " + e.getCause();
            }
        }

        @Override
        public void close() throws SQLException {
            connection.close();
        }
    }

    private static String render(@Nullable Object value) throws SQLException, IOException {
        return switch (value) {
            case null -> "null";
            case ResultSet rows -> render(rows);
            case Array array -> render(array.getArray());
            case Object[] array -> Arrays.deepToString(array);
            case int[] array -> Arrays.toString(array);
            case long[] array -> Arrays.toString(array);
            case byte[] bytes -> HexFormat.of().formatHex(bytes);
            case InputStream stream -> render(stream.readAllBytes());
            case Reader reader -> reader.readAllAsString();
            case Wrapper _,Savepoint _,Logger _ -> "an object";
            default -> value.toString();
        };
    }

    /** Sorts the rows of a list whose order JDBC leaves open between equal keys. */
    private static String render(ResultSet rows) throws SQLException {
        try (rows) {
            if (!rows.next()) {
                // pgJDBC's empty lists for another catalog have incomplete labels.
                return "no rows";
            }
            List<String> labels = new ArrayList<>();
            for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                labels.add(rows.getMetaData().getColumnLabel(i));
            }
            List<String> lines = new ArrayList<>();
            do {
                List<@Nullable String> values = new ArrayList<>();
                for (int i = 1; i <= labels.size(); i++) {
                    values.add(rows.getString(i));
                }
                lines.add(values.toString());
            } while (rows.next());
            if (Stream.of("GRANTEE", "LITERAL_PREFIX").anyMatch(labels::contains)) {
                Collections.sort(lines);
            }
            return labels + "\n" + String.join("\n", lines);
        }
    }
}
