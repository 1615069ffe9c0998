package io.nokv.sql.function;

import static io.nokv.sql.api.Column.Type.DATE;
import static io.nokv.sql.api.Column.Type.INTERVAL;
import static io.nokv.sql.api.Column.Type.TIME;
import static io.nokv.sql.api.Column.Type.TIMESTAMP;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Arithmetic;
import io.nokv.sql.expr.Casts;
import io.nokv.sql.expr.DateTimes;
import io.nokv.sql.expr.Infinity;
import io.nokv.sql.expr.LocalTimes;
import io.nokv.sql.expr.TimeValues;
import io.nokv.sql.expr.Values;
import io.nokv.sql.type.Interval;
import io.nokv.sql.type.TimeField;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.temporal.IsoFields;

/** The extraction of fields from times and intervals, and their truncation to a unit. */
final class TimeFields {
    private static final long JULIAN_EPOCH = 2_440_588;

    private TimeFields() {}

    /** Returns the field with this name, or fails with 22023. */
    static TimeField field(Object name) {
        TimeField field = TimeField.find((String) name);
        if (field == null) {
            throw SqlState.INVALID_PARAMETER.failure("unit '" + Casts.shorten((String) name)
                    + "' not recognized")
                    .withHint("use a time unit such as second, minute, hour, day, week, month or year");
        }
        return field;
    }

    /** Returns the length of time with this name, or fails. */
    static TimeField unit(Object name) {
        TimeField field = field(name);
        if (!field.isUnit() || field == TimeField.NANOSECOND) {
            throw SqlState.INVALID_PARAMETER
                    .failure(
                            "unit '" + name + "' is not a unit of time that this function accepts")
                    .withHint("use a unit"
                            + " such as second, hour, day or year");
        }
        return field;
    }

    private static SqlFailure unsupported(TimeField field, Column.Type type) {
        return SqlState.NOT_SUPPORTED.failure("unit " + field + " is not supported for type " + type);
    }

    /** Returns a field with the scale that it has in PostgreSQL's EXTRACT. */
    static BigDecimal extract(TimeField field, Column.Type type, Object value, ZoneId zone) {
        if (value instanceof Interval interval) {
            return ofInterval(field, interval);
        }
        long millis = Infinity.requireFinite(
                type == DATE ? DateTimes.midnight((Integer) value) : TimeValues.millis(value),
                "take the fields of");
        long micros = TimeValues.nanos(value) / 1_000;
        if (field == TimeField.EPOCH) {
            return BigDecimal.valueOf(millis, 3).add(BigDecimal.valueOf(micros, 6)).setScale(type == DATE ? 0 : 6,
                    RoundingMode.DOWN);
        }
        long wall = LocalTimes.wall(millis, zone);
        long ofDay = type == TIME ? wall : Math.floorMod(wall, DateTimes.DAY_MILLIS);
        if (field.compareTo(TimeField.HOUR) <= 0) {
            return ofClock(field, ofDay * 1_000 + micros);
        }
        if (type == TIME || (field.compareTo(TimeField.TIMEZONE) >= 0 && type != TIMESTAMP)) {
            throw unsupported(field, type);
        }
        long day = Math.floorDiv(wall, DateTimes.DAY_MILLIS);
        long offset = (wall - millis) / 1_000;
        return switch (field) {
            case TIMEZONE -> BigDecimal.valueOf(offset);
            case TIMEZONE_HOUR -> BigDecimal.valueOf(offset / 3_600);
            case TIMEZONE_MINUTE -> BigDecimal.valueOf(offset / 60 % 60);
            case JULIAN -> BigDecimal.valueOf(day + JULIAN_EPOCH).add(type == DATE
                    ? BigDecimal.ZERO
                    : Arithmetic.divide(BigDecimal.valueOf(ofDay * 1_000 + micros), BigDecimal.valueOf(Interval.DAY)));
            default -> BigDecimal.valueOf(ofDate(field, LocalDate.ofEpochDay(day)));
        };
    }

    private static BigDecimal ofClock(TimeField field, long micros) {
        long inMinute = micros % Interval.MINUTE;
        return switch (field) {
            case HOUR -> BigDecimal.valueOf(micros / Interval.HOUR);
            case MINUTE -> BigDecimal.valueOf(micros / Interval.MINUTE % 60);
            case SECOND -> BigDecimal.valueOf(inMinute, 6);
            case MILLISECOND -> BigDecimal.valueOf(inMinute, 3);
            case MICROSECOND -> BigDecimal.valueOf(inMinute);
            default -> BigDecimal.valueOf(inMinute * 1_000);
        };
    }

    private static long ofDate(TimeField field, LocalDate date) {
        int year = date.getYear();
        return switch (field) {
            case DAY -> date.getDayOfMonth();
            case WEEK -> date.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
            case MONTH -> date.getMonthValue();
            case QUARTER -> date.get(IsoFields.QUARTER_OF_YEAR);
            case YEAR -> withoutZero(year);
            case DECADE -> Math.floorDiv(year, 10);
            case CENTURY -> withoutZero(Math.ceilDiv(year, 100));
            case MILLENNIUM -> withoutZero(Math.ceilDiv(year, 1_000));
            case DOW -> date.getDayOfWeek().getValue() % 7;
            case ISODOW -> date.getDayOfWeek().getValue();
            case DOY -> date.getDayOfYear();
            case ISOYEAR -> withoutZero(date.get(IsoFields.WEEK_BASED_YEAR));
            default -> throw unsupported(field, DATE);
        };
    }

    /** The year before 1 is -1. */
    private static int withoutZero(int year) {
        return year > 0 ? year : year - 1;
    }

    private static BigDecimal ofInterval(TimeField field, Interval interval) {
        if (field.compareTo(TimeField.HOUR) <= 0) {
            return ofClock(field, interval.micros());
        }
        int months = interval.months();
        if (field == TimeField.EPOCH) {
            // A year has 365.25 days.
            long seconds = (1_461L * (months / 12) + 4L * Interval.MONTH_DAYS * (months % 12) + 4L * interval.days())
                    * 21_600;
            return BigDecimal.valueOf(seconds).add(BigDecimal.valueOf(interval.micros(), 6));
        }
        return BigDecimal.valueOf(switch (field) {
            case DAY -> interval.days();
            case MONTH -> months % 12;
            case QUARTER -> months % 12 / 3 + 1;
            case YEAR, DECADE, CENTURY, MILLENNIUM -> months / field.months();
            default -> throw unsupported(field, INTERVAL);
        });
    }

    /** Returns the start of the unit that contains an instant. A week starts on Monday. Units below the day keep the instant's offset. */
    static Object truncate(TimeField unit, Object timestamp, ZoneId zone) {
        long instant = TimeValues.millis(timestamp);
        if (Infinity.is(instant) || unit == TimeField.MICROSECOND) {
            return timestamp;
        }
        long wall = LocalTimes.wall(instant, zone);
        if (unit.compareTo(TimeField.DAY) < 0) {
            return instant - Math.floorMod(wall, Math.max(1, unit.micros() / 1_000));
        }
        LocalDate date = LocalDate.ofEpochDay(Math.floorDiv(wall, DateTimes.DAY_MILLIS));
        int year = date.getYear();
        LocalDate start = switch (unit) {
            case DAY -> date;
            case WEEK -> date.with(DayOfWeek.MONDAY);
            case MONTH -> date.withDayOfMonth(1);
            case QUARTER -> date.with(IsoFields.DAY_OF_QUARTER, 1);
            case YEAR -> date.withDayOfYear(1);
            case DECADE -> LocalDate.of(year - Math.floorMod(year, 10), 1, 1);
            default -> LocalDate.of(year - Math.floorMod(year - 1, unit.months() / 12), 1, 1);
        };
        return LocalTimes.startOf((int) start.toEpochDay(), zone);
    }

    /** Implements FLOOR and CEIL to a unit, whose weeks start on Sunday. */
    static Object round(boolean up, TimeField unit, Object instant, ZoneId zone) {
        Interval day = Interval.of(TimeField.DAY);
        Object floor = unit == TimeField.WEEK
                ? DateTimes.plus(truncate(unit, DateTimes.plus(instant, day, zone), zone), day.negate(), zone)
                : truncate(unit, instant, zone);
        return up && !Values.same(floor, instant) ? DateTimes.plus(floor, Interval.of(unit), zone) : floor;
    }
}
