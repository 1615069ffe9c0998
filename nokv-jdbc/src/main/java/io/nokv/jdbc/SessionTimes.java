package io.nokv.jdbc;

import java.sql.Date;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.Calendar;
import java.util.GregorianCalendar;
import java.util.Locale;
import java.util.TimeZone;

/**
 * Times between the database and the program. The database and this driver read and write local times in the session's
 * zone; java.sql.Date and Time, which are instants that stand for local dates and times, follow the zone of the JVM or of a
 * calendar, as JDBC wants them. Immutable.
 *
 * @param zone of the session
 */
record SessionTimes(ZoneId zone) {
    /** Before this year, a Calendar can differ from java.time: it has no local mean time, and has Julian dates before October 1582. */
    private static final int FIRST_MODERN_YEAR = 1901;
    private static final long MICROS_BIAS = 1L << 62;

    ZoneId zone(Calendar calendar) {
        return calendar == null ? zone : calendar.getTimeZone().toZoneId();
    }

    static ZoneId javaZone(Calendar calendar) {
        return (calendar == null ? TimeZone.getDefault() : calendar.getTimeZone()).toZoneId();
    }

    /** Returns the text that pgJDBC sends for a Timestamp, a Date or a Time. The calendar may be null. */
    String parameterText(java.util.Date value, Calendar calendar) {
        return TimeFields.format(value, value instanceof Timestamp ? zone(calendar) : javaZone(calendar));
    }

    /** By the rules of the server: the second of two like times, and as much later for one that is skipped. */
    static long instant(LocalDateTime local, ZoneId zone) {
        if (local.getYear() < FIRST_MODERN_YEAR) {
            Calendar calendar = new GregorianCalendar(TimeZone.getTimeZone(zone), Locale.ROOT);
            calendar.clear();
            calendar.set(local.getYear(), local.getMonthValue() - 1, local.getDayOfMonth(), local.getHour(),
                    local.getMinute(), local.getSecond());
            return calendar.getTimeInMillis() + local.getNano() / 1_000_000;
        }
        return local.atZone(zone).withLaterOffsetAtOverlap().toInstant().toEpochMilli();
    }

    /** Returns the date and the whole seconds that a Timestamp shows in a zone. */
    static LocalDateTime fields(long millis, ZoneId zone) {
        Calendar calendar = new GregorianCalendar(TimeZone.getTimeZone(zone), Locale.ROOT);
        calendar.setTimeInMillis(millis);
        int year = calendar.get(Calendar.YEAR);
        return LocalDateTime.of(calendar.get(Calendar.ERA) == GregorianCalendar.BC ? 1 - year : year,
                calendar.get(Calendar.MONTH) + 1, calendar.get(Calendar.DAY_OF_MONTH),
                calendar.get(Calendar.HOUR_OF_DAY), calendar.get(Calendar.MINUTE), calendar.get(Calendar.SECOND));
    }

    /** Returns the number that carries a timestamp with its microseconds. Avatica's protocol has only a long, so a bias marks the unit. */
    static long withMicros(Instant instant) {
        return Math.abs(instant.getEpochSecond()) >= MICROS_BIAS / 2_000_000
                ? instant.toEpochMilli()
                : MICROS_BIAS + instant.getEpochSecond() * 1_000_000 + (instant.getNano() + 500) / 1_000;
    }
}
