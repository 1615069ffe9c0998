package io.nokv.sql.type;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The parser for an interval's text: PostgreSQL's form ("1 day 02:00:00 ago"), the SQL standard's ("1-2 3 4:05") and ISO 8601 ("P1DT2H"). */
public final class IntervalParser {
    private static final int MAX_LENGTH = 512;
    private static final String NUMBER = "(?:\\d+\\.?\\d*|\\.\\d+)";
    private static final Pattern TOKEN = Pattern
            .compile("[\\s,@]*([a-z]+|(?:[+-]\\s*)?(?:\\d+:\\d+(?::\\d+)?(?:\\.\\d*)?|\\d+-\\d+|" + NUMBER
                    + "))[\\s,]*");
    private static final Pattern ISO_PART = Pattern.compile("t|([+-]?" + NUMBER + ")([ymwdhs])");
    private static final Pattern ISO_ALTERNATIVE = Pattern
            .compile("p(\\d+)-(\\d+)-(\\d+)(?:t(\\d+):(\\d+):(" + NUMBER + "))?");

    private final String text;
    private final Set<TimeField> seen = EnumSet.noneOf(TimeField.class);
    private long months;
    private long days;
    private long micros;

    private IntervalParser(String text) {
        this.text = text;
    }

    /** Parses an interval. Fails with 22007 for invalid syntax, and with 22008 if a field overflows. */
    public static Interval parse(String text) {
        return parse(text, TimeField.YEAR, TimeField.SECOND);
    }

    /** Parses an interval that is qualified with a range of fields. A number without a unit counts the last field. */
    public static Interval parse(String text, TimeField first, TimeField last) {
        IntervalParser parser = new IntervalParser(text);
        if (text.length() > MAX_LENGTH) {
            throw parser.invalid();
        }
        String lower = text.strip().toLowerCase(Locale.ROOT);
        try {
            if (lower.startsWith("p")) {
                parser.readIso(lower);
            } else {
                parser.readFields(lower, first, last);
            }
        } catch (ArithmeticException | NumberFormatException _) {
            throw Interval.outOfRange();
        }
        return Interval.of(parser.months, parser.days, parser.micros);
    }

    /** Reads from right to left, because a unit follows its number. */
    private void readFields(String lower, TimeField first, TimeField last) {
        List<String> tokens = tokens(lower);
        boolean ago = !tokens.isEmpty() && tokens.getLast().equals("ago");
        TimeField unit = last;
        boolean needsNumber = false;
        for (String token : tokens.subList(0, tokens.size() - (ago ? 1 : 0)).reversed()) {
            if (Character.isLetter(token.charAt(0))) {
                unit = needsNumber ? null : TimeField.find(token);
                if (unit == null || unit == TimeField.QUARTER || (unit.micros() == 0 && unit.months() == 0)) {
                    throw invalid();
                }
                needsNumber = true;
                continue;
            }
            if (token.indexOf(':') > 0) {
                readClock(token, first == TimeField.MINUTE && last == TimeField.SECOND);
                unit = TimeField.DAY;
            } else if (token.indexOf('-', 1) > 0) {
                readYearMonth(token);
                unit = TimeField.MONTH;
            } else {
                claim(unit);
                add(token, unit);
                unit = unit == TimeField.HOUR ? TimeField.DAY : unit;
            }
            needsNumber = false;
        }
        if (needsNumber || seen.isEmpty()) {
            throw invalid();
        }
        if (ago) {
            months = -months;
            days = -days;
            micros = Math.negateExact(micros);
        }
    }

    private List<String> tokens(String lower) {
        List<String> tokens = new ArrayList<>();
        Matcher token = TOKEN.matcher(lower);
        for (int at = 0; at < lower.length(); at = token.end()) {
            if (!token.region(at, lower.length()).lookingAt()) {
                throw invalid();
            }
            tokens.add(token.group(1).replaceAll("\\s", ""));
        }
        return tokens;
    }

    private void readClock(String token, boolean startsWithMinutes) {
        String[] parts = unsigned(token).split(":", -1);
        boolean noHours = parts.length == 2 && (startsWithMinutes || token.contains("."));
        long hours = noHours ? 0 : Long.parseLong(parts[0]);
        long minutes = Long.parseLong(parts[noHours ? 0 : 1]);
        double seconds = noHours || parts.length == 3 ? Double.parseDouble(parts[parts.length - 1]) : 0;
        if (minutes > 59 || seconds >= 61) {
            throw Interval.outOfRange();
        }
        EnumSet.range(TimeField.MICROSECOND, TimeField.HOUR).forEach(this::claim);
        long time = Math.addExact(Math.multiplyExact(hours, Interval.HOUR),
                minutes * Interval.MINUTE + (long) Math.rint(seconds * Interval.SECOND));
        micros = Math.addExact(micros, token.startsWith("-") ? -time : time);
    }

    private void readYearMonth(String token) {
        String[] parts = unsigned(token).split("-", -1);
        long month = Long.parseLong(parts[1]);
        if (month > 11) {
            throw Interval.outOfRange();
        }
        claim(TimeField.MONTH);
        months += (12L * Integer.parseInt(parts[0]) + month) * (token.startsWith("-") ? -1 : 1);
    }

    private static String unsigned(String token) {
        return Character.isDigit(token.charAt(0)) ? token : token.substring(1);
    }

    private void readIso(String lower) {
        Matcher alternative = ISO_ALTERNATIVE.matcher(lower);
        if (alternative.matches()) {
            List<TimeField> units = List.of(TimeField.YEAR, TimeField.MONTH, TimeField.DAY, TimeField.HOUR,
                    TimeField.MINUTE, TimeField.SECOND);
            for (int i = 0; i < units.size() && alternative.group(i + 1) != null; i++) {
                add(alternative.group(i + 1), units.get(i));
            }
            return;
        }
        Matcher part = ISO_PART.matcher(lower);
        boolean inTime = false;
        int at = 1;
        do {
            if (!part.region(at, lower.length()).lookingAt()) {
                throw invalid();
            }
            if (part.group(1) == null) {
                inTime = true;
            } else {
                TimeField unit = isoUnit(part.group(2), inTime);
                if (unit == null) {
                    throw invalid();
                }
                add(part.group(1), unit);
            }
            at = part.end();
        } while (at < lower.length());
    }

    private static @Nullable TimeField isoUnit(String letter, boolean inTime) {
        if (letter.equals("m")) {
            return inTime ? TimeField.MINUTE : TimeField.MONTH;
        }
        return "hs".contains(letter) == inTime ? TimeField.find(letter) : null;
    }

    /** Adds a number of units. A fraction is carried into the smaller fields; that of a year is rounded to months. */
    private void add(String number, TimeField unit) {
        BigDecimal value = new BigDecimal(number);
        long whole = value.toBigInteger().longValueExact();
        double fraction = value.subtract(BigDecimal.valueOf(whole)).doubleValue();
        switch (unit) {
            case MONTH -> {
                months = Math.addExact(months, whole);
                addDays(fraction * Interval.MONTH_DAYS);
            }
            case WEEK, DAY -> {
                int length = unit == TimeField.WEEK ? 7 : 1;
                days = Math.addExact(days, Math.multiplyExact(whole, length));
                addDays(fraction * length);
            }
            case QUARTER, YEAR, DECADE, CENTURY, MILLENNIUM -> months = Math.addExact(
                    months + (long) Math.rint(fraction * unit.months()), Math.multiplyExact(whole, unit.months()));
            default -> {
                micros = Math.addExact(micros, Math.multiplyExact(whole, unit.micros()));
                addMicros(fraction * unit.micros());
            }
        }
    }

    private void addDays(double count) {
        days += (long) count;
        addMicros((count - (long) count) * Interval.DAY);
    }

    private void addMicros(double count) {
        long whole = (long) count;
        double rest = count - whole;
        micros = Math.addExact(micros, whole + (rest > 0.5 ? 1 : rest < -0.5 ? -1 : 0));
    }

    private void claim(TimeField unit) {
        if (!seen.add(unit)) {
            throw invalid();
        }
    }

    private SqlFailure invalid() {
        return SqlState.INVALID_DATETIME.failure("invalid input syntax for type interval: \""
                + (text.length() <= 64 ? text : text.substring(0, 64) + "...") + "\"");
    }
}
