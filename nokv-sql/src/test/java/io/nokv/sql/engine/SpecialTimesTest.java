package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.exec.TestStore;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The times 'now', 'today', 'yesterday', 'tomorrow' and 'infinity'. The clock starts at 2026-01-01 00:00 UTC. */
final class SpecialTimesTest {
    private static final long DAY_NANOS = 86_400_000_000_000L;

    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);

    @AfterEach
    void close() {
        sql.close();
    }

    @Test
    void aCachedPlanFollowsTheClockAndTheZone() {
        String query = "SELECT 'today'::date::text, lower('TOMORROW')::date::text, CAST(? AS date)::text,"
                + " to_char(TIMESTAMP 'yesterday 10:30', 'MM-DD HH24:MI'), 'now'::timestamptz = now()";
        assertEquals(List.of("2026-01-01|2026-01-02|2025-12-31|12-31 10:30|true"), sql.lines(query, "Yesterday"));
        sql.fs.clock.passNanos(DAY_NANOS);
        assertEquals(List.of("2026-01-02|2026-01-03|2026-01-01|01-01 10:30|true"), sql.lines(query, "Yesterday"));
        sql.update("SET TimeZone = 'America/New_York'");
        assertEquals(List.of("2026-01-01|2026-01-02|2025-12-31|12-31 10:30|true"), sql.lines(query, "Yesterday"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theyBoundAScan(boolean indexed) {
        sql.update("INSERT INTO files (path, mtime) VALUES ('/old', '2025-12-01'), ('/new', '2025-12-31 12:00')");
        if (indexed) {
            sql.update("CREATE INDEX ON files (mtime)");
        }
        String count = "SELECT count(*) FROM files WHERE type = 'FILE' AND mtime ";
        assertEquals(1L, sql.value(count + "< 'yesterday'"));
        assertEquals(1L, sql.value(count + "< ?", "yesterday"));
        for (String all : List.of("< 'infinity'", "<= 'infinity'", "> '-infinity'", "BETWEEN '-infinity' AND 'now'")) {
            assertEquals(2L, sql.value(count + all), all);
        }
        for (String none : List.of("> 'infinity'", "= 'infinity'", "< '-infinity'", ">= 'infinity'::date")) {
            assertEquals(0L, sql.value(count + none), none);
        }
        sql.fs.clock.passNanos(DAY_NANOS);
        assertEquals(2L, sql.value(count + "< 'yesterday'"));
    }

    @Test
    void anInfiniteTimeHasNoFieldsAndNoDistance() {
        for (String value : List.of("extract(year FROM 'infinity'::date)", "now() - 'infinity'::timestamp",
                "age('-infinity'::timestamp)", "'infinity'::date - current_date", "'infinity'::timestamp::time")) {
            assertEquals("22008", sql.state("SELECT " + value), value);
        }
        assertEquals("22003", sql.state("INSERT INTO files (path, mtime) VALUES ('/a', 'infinity')"));
    }
}
