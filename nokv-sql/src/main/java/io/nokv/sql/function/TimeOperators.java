package io.nokv.sql.function;

import static io.nokv.sql.api.Column.Type.DATE;
import static io.nokv.sql.api.Column.Type.DOUBLE;
import static io.nokv.sql.api.Column.Type.INTEGER;
import static io.nokv.sql.api.Column.Type.INTERVAL;
import static io.nokv.sql.api.Column.Type.LOCAL_TIMESTAMP;
import static io.nokv.sql.api.Column.Type.TIME;
import static io.nokv.sql.api.Column.Type.TIMESTAMP;

import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.DateTimes;
import io.nokv.sql.expr.Infinity;
import io.nokv.sql.expr.LocalTimes;
import io.nokv.sql.expr.TimeValues;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.Interval;
import io.nokv.sql.type.NamedType;
import io.nokv.sql.typing.Computed;
import io.nokv.sql.typing.FunctionTable;
import io.nokv.sql.typing.Operand;
import io.nokv.sql.typing.Resolution;
import io.nokv.sql.typing.Rule;
import io.nokv.sql.typing.Signature;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.IntStream;

/** The arithmetic of dates, times and intervals. */
final class TimeOperators {
    /** A function of arguments that are not null, and of the zone in which its timestamps are read. */
    @FunctionalInterface
    interface ZonedBody {
        Object apply(Object[] arguments, ZoneId zone);
    }

    private TimeOperators() {}

    /** Returns the timestamp types of a dialect. */
    static List<Column.Type> timestamps(FunctionTable table) {
        return table.dialect() == Dialect.POSTGRESQL ? List.of(TIMESTAMP, LOCAL_TIMESTAMP) : List.of(TIMESTAMP);
    }

    /** Returns an overload that uses the session's zone if it takes or returns an instant, and otherwise UTC. */
    static Signature zoned(String name, Column.Type result, List<Column.Type> parameters, ZonedBody body) {
        boolean usesZone = result == TIMESTAMP || parameters.contains(TIMESTAMP);
        Computed.SessionBody limited = (values, frame) -> TimeValues.limit(result,
                body.apply(values, usesZone ? frame.zone() : ZoneOffset.UTC), frame);
        return Signature
                .of(result, parameters,
                        Resolution.Builder
                                .of(new Computed(name, usesZone, (_, operands) -> Computed.strict(operands, limited))))
                .asTotal();
    }

    /** Returns the result type of an interval that {@link Dialect#NOKV} returns in an earlier release's form. */
    static Signature.ResultType interval(NamedType.Variant variant) {
        return (resolver, _) -> NamedType.of(resolver.types(), INTERVAL,
                resolver.dialect() == Dialect.NOKV ? variant : NamedType.Variant.PLAIN);
    }

    static void register(FunctionTable table) {
        plusAndMinus(table, DATE, DATE, INTEGER,
                (v, sign, _) -> Infinity.isDate((Integer) v[0])
                        ? v[0]
                        : (Object) DateTimes.checkedDate((Integer) v[0] + sign * NumberOperators.whole(v[1])));
        table.addTotal("-", INTEGER, List.of(DATE, DATE),
                v -> (int) (DateTimes.difference(DateTimes.midnight((Integer) v[0]), DateTimes.midnight((Integer) v[1]))
                        / DateTimes.DAY_MILLIS));
        for (Column.Type type : timestamps(table)) {
            plusAndMinus(table, type, type, INTERVAL,
                    (v, sign, zone) -> DateTimes.plus(v[0], signed(v[1], sign), zone));
            table.add("-",
                    zoned("-", INTERVAL, List.of(type, type), (v, _) -> DateTimes.between(v[0], v[1]))
                            .returning(interval(NamedType.Variant.MILLIS)));
        }
        Column.Type local = timestamps(table).getLast();
        table.add("+", dateRule(0, 1));
        table.add("+", dateRule(1, 1));
        table.add("-", dateRule(0, -1));
        plusAndMinus(table, local, DATE, INTERVAL,
                (v, sign, zone) -> DateTimes.plus(LocalTimes.startOf((Integer) v[0], zone), signed(v[1], sign), zone));
        commutative(table, "+", local, DATE, TIME,
                (v, zone) -> TimeValues.ofWall(
                        TimeValues.timestamp(DateTimes.midnight((Integer) v[0]),
                                Infinity.isDate((Integer) v[0]) ? 0 : TimeValues.microOfDay(v[1]) * 1_000),
                        zone));
        plusAndMinus(table, TIME, TIME, INTERVAL, (v, sign, _) -> DateTimes
                .timeOfDay(TimeValues.microOfDay(v[0]) + signed(v[1], sign).micros() % Interval.DAY));
        table.add("-",
                zoned("-", INTERVAL, List.of(TIME, TIME),
                        (v, _) -> new Interval(0, 0, TimeValues.microOfDay(v[0]) - TimeValues.microOfDay(v[1])))
                        .returning(interval(NamedType.Variant.MILLIS)));
        intervals(table);
    }

    @FunctionalInterface
    private interface Shift {
        Object apply(Object[] arguments, int sign, ZoneId zone);
    }

    private static void plusAndMinus(FunctionTable table, Column.Type result, Column.Type time, Column.Type amount,
            Shift shift) {
        commutative(table, "+", result, time, amount, (v, zone) -> shift.apply(v, 1, zone));
        table.add("-", zoned("-", result, List.of(time, amount), (v, zone) -> shift.apply(v, -1, zone)));
    }

    private static void commutative(FunctionTable table, String name, Column.Type result, Column.Type a, Column.Type b,
            ZonedBody body) {
        table.add(name, zoned(name, result, List.of(a, b), body));
        table.add(name, zoned(name, result, List.of(b, a), (v, zone) -> body.apply(new Object[]{v[1], v[0]}, zone)));
    }

    private static Interval signed(Object interval, int sign) {
        return sign < 0 ? ((Interval) interval).negate() : (Interval) interval;
    }

    /** Returns the rule by which a DATE plus days or months stays a DATE in {@link Dialect#NOKV}. {@code date} is the position of the date. */
    private static Rule dateRule(int date, int sign) {
        Resolution.Builder builder = Computed.strict(sign < 0 ? "-" : "+", v -> {
            long wall = TimeValues
                    .millis(DateTimes.plus(DateTimes.midnight((Integer) v[date]), signed(v[1 - date], sign),
                            ZoneOffset.UTC));
            if (!Infinity.is(wall) && wall % DateTimes.DAY_MILLIS != 0) {
                throw SqlState.INVALID_PARAMETER.failure(
                        "only whole days can be added to or subtracted from a DATE; CAST the DATE to"
                                + " TIMESTAMP first");
            }
            return DateTimes.dateOf(wall);
        });
        return (resolver,
                operands) -> operands.size() == 2 && operands.get(date).id() == DATE
                        && isNumbered(operands.get(1 - date).variant())
                                ? new Resolution(operands.stream().map(resolver::typeOf).toList(),
                                        resolver.nullable(resolver.type(DATE), Operand.anyNullable(operands)), builder)
                                : null;
    }

    private static boolean isNumbered(NamedType.Variant variant) {
        return variant == NamedType.Variant.MILLIS || variant == NamedType.Variant.MONTHS;
    }

    private static void intervals(FunctionTable table) {
        ofIntervals(table, "+", List.of(INTERVAL, INTERVAL), v -> ((Interval) v[0]).plus((Interval) v[1]));
        ofIntervals(table, "-", List.of(INTERVAL, INTERVAL), v -> ((Interval) v[0]).plus(((Interval) v[1]).negate()));
        ofIntervals(table, "-", List.of(INTERVAL), v -> ((Interval) v[0]).negate());
        ofIntervals(table, "*", List.of(INTERVAL, DOUBLE), v -> ((Interval) v[0]).times(MathFunctions.real(v[1])));
        ofIntervals(table, "*", List.of(DOUBLE, INTERVAL), v -> ((Interval) v[1]).times(MathFunctions.real(v[0])));
        ofIntervals(table, "/", List.of(INTERVAL, DOUBLE), v -> ((Interval) v[0]).dividedBy(MathFunctions.real(v[1])));
        table.add("ABS",
                ofIntervals("ABS", List.of(INTERVAL), v -> signed(v[0], ((Interval) v[0]).compareTo(Interval.ZERO)))
                        .asExtension());
        table.add("+", ofIntervals("+", List.of(INTERVAL), v -> v[0]).asExtension());
    }

    private static void ofIntervals(FunctionTable table, String name, List<Column.Type> parameters,
            Computed.Body body) {
        table.add(name, ofIntervals(name, parameters, body));
    }

    /** The result is returned as a number if all interval operands are, in the same unit. */
    private static Signature ofIntervals(String name, List<Column.Type> parameters, Computed.Body body) {
        return Signature.of(INTERVAL, parameters, Computed.strict(name, body)).asTotal()
                .returning((resolver, operands) -> {
                    List<NamedType.Variant> variants = IntStream.range(0, operands.size())
                            .filter(i -> parameters.get(i) == INTERVAL)
                            .mapToObj(i -> operands.get(i).variant()).distinct().toList();
                    return NamedType.of(resolver.types(), INTERVAL,
                            variants.size() == 1 && isNumbered(variants.getFirst())
                                    ? variants.getFirst()
                                    : NamedType.Variant.PLAIN);
                });
    }
}
