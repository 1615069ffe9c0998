package io.nokv.sql.function;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Casts;
import io.nokv.sql.expr.DateTimes;
import io.nokv.sql.expr.TimeValues;
import java.time.Month;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The parser of TO_DATE and TO_TIMESTAMP, for the numeric patterns, month names and AM or PM. */
final class TimeParser {
    /** A pattern precedes those that it starts with. */
    private static final List<String> PATTERNS = List.of("YYYY", "MONTH", "MON", "MM", "DD", "HH24", "HH12", "HH", "MI",
            "SS", "MS", "US", "AM", "PM");

    private final String text;
    private final Map<String, Integer> fields = new HashMap<>();
    private int at;

    private TimeParser(String text) {
        this.text = text;
    }

    /** Returns the local time in milliseconds since 1970. Fields that the text lacks have their lowest values. */
    static Number parse(String text, String format) {
        TimeParser parser = new TimeParser(text);
        for (int i = 0; i < format.length() && parser.at < text.length();) {
            String pattern = patternAt(format, i);
            if (pattern != null) {
                i += pattern.length();
                parser.readField(pattern, patternAt(format, i) != null);
            } else if (format.charAt(i) == '"' && format.indexOf('"', i + 1) > 0) {
                int end = format.indexOf('"', i + 1);
                parser.at += end - i - 1;
                i = end + 1;
            } else if (Character.isLetterOrDigit(format.charAt(i))) {
                throw SqlState.NOT_SUPPORTED.failure(
                        "the date/time format pattern at '" + Casts.shorten(format.substring(i)) + "' is not"
                                + " supported")
                        .withHint("use " + PATTERNS
                                + ", and put other letters in double quotes");
            } else {
                parser.at += Character.isLetterOrDigit(text.charAt(parser.at)) ? 0 : 1;
                i++;
            }
        }
        return parser.result();
    }

    private static @Nullable String patternAt(String format, int index) {
        return PATTERNS.stream().filter(pattern -> format.regionMatches(true, index, pattern, 0, pattern.length()))
                .findFirst().orElse(null);
    }

    /** Reads one field. A number has the pattern's width if another pattern follows directly. */
    private void readField(String pattern, boolean fixedWidth) {
        while (at < text.length() && text.charAt(at) == ' ') {
            at++;
        }
        switch (pattern) {
            case "MONTH", "MON" -> set("MM", 1 + choose(pattern, Arrays.stream(Month.values())
                    .map(month -> pattern.equals("MON") ? month.name().substring(0, 3) : month.name()).toList()));
            case "AM", "PM" -> set("PM", choose(pattern, List.of("AM", "PM")));
            default -> readNumber(pattern, fixedWidth);
        }
    }

    private int choose(String pattern, List<String> names) {
        for (int i = 0; i < names.size(); i++) {
            if (text.regionMatches(true, at, names.get(i), 0, names.get(i).length())) {
                at += names.get(i).length();
                return i;
            }
        }
        throw invalid(pattern);
    }

    private void readNumber(String pattern, boolean fixedWidth) {
        int width = switch (pattern) {
            case "YYYY" -> 4;
            case "MS" -> 3;
            case "US" -> 6;
            default -> 2;
        };
        int start = at;
        while (at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9'
                && !(fixedWidth && at - start == width)) {
            at++;
        }
        if (at == start || at - start > (pattern.equals("YYYY") ? 6 : width) || (fixedWidth && at - start < width)) {
            throw invalid(pattern);
        }
        String digits = text.substring(start, at);
        switch (pattern) {
            case "MS", "US" -> set("US", Integer.parseInt((digits + "00000").substring(0, 6)));
            case "HH" -> set("HH12", Integer.parseInt(digits));
            default -> set(pattern, Integer.parseInt(digits));
        }
    }

    private void set(String field, int value) {
        if (fields.getOrDefault(field, value) != value) {
            throw invalid(field);
        }
        fields.put(field, value);
    }

    private Number result() {
        int hour = fields.getOrDefault("HH24", 0);
        if (fields.containsKey("HH12") || fields.containsKey("PM")) {
            hour = fields.getOrDefault("HH12", hour);
            if (hour < 1 || hour > 12) {
                throw invalid("HH12");
            }
            hour = hour % 12 + 12 * fields.getOrDefault("PM", 0);
        }
        int day = DateTimes.date(fields.getOrDefault("YYYY", -1), fields.getOrDefault("MM", 1),
                fields.getOrDefault("DD", 1));
        int minute = fields.getOrDefault("MI", 0);
        int second = fields.getOrDefault("SS", 0);
        if (hour > 23 || minute > 59 || second > 59) {
            throw SqlState.DATETIME_OVERFLOW.failure("time field value out of range: '" + Casts.shorten(text) + "'");
        }
        return TimeValues.timestamp(day * DateTimes.DAY_MILLIS + DateTimes.time(hour, minute, second).longValue(),
                fields.getOrDefault("US", 0) * 1_000L);
    }

    private SqlFailure invalid(String pattern) {
        return SqlState.INVALID_DATETIME.failure("invalid value for the date/time format field " + pattern
                + " in '" + Casts.shorten(text) + "'");
    }
}
