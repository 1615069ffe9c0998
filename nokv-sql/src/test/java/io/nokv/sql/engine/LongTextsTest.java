package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.base.port.Clock;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.parse.SqlGrammar;
import io.nokv.sql.plan.SqlPlanner;
import io.nokv.testing.Tier;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is long and useful is planned; what is too long is refused before anybody works on it. */
@Tag(Tier.INTEGRATION)
final class LongTextsTest {
    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.REFERENCE);

    @BeforeEach
    void plant() {
        sql.update(
                "INSERT INTO entries (parent, name, size) VALUES (16777216, 'a', 1), (16777216, 'b', 2), (16777216, 'c', 3)");
    }

    @AfterEach
    void close() {
        sql.close();
    }

    private static String times(int count, String part, String separator) {
        return String.join(separator, Collections.nCopies(count, part));
    }

    private static String each(int count, IntFunction<String> part, String separator) {
        return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(separator));
    }

    @Test
    void thousandsOfConditionsAndValues() {
        String from = "SELECT count(*) FROM entries WHERE ";
        assertEquals(1L, sql.value(from + each(3000, i -> "size <> " + (i + 2), " AND ")));
        assertEquals(2L, sql.value(from + each(2000, i -> "(inode <> " + i + " AND size = " + (i + 2) + ")", " OR ")));
        assertEquals(2L,
                sql.value(from + "name = 'a' OR " + each(300, i -> "size BETWEEN 2 AND 2 AND uid = 0", " OR ")));
        assertEquals(1L,
                sql.value(from + each(300, i -> "size BETWEEN 2 AND " + (i + 2), " AND ") + " AND NOT name = 'c'"
                        + " GROUP BY type"));
        assertEquals(1L, sql.value(from + each(100, i -> "CASE WHEN size = 3 AND uid = 0 THEN 1 ELSE " + i + " END = 1",
                " AND ")));
        assertEquals(2L, sql.value(from + "size IN (" + each(20_000, i -> String.valueOf(i + 2), ", ") + ")"));
        assertEquals(2L, sql.value(from + "name IN (" + each(10_000, i -> "'n" + i + "'", ", ") + ", 'b', 'c')"));
        assertEquals(5000L, sql.value("SELECT count(*) FROM (VALUES " + each(5000, i -> "(" + i + ")", ", ") + ") t"));
        assertEquals(10_000, ((String) sql.value("SELECT " + times(10_000, "'x'", " || "))).length());
        // || binds less tightly than *, also among many.
        assertEquals("2125",
                sql.value("SELECT " + times(40, "''", " || ") + " || 2 || 3 * 4 || 5 || " + times(40, "''", " || ")));
    }

    @ParameterizedTest
    @ValueSource(strings = {" + ", " - ", " * "})
    void operatorsInARow(String operator) {
        sql.value("SELECT " + times(401, "1", operator));
        for (int terms : new int[]{402, 2_000, 50_000, 140_000}) {
            assertEquals("54001", sql.state("SELECT " + times(terms, "1", operator)));
            assertEquals("54001", sql.state("SELECT " + times(terms, "1", operator.strip())));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"1 UNION ALL SELECT ", "NOT ", "- ", "a.", "(", "1 IS NULL = ", "1 - 1-", "CASE WHEN ",
            "1 IN (1) = ", "1 BETWEEN ", "a[1]."})
    void whateverRepeatsWithoutEnd(String repeated) {
        assertEquals("54001", sql.state("SELECT " + repeated.repeat((1 << 20) / repeated.length() - 10)));
    }

    @Test
    void conditionsWithoutEnd() {
        for (String operator : List.of(" AND ", " OR ")) {
            assertEquals("54001", sql.state("SELECT 1 FROM entries WHERE " + times(20_002, "size = 1", operator)));
            assertEquals("54001", sql.state("SELECT 1 FROM entries WHERE " + times(150_000, "a", operator)));
        }
    }

    @Test
    void unionsAndBranches() {
        assertEquals(401L, sql.value("SELECT count(*) FROM (" + times(401, "SELECT 1", " UNION ALL ") + ") t"));
        assertEquals("54001", sql.state(times(402, "SELECT 1", " UNION ALL ")));
        String branches = each(1000, i -> "WHEN size = " + (i + 2) + " THEN 1", " ");
        assertEquals(2L, sql.value("SELECT sum(CASE " + branches + " END) FROM entries"));
        assertEquals("54001", sql.state("SELECT CASE " + branches + " WHEN size = 1 THEN 2 END FROM entries"));
    }

    /** Long VALUES have a plan of their own: the rows must be those of many short ones. */
    @Test
    void manyRowsAreInsertedAsFew() {
        String columns = "INSERT INTO entries (parent, name, size, mode, uid, mtime) VALUES ";
        IntFunction<String> row = i -> "(" + (i % 3 == 0 ? "INODE_OF('/')" : "16777216") + ", " + "'%s" + i + "', "
                + (i % 7 == 0 ? "DEFAULT" : i % 4 == 0 ? "'12'" : i + "") + ", " + (i % 11 == 0 ? "NULL" : "3.7e2")
                + ", " + i + ", TIMESTAMP '2026-01-0" + (1 + i % 3) + " 00:00:00')";
        assertEquals(90,
                sql.update(String.format(columns + each(90, row, ", "), Collections.nCopies(90, "s").toArray())));
        assertEquals(300,
                sql.update(String.format(columns + each(300, row, ", "), Collections.nCopies(300, "l").toArray())));
        String shown = "SELECT substring(name, 2), size, mode, uid, mtime FROM entries WHERE uid < 90 AND upper(name) LIKE '";
        assertEquals(sql.lines(shown + "S%' ORDER BY uid, size"), sql.lines(shown + "L%' ORDER BY uid, size"));
        assertEquals("Values 300 rows", sql.explain(String.format(columns + each(300, row, ", "),
                Collections.nCopies(300, "l").toArray())).get(1).strip());
    }

    @Test
    void rowsWithExpressionsOfTheirOwn() {
        assertEquals(1000, sql.update("INSERT INTO entries (parent, name, size, mtime) VALUES " + each(1000,
                i -> "(INODE_OF('/'), 'e' || '" + i + "', 7 + " + i + ", TIMESTAMP '2026-01-01 00:00:00' + INTERVAL '"
                        + i + "' SECOND(4))",
                ", ")));
        assertEquals(List.of("1006|999"),
                sql.lines(
                        "SELECT size, (mtime_ns - 1767225600000000000) / 1000000000 FROM entries WHERE name = 'e999'"));
        assertEquals(1000L, sql.value("SELECT count(DISTINCT mtime) FROM entries WHERE name LIKE 'e%'"));
    }

    @Test
    void manyRowsOfParameters() {
        Object[] values = new Object[4 * 1000];
        for (int i = 0; i < 1000; i++) {
            values[4 * i] = "/";
            values[4 * i + 1] = "p" + i;
            values[4 * i + 2] = String.valueOf(i);
            values[4 * i + 3] = i % 8;
        }
        assertEquals(1000, sql.update("INSERT INTO entries (parent, name, size, mode) VALUES "
                + times(50, "(INODE_OF(CAST(? AS VARCHAR)), ?, ?, ?)", ", ") + ", "
                + times(50, "(INODE_OF(CAST(? AS VARCHAR)), ?, ?, ?)", ", ") + ", "
                + times(900, "(16777216, ?, ?, ?)", ", "), withoutSomeParents(values)));
        assertEquals(List.of("999|7|499500"),
                sql.lines("SELECT max(size), max(mode), sum(size) FROM entries WHERE name LIKE 'p%'"));
        assertEquals("22003", sql.state("INSERT INTO entries (parent, name, mode) VALUES "
                + each(200, i -> "(16777216, 'x" + i + "', 5000000000)", ", ")));
        assertEquals("42601",
                sql.state("INSERT INTO entries (parent, name) VALUES " + each(200, i -> "(1, 'x', 2)", ", ")));
    }

    private static Object[] withoutSomeParents(Object[] values) {
        return IntStream.range(0, values.length).filter(i -> i < 400 || i % 4 != 0).mapToObj(i -> values[i]).toArray();
    }

    @Test
    void commentsAndTextsAreNoWork() {
        assertEquals(1, sql.value("SELECT 1 " + "/* ( + */ -- ( OR\n".repeat(40_000)));
        assertEquals("42601", sql.state("SELECT 1; " + "/*".repeat(400_000)));
        assertEquals(1_000_000, ((String) sql.value("SELECT '" + "+(".repeat(500_000) + "'")).length());
    }

    /** Each step names the one before twice: 2 to the power of 60 conversions. */
    @Test
    void whatGrowsBeyondMeasureEndsWithTheTimeOfPlanning() {
        AtomicLong millis = new AtomicLong();
        SqlPlanner planner = new SqlPlanner(new SqlGrammar(), new Clock() {
            @Override
            public long monotonicNanos() {
                return millis.incrementAndGet() * 1_000_000L;
            }

            @Override
            public long wallNanos() {
                return 0;
            }
        });
        String doubling = "WITH w0 AS (SELECT 1 AS a), "
                + each(60, i -> "w" + (i + 1) + " AS (SELECT x.a FROM w" + i + " x, w" + i + " y)", ", ")
                + " SELECT * FROM w60";
        assertEquals("54001", assertThrows(SqlFailure.class, () -> planner.plan(doubling)).sqlState());
        String parsed = "VALUES " + times(100_000, "(1)", ", ");
        assertEquals("54001", assertThrows(SqlFailure.class, () -> planner.plan(parsed)).sqlState());
    }
}
