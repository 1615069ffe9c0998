package io.nokv.jdbc;

import java.sql.Date;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Calendar;
import java.util.GregorianCalendar;
import java.util.Locale;
import java.util.Set;
import java.util.TimeZone;
import java.util.concurrent.ConcurrentHashMap;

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
    private static final long FIRST_MODERN_MILLIS = LocalDate.of(FIRST_MODERN_YEAR, 1, 1).toEpochDay() * 86_400_000L;
    /** Earlier times stand for -infinity. */
    private static final long MIN_FINITE_MILLIS = Long.MIN_VALUE / 1_000;
    private static final Set<String> REPORTED_ZONES = ConcurrentHashMap.newKeySet();
    private static final long MICROS_BIAS = 1L << 62;
    private static final DateTimeFormatter TEXT = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS", Locale.ROOT);

    private static final DateTimeFormatter TIME_TEXT = DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT);

    ZoneId zone(Calendar calendar) {
        return calendar == null ? zone : calendar.getTimeZone().toZoneId();
    }

    static ZoneId javaZone(Calendar calendar) {
        return (calendar == null ? TimeZone.getDefault() : calendar.getTimeZone()).toZoneId();
    }

    /**
     * As the server would write it: of a local time that is there twice, the first one has its offset, for without one the
     * text means the second.
     */
    String text(Instant instant) {
        ZonedDateTime time = instant.atZone(zone);
        boolean firstOfTwo = !time.withLaterOffsetAtOverlap().getOffset().equals(time.getOffset());
        return TEXT.format(time) + micros(time.getNano()) + (firstOfTwo ? time.getOffset().getId() : "");
    }

    /** Returns the text that pgJDBC sends for a Timestamp, a Date or a Time. The calendar may be null. */
    String parameterText(java.util.Date value, Calendar calendar) {
        return TimeFields.format(value, value instanceof Timestamp ? zone(calendar) : javaZone(calendar));
    }

    static String text(LocalTime time) {
        return TIME_TEXT.format(time) + micros(time.getNano());
    }

    /** What clocks show at the instant, in the calendar's zone or the session's. */
    LocalDateTime local(Instant instant, Calendar calendar) {
        return LocalDateTime.ofInstant(instant, zone(calendar));
    }

    /** The instant at which clocks show it, in the calendar's zone or the session's. */
    Timestamp timestamp(LocalDateTime local, Calendar calendar) {
        Timestamp timestamp = new Timestamp(instant(local, zone(calendar)));
        timestamp.setNanos(local.getNano());
        return timestamp;
    }

    static Date date(LocalDate date, Calendar calendar) {
        return calendar == null && date.getYear() > 0
                ? Date.valueOf(date)
                : new Date(instant(date.atStartOfDay(), javaZone(calendar)));
    }

    /** On 1 January 1970, and at 24:00:00 a day later. */
    static Time time(long millisOfDay, Calendar calendar) {
        LocalDateTime local = LocalDate.EPOCH.atStartOfDay().plusNanos(millisOfDay * 1_000_000L);
        return new Time(instant(local, javaZone(calendar)));
    }

    /** The date that {@code date} shows in the JVM's zone or the calendar's. */
    static LocalDate date(Date date, Calendar calendar) {
        return fields(date.getTime(), javaZone(calendar)).toLocalDate();
    }

    static LocalTime time(Time time, Calendar calendar) {
        return LocalTime.ofInstant(Instant.ofEpochMilli(time.getTime()), javaZone(calendar));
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

    /** Returns whether a Timestamp can show other fields than java.time does for the same instant. */
    static boolean isHistorical(long millis) {
        return millis < FIRST_MODERN_MILLIS && millis > MIN_FINITE_MILLIS;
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

    /**
     * Logs a calendar that would give a value without a time zone another meaning than the connection's zone does, once for each pair of zones.
     * Applying it would shift the rows that programs have stored with it.
     */
    void reportOtherOffset(long millis, Calendar calendar) {
        if (calendar == null
                || calendar.getTimeZone().getOffset(millis) == TimeZone.getTimeZone(zone).getOffset(millis)) {
            return;
        }
        String wanted = calendar.getTimeZone().getID();
        if (REPORTED_ZONES.add(zone + " " + wanted)) {
            System.getLogger("io.nokv.jdbc").log(System.Logger.Level.WARNING,
                    "a value without a time zone uses the connection's zone " + zone
                            + ", not the Calendar's " + wanted
                            + "; convert the column to timestamptz, or set the property timeZone=" + wanted
                            + " or compatibility=postgresql if no rows are stored yet");
        }
    }

    private static String micros(int nanos) {
        return nanos % 1_000_000 == 0 ? "" : String.format(Locale.ROOT, "%03d", nanos / 1_000 % 1_000);
    }

    /** Returns the number that carries a timestamp with its microseconds. Avatica's protocol has only a long, so a bias marks the unit. */
    static long withMicros(Instant instant) {
        return Math.abs(instant.getEpochSecond()) >= MICROS_BIAS / 2_000_000
                ? instant.toEpochMilli()
                : MICROS_BIAS + instant.getEpochSecond() * 1_000_000 + (instant.getNano() + 500) / 1_000;
    }
}
