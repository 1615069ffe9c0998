package io.nokv.sql.expr;

import io.nokv.sql.error.SqlState;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Dates and times as text. What no calendar or clock shows is refused (22007): 30 February, 25:00. 24:00:00 is the end of
 * the day, as in PostgreSQL.
 */
public final class TimeText {
    /** 24:00:00, the one TIME that is no time of a clock. */
    public static final int END_OF_DAY = 86_400_000;

    private static final String DATE = "(-?\\d{4,9})[-/](\\d{1,2})[-/](\\d{1,2})";
    private static final Pattern COMPACT_DATE = Pattern.compile("^(\\d{4})(\\d{2})(\\d{2})(?=$|[ T])");
    private static final String TIME = "(\\d{1,2}):(\\d{1,2})(?::(\\d{1,2})(?:\\.(\\d{1,9}))?)?";
    private static final String ZONE = " ?(Z|z|[+-]\\d(?!\\d)|[+-]\\d{2}(?::?\\d{2}(?::?\\d{2})?)?|[A-Z]\\w+(?:/[\\w+-]+)+|(?i:"
            + String.join("|", ZoneNames.abbreviations()) + "))";
    private static final Pattern TIME_ALONE = Pattern
            .compile("(?:\\d{4}-\\d{2}-\\d{2}[ T])?" + TIME + "(?:" + ZONE + ")?");
    private static final Pattern TIMESTAMP = Pattern
            .compile(DATE + "(?:(?: +|T)" + TIME + ")?(?:" + ZONE + ")?(?: (BC|AD))?");

    /**
     * A time as written.
     *
     * @param zone null when the text names none
     */
    record Written(LocalDate date, long nanoOfDay, ZoneId zone) {
        /** 24:00:00 is the beginning of the next day. */
        LocalDateTime local() {
            return date.atStartOfDay().plusNanos(nanoOfDay);
        }
    }

    private TimeText() {}

    /** Days since 1970; of a text with a time, its date. */
    public static int date(String text) {
        Long infinite = Infinity.parse(text);
        return infinite != null ? Infinity.date(infinite) : (int) written(text, "DATE").date.toEpochDay();
    }

    /** Milliseconds of the day. */
    public static Number time(String text) {
        Matcher m = TIME_ALONE.matcher(text.strip());
        if (!m.matches()) {
            throw invalid(text, "TIME");
        }
        try {
            return TimeValues.time(nanoOfDay(m, 1));
        } catch (DateTimeException _) {
            throw invalid(text, "TIME");
        }
    }

    static Written written(String text, String type) {
        if (text.strip().equalsIgnoreCase("epoch")) {
            return new Written(LocalDate.EPOCH, 0, ZoneOffset.UTC);
        }
        Matcher m = TIMESTAMP.matcher(COMPACT_DATE.matcher(text.strip()).replaceFirst("$1-$2-$3"));
        if (!m.matches()) {
            throw invalid(text, type);
        }
        try {
            int year = Integer.parseInt(m.group(1));
            LocalDate date = LocalDate.of("BC".equals(m.group(9)) ? 1 - year : year, Integer.parseInt(m.group(2)),
                    Integer.parseInt(m.group(3)));
            DateTimes.checkedDate(date.toEpochDay());
            long nanos = m.group(4) == null ? 0 : nanoOfDay(m, 4);
            String zone = m.group(8);
            return new Written(date, nanos, zone == null ? null : zone(zone));
        } catch (DateTimeException | ArithmeticException _) {
            throw invalid(text, type);
        }
    }

    private static ZoneId zone(String text) {
        return Character.isLetter(text.charAt(0)) && text.length() > 1
                ? Objects.requireNonNullElseGet(ZoneNames.find(text), () -> ZoneId.of(text))
                : ZoneOffset.of(text.toUpperCase(Locale.ROOT));
    }

    /** Of hours, minutes, seconds and fraction in four groups from {@code first}. */
    private static long nanoOfDay(Matcher m, int first) {
        int hour = Integer.parseInt(m.group(first));
        int minute = Integer.parseInt(m.group(first + 1));
        int second = m.group(first + 2) == null ? 0 : Integer.parseInt(m.group(first + 2));
        String fraction = m.group(first + 3);
        int nano = fraction == null ? 0 : Integer.parseInt((fraction + "00000000").substring(0, 9));
        if (hour == 24 && minute == 0 && second == 0 && nano == 0) {
            return END_OF_DAY * 1_000_000L;
        }
        return LocalTime.of(hour, minute, second, nano).toNanoOfDay();
    }

    static String ofDate(LocalDate date) {
        return String.format(Locale.ROOT, "%04d-%02d-%02d", date.getYear(), date.getMonthValue(), date.getDayOfMonth());
    }

    static String ofTime(LocalTime time) {
        return ValueText.ofTime(time.toNanoOfDay() / 1_000, new StringBuilder()).toString();
    }

    private static RuntimeException invalid(String text, String type) {
        return SqlState.INVALID_DATETIME.failure("'" + Casts.shorten(text) + "' is not a valid " + type);
    }
}
