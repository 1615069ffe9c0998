package io.nokv.sql.expr;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.Interval;
import io.nokv.sql.type.TimeField;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;

/** Calendar arithmetic on instants in milliseconds. Months and days follow the calendar of a zone, and smaller units are elapsed time. */
public final class DateTimes {
    public static final long DAY_MILLIS = 86_400_000L;
    /** 2000-01-01, from which PostgreSQL counts. */
    public static final long POSTGRES_EPOCH = 10_957 * DAY_MILLIS;

    /** PostgreSQL's ranges, from 4714 BC to the year 294276 for timestamps and 5874897 for dates. */
    private static final long MIN_DAY = -2_440_588;
    private static final long END_DAY = 2_145_042_906;
    private static final long END_TIMESTAMP_DAY = 106_762_940;

    private DateTimes() {}

    private static SqlFailure outOfRange(String type) {
        return SqlState.DATETIME_OVERFLOW.failure(type + " out of range");
    }

    /** Returns the day, or fails with 22008 if it is not a DATE. */
    public static int checkedDate(long day) {
        if (day < MIN_DAY || day >= END_DAY) {
            throw outOfRange("date");
        }
        return (int) day;
    }

    /** Returns the instant, or fails with 22008 if it is not a TIMESTAMP. */
    public static long checked(long millis) {
        if (millis < MIN_DAY * DAY_MILLIS || millis >= END_TIMESTAMP_DAY * DAY_MILLIS) {
            throw outOfRange("timestamp");
        }
        return millis;
    }

    /** Returns the local timestamp at which a date begins. It is infinite if the date is. */
    public static long midnight(int date) {
        return Infinity.isDate(date) ? Infinity.timestamp(date) : date * DAY_MILLIS;
    }

    /** Returns the date of a local timestamp, or fails with 22008. */
    public static int dateOf(long wall) {
        return Infinity.is(wall) ? Infinity.date(wall) : checkedDate(Math.floorDiv(wall, DAY_MILLIS));
    }

    /** Returns the day of a date. The year -1 is 1 BC. */
    public static int date(int year, int month, int day) {
        try {
            if (year != 0) {
                return checkedDate(LocalDate.of(year < 0 ? year + 1 : year, month, day).toEpochDay());
            }
        } catch (DateTimeException _) {
            throw outOfRange("date field value");
        }
        throw outOfRange("date field value");
    }

    /** Returns a TIME, or fails with 22008. */
    public static Number time(int hour, int minute, double second) {
        double micros = Math.rint(second * Interval.SECOND) + minute * Interval.MINUTE + hour * Interval.HOUR;
        if (hour < 0 || minute < 0 || minute > 59 || !(second >= 0 && second <= 60) || micros > Interval.DAY) {
            throw outOfRange("time field value");
        }
        return TimeValues.time((long) micros * 1_000);
    }

    public static Number ofEpochSeconds(double seconds) {
        double micros = Math.rint((seconds - POSTGRES_EPOCH / 1_000.0) * Interval.SECOND);
        if (!(Math.abs(micros) < 0x1p63)) {
            throw outOfRange("timestamp");
        }
        return plusMicros(POSTGRES_EPOCH, (long) micros);
    }

    /** Returns the TIME that is so many microseconds after some midnight. */
    public static Number timeOfDay(long micros) {
        return TimeValues.time(Math.floorMod(micros, Interval.DAY) * 1_000);
    }

    /** Returns the timestamp that is some microseconds after a finite one, or fails with 22008. */
    public static Number plusMicros(Object timestamp, long micros) {
        return TimeValues.timestamp(checked(TimeValues.millis(timestamp) + Math.floorDiv(micros, 1_000)),
                TimeValues.nanos(timestamp) + Math.floorMod(micros, 1_000) * 1_000L);
    }

    /** Adds the months, then the days, then the time. */
    public static Number plus(Object timestamp, Interval interval, ZoneId zone) {
        long instant = TimeValues.millis(timestamp);
        if (Infinity.is(instant)) {
            return instant;
        }
        long result = checked(instant);
        if (interval.months() != 0) {
            result = checked(LocalTimes.instant(LocalTimes.local(result, zone).plusMonths(interval.months()), zone));
        }
        if (interval.days() != 0) {
            result = checked(LocalTimes.instant(LocalTimes.local(result, zone).plusDays(interval.days()), zone));
        }
        return plusMicros(TimeValues.timestamp(result, TimeValues.nanos(timestamp)), interval.micros());
    }

    /** Returns {@code a - b} in days of 24 hours and the rest. */
    public static Interval between(Object a, Object b) {
        if (Values.compare(a, b) < 0) {
            return between(b, a).negate();
        }
        Number length = exactDifference(a, b);
        long millis = TimeValues.millis(length);
        return Interval.of(0, millis / DAY_MILLIS, millis % DAY_MILLIS * 1_000 + TimeValues.nanos(length) / 1_000);
    }

    private static Number exactDifference(Object a, Object b) {
        return TimeValues.timestamp(difference(TimeValues.millis(a), TimeValues.millis(b)),
                TimeValues.nanos(a) - TimeValues.nanos(b));
    }

    /** Returns {@code a - b} in milliseconds. Fails with 22008 for an infinite time, because intervals are finite. */
    public static long difference(long a, long b) {
        return Infinity.requireFinite(a, "subtract with") - Infinity.requireFinite(b, "subtract with");
    }

    /** Returns {@code to - from} in the years, months and days of the calendar. */
    public static Interval age(Object to, Object from, ZoneId zone) {
        boolean isNegative = Values.compare(to, from) < 0;
        LocalDateTime late = LocalTimes.local(isNegative ? from : to, zone);
        LocalDateTime early = LocalTimes.local(isNegative ? to : from, zone);
        long micros = (late.toLocalTime().toNanoOfDay() - early.toLocalTime().toNanoOfDay()) / 1_000;
        long days = late.getDayOfMonth() - early.getDayOfMonth();
        long months = 12L * (late.getYear() - early.getYear()) + late.getMonthValue() - early.getMonthValue();
        if (micros < 0) {
            micros += Interval.DAY;
            days--;
        }
        if (days < 0) {
            days += YearMonth.from(early).lengthOfMonth();
            months--;
        }
        Interval age = Interval.of(months, days, micros);
        return isNegative ? age.negate() : age;
    }

    /** Returns the start of the bin that contains {@code time}, among bins of equal length of which one starts at {@code origin}. */
    public static Object bin(Interval stride, Object time, Object origin) {
        BigDecimal length = BigDecimal.valueOf(stride.days() * DAY_MILLIS).add(BigDecimal.valueOf(stride.micros(), 3));
        if (stride.months() != 0 || length.signum() <= 0) {
            throw SqlState.INVALID_PARAMETER.failure(
                    "date_bin cannot use '" + stride + "' as its stride").withHint(
                            "use a positive interval"
                                    + " such as '15 minutes', without months or years");
        }
        if (Infinity.is(TimeValues.millis(time))) {
            return time;
        }
        if (time instanceof Long at && origin instanceof Long start && stride.micros() % 1_000 == 0) {
            return checked(at - Math.floorMod(difference(at, start), stride.millis()));
        }
        BigDecimal first = Values.decimal(exactDifference(time, origin)).divide(length, 0, RoundingMode.FLOOR)
                .multiply(length).add(Values.decimal((Number) origin));
        return TimeValues.timestamp(checked(TimeValues.millis(first)), TimeValues.nanos(first));
    }

    /** Returns the number of whole units from one instant to another. */
    public static Object unitsBetween(TimeField unit, Object from, Object to, ZoneId zone) {
        long units = unit.months() > 0
                ? ChronoUnit.MONTHS.between(LocalTimes.local(from, zone), LocalTimes.local(to, zone)) / unit.months()
                : unit == TimeField.MICROSECOND
                        ? Values.decimal(exactDifference(to, from)).movePointRight(3).longValue()
                        : exactDifference(to, from).longValue() / (unit.micros() / 1_000);
        return Arithmetic.bounded(units, Integer.MIN_VALUE, Integer.MAX_VALUE, "INTEGER");
    }
}
