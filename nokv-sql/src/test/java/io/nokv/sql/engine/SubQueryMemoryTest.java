package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.TestStore;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What runs again and again holds memory only while it runs, and what is remembered gives way. */
final class SubQueryMemoryTest {
    private static final String HUNDRED = values(100);
    /** 1,000 texts of a kilobyte: a 64th of what a statement may hold. */
    private static final String TEXTS = "(SELECT repeat('x', 1000) || a.i || '-' || b.i AS t, a.i AS i FROM (VALUES "
            + HUNDRED + ") a(i), (VALUES " + values(10) + ") b(i))";

    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);

    @AfterEach
    void close() {
        sql.close();
    }

    private static String values(int count) {
        return IntStream.range(0, count).mapToObj(i -> "(" + i + ")").collect(Collectors.joining(", "));
    }

    @Test
    void aLateralSideGivesBackWhatItSorted() {
        assertEquals(1003, sql.value("SELECT min(char_length(s.t)) FROM (VALUES " + HUNDRED
                + ") o(i), LATERAL (SELECT t, o.i AS n FROM " + TEXTS + " x ORDER BY i OFFSET 1 ROWS) s"));
    }

    @Test
    void aSubqueryGivesBackWhatItSorted() {
        assertEquals(100L * 99 / 2 + 100_300, ((Number) sql.value("SELECT sum((SELECT min(char_length(t)) + o.i FROM"
                + " (SELECT t FROM " + TEXTS + " x ORDER BY i OFFSET 1 ROWS) s)) FROM (VALUES " + HUNDRED
                + ") o(i)")).longValue());
    }

    @Test
    void rememberedAnswersGiveWayToTheStatement() {
        // The sort of 64 MB fits, but not beside the eighth of the memory that answers may take.
        String many = "(SELECT a.i * 100 + b.i AS i FROM (VALUES " + values(50) + ") a(i), (VALUES " + HUNDRED
                + ") b(i))";
        assertEquals(4999,
                sql.rows("SELECT char_length(long) FROM (SELECT i, (SELECT max(repeat('y', 12800 * x) || m.i)"
                        + " FROM (VALUES (1)) v(x)) AS long FROM " + many + " m ORDER BY i OFFSET 1 ROWS) r").size());
    }

    @Test
    void onePassForAllRowsTakesOverWhereRunsAreDear() {
        for (int i = 0; i < 50; i++) {
            sql.fs.file(io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT, "f" + i, i % 7);
        }
        String query = "SELECT size, (SELECT count(*) FROM inodes i WHERE i.size = e.size AND i.type = 'FILE') FROM entries e";
        assertTrue(sql.explain(query).contains("SubPlan 1 for all rows"));
        assertEquals(List.of("0|8", "1|7", "2|7", "3|7", "4|7", "5|7", "6|7"),
                sql.lines(query).stream().distinct().sorted().toList());
    }
}
