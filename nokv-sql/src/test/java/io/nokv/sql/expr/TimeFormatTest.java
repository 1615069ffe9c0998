package io.nokv.sql.expr;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.sql.type.Dialect;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** TO_CHAR prints time zones as PostgreSQL does. */
final class TimeFormatTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            2026-01-15T00:00:00Z, UTC, TZ OF, UTC +00
            2026-01-15T00:00:00Z, Z, TZ OF, UTC +00
            2026-01-15T00:00:00Z, Pacific/Auckland, TZ tz OF, NZDT nzdt +13
            2026-01-15T00:00:00Z, America/St_Johns, TZ OF, NST -03:30
            2026-07-15T00:00:00Z, Europe/Berlin, TZ OF, CEST +02
            2026-01-15T00:00:00Z, Asia/Dubai, TZ OF, +04 +04
            2026-01-15T00:00:00Z, Asia/Kathmandu, TZ OF, +0545 +05:45
            1800-01-15T00:00:00Z, Australia/Lord_Howe, OF, +10:36
            1800-01-15T00:00:00Z, Europe/London, OF, -00:01
            """)
    void printsTheZone(Instant instant, ZoneId zone, String format, String expected) {
        assertEquals(expected, TimeFormat.format(instant.toEpochMilli(), format, zone, Dialect.NOKV));
    }

    @ParameterizedTest
    @CsvSource({"NOKV, IYYY-WIW, 1970-W01", "NOKV, DDTHH24, 01T00", "POSTGRESQL, DDTHH24, 01T00",
            "POSTGRESQL, DDTHHH24, 01ST00"})
    void keepsUnquotedSeparators(String dialect, String format, String expected) {
        assertEquals(expected, TimeFormat.format(0L, format, ZoneId.of("UTC"), Dialect.valueOf(dialect)));
    }
}
