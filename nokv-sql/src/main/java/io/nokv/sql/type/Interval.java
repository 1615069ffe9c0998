package io.nokv.sql.type;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import java.math.BigDecimal;
import java.math.RoundingMode;

/**
 * A value of type INTERVAL. The three fields are independent, because months and days have no fixed length. For order and equality a month
 * has 30 days and a day has 24 hours.
 */
public record Interval(int months, int days, long micros) implements Datum, Comparable<Interval> {
    public static final long SECOND = 1_000_000L;
    public static final long MINUTE = 60 * SECOND;
    public static final long HOUR = 60 * MINUTE;
    public static final long DAY = 24 * HOUR;
    public static final int MONTH_DAYS = 30;
    public static final Interval ZERO = new Interval(0, 0, 0);

    /** Creates an interval, or fails with 22008 if a field overflows. */
    public static Interval of(long months, long days, long micros) {
        if (months != (int) months || days != (int) days) {
            throw outOfRange();
        }
        return new Interval((int) months, (int) days, micros);
    }

    /** Returns the length of one unit. */
    public static Interval of(TimeField unit) {
        return of(unit.months(), unit.micros() / DAY, unit.micros() % DAY);
    }

    /** Drops the fields below a unit. */
    public Interval truncate(TimeField unit) {
        if (unit == TimeField.WEEK) {
            throw SqlState.NOT_SUPPORTED.failure("an interval cannot be truncated to weeks");
        }
        return unit.months() > 0
                ? new Interval(months - months % unit.months(), 0, 0)
                : new Interval(months, days, unit == TimeField.DAY ? 0 : micros - micros % unit.micros());
    }

    public static SqlFailure outOfRange() {
        return SqlState.DATETIME_OVERFLOW.failure("interval out of range");
    }

    public Interval plus(Interval other) {
        try {
            return of((long) months + other.months, (long) days + other.days, Math.addExact(micros, other.micros));
        } catch (ArithmeticException _) {
            throw outOfRange();
        }
    }

    public Interval negate() {
        if (micros == Long.MIN_VALUE) {
            throw outOfRange();
        }
        return of(-(long) months, -(long) days, -micros);
    }

    public Interval times(double factor) {
        return scaled(months * factor, days * factor, micros * factor);
    }

    public Interval dividedBy(double divisor) {
        if (divisor == 0) {
            throw SqlState.DIVISION_BY_ZERO.failure("division by zero");
        }
        return scaled(months / divisor, days / divisor, micros / divisor);
    }

    /** Carries fractions of months into days and fractions of days into time. */
    private static Interval scaled(double months, double days, double micros) {
        if (!(Math.abs(months) <= Integer.MAX_VALUE && Math.abs(days) <= Integer.MAX_VALUE)) {
            throw outOfRange();
        }
        double spareDays = sixDigits((months - (int) months) * MONTH_DAYS);
        double spareSeconds = sixDigits((days - (int) days + spareDays - (int) spareDays) * 86_400);
        int carry = (int) (spareSeconds / 86_400);
        double time = Math.rint(micros + (spareSeconds - carry * 86_400.0) * SECOND);
        if (!(Math.abs(time) < 0x1p63)) {
            throw outOfRange();
        }
        return of((long) months, (long) days + (long) spareDays + carry, (long) time);
    }

    private static double sixDigits(double value) {
        return Math.rint(value * SECOND) / SECOND;
    }

    /** Converts each 24 hours to a day, and gives days and time the same sign. */
    public Interval justifyHours() {
        long wholeDays = days + micros / DAY;
        long time = micros % DAY;
        int borrow = borrow(wholeDays, time);
        return of(months, wholeDays - borrow, time + borrow * DAY);
    }

    /** Converts each 30 days to a month, and gives months and days the same sign. */
    public Interval justifyDays() {
        long wholeMonths = (long) months + days / MONTH_DAYS;
        long rest = days % MONTH_DAYS;
        int borrow = borrow(wholeMonths, rest);
        return of(wholeMonths - borrow, rest + (long) borrow * MONTH_DAYS, micros);
    }

    /** Applies both conversions, and gives all fields the same sign. */
    public Interval justify() {
        long total = spanDays();
        long time = Math.floorMod(micros, DAY);
        if (total < 0 && time > 0) {
            total++;
            time -= DAY;
        }
        return of(total / MONTH_DAYS, total % MONTH_DAYS, time);
    }

    private static int borrow(long large, long small) {
        return Long.signum(large) * Long.signum(small) < 0 ? Long.signum(large) : 0;
    }

    /** Returns the days and the time in milliseconds, without the months. */
    public long millis() {
        return days * (DAY / 1000) + micros / 1000;
    }

    private long spanDays() {
        return (long) months * MONTH_DAYS + days + Math.floorDiv(micros, DAY);
    }

    @Override
    public int compareTo(Interval other) {
        int byDays = Long.compare(spanDays(), other.spanDays());
        return byDays != 0 ? byDays : Long.compare(Math.floorMod(micros, DAY), Math.floorMod(other.micros, DAY));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Interval interval && compareTo(interval) == 0;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(spanDays() * DAY + Math.floorMod(micros, DAY));
    }

    @Override
    public DataType type() {
        return IntervalType.INSTANCE;
    }

    @Override
    public long weight() {
        return 32;
    }

    /** Returns the text of PostgreSQL's default IntervalStyle. */
    @Override
    public String toString() {
        StringBuilder out = new StringBuilder();
        boolean afterNegative = false;
        int[] fields = {months / 12, months % 12, days};
        String[] units = {" year", " mon", " day"};
        for (int i = 0; i < fields.length; i++) {
            if (fields[i] != 0) {
                out.append(out.isEmpty() ? "" : " ").append(afterNegative && fields[i] > 0 ? "+" : "").append(fields[i])
                        .append(units[i]).append(fields[i] == 1 ? "" : "s");
                afterNegative = fields[i] < 0;
            }
        }
        if (micros != 0 || out.isEmpty()) {
            out.append(out.isEmpty() ? "" : " ").append(micros < 0 ? "-" : afterNegative ? "+" : "");
            twoDigits(out, micros / HOUR).append(':');
            twoDigits(out, micros / MINUTE % 60).append(':');
            twoDigits(out, micros / SECOND % 60);
            long fraction = Math.abs(micros % SECOND);
            out.append(fraction == 0 ? "" : ".");
            for (long unit = SECOND / 10; fraction != 0; unit /= 10) {
                out.append(fraction / unit);
                fraction %= unit;
            }
        }
        return out.toString();
    }

    private static StringBuilder twoDigits(StringBuilder out, long value) {
        return out.append(Math.abs(value) < 10 ? "0" : "").append(Math.abs(value));
    }

    /** Rounds the seconds half away from zero to 0 to 6 fraction digits. */
    public Interval roundSeconds(int digits) {
        return new Interval(months, days,
                BigDecimal.valueOf(micros).setScale(digits - 6, RoundingMode.HALF_UP).longValue());
    }
}
