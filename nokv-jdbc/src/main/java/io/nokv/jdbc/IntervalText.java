package io.nokv.jdbc;

import java.math.BigDecimal;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Period;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The conversion of an INTERVAL's text, as the server prints it, to the classes of java.time. */
final class IntervalText {
    private static final Pattern FIELDS = Pattern
            .compile("(?=.)(?:([+-]?\\d{1,9}) years? ?)?(?:([+-]?\\d{1,2}) mons? ?)?"
                    + "(?:([+-]?\\d{1,9}) days? ?)?(?:([+-]?)(\\d{2,10}):(\\d\\d):(\\d\\d(?:\\.\\d{1,6})?))?");

    private IntervalText() {}

    /** Returns an interval without months, counting 24 hours for a day. Fails with 22005 for any other text. */
    static Duration toDuration(String text) throws SQLException {
        Matcher fields = FIELDS.matcher(text);
        if (!fields.matches() || number(fields, 1) != 0 || number(fields, 2) != 0) {
            throw new SQLDataException(
                    "cannot read '" + text + "' as a Duration, which needs an interval without months", "22005");
        }
        return time(fields).plusDays(number(fields, 3));
    }

    /** Returns an interval of years, months and days. Fails with 22005 for any other text. */
    static Period toPeriod(String text) throws SQLException {
        Matcher fields = FIELDS.matcher(text);
        if (!fields.matches() || !time(fields).isZero()) {
            throw new SQLDataException("cannot read '" + text + "' as a Period, which needs an interval of whole days",
                    "22005");
        }
        return Period.of(number(fields, 1), number(fields, 2), number(fields, 3));
    }

    private static int number(Matcher fields, int group) {
        return fields.group(group) == null ? 0 : Integer.parseInt(fields.group(group));
    }

    private static Duration time(Matcher fields) {
        if (fields.group(5) == null) {
            return Duration.ZERO;
        }
        Duration time = Duration.ofHours(Long.parseLong(fields.group(5))).plusMinutes(number(fields, 6))
                .plusNanos(new BigDecimal(fields.group(7)).movePointRight(9).longValue());
        return fields.group(4).equals("-") ? time.negated() : time;
    }
}
