package io.nokv.system.expressions;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.server.testing.LocalServer;
import io.nokv.system.clients.Login;
import io.nokv.system.clients.Port;
import io.nokv.testing.RunSeed;
import io.nokv.testing.SourceTree;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import io.nokv.testing.postgres.PostgresServer;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.util.PGobject;
import org.postgresql.util.PSQLException;

/**
 * Every type with every operator and form of list selects PostgreSQL's rows, with and without an index or a shared plan, as literals and as parameters.
 * {@code -Dnokv.seconds=N} runs for that long.
 */
@Tag(Tier.SYSTEM)
final class RandomComparisonsTest {
    private static final int CONDITIONS_PER_TYPE = 12;
    private static final List<String> OPERATORS = List.of("=", "=", "<>", "<", "<=", ">", ">=");
    /** The placeholders are % for an operator, # for a value and @ for an array. */
    private static final List<String> FORMS = List.of("v % #", "# % v", "v IS NOT DISTINCT FROM #",
            "v IS DISTINCT FROM #", "v BETWEEN # AND #",
            "v NOT BETWEEN # AND #", "v IN (#)", "v IN (#, #, #)", "v NOT IN (#, #)", "v % # OR v % #",
            "v % # AND v % #", "v % # OR v IS NULL",
            "(v, id) % (#, 3)", "(v, id) IN ((#, 1), (#, 2))", "CASE v WHEN # THEN true END",
            "v IN (SELECT w FROM other)",
            "v NOT IN (SELECT w FROM other)", "v % ANY (SELECT w FROM other)", "v % ALL (SELECT w FROM other)",
            "(v, id) IN (SELECT w, k FROM other)", "EXISTS (SELECT 1 FROM other WHERE v % w)",
            "v % (SELECT w FROM other WHERE k = 1)",
            "id IN (SELECT id FROM other JOIN $ ON v % w)", "id IN (SELECT id FROM other o (k, v) JOIN $ USING (v))",
            "v % ANY (@)", "v % ALL (@)");
    private static final Map<String, String> TABLES = new TreeMap<>(
            Map.of("plain", "CREATE TABLE plain (id int, v $)", "indexed",
                    "CREATE TABLE indexed (id int PRIMARY KEY, v $); CREATE INDEX ON indexed (v)", "paired",
                    "CREATE TABLE paired (id int, v $, UNIQUE (v, id))",
                    "keyed", "CREATE TABLE keyed (id int, v $ UNIQUE)", "scratch",
                    "CREATE TEMP TABLE scratch (id int, v $ UNIQUE)"));

    private static LocalServer server;
    private static PostgresServer reference;
    private static Connection nokv;
    private static Connection postgres;

    private final List<String> differences = new ArrayList<>();
    private int compared;

    @BeforeAll
    static void start(@TempDir Path directory) throws SQLException {
        assumeTrue(PostgresServer.hasBinaries(), "PostgreSQL's binaries are there for Linux on x86-64 only");
        // As in production: Calcite has assertions that its own rewritings break.
        ClassLoader.getSystemClassLoader().setPackageAssertionStatus("org.apache.calcite", false);
        server = LocalServer.start(directory);
        reference = PostgresServer.start(
                SourceTree.resolve("testing/system/target/postgres-comparisons-" + ProcessHandle.current().pid()),
                Map.of("fsync", "off", "shared_buffers", "16MB", "jit", "off", "log_min_messages", "fatal"));
        try (Connection first = reference.connect(Map.of())) {
            run(first, "CREATE DATABASE comparisons TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C'", List.of());
        }
        postgres = DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + reference.port() + "/comparisons?user=postgres&sslmode=disable");
        Login.createAll(server);
        Login login = Login.draw(new SplittableRandom(RunSeed.get()));
        System.out.println("as " + login);
        nokv = login.connect(server, Port.POSTGRES);
        inBoth("SET TIME ZONE 'Europe/Berlin'");
        inBoth(SampleType.CREATE_ENUM);
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable each : new AutoCloseable[]{nokv, postgres, reference, server}) {
            if (each != null) {
                each.close();
            }
        }
    }

    @Test
    void knownStatementsGivePostgresResults() throws IOException {
        for (String sql : Files.readAllLines(SourceTree.resolve("testing/system/src/test/resources/comparisons.sql"))) {
            if (!sql.isBlank() && !sql.startsWith("--")) {
                String expected = run(postgres, sql.replaceFirst("^!", ""), List.of());
                assertEquals(sql.startsWith("!"), expected.startsWith("error"), sql + ": " + expected);
                compare(sql.replaceFirst("^!", ""), List.of(), expected, "");
            }
        }
        assertEquals(List.of(), differences);
    }

    @Test
    void everyPatternOfToCharGivesPostgresText() {
        List<String> patterns = List.of(
                ("HH HH12 HH24 MI SS MS US FF1 FF2 FF3 FF4 FF5 FF6 SSSS SSSSS AM P.M. Y,YYY YYYY YYY YY Y IYYY IYY IY I BC A.D."
                        + " MONTH Month MON MM DAY Dy DDD IDDD DD D ID W WW IW CC J Q RM TZH TZM DDTH DDDTH YYYYTH")
                        .split(" ", -1));
        TestSeed.check(RandomComparisonsTest.class, random -> {
            for (int i = 0; i < Tier.size(20, 2_000); i++) {
                String format = patterns.stream().map(each -> List.of("", "FM", "TM").get(random.nextInt(3)) + each)
                        .map(each -> random.nextBoolean() ? each : each.toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining("|"));
                Instant time = Instant.ofEpochSecond(random.nextInt(Integer.MAX_VALUE),
                        1_000L * random.nextInt(1_000_000));
                String sql = "SELECT to_char(timestamptz '" + time + "', '" + format + "')";
                compare(sql, List.of(), run(postgres, sql, List.of()), "");
            }
            assertEquals(List.of(), differences);
        });
    }

    @Test
    void regularExpressionsGivePostgresMatchesAndGroups() {
        String query = "SELECT t, t ~ p, regexp_match(t, p)::text, regexp_replace(t, p, '<\\&>', f) FROM (SELECT unnest(string_to_array(?, ';')) AS t, ?::text # AS p, ?::text AS f) s";
        TestSeed.check(RandomComparisonsTest.class, random -> {
            for (int i = 0; i < Tier.size(500, 10_000) && differences.size() < 10; i++) {
                String texts = random.ints(20, 0, 12)
                        .mapToObj(List.of("a", "a", "a", "b", "b", "É", "é", "😀", "1", "\n", ";", ";")::get)
                        .collect(Collectors.joining());
                List<PGobject> values = Stream
                        .of(texts, regex(random, 2), List.of("g", "gi", "gn").get(random.nextInt(3))).map(text -> {
                            PGobject value = new PGobject();
                            value.setType("text");
                            assertDoesNotThrow(() -> value.setValue(text));
                            return value;
                        }).toList();
                compare(query.replace("#", ""), values, run(postgres, query.replace("#", "COLLATE pg_c_utf8"), values),
                        "");
            }
            assertEquals(List.of(), differences);
        });
    }

    private static String regex(Random random, int depth) {
        List<String> atoms = List.of("a", "a", "b", ".", ".", "é", "\\w", "\\W", "\\s", "\\d", "\\x0e9{1}", "[^a]",
                "[]a-c-]", "[^\\W\\d]", "[[:upper:][:punct:]]", "^", "$");
        List<String> quantifiers = List.of("", "", "", "*", "+", "?", "*?", "+?", "??", "{2}", "{0,2}", "{1,2}?",
                "{2,}");
        StringBuilder pattern = new StringBuilder();
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            String atom = depth > 0 && random.nextBoolean()
                    ? (random.nextInt(4) == 0 ? "(?:" : "(") + regex(random, depth - 1) + ")"
                    : atoms.get(random.nextInt(atoms.size()));
            pattern.append(atom)
                    .append(atom.matches(".*[$^}]") ? "" : quantifiers.get(random.nextInt(quantifiers.size())))
                    .append(random.nextInt(8) == 0 ? "|" : "");
        }
        return pattern.toString();
    }

    @Test
    void copyReadsAnIntervalWithTheFieldsOfItsColumn() throws Exception {
        inBoth("CREATE TABLE copied (a interval day, b interval minute to second, c interval)");
        for (Connection each : List.of(postgres, nokv)) {
            each.unwrap(PGConnection.class).getCopyAPI().copyIn("COPY copied FROM STDIN",
                    new StringReader("3\t1:30\t3\n"));
        }
        inBoth("TABLE copied");
    }

    @Test
    void anIndexChangesNoResult() {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("nokv.seconds", Tier.size(0, 60)));
        TestSeed.check(RandomComparisonsTest.class, random -> {
            do {
                SampleType.ALL.forEach(type -> compare(type, type.relative(random), random));
            } while (System.nanoTime() - end < 0 && differences.size() < 100);
            System.out.println(compared + " queries compared");
            assertEquals(List.of(), differences);
        });
    }

    private void compare(SampleType type, SampleType other, Random random) {
        inBoth("CREATE TABLE other (k int, w " + other.sql() + ")");
        String others = IntStream.rangeClosed(1, 3)
                .mapToObj(k -> "(" + k + ", " + SampleType.literal(other.draw(random)) + ")")
                .collect(Collectors.joining(", "));
        inBoth("INSERT INTO other VALUES " + others);
        String rows = IntStream.range(0, type.values().size())
                .mapToObj(i -> "(" + i + ", " + SampleType.literal(type.values().get(i)) + ")")
                .collect(Collectors.joining(", "));
        TABLES.forEach((name, definition) -> {
            inBoth(definition.replace("$", type.sql()));
            inBoth("INSERT INTO " + name + " VALUES (-1, NULL), " + rows + " ON CONFLICT DO NOTHING");
        });
        // NoKV would scan so small a table.
        run(nokv, "SET enable_seqscan = off", List.of());
        for (int i = 0; i < CONDITIONS_PER_TYPE; i++) {
            String form = i == 0 ? "v = ANY (@)" : FORMS.get(random.nextInt(FORMS.size()));
            if (form.contains("USING") && type.family().equals("time") && !type.equals(other)) {
                // NoKV rejects USING for different types of times.
                continue;
            }
            List<PGobject> parameters = new ArrayList<>();
            String condition = Pattern.compile("[%#@]")
                    .matcher(type.sql().endsWith("[]") && form.contains("@") ? "v % #" : form)
                    .replaceAll(found -> Matcher.quoteReplacement(found.group().equals("%")
                            ? OPERATORS.get(random.nextInt(OPERATORS.size()))
                            : operand(type, other, found.group().equals("@"), parameters, random)));
            for (String table : TABLES.keySet()) {
                run(nokv, "SET plan_cache_mode = " + (compared % 2 == 0 ? "force_generic_plan" : "force_custom_plan"),
                        List.of());
                String sql = ("SELECT id FROM $ WHERE " + condition + " ORDER BY id").replace("$", table);
                if (!compare(sql, parameters, run(postgres, sql, parameters),
                        type.sql() + " and " + other.sql() + (sql.contains("other") ? others : ""))) {
                    break;
                }
            }
        }
        TABLES.keySet().forEach(table -> inBoth("DROP TABLE " + table));
        inBoth("DROP TABLE other");
    }

    /** Returns a literal or a parameter. It either has the type {@code other}, or takes the column's type. */
    private static String operand(SampleType column, SampleType other, boolean isArray, List<PGobject> parameters,
            Random random) {
        boolean isTyped = random.nextBoolean();
        SampleType type = isTyped ? other : column;
        String value = isArray
                ? Stream.generate(() -> type.draw(random)).limit(random.nextInt(5))
                        .map(each -> each == null ? "NULL" : '"' + each.replace("\"", "\\\"") + '"')
                        .collect(Collectors.joining(",", "{", "}"))
                : type.draw(random);
        String name = type.sql() + (isArray ? "[]" : "");
        if (random.nextBoolean()) {
            return SampleType.literal(value) + (isTyped ? "::" + name : "");
        }
        boolean isDeclared = isTyped && name.matches("\\w+") && !name.equals("mood");
        PGobject parameter = new PGobject();
        parameter.setType(isDeclared ? name : "");
        assertDoesNotThrow(() -> parameter.setValue(value));
        parameters.add(parameter);
        return isTyped && !isDeclared ? "?::" + name : "?";
    }

    private boolean compare(String sql, List<PGobject> parameters, String expected, String context) {
        compared++;
        String actual = run(nokv, sql, parameters);
        if (!actual.equals(expected)) {
            differences.add("\n" + context + ": " + sql + " "
                    + parameters.stream().map(each -> each.getType() + " '" + each.getValue() + "'").toList()
                    + " gives " + actual + ", PostgreSQL " + expected);
        }
        return actual.equals(expected);
    }

    private static void inBoth(String sql) {
        String expected = run(postgres, sql, List.of());
        assertFalse(expected.startsWith("error"), sql + ": " + expected);
        assertEquals(expected, run(nokv, sql, List.of()), sql);
    }

    private static String run(Connection connection, String sql, List<PGobject> parameters) {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.size(); i++) {
                PGobject parameter = parameters.get(i);
                statement.setObject(i + 1, parameter.getType().isEmpty() ? parameter.getValue() : parameter,
                        Types.OTHER);
            }
            if (!statement.execute()) {
                return "changed " + statement.getUpdateCount();
            }
            StringBuilder text = new StringBuilder();
            for (ResultSet rows = statement.getResultSet(); rows.next();) {
                for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                    text.append(i == 1 ? ";" : "|").append(rows.getString(i));
                }
            }
            return text.toString();
        } catch (SQLException e) {
            boolean hasKey = Set.of("23503", "23505").contains(e.getSQLState());
            return "error " + e.getSQLState()
                    + (hasKey ? " " + ((PSQLException) e).getServerErrorMessage().getDetail() : "");
        }
    }
}
