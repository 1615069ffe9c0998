package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlSession;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The limits and errors of row values and JSON paths. {@code EverydayStatementsTest} compares their results with PostgreSQL's. */
final class CompositeValuesTest {
    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);

    @AfterEach
    void close() {
        sql.close();
    }

    @Test
    void rowsSpillAndSortByTheirFields() {
        String rows = "SELECT (i % 100, md5(i::text), NULL::int) AS r FROM generate_series(1, 10000) i ORDER BY ";
        NokvSqlEngine small = NokvSqlEngine.open(sql.fs.namespace(), sql.ports, 1 << 20, Long.MAX_VALUE, null);
        try (SqlSession session = small.open(new SqlEngine.SessionOptions(NamespaceUnderTest.MOUNT, ""))) {
            assertIterableEquals(sql.rows(rows + "i % 100, md5(i::text)"), sql.rows(session, rows + "r"));
        } finally {
            small.close();
        }
    }

    @Test
    void aRowShowsItsTimesInTheZoneOfEachExecution() {
        String query = "SELECT ROW(to_timestamp(0), 1)::text";
        assertEquals("(\"1970-01-01 00:00:00+00\",1)", sql.value(query));
        sql.update("SET TimeZone = 'Asia/Tokyo'");
        assertEquals("(\"1970-01-01 09:00:00+09\",1)", sql.value(query));
    }

    @Test
    void rowsOfDifferentShapesAreNotCompared() {
        assertEquals("42804", sql.state("SELECT (1, 2) AS r UNION ALL SELECT (1, 'a') ORDER BY 1"));
        assertEquals("42804", sql.state("SELECT (1, 2) AS r UNION ALL SELECT (1, 2, 3) ORDER BY 1"));
    }

    @Test
    void aTableCannotStoreARow() {
        assertEquals("0A000", sql.state("CREATE TABLE u AS SELECT (1, 2) AS r"));
        assertEquals("0A000", sql.state("CREATE TEMP TABLE u AS SELECT array_agg((1, 2)) AS r"));
    }

    @Test
    void aJsonPathIsBounded() {
        String query = "SELECT jsonb_path_query_array(jsonb_build_array(repeat('x', 10000)), ?)";
        assertEquals("54000", sql.state(query, "$" + "[0, 0]".repeat(40)));
        assertEquals("54000", sql.state(query, "$" + ".a".repeat(500)));
        assertEquals("0A000", sql.state(query, "$.datetime()"));
        assertEquals("2201B", sql.state(query, "$ ? (@ like_regex \"(\")"));
        for (String malformed : List.of("", "@", "$.", "$[", "$ ? (1)", "$.\"a", "$ $", "last", "$ && $")) {
            assertEquals("42601", sql.state(query, malformed), malformed);
        }
    }
}
