package io.nokv.sql.type;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A unit of an interval or a field of a time. The units are in ascending order and end with {@link #MILLENNIUM}. */
public enum TimeField {
    NANOSECOND, MICROSECOND, MILLISECOND, SECOND, MINUTE, HOUR, DAY, WEEK, MONTH, QUARTER, YEAR, DECADE, CENTURY,
    MILLENNIUM, DOW, ISODOW, DOY, ISOYEAR, EPOCH, JULIAN, TIMEZONE, TIMEZONE_HOUR, TIMEZONE_MINUTE;

    private static final Map<String, TimeField> BY_NAME = new HashMap<>();

    static {
        for (TimeField field : values()) {
            String name = field.name().toLowerCase(Locale.ROOT);
            BY_NAME.put(name, field);
            if (field.isUnit()) {
                BY_NAME.put(name + "s", field);
            }
        }
        alias(MICROSECOND, "us", "usec", "usecs", "usecond", "useconds", "microsecon");
        alias(MILLISECOND, "ms", "msec", "msecs", "msecond", "mseconds", "millisecon");
        alias(SECOND, "s", "sec", "secs");
        alias(MINUTE, "m", "min", "mins");
        alias(HOUR, "h", "hr", "hrs");
        alias(DAY, "d");
        alias(WEEK, "w");
        alias(MONTH, "mon", "mons");
        alias(QUARTER, "qtr");
        alias(YEAR, "y", "yr", "yrs");
        alias(DECADE, "dec", "decs");
        alias(CENTURY, "c", "cent", "centuries");
        alias(MILLENNIUM, "mil", "mils", "millennia");
    }

    private static void alias(TimeField field, String... names) {
        for (String name : names) {
            BY_NAME.put(name, field);
        }
    }

    /** Returns the field with this name or abbreviation in any case, or null. */
    public static @Nullable TimeField find(String name) {
        return BY_NAME.get(name.toLowerCase(Locale.ROOT));
    }

    /** Returns whether the field is a length of time. */
    public boolean isUnit() {
        return compareTo(MILLENNIUM) <= 0;
    }

    /** Returns the months in one unit, or 0 for a unit below the month. */
    public int months() {
        return switch (this) {
            case MONTH -> 1;
            case QUARTER -> 3;
            case YEAR -> 12;
            case DECADE -> 120;
            case CENTURY -> 1_200;
            case MILLENNIUM -> 12_000;
            default -> 0;
        };
    }

    /** Returns the microseconds in one unit from the microsecond to the week, and otherwise 0. */
    public long micros() {
        return switch (this) {
            case MICROSECOND -> 1;
            case MILLISECOND -> 1_000;
            case SECOND -> Interval.SECOND;
            case MINUTE -> Interval.MINUTE;
            case HOUR -> Interval.HOUR;
            case DAY -> Interval.DAY;
            case WEEK -> 7 * Interval.DAY;
            default -> 0;
        };
    }
}
