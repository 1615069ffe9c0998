package io.nokv.sql.engine;

import static io.nokv.sql.api.Column.Type.BIGINT;
import static io.nokv.sql.api.Column.Type.DECIMAL;
import static io.nokv.sql.api.Column.Type.DOUBLE;
import static io.nokv.sql.api.Column.Type.INTEGER;
import static io.nokv.sql.api.Column.Type.VARCHAR;
import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Parameters have their declared types, or those that PostgreSQL infers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ParameterTypesTest {
    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);

    @BeforeAll
    void plant() {
        SqlScriptTest.plantTree(sql.fs);
    }

    @AfterAll
    void close() {
        sql.close();
    }

    private List<String> run(String query, List<Column.Type> declared, Object... values) {
        List<String> lines = new ArrayList<>();
        try (SqlResult result = sql.session.execute(sql.session.prepare(query, declared), Arrays.asList(values), 1, 0,
                0)) {
            for (Object[] row = result.next(); row != null; row = result.next()) {
                lines.add(SqlUnderTest.line(Arrays.asList(row)));
            }
        }
        return lines;
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            SELECT ?, ? IS NULL, count(?), min(?); VARCHAR VARCHAR VARCHAR VARCHAR
            SELECT sum(CASE WHEN size > 1 THEN ? ELSE ? END), avg(?) FROM entries; DECIMAL DECIMAL DECIMAL
            SELECT string_agg(name, ?) FILTER (WHERE ?) FROM entries; VARCHAR BOOLEAN
            SELECT percentile_cont(?) WITHIN GROUP (ORDER BY size) FROM entries; DOUBLE
            SELECT lag(size, ?, ?) OVER w, ntile(?) OVER w FROM entries WINDOW w AS (ORDER BY name); INTEGER BIGINT INTEGER
            SELECT sum(size) OVER (PARTITION BY size / ? ORDER BY name ROWS ? PRECEDING) FROM entries; BIGINT BIGINT
            SELECT size FROM entries UNION SELECT ? UNION SELECT ? ORDER BY 1; BIGINT BIGINT
            SELECT ?, name FROM entries UNION ALL SELECT mtime, 'a' FROM entries; TIMESTAMP
            SELECT * FROM (VALUES (1, ?), (?, ?)) v (a, b); VARCHAR INTEGER VARCHAR
            SELECT 1 WHERE ? IN (SELECT size FROM entries) AND (?, ?) IN (SELECT mode, name FROM entries); BIGINT INTEGER VARCHAR
            SELECT 1 WHERE ? > ALL (SELECT mtime FROM entries) AND NOT ? AND ?; TIMESTAMP BOOLEAN BOOLEAN
            SELECT name FROM entries WHERE (parent, name) > (?, ?) ORDER BY ?, size + ?; BIGINT VARCHAR VARCHAR BIGINT
            SELECT name FROM entries WHERE mode = ANY(?) AND name LIKE ANY(?) AND ? = ANY(ARRAY[size]); INTEGER_ARRAY VARCHAR_ARRAY BIGINT
            SELECT ARRAY[1, ?], ARRAY[?]::date[], (ARRAY[1])[?], ARRAY[1] || ?, array_append(?, 1.5); INTEGER DATE INTEGER INTEGER_ARRAY DECIMAL_ARRAY
            SELECT ?::jsonb -> ?, '{}'::jsonb @> ?, jsonb_set('{}', ?, ?) FROM json_each(?); JSONB VARCHAR JSONB VARCHAR_ARRAY JSONB JSON
            SELECT NULL BETWEEN ?::numeric AND ?, NULL NOT BETWEEN SYMMETRIC ? AND 1; DECIMAL VARCHAR VARCHAR
            SELECT name FROM entries WHERE $1 IS NULL OR size = $1; BIGINT
            SELECT size / $1, count(*) FROM entries WHERE mode > $1 GROUP BY size / $1; INTEGER
            INSERT INTO entries (parent, name, size, mtime) SELECT inode, ?, ? AS s, ? FROM dentries; VARCHAR BIGINT TIMESTAMP
            UPDATE entries SET size = $1 WHERE name = $2 RETURNING mode + $1, $3; BIGINT VARCHAR VARCHAR
            """)
    void infersTypesFromTheSurroundings(String query, String types) {
        assertEquals(types,
                sql.session.prepare(query).parameters().stream().map(Enum::name).collect(Collectors.joining(" ")));
    }

    @Test
    void computesInTheDeclaredType() {
        String files = " FROM READDIRPLUS('/a/b')";
        assertEquals(List.of("0.1"), run("SELECT sum(size) / ?" + files, List.of(DOUBLE), 1000.0));
        assertEquals(List.of("2"), run("SELECT count(*)" + files + " WHERE size < ?", List.of(DOUBLE), 10.5));
        assertEquals(List.of("50.0"), run("SELECT sum(size * ?)" + files, List.of(DECIMAL), new BigDecimal("0.5")));
        assertEquals(List.of("3"),
                run("SELECT sum(CASE WHEN size > 10 THEN ? ELSE ? END)" + files, List.of(INTEGER, INTEGER), 1, 0));
        assertEquals(List.of("1.5|1"), run("SELECT $1 / 2::float8, $1 / 2", List.of(INTEGER), "3"));
        assertEquals(List.of("1.5|2.0"), run("SELECT $1::float8 - 0.5, 4 / $1", List.of(), "2"));
        assertEquals(List.of("7"), run("SELECT $2", List.of(VARCHAR, BIGINT), "unused", "7"));
    }

    @Test
    void convertsAValueWhoseDeclaredTypeFitsNoOperator() {
        assertEquals(List.of("top"),
                run("SELECT name FROM entries WHERE size = ? AND name > ? AND mtime > ? AND name <> 'twin'",
                        List.of(VARCHAR, INTEGER, BIGINT), "7", 5, 0L));
        assertEquals(List.of("top"),
                run("SELECT name FROM entries WHERE parent = 16777216 AND (name = $1 OR size = $1)", List.of(), "7"));
    }

    @Test
    void rejectsUsesOfOneParameterInTypesThatHaveNoCast() {
        Map<String, String> samples = Map.ofEntries(entry("boolean", "true"), entry("int4", "1"), entry("int8", "1"),
                entry("numeric", "1"), entry("float8", "1"), entry("varchar", "1"), entry("bytea", "1"),
                entry("date", "2026-01-02"), entry("time", "03:04:05"), entry("timestamp", "2026-01-02 03:04:05"),
                entry("interval", "1 day"), entry("jsonb", "1"), entry("int4[]", "{1}"));
        List<String> wrong = new ArrayList<>();
        samples.forEach((first, value) -> samples.forEach((second, other) -> {
            String constant = "'" + value + "'::" + first;
            boolean castable = outcome("SELECT (" + constant + ")::" + second).equals("ok");
            String found = outcome("SELECT $1 = " + constant + ", $1 = '" + other + "'::" + second, value);
            if (found.equals("XX000") || (found.equals("ok") && !castable)) {
                wrong.add(first + " as " + second + ": " + found);
            }
        }));
        assertEquals(List.of(), wrong);
        SqlFailure failure = assertThrows(SqlFailure.class, () -> sql.session.prepare(
                "SELECT $1 = INTERVAL '1 day', $1 = now()", List.of(Column.Type.INTERVAL)));
        assertEquals("parameter $1 is used as both INTERVAL and TIMESTAMP, and there is no cast between these types",
                failure.getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"$1 = ROW(1, 2)", "$1 < ROW(1, 2)", "$1 IS DISTINCT FROM ROW(1, 2)", "ROW(1, 2) + $1",
            "$1 || ROW(1, 2)", "ROW(1, 2) = $1", "$1 IN (ROW(1, 2))", "$1 BETWEEN ROW(1, 2) AND ROW(3, 4)",
            "ROW(1, 2) LIKE $1", "$1 AND ROW(1, 2)"})
    void rejectsAParameterAsTheOtherOperandOfARow(String expression) {
        for (String form : List.of("%s", "(%s) IS DISTINCT FROM ROW(1, 2)", "(%s) = true", "(%s) IN (SELECT true)")) {
            String query = "SELECT " + form.formatted(expression);
            String state = outcome(query, "1");
            assertTrue(state.startsWith("42") || state.equals("0A000"), query + ": " + state);
        }
    }

    @Test
    void comparesTheConstantsOfAListAsCharIfTheTestedValueIsOne() {
        assertEquals(List.of("true"), run("SELECT 'ab'::char(3) IN ($1, upper($1))", List.of(VARCHAR), "ab "));
        assertEquals(List.of("true"), run("SELECT 'ab'::char(3) IN ($1)", List.of(VARCHAR), "ab "));
        assertEquals(List.of("false"), run("SELECT 'ab'::char(3) IN ($1)", List.of(Column.Type.TEXT), "ab "));
        assertEquals(List.of("false"), run("SELECT 'ab'::varchar IN ($1, 'x'::char(3))", List.of(VARCHAR), "ab "));
        assertEquals(List.of("false"),
                run("SELECT 'top'::char(3) IN (name || ' ', $1, $1) FROM entries WHERE name = 'top'", List.of(VARCHAR),
                        "x"));
    }

    /** Returns "ok", or the SQLSTATE of the failure. */
    private String outcome(String query, Object... values) {
        try {
            run(query, List.of(), values);
            return "ok";
        } catch (SqlFailure e) {
            return e.sqlState();
        }
    }

    @Test
    void pointQueriesStayBriefWithDeclaredTypes() {
        for (Column.Type type : List.of(INTEGER, BIGINT, DECIMAL, DOUBLE, VARCHAR)) {
            String query = "SELECT size FROM entries WHERE parent = ? AND name = ?";
            assertTrue(sql.session.prepare(query, List.of(type, VARCHAR)).isBrief(), type::name);
            assertEquals(List.of("7"), run(query, List.of(type, VARCHAR), 16777216, "top"));
        }
    }

    @Test
    void takesParametersInWindows() {
        assertEquals(List.of("1|0|-1", "1|10|-1", "1|30|0", "2|50|10", "2|70|20"),
                sql.lines("SELECT ntile(?) OVER (ORDER BY name), sum(size) OVER w, lag(size, ?, ?) OVER (ORDER BY name)"
                        + " FROM READDIRPLUS('/a/b') WINDOW w AS (ORDER BY name ROWS ? PRECEDING) ORDER BY name", 2, 2,
                        -1, 1));
    }

    @Test
    void looksUpListedKeys() {
        String query = "SELECT name FROM entries WHERE (parent, name) IN (($1, $2), ($3, $4), ($1, $2))";
        Object[] keys = {50331648L, "deep1", 16777216L, "top"};
        assertEquals(List.of("top", "deep1"), sql.lines(query, keys));
        assertTrue(sql.lines("EXPLAIN " + query, keys).getLast().strip().startsWith("MultiGet entries"));
    }

    @Test
    void insertsParametersFromAQueryAndFromManyRows() {
        sql.update("BEGIN");
        assertEquals(5, sql.update(
                "INSERT INTO xattrs (inode, name, text) SELECT inode, 'user.split', ? FROM READDIRPLUS('/a/b')", "x"));
        String rows = IntStream.range(0, 100).mapToObj(i -> "(67108864, 'f" + i + "', $1, $1)")
                .collect(Collectors.joining(", "));
        assertEquals(Collections.nCopies(100, "3|3"),
                run("INSERT INTO entries (parent, name, size, mode) VALUES " + rows + " RETURNING size, mode",
                        List.of(DECIMAL), "2.6"));
        sql.update("ROLLBACK");
    }

    @Test
    void readsALargeArrayOnce() {
        String numbers = IntStream.range(0, 100_000).mapToObj(Integer::toString).collect(Collectors.joining(","));
        assertEquals(100_000L, sql.value("SELECT count(p) FROM unnest(?::text[]) m (p)", "{" + numbers + "}"));
        assertEquals(99_999L, sql.value(
                "SELECT count(*) FROM generate_series(1, 100000) n WHERE n = ANY(string_to_array(?, ',')::bigint[])",
                numbers));
    }
}
