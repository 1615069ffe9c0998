package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlEngine.SessionOptions;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.type.Dialect;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What depends on the session's zone. The answers are PostgreSQL's for timestamptz, but for the offset it always shows. */
final class SessionZoneTest {
    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.REFERENCE);

    @AfterEach
    void close() {
        sql.close();
    }

    private SqlSession in(String zone) {
        return sql.engine.open(new SessionOptions(NamespaceUnderTest.MOUNT, "tester", ZoneId.of(zone)));
    }

    @ParameterizedTest
    @CsvSource(quoteCharacter = '"', delimiter = '|', textBlock = """
            America/New_York    | TIMESTAMP '2026-03-07 12:00:00' + INTERVAL '1' DAY          | 2026-03-08 12:00:00
            America/New_York    | TIMESTAMP '2026-03-07 12:00:00' + INTERVAL '24' HOUR        | 2026-03-08 13:00:00
            America/New_York    | TIMESTAMP '2026-03-08 12:00:00' - INTERVAL '1 01' DAY TO HOUR | 2026-03-07 11:00:00
            America/New_York    | TIMESTAMP '2026-02-08 02:30:00' + INTERVAL '1' MONTH        | 2026-03-08 03:30:00
            America/New_York    | TIMESTAMP '2026-11-01 05:30:00+00'                          | 2026-11-01 01:30:00-04:00
            America/New_York    | TIMESTAMP '2026-11-01 06:30:00Z'                            | 2026-11-01 01:30:00
            America/New_York    | TIMESTAMP '2026-11-01 01:30:00' = '2026-11-01 06:30:00Z'    | true
            America/New_York    | FLOOR(TIMESTAMP '2026-11-01 05:30:00Z' TO HOUR)             | 2026-11-01 01:00:00-04:00
            America/New_York    | FLOOR(TIMESTAMP '2026-03-08 12:00:00' TO DAY)               | 2026-03-08 00:00:00
            America/New_York    | CEIL(TIMESTAMP '2026-03-08 12:00:00' TO DAY)                | 2026-03-09 00:00:00
            America/New_York    | CAST(TIMESTAMP '2026-07-04 02:34:56Z' AS DATE)              | 2026-07-03
            America/New_York    | CAST(TIMESTAMP '2026-07-04 02:34:56Z' AS TIME)              | 22:34:56
            America/New_York    | EXTRACT(DAY FROM TIMESTAMP '2026-07-04 02:34:56Z')          | 3
            America/New_York    | EXTRACT(EPOCH FROM TIMESTAMP '1970-01-01 00:00:00')         | 18000
            America/New_York    | TIMESTAMP '2026-07-04 00:00:00' = DATE '2026-07-04'         | true
            America/New_York    | CURRENT_DATE = CAST(CURRENT_TIMESTAMP AS DATE)              | true
            Pacific/Apia        | CAST(DATE '2011-12-30' AS TIMESTAMP)                        | 2011-12-31 00:00:00
            Pacific/Apia        | TIMESTAMP '2011-12-29 12:00:00' + INTERVAL '1' DAY          | 2011-12-31 12:00:00
            Australia/Lord_Howe | TIMESTAMP '2026-04-05 01:45:00' = '2026-04-04 15:15:00Z'    | true
            Australia/Lord_Howe | TIMESTAMP '2026-10-04 02:15:00'                             | 2026-10-04 02:45:00
            Asia/Kolkata        | TIMESTAMP '2026-07-01 00:00:00' = '2026-06-30 18:30:00Z'    | true
            """)
    void timesFollowTheSessionsZone(String zone, String expression, String answer) {
        // In the dialect of old stored definitions, a TIMESTAMP is an instant.
        try (SqlResult row = sql.run(in(zone),
                sql.prepareIn(Dialect.NOKV, "SELECT CAST(" + expression + " AS VARCHAR)"))) {
            assertEquals(answer, row.next()[0]);
        }
        String ofSessions = "SELECT CAST(" + expression.replaceAll("\\bTIMESTAMP\\b", "TIMESTAMPTZ") + " AS VARCHAR)";
        String text = (String) sql.rows(in(zone), ofSessions).getFirst().getFirst();
        assertTrue(text.startsWith(answer.replaceFirst(":00$", "")), text);
    }

    @Test
    void soDoParameters() {
        Instant file = Instant.parse("2026-07-01T00:00:00Z");
        sql.update("INSERT INTO entries (parent, name, mtime) VALUES (16777216, 'f', ?)", file);
        SqlSession kolkata = in("Asia/Kolkata");
        for (Object same : List.of(file, file.toEpochMilli(), LocalDateTime.parse("2026-07-01T05:30"),
                "2026-07-01 05:30:00", "2026-07-01T00:00Z")) {
            assertEquals(List.of(List.of("f")), sql.rows(kolkata, "SELECT name FROM entries WHERE mtime = ?", same));
        }
        assertEquals(List.of(List.of("f")), sql.rows(kolkata,
                "SELECT name FROM entries WHERE CAST(mtime AS DATE) = ? AND CAST(mtime AS TIME) = ? AND mtime > ?",
                LocalDate.parse("2026-07-01"), LocalTime.of(5, 30), LocalDate.parse("2026-07-01")));
        assertEquals("22003", sql.failure(kolkata, "SELECT CAST(? AS DATE)", file).sqlState());
    }

    /** The clock of the tests stands at 2026-01-01 00:00 UTC. */
    @Test
    void soDoesThePast() {
        String count = "SELECT count(*) FROM mounts FOR SYSTEM_TIME AS OF TIMESTAMP '2026-01-01 05:30:00'";
        assertEquals(1L, sql.rows(in("Asia/Kolkata"), count).getFirst().getFirst());
        assertEquals("NSFUT", sql.failure(count).sqlState());
    }
}
