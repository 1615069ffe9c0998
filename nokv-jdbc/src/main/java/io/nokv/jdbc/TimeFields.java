package io.nokv.jdbc;

import java.math.BigDecimal;
import java.sql.Date;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.util.Locale;
import java.util.TimeZone;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a date, a time or a timestamp in PostgreSQL's text form, and their conversions to and from the classes of {@code java.sql}.
 *
 * @param local the extreme values of its class stand for infinite times; a time of day is on 1 January 1970
 * @param offset null if the text has none
 */
record TimeFields(LocalDateTime local, @Nullable ZoneOffset offset) {
    /** The milliseconds by which pgJDBC represents infinite times. */
    private static final long INFINITY = 9223372036825200000L;
    private static final long NEGATIVE_INFINITY = -9223372036832400000L;
    private static final Pattern FORM = Pattern.compile("(?=\\d)(?:(\\d{4,9})-(\\d\\d)-(\\d\\d))?[ T]?"
            + "(?:(\\d\\d):(\\d\\d):(\\d\\d)(\\.\\d{1,9})?)? ?([+-]\\d\\d(?::\\d\\d){0,2}|Z)?( BC)?");

    /** Parses a text, or throws {@link DateTimeException}. */
    static TimeFields parse(String text) {
        if (text.equals("infinity") || text.equals("-infinity")) {
            return new TimeFields(text.startsWith("-") ? LocalDateTime.MIN : LocalDateTime.MAX, null);
        }
        Matcher fields = FORM.matcher(text.strip());
        if (!fields.matches()) {
            throw new DateTimeException("not a date or time: " + text);
        }
        LocalDate date = fields.group(1) == null
                ? LocalDate.EPOCH
                : LocalDate.of(fields.group(9) == null ? number(fields, 1) : 1 - number(fields, 1), number(fields, 2),
                        number(fields, 3));
        long nanos = fields.group(7) == null ? 0 : new BigDecimal(fields.group(7)).movePointRight(9).longValue();
        return new TimeFields(date.atStartOfDay().plusHours(number(fields, 4)).plusMinutes(number(fields, 5))
                .plusSeconds(number(fields, 6)).plusNanos(nanos),
                fields.group(8) == null ? null : ZoneOffset.of(fields.group(8)));
    }

    private static int number(Matcher fields, int group) {
        return fields.group(group) == null ? 0 : Integer.parseInt(fields.group(group));
    }

    /** Returns the text of a parameter: the fields that it shows in a zone, and the offset. A type without a zone ignores the offset. */
    @SuppressWarnings("JavaUtilDate")
    static String format(java.util.Date value, ZoneId zone) {
        long millis = value.getTime();
        if (millis >= INFINITY || millis <= NEGATIVE_INFINITY) {
            return millis > 0 ? "infinity" : "-infinity";
        }
        int nanos = value instanceof Timestamp exact ? exact.getNanos() : Math.floorMod(millis, 1_000) * 1_000_000;
        LocalDateTime local = SessionTimes.fields(millis, zone).plusNanos((nanos + 500L) / 1_000 * 1_000);
        String time = DateTimeFormatter.ISO_LOCAL_TIME.format(local);
        int seconds = TimeZone.getTimeZone(zone).getOffset(millis) / 1_000;
        String offset = seconds == 0 ? "+00" : ZoneOffset.ofTotalSeconds(seconds).getId().replaceFirst(":00$", "");
        if (value instanceof Time) {
            return time + offset;
        }
        int year = local.getYear();
        return String.format(Locale.ROOT, "%04d-%02d-%02d %s%s%s", year > 0 ? year : 1 - year, local.getMonthValue(),
                local.getDayOfMonth(), value instanceof Date ? "" : time, offset, year > 0 ? "" : " BC");
    }

    private boolean isInfinite() {
        return local.equals(LocalDateTime.MAX) || local.equals(LocalDateTime.MIN);
    }

    private long millis(ZoneId zone) {
        if (isInfinite()) {
            return local.getYear() > 0 ? INFINITY : NEGATIVE_INFINITY;
        }
        return offset == null
                ? SessionTimes.instant(local, zone)
                : SessionTimes.instant(local, ZoneOffset.UTC) - offset.getTotalSeconds() * 1_000L;
    }

    Timestamp toTimestamp(ZoneId zone) {
        Timestamp timestamp = new Timestamp(millis(zone));
        if (!isInfinite()) {
            timestamp.setNanos(local.get(ChronoField.NANO_OF_SECOND));
        }
        return timestamp;
    }

    Date toDate(ZoneId zone) {
        if (isInfinite()) {
            return new Date(millis(zone));
        }
        LocalDateTime shown = offset == null ? local : SessionTimes.fields(millis(zone), zone);
        return new Date(SessionTimes.instant(shown.toLocalDate().atStartOfDay(), zone));
    }

    Time toTime(ZoneId zone) {
        if (isInfinite()) {
            throw new DateTimeException("an infinite timestamp has no time of day");
        }
        // As in pgJDBC, a local time of 1970 keeps its day, so that 24:00:00 differs from 00:00:00.
        boolean keepsDay = offset == null && local.getYear() == LocalDate.EPOCH.getYear();
        return new Time(new TimeFields(keepsDay ? local : local.with(LocalDate.EPOCH), offset).millis(zone));
    }

    /** Returns the instant in UTC. Fields without an offset are taken as UTC. */
    OffsetDateTime toOffsetDateTime() {
        if (isInfinite()) {
            return local.getYear() > 0 ? OffsetDateTime.MAX : OffsetDateTime.MIN;
        }
        return local.atOffset(offset == null ? ZoneOffset.UTC : offset).withOffsetSameInstant(ZoneOffset.UTC);
    }

    /** Returns the instant in a zone, in which fields without an offset are read too. */
    ZonedDateTime atZone(ZoneId zone) {
        return offset == null
                ? local.atZone(zone).withLaterOffsetAtOverlap()
                : local.atOffset(offset).atZoneSameInstant(zone);
    }
}
