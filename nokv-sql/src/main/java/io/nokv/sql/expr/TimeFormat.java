package io.nokv.sql.expr;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.Interval;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.TextStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.IsoFields;
import java.util.Locale;
import java.util.function.UnaryOperator;

/** The patterns of TO_CHAR for times and intervals. */
public final class TimeFormat {
    /** Longer ones first, where one begins another. */
    private static final String[] PATTERNS = {"HH24", "HH12", "HH", "MI", "SS", "MS", "US", "YYYY", "IYYY", "YY",
            "MONTH",
            "Month", "month", "MON", "Mon", "mon", "MM", "DDD", "DAY", "Day", "day", "DD", "DY", "Dy", "dy", "D", "IW",
            "WW", "Q", "AM", "PM", "am", "pm", "TZ", "tz", "OF"};

    private TimeFormat() {}

    /** Formats an instant, or a local timestamp if the zone is null. */
    public static String format(Object instant, String format, ZoneId zone) {
        ZonedDateTime time = TimeValues.instant(instant).atZone(zone == null ? ZoneOffset.UTC : zone);
        return format(format, pattern -> zone == null && pattern.equalsIgnoreCase("TZ") ? "" : value(pattern, time));
    }

    public static String format(Interval interval, String format) {
        long micros = interval.micros();
        return format(format, pattern -> switch (pattern) {
            case "HH24" -> digits(2, micros / Interval.HOUR);
            case "HH12", "HH" -> digits(2, micros / Interval.HOUR % 12 == 0 ? 12 : micros / Interval.HOUR % 12);
            case "MI" -> digits(2, micros / Interval.MINUTE % 60);
            case "SS" -> digits(2, micros / Interval.SECOND % 60);
            case "MS" -> String.format(Locale.ROOT, "%03d", micros / 1_000 % 1_000);
            case "US" -> String.format(Locale.ROOT, "%06d", micros % Interval.SECOND);
            case "YYYY" -> digits(4, interval.months() / 12);
            case "MM" -> digits(2, interval.months() % 12);
            case "DD" -> String.format(Locale.ROOT, "%02d", interval.days());
            default ->
                throw SqlState.INVALID_DATETIME.failure(
                        "the to_char pattern " + pattern + " is not supported for an interval");
        });
    }

    private static String format(String format, UnaryOperator<String> fields) {
        StringBuilder out = new StringBuilder();
        boolean trimmed = false;
        for (int at = 0; at < format.length();) {
            if (format.charAt(at) == '"') {
                int end = format.indexOf('"', at + 1);
                end = end < 0 ? format.length() : end;
                out.append(format, at + 1, end);
                at = end + 1;
            } else if (format.startsWith("FM", at)) {
                trimmed = true;
                at += 2;
            } else {
                String pattern = pattern(format, at);
                out.append(pattern == null
                        ? format.substring(at, at + 1)
                        : trimmed ? trim(fields.apply(pattern)) : fields.apply(pattern));
                trimmed &= pattern == null;
                at += pattern == null ? 1 : pattern.length();
            }
        }
        return Texts.bounded(out.toString());
    }

    private static String pattern(String format, int at) {
        for (String pattern : PATTERNS) {
            if (format.startsWith(pattern, at)
                    || Character.isLowerCase(format.charAt(at)) && isNumber(pattern)
                            && format.regionMatches(true, at, pattern, 0, pattern.length())) {
                return pattern;
            }
        }
        return null;
    }

    /** Patterns that mean the same in lower case. */
    private static boolean isNumber(String pattern) {
        return pattern.matches("HH24|HH12|HH|MI|SS|MS|US|YYYY|IYYY|YY|MM|DDD|DD|D|IW|WW|Q");
    }

    private static String trim(String value) {
        return value.replaceFirst("^(-?)0+(?=\\d)", "$1").strip();
    }

    private static String value(String pattern, ZonedDateTime time) {
        return switch (pattern) {
            case "HH24" -> digits(2, time.getHour());
            case "HH12", "HH" -> digits(2, (time.getHour() + 11) % 12 + 1);
            case "MI" -> digits(2, time.getMinute());
            case "SS" -> digits(2, time.getSecond());
            case "MS" -> digits(3, time.get(ChronoField.MILLI_OF_SECOND));
            case "US" -> digits(6, time.get(ChronoField.MICRO_OF_SECOND));
            case "YYYY" -> digits(4, time.get(ChronoField.YEAR_OF_ERA));
            case "IYYY" -> digits(4, time.get(IsoFields.WEEK_BASED_YEAR));
            case "YY" -> digits(2, time.get(ChronoField.YEAR_OF_ERA) % 100);
            case "MM" -> digits(2, time.getMonthValue());
            case "DDD" -> digits(3, time.getDayOfYear());
            case "DD" -> digits(2, time.getDayOfMonth());
            case "D" -> digits(1, time.getDayOfWeek().getValue() % 7 + 1);
            case "IW" -> digits(2, time.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR));
            case "WW" -> digits(2, (time.getDayOfYear() - 1) / 7 + 1);
            case "Q" -> digits(1, time.get(IsoFields.QUARTER_OF_YEAR));
            case "AM", "PM" -> time.getHour() < 12 ? "AM" : "PM";
            case "am", "pm" -> time.getHour() < 12 ? "am" : "pm";
            case "TZ" -> zoneName(time);
            case "tz" -> zoneName(time).toLowerCase(Locale.ROOT);
            case "OF" -> offset(time.getOffset().getTotalSeconds());
            default -> name(pattern, time);
        };
    }

    /** The root locale has no abbreviations. A zone without one is named by its offset, as in the tz database: +04, +0545. */
    private static String zoneName(ZonedDateTime time) {
        String name = java.time.format.DateTimeFormatter.ofPattern("zzz", Locale.US).format(time);
        if (name.startsWith("GMT+") || name.startsWith("GMT-")) {
            return offset(time.getOffset().getTotalSeconds()).replace(":", "");
        }
        return name.equals("Z") ? "UTC" : name;
    }

    /** PostgreSQL omits the seconds, which the offsets of local mean time have. */
    private static String offset(int seconds) {
        int size = Math.abs(seconds);
        String hours = String.format(Locale.ROOT, "%c%02d", seconds < 0 ? '-' : '+', size / 3_600);
        return size % 3_600 == 0 ? hours : String.format(Locale.ROOT, "%s:%02d", hours, size % 3_600 / 60);
    }

    /** Names are filled with blanks to nine characters, as PostgreSQL does, their short forms not. */
    private static String name(String pattern, ZonedDateTime time) {
        boolean month = pattern.toUpperCase(Locale.ROOT).startsWith("MON");
        boolean whole = pattern.length() > (month ? 3 : 2);
        TextStyle style = whole ? TextStyle.FULL : TextStyle.SHORT;
        String name = month
                ? time.getMonth().getDisplayName(style, Locale.ENGLISH)
                : time.getDayOfWeek().getDisplayName(style, Locale.ENGLISH);
        String cased = Character.isLowerCase(pattern.charAt(0))
                ? name.toLowerCase(Locale.ROOT)
                : Character.isUpperCase(pattern.charAt(1)) ? name.toUpperCase(Locale.ROOT) : name;
        return whole ? cased + " ".repeat(Math.max(0, 9 - cased.length())) : cased;
    }

    private static String digits(int width, long value) {
        String text = Long.toString(Math.abs(value));
        return (value < 0 ? "-" : "") + "0".repeat(Math.max(0, width - text.length())) + text;
    }
}
