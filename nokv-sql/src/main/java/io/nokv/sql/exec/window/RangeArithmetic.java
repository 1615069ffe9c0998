package io.nokv.sql.exec.window;

import io.nokv.sql.api.Column;
import io.nokv.sql.expr.DateTimes;
import io.nokv.sql.expr.TimeValues;
import io.nokv.sql.expr.Values;
import io.nokv.sql.type.Interval;
import java.math.BigDecimal;
import java.time.ZoneId;
import java.time.ZoneOffset;

/** The arithmetic of {@code RANGE offset PRECEDING} and {@code FOLLOWING}. As in PostgreSQL, integers do not overflow and times of day do not wrap. */
final class RangeArithmetic {
    private RangeArithmetic() {}

    /** Returns a value of the sort key in a form that can be compared with a result of {@link #shift}. */
    static Object comparable(Column.Type type, Object key) {
        return switch (type) {
            case DATE -> DateTimes.midnight((Integer) key);
            case TIME -> TimeValues.microOfDay(key);
            default -> key;
        };
    }

    /** Returns the sort key plus or minus an offset that is not negative. */
    static Object shift(Column.Type type, Object key, Object offset, boolean subtract, ZoneId sessionZone) {
        Object value = comparable(type, key);
        if (offset instanceof Interval length) {
            Interval signed = subtract ? length.negate() : length;
            return switch (type) {
                case INTERVAL -> ((Interval) value).plus(signed);
                case TIME -> shiftExact((Long) value, length.micros(), subtract);
                case TIMESTAMP -> DateTimes.plus(value, signed, sessionZone);
                default -> DateTimes.plus(value, signed, ZoneOffset.UTC);
            };
        }
        if (type != Column.Type.DOUBLE) {
            return shiftExact((Number) value, (Number) offset, subtract);
        }
        double base = ((Number) value).doubleValue();
        double signed = subtract ? -((Number) offset).doubleValue() : ((Number) offset).doubleValue();
        // An infinite offset reaches every number, even from the opposite infinity.
        return Double.isInfinite(signed) && !Double.isNaN(base) ? signed : base + signed;
    }

    private static Number shiftExact(Number value, Number offset, boolean subtract) {
        if (!(value instanceof BigDecimal || offset instanceof BigDecimal)) {
            long base = value.longValue();
            long result = subtract ? base - offset.longValue() : base + offset.longValue();
            if (subtract ? result <= base : result >= base) {
                return result;
            }
        }
        return Values.decimal(value).add(subtract ? Values.decimal(offset).negate() : Values.decimal(offset));
    }

    /** Returns whether an offset is negative or NaN. For a time of day, only the time part of an interval counts. */
    static boolean isInvalid(Column.Type type, Object offset) {
        if (offset instanceof Interval length) {
            return type == Column.Type.TIME ? length.micros() < 0 : length.compareTo(Interval.ZERO) < 0;
        }
        return offset instanceof Double real ? !(real >= 0) : Values.compare(offset, 0L) < 0;
    }
}
