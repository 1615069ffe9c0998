package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.Tier;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Window partitions that exceed the memory give the results that they give in memory. */
@Tag(Tier.INTEGRATION)
final class WindowSpillTest {
    private static final long MEMORY_BYTES = 512 << 10;
    /** One partition by {@code part} is small, and the other two exceed the memory. */
    private static final String ROWS = "(SELECT i, CASE WHEN i < 20 THEN 2 ELSE i % 2 END AS part, CASE WHEN i % 100 > 0"
            + " THEN i * 7 % 900 END AS k, repeat(md5(CAST(i AS text)), 1 + i % 7) AS t FROM generate_series(1, 6000) g(i)) r";

    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);
    private final NokvSqlEngine small = NokvSqlEngine.open(sql.fs.namespace(), sql.ports, MEMORY_BYTES, Long.MAX_VALUE,
            null);
    private final SqlSession session = small.open(new SqlEngine.SessionOptions(NamespaceUnderTest.MOUNT, ""));

    @AfterEach
    void close() {
        session.close();
        small.close();
        sql.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"row_number() OVER (), count(*) OVER (), sum(k) OVER (), max(t) OVER () FROM $",
            "row_number() OVER w, ntile(8) OVER w, lag(t, 3000) OVER w, lead(t, i % 700, '-') OVER w FROM $ WINDOW w AS (ORDER BY t)",
            "rank() OVER w, dense_rank() OVER w, percent_rank() OVER w, cume_dist() OVER w, sum(i) OVER w, max(t) OVER w"
                    + " FROM $ WINDOW w AS (PARTITION BY part ORDER BY k DESC)",
            "first_value(t) OVER w, last_value(t) OVER w, nth_value(t, 5) OVER w, avg(k) OVER w, min(t) OVER w, array_agg(k) OVER w"
                    + " FROM $ WINDOW w AS (PARTITION BY part ORDER BY t ROWS BETWEEN 9 PRECEDING AND 2 FOLLOWING)",
            "count(t) OVER (ORDER BY k RANGE BETWEEN 300 PRECEDING AND 5 FOLLOWING),"
                    + " sum(k) OVER (ORDER BY t ROWS BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING) FROM $",
            "count(t) OVER (ORDER BY k GROUPS BETWEEN 300 PRECEDING AND 5 FOLLOWING) FROM $",
            "row_number() OVER (), row_number() OVER (ORDER BY k), lag(t) OVER (PARTITION BY part) FROM (SELECT * FROM $ ORDER BY t) s"})
    void aSpilledWindowGivesTheSameRows(String select) {
        String query = "SELECT i, t, " + select.replace("$", ROWS);
        assertIterableEquals(sorted(sql.rows(query)), sorted(sql.rows(session, query)));
        try (SqlResult abandoned = sql.run(session, query)) {
            assertNotNull(abandoned.next());
            assertTrue(small.scratch().usedBytes() > 0, "the window did not spill");
        }
        assertEquals(0, small.scratch().usedBytes());
    }

    private static List<String> sorted(List<List<Object>> rows) {
        return rows.stream().map(Object::toString).sorted().toList();
    }

    @Test
    void onlyTheValuesThatAnAggregateCollectsForOneFrameMustFitIntoMemory() {
        String query = "SELECT max(cardinality(a)) FROM (SELECT array_agg(t) OVER (ORDER BY i ROWS %s) AS a FROM ";
        assertEquals(List.of(List.of(21)), sql.rows(session, query.formatted("20 PRECEDING") + ROWS + ") s"));
        assertEquals("53200", sql.failure(session,
                query.formatted("BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING") + ROWS + ") s").sqlState());
        assertEquals(0, small.scratch().usedBytes());
    }

    @Test
    void aParameterAsRangeOffsetTakesItsTypeFromTheSortKey() {
        assertEquals(List.of(List.of(3L, 2L)),
                sql.rows(
                        "SELECT max(a), max(b) FROM (SELECT count(*) OVER (ORDER BY i RANGE ? PRECEDING) AS a, count(*) OVER"
                                + " (ORDER BY DATE '2026-01-01' + i RANGE ? PRECEDING) AS b FROM generate_series(1, 9) g(i)) s",
                        2,
                        "1 day"));
    }
}
