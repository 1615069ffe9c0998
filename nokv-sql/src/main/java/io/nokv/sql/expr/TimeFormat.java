package io.nokv.sql.expr;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.Interval;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.TextStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.IsoFields;
import java.time.temporal.JulianFields;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The patterns of TO_CHAR for times and intervals. */
public final class TimeFormat {
    /** Longer ones first, where one begins another. */
    private static final String[] PATTERNS = {"HH24", "HH12", "HH", "MI", "SS", "MS", "US", "YYYY", "IYYY", "YY",
            "MONTH",
            "Month", "month", "MON", "Mon", "mon", "MM", "DDD", "DAY", "Day", "day", "DD", "DY", "Dy", "dy", "D", "IW",
            "WW", "Q", "AM", "PM", "am", "pm", "TZ", "tz", "OF"};

    /** Matches the patterns that only {@link Dialect#POSTGRESQL} has. None is the prefix of one in {@link #PATTERNS} at the same position. */
    private static final Pattern FURTHER_PATTERNS = inBothCases(
            "SSSSS?|FF[1-6]|Y,YYY|YYY(?!Y)|Y(?!Y)|IDDD|ID|IY{1,2}(?!Y)|I(?![YW])|W(?!W)|CC|J|RM|TZH|TZM|FX|AD|BC|A\\.D\\.|B\\.C\\.|[AP]\\.M\\.");
    /** The T in {@code DDTHH24} is the separator of ISO 8601, and starts no suffix. */
    private static final Pattern SUFFIX = Pattern.compile("TH(?!H(?!H))|th(?!h(?!h))|SP");
    private static final List<String> ROMAN_MONTHS = List.of("I", "II", "III", "IV", "V", "VI", "VII", "VIII", "IX",
            "X", "XI", "XII");

    private TimeFormat() {}

    private static Pattern inBothCases(String alternatives) {
        return Pattern.compile(alternatives + "|" + alternatives.toLowerCase(Locale.ROOT));
    }

    /** Formats an instant, or a local timestamp if the zone is null. */
    public static String format(Object instant, String format, ZoneId zone, Dialect dialect) {
        ZonedDateTime time = TimeValues.instant(instant).atZone(zone == null ? ZoneOffset.UTC : zone);
        return format(format, dialect,
                pattern -> zone == null && pattern.equalsIgnoreCase("TZ") ? "" : value(pattern, time));
    }

    public static String format(Interval interval, String format, Dialect dialect) {
        long micros = interval.micros();
        return format(format, dialect, pattern -> switch (pattern) {
            case "SSSS", "SSSSS", "ssss", "sssss" -> digits(1, micros / Interval.SECOND);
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

    private static String format(String format, Dialect dialect, UnaryOperator<String> fields) {
        boolean postgres = dialect == Dialect.POSTGRESQL;
        boolean translated = false;
        StringBuilder out = new StringBuilder();
        boolean trimmed = false;
        for (int at = 0; at < format.length();) {
            if (format.charAt(at) == '"') {
                int end = format.indexOf('"', at + 1);
                end = end < 0 ? format.length() : end;
                out.append(format, at + 1, end);
                at = end + 1;
            } else if (format.startsWith("FM", at) || (postgres && format.startsWith("fm", at))) {
                trimmed = true;
                at += 2;
            } else if (postgres && (format.startsWith("TM", at) || format.startsWith("tm", at))) {
                translated = true;
                at += 2;
            } else {
                String further = postgres ? match(FURTHER_PATTERNS, format, at) : "";
                String pattern = further.isEmpty() ? pattern(format, at) : further;
                if (pattern == null) {
                    out.append(format.charAt(at++));
                    continue;
                }
                String value = fields.apply(pattern);
                String suffix = postgres ? match(SUFFIX, format, at + pattern.length()) : "";
                // The leading zeros of a fraction are significant.
                boolean trims = trimmed && !(postgres && pattern.matches("(?i)MS|US|FF.|TZM"));
                out.append(trims ? trim(value) : translated && !pattern.equalsIgnoreCase("RM") ? value.strip() : value)
                        .append(ordinal(value, suffix));
                trimmed = false;
                translated = false;
                at += pattern.length() + suffix.length();
            }
        }
        return Texts.bounded(out.toString());
    }

    /** Returns the match that starts at a position, or an empty string. */
    private static String match(Pattern pattern, String format, int at) {
        Matcher matcher = pattern.matcher(format).region(at, format.length());
        return matcher.lookingAt() ? matcher.group() : "";
    }

    private static String ordinal(String value, String suffix) {
        if (!suffix.equalsIgnoreCase("TH") || !value.matches(".*\\d")) {
            return "";
        }
        return inCaseOf(suffix, value.matches(".*1.") ? "TH" : switch (value.charAt(value.length() - 1)) {
            case '1' -> "ST";
            case '2' -> "ND";
            case '3' -> "RD";
            default -> "TH";
        });
    }

    private static String inCaseOf(String pattern, String upperCase) {
        return Character.isLowerCase(pattern.charAt(0)) ? upperCase.toLowerCase(Locale.ROOT) : upperCase;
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
            default -> furtherValue(pattern, time);
        };
    }

    private static String furtherValue(String pattern, ZonedDateTime time) {
        int year = time.get(ChronoField.YEAR_OF_ERA);
        int offset = time.getOffset().getTotalSeconds();
        return switch (pattern.toUpperCase(Locale.ROOT)) {
            case "SSSS", "SSSSS" -> digits(1, time.get(ChronoField.SECOND_OF_DAY));
            case "FF1", "FF2", "FF3", "FF4", "FF5", "FF6" -> value("US", time).substring(0, pattern.charAt(2) - '0');
            case "Y,YYY" -> year / 1_000 + "," + digits(3, year % 1_000);
            case "Y", "YYY" -> digits(pattern.length(), year % Math.powExact(10, pattern.length()));
            case "I", "IY", "IYY" ->
                digits(pattern.length(), time.get(IsoFields.WEEK_BASED_YEAR) % Math.powExact(10, pattern.length()));
            case "IDDD" ->
                digits(3, (time.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR) - 1) * 7L + time.getDayOfWeek().getValue());
            case "ID" -> digits(1, time.getDayOfWeek().getValue());
            case "W" -> digits(1, time.get(ChronoField.ALIGNED_WEEK_OF_MONTH));
            case "CC" -> digits(2, (time.getYear() > 0 ? 1L : -1L) * Math.ceilDiv(year, 100));
            case "J" -> digits(1, time.getLong(JulianFields.JULIAN_DAY));
            case "RM" -> inCaseOf(pattern, "%-4s".formatted(ROMAN_MONTHS.get(time.getMonthValue() - 1)));
            case "TZH" -> offset(offset).substring(0, 3);
            case "TZM" -> digits(2, Math.abs(offset) / 60 % 60);
            case "FX" -> "";
            case "AD", "BC" -> inCaseOf(pattern, time.getYear() > 0 ? "AD" : "BC");
            case "A.D.", "B.C." -> inCaseOf(pattern, time.getYear() > 0 ? "A.D." : "B.C.");
            case "A.M.", "P.M." -> inCaseOf(pattern, time.getHour() < 12 ? "A.M." : "P.M.");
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
