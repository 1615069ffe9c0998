package io.nokv.sql.expr;

import io.nokv.sql.api.Column;
import io.nokv.sql.array.ArrayValue;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoField;
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;

/**
 * The representation of times. A value counts milliseconds. It is a Long, or an Integer for a TIME, unless it has a fraction; then it is a BigDecimal.
 * Parsers and arithmetic return all digits, and {@link #limit} reduces them to those of the database.
 */
public final class TimeValues {
    /** The digits of a second's fraction. */
    public static final int MAX_DIGITS = 6;

    private static final int NANOS_PER_MILLI = 1_000_000;
    private static final BigDecimal POSTGRES_EPOCH = BigDecimal.valueOf(DateTimes.POSTGRES_EPOCH);

    private TimeValues() {}

    /** Returns the timestamp that is {@code nanos} after {@code millis}. */
    public static Number timestamp(long millis, long nanos) {
        long whole = millis + Math.floorDiv(nanos, NANOS_PER_MILLI);
        int rest = Math.floorMod(nanos, NANOS_PER_MILLI);
        return rest == 0
                ? (Number) whole
                : BigDecimal.valueOf(whole).add(BigDecimal.valueOf(rest, 6).stripTrailingZeros());
    }

    static Number timestamp(LocalDateTime local, ZoneId zone) {
        return timestamp(LocalTimes.instant(local, zone), local.get(ChronoField.NANO_OF_SECOND) % NANOS_PER_MILLI);
    }

    public static Number time(long nanoOfDay) {
        return nanoOfDay % NANOS_PER_MILLI == 0
                ? (Number) (int) (nanoOfDay / NANOS_PER_MILLI)
                : timestamp(0, nanoOfDay);
    }

    /** Returns the whole milliseconds, rounded down. */
    public static long millis(Object value) {
        return (value instanceof BigDecimal exact ? exact.setScale(0, RoundingMode.FLOOR) : (Number) value).longValue();
    }

    /** Returns the nanoseconds that {@link #millis} omits. */
    public static long nanos(Object value) {
        return value instanceof BigDecimal exact
                ? exact.subtract(exact.setScale(0, RoundingMode.FLOOR)).movePointRight(6).longValue()
                : 0;
    }

    /** Returns a TIME in microseconds. */
    public static long microOfDay(Object time) {
        return millis(time) * 1_000 + nanos(time) / 1_000;
    }

    public static Instant instant(Object timestamp) {
        return Instant.ofEpochMilli(millis(timestamp)).plusNanos(nanos(timestamp));
    }

    /** Applies a function to the whole milliseconds of a timestamp, and keeps the fraction. */
    private static Number shift(Object timestamp, LongUnaryOperator function) {
        return timestamp(function.applyAsLong(millis(timestamp)), nanos(timestamp));
    }

    /** See {@link LocalTimes#wall}. */
    public static Number wall(Object instant, ZoneId zone) {
        return shift(instant, millis -> LocalTimes.wall(millis, zone));
    }

    /** See {@link LocalTimes#ofWall}. */
    public static Number ofWall(Object wall, ZoneId zone) {
        return shift(wall, millis -> LocalTimes.ofWall(millis, zone));
    }

    /** Rounds a time, or each element of an array, to microseconds. */
    public static Object toMicros(Column.Type type, Object value) {
        return !hasFraction(value) || (value instanceof BigDecimal exact && exact.scale() <= 3)
                ? value
                : map(type, value, exact -> exact.setScale(3, RoundingMode.HALF_EVEN));
    }

    /** Cuts a time, or each element of an array, to milliseconds. */
    public static Object toMillis(Column.Type type, Object value) {
        return hasFraction(value) ? map(type, value, exact -> exact.setScale(0, RoundingMode.FLOOR)) : value;
    }

    /** Rounds the result of an expression to microseconds if it is a time. */
    public static Object limit(Column.Type type, Object value, Frame frame) {
        if (!type.hasTimes() || !hasFraction(value)) {
            return value;
        }
        frame.requireMicros();
        return toMicros(type, value);
    }

    /** Rounds to some digits of a second. As in PostgreSQL, a timestamp's tie rounds away from the year 2000. */
    public static Object round(Column.Type type, Object value, int digits) {
        BigDecimal origin = type == Column.Type.TIME || type == Column.Type.TIME_ARRAY
                ? BigDecimal.ZERO
                : POSTGRES_EPOCH;
        return digits >= 3 && !hasFraction(value)
                ? value
                : map(type, value,
                        exact -> exact.subtract(origin).setScale(digits - 3, RoundingMode.HALF_UP).add(origin));
    }

    private static boolean hasFraction(Object value) {
        return value instanceof BigDecimal || (value instanceof ArrayValue array
                && array.elements().stream().anyMatch(BigDecimal.class::isInstance));
    }

    private static Object map(Column.Type type, Object value, UnaryOperator<BigDecimal> rounding) {
        if (value instanceof ArrayValue array) {
            return array.map(array.elementType(), each -> map(type.element(), each, rounding));
        }
        if (value instanceof Long whole && Infinity.is(whole)) {
            return value;
        }
        BigDecimal rounded = rounding.apply(Values.decimal((Number) value));
        return type == Column.Type.TIME
                ? time(microOfDay(rounded) * 1_000)
                : timestamp(millis(rounded), nanos(rounded));
    }
}
