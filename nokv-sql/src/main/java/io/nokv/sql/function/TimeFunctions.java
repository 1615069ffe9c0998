package io.nokv.sql.function;

import static io.nokv.sql.api.Column.Type.BIGINT;
import static io.nokv.sql.api.Column.Type.DATE;
import static io.nokv.sql.api.Column.Type.DECIMAL;
import static io.nokv.sql.api.Column.Type.DOUBLE;
import static io.nokv.sql.api.Column.Type.INTEGER;
import static io.nokv.sql.api.Column.Type.INTERVAL;
import static io.nokv.sql.api.Column.Type.LOCAL_TIMESTAMP;
import static io.nokv.sql.api.Column.Type.TIME;
import static io.nokv.sql.api.Column.Type.TIMESTAMP;
import static io.nokv.sql.api.Column.Type.VARCHAR;

import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Casts;
import io.nokv.sql.expr.DateTimes;
import io.nokv.sql.expr.Infinity;
import io.nokv.sql.expr.LocalTimes;
import io.nokv.sql.expr.NumberFormat;
import io.nokv.sql.expr.TimeFormat;
import io.nokv.sql.expr.TimeValues;
import io.nokv.sql.expr.ZoneNames;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.Interval;
import io.nokv.sql.type.NamedType;
import io.nokv.sql.type.TimeField;
import io.nokv.sql.typing.Computed;
import io.nokv.sql.typing.Effect;
import io.nokv.sql.typing.FunctionTable;
import io.nokv.sql.typing.Signature;
import io.nokv.sql.typing.TypedCall;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The functions of dates, times and intervals. */
final class TimeFunctions {
    private TimeFunctions() {}

    static void register(FunctionTable table) {
        table.add("NOW", Signature.of(TIMESTAMP, List.of(), Computed.ofSession("NOW", (_, frame) -> frame.nowMillis()))
                .asTotal());
        table.alias("NOW", "TRANSACTION_TIMESTAMP");
        table.add("STATEMENT_TIMESTAMP", Signature.of(TIMESTAMP, List.of(),
                Computed.ofSession("STATEMENT_TIMESTAMP", (_, frame) -> frame.statementMillis())).asTotal());
        table.declaring(Effect.VOLATILE).add("CLOCK_TIMESTAMP", Signature.of(TIMESTAMP, List.of(),
                Computed.ofSession("CLOCK_TIMESTAMP", (_, frame) -> frame.clockMillis())).asTotal());
        table.addTotal("ISFINITE", Column.Type.BOOLEAN, List.of(DATE), v -> !Infinity.isDate((Integer) v[0]));
        table.addTotal("ISFINITE", Column.Type.BOOLEAN, List.of(INTERVAL), _ -> true);
        for (Column.Type type : TimeOperators.timestamps(table)) {
            timestamps(table, type);
        }
        fields(table);
        zones(table);
        constructors(table);
        add(table, "DATE_TRUNC", INTERVAL, List.of(VARCHAR, INTERVAL),
                (v, _) -> ((Interval) v[1]).truncate(TimeFields.unit(v[0])));
        add(table, "DATE_TRUNC", TIMESTAMP, List.of(VARCHAR, TIMESTAMP, VARCHAR),
                (v, _) -> TimeFields.truncate(TimeFields.unit(v[0]), v[1], zone(v[2])));
        add(table, "JUSTIFY_DAYS", INTERVAL, List.of(INTERVAL), (v, _) -> ((Interval) v[0]).justifyDays());
        add(table, "JUSTIFY_HOURS", INTERVAL, List.of(INTERVAL), (v, _) -> ((Interval) v[0]).justifyHours());
        add(table, "JUSTIFY_INTERVAL", INTERVAL, List.of(INTERVAL), (v, _) -> ((Interval) v[0]).justify());
        table.add("TO_CHAR", VARCHAR, List.of(INTERVAL, VARCHAR),
                v -> emptyAsNull(v[1], TimeFormat.format((Interval) v[0], (String) v[1], table.dialect())));
        for (Column.Type type : List.of(DECIMAL, DOUBLE, BIGINT, INTEGER)) {
            table.addTotal("TO_CHAR", VARCHAR, List.of(type, VARCHAR),
                    v -> NumberFormat.format((Number) v[0], (String) v[1], table.dialect()));
        }
        standard(table);
    }

    private static void add(FunctionTable table, String name, Column.Type result, List<Column.Type> parameters,
            TimeOperators.ZonedBody body) {
        table.add(name, TimeOperators.zoned(name, result, parameters, body));
    }

    private static @Nullable String emptyAsNull(Object pattern, String formatted) {
        return ((String) pattern).isEmpty() ? null : formatted;
    }

    private static void timestamps(FunctionTable table, Column.Type type) {
        boolean instant = type == TIMESTAMP;
        table.addTotal("ISFINITE", Column.Type.BOOLEAN, List.of(type), v -> !Infinity.is(TimeValues.millis(v[0])));
        add(table, "DATE_TRUNC", type, List.of(VARCHAR, type),
                (v, zone) -> TimeFields.truncate(TimeFields.unit(v[0]), v[1], zone));
        add(table, "DATE_BIN", type, List.of(INTERVAL, type, type),
                (v, _) -> DateTimes.bin((Interval) v[0], v[1], v[2]));
        Signature.ResultType age = TimeOperators.interval(NamedType.Variant.TEXT);
        table.add("AGE", TimeOperators
                .zoned("AGE", INTERVAL, List.of(type, type), (v, zone) -> DateTimes.age(v[0], v[1], zone))
                .returning(age));
        table.add("AGE", Signature.of(INTERVAL, List.of(type), Computed.ofSession("AGE", (v, frame) -> {
            ZoneId zone = instant ? frame.zone() : ZoneOffset.UTC;
            return DateTimes.age(LocalTimes.startOf(LocalTimes.date(frame.nowMillis(), frame.zone()), zone),
                    v[0], zone);
        })).asTotal().returning(age));
        table.add("TO_CHAR", Signature.of(VARCHAR, List.of(type, VARCHAR), Computed.ofSession("TO_CHAR",
                (v, frame) -> Infinity.is(TimeValues.millis(v[0]))
                        ? null
                        : emptyAsNull(v[1],
                                TimeFormat.format(v[0], (String) v[1], instant ? frame.zone() : null,
                                        table.dialect())))));
    }

    private static void fields(FunctionTable table) {
        boolean exact = table.dialect() == Dialect.POSTGRESQL;
        List<Column.Type> types = new ArrayList<>(TimeOperators.timestamps(table));
        types.addAll(List.of(DATE, TIME, INTERVAL));
        Map<String, TimeField> functions = Map.of("YEAR", TimeField.YEAR, "QUARTER", TimeField.QUARTER, "MONTH",
                TimeField.MONTH, "WEEK",
                TimeField.WEEK, "DAYOFYEAR", TimeField.DOY, "DAYOFMONTH", TimeField.DAY, "DAYOFWEEK", TimeField.DOW,
                "HOUR", TimeField.HOUR,
                "MINUTE", TimeField.MINUTE, "SECOND", TimeField.SECOND);
        for (Column.Type type : types) {
            RoundingMode whole = type == INTERVAL ? RoundingMode.DOWN : RoundingMode.FLOOR;
            add(table, "EXTRACT", exact ? DECIMAL : BIGINT, List.of(VARCHAR, type), (v, zone) -> {
                BigDecimal field = TimeFields.extract(TimeFields.field(v[0]), type, v[1], zone);
                return exact ? field : (Object) field.setScale(0, whole).longValue();
            });
            add(table, "DATE_PART", DOUBLE, List.of(VARCHAR, type),
                    (v, zone) -> TimeFields.extract(TimeFields.field(v[0]), type, v[1], zone).doubleValue());
            // JDBC counts the days of the week from 1.
            functions.forEach((name, field) -> add(table, name, BIGINT, List.of(type),
                    (v, zone) -> TimeFields.extract(field, type, v[0], zone).longValue()
                            + (field == TimeField.DOW ? 1 : 0)));
        }
    }

    /** {@link Dialect#NOKV} has no local timestamps. It represents one by the instant that shows the same in the session's zone. */
    private static void zones(FunctionTable table) {
        if (table.dialect() == Dialect.NOKV) {
            add(table, "NOKV_LOCAL_IN", TIMESTAMP, List.of(TIMESTAMP, VARCHAR),
                    (v, session) -> TimeValues.ofWall(TimeValues.wall(v[0], zone(v[1])), session));
            add(table, "NOKV_INSTANT_OF", TIMESTAMP, List.of(TIMESTAMP, VARCHAR),
                    (v, session) -> TimeValues.ofWall(TimeValues.wall(v[0], session), zone(v[1])));
        } else {
            add(table, "NOKV_LOCAL_IN", LOCAL_TIMESTAMP, List.of(TIMESTAMP, VARCHAR),
                    (v, _) -> TimeValues.wall(v[0], zone(v[1])));
            add(table, "NOKV_LOCAL_IN", TIMESTAMP, List.of(LOCAL_TIMESTAMP, VARCHAR),
                    (v, _) -> TimeValues.ofWall(v[0], zone(v[1])));
            table.alias("NOKV_LOCAL_IN", "NOKV_INSTANT_OF");
            add(table, "TIMEZONE", LOCAL_TIMESTAMP, List.of(VARCHAR, TIMESTAMP),
                    (v, _) -> TimeValues.wall(v[1], zone(v[0])));
            add(table, "TIMEZONE", TIMESTAMP, List.of(VARCHAR, LOCAL_TIMESTAMP),
                    (v, _) -> TimeValues.ofWall(v[1], zone(v[0])));
        }
    }

    /** Accepts names and abbreviations. It rejects an offset, because PostgreSQL reads that with the opposite sign. */
    private static ZoneId zone(Object value) {
        ZoneId zone = ZoneNames.find((String) value);
        if (zone == null) {
            throw SqlState.INVALID_PARAMETER.failure("time zone '" + Casts.shorten((String) value) + "' not recognized")
                    .withHint("use a name such as 'Europe/Berlin' or 'UTC'");
        }
        return zone;
    }

    private static void constructors(FunctionTable table) {
        add(table, "TO_TIMESTAMP", TIMESTAMP, List.of(DOUBLE),
                (v, _) -> DateTimes.ofEpochSeconds(MathFunctions.real(v[0])));
        add(table, "MAKE_DATE", DATE, List.of(INTEGER, INTEGER, INTEGER),
                (v, _) -> DateTimes.date((Integer) v[0], (Integer) v[1], (Integer) v[2]));
        add(table, "MAKE_TIME", TIME, List.of(INTEGER, INTEGER, DOUBLE),
                (v, _) -> DateTimes.time((Integer) v[0], (Integer) v[1], MathFunctions.real(v[2])));
        List<Column.Type> fields = List.of(INTEGER, INTEGER, INTEGER, INTEGER, INTEGER, DOUBLE);
        TimeOperators.ZonedBody timestamp = (v,
                zone) -> TimeValues.ofWall(
                        DateTimes.plusMicros(
                                DateTimes.midnight(DateTimes.date((Integer) v[0], (Integer) v[1], (Integer) v[2])),
                                TimeValues.microOfDay(
                                        DateTimes.time((Integer) v[3], (Integer) v[4], MathFunctions.real(v[5])))),
                        zone);
        add(table, "MAKE_TIMESTAMP", TimeOperators.timestamps(table).getLast(), fields, timestamp);
        add(table, "MAKE_TIMESTAMPTZ", TIMESTAMP, fields, timestamp);
        add(table, "TO_TIMESTAMP", TIMESTAMP, List.of(VARCHAR, VARCHAR), (v, zone) -> TimeValues
                .ofWall(DateTimes.plusMicros(TimeParser.parse((String) v[0], (String) v[1]), 0), zone));
        add(table, "TO_DATE", DATE, List.of(VARCHAR, VARCHAR),
                (v, _) -> ofMillis(DATE, TimeParser.parse((String) v[0], (String) v[1])));
        table.add("DATE", (resolver,
                operands) -> operands.size() == 1 ? TypedCall.castRule(DATE).resolve(resolver, operands) : null);
        table.nameParameters("MAKE_INTERVAL", "years", "months", "weeks", "days", "hours", "mins", "secs");
        List<TimeField> units = List.of(TimeField.YEAR, TimeField.MONTH, TimeField.WEEK, TimeField.DAY, TimeField.HOUR,
                TimeField.MINUTE, TimeField.SECOND);
        for (int count = 0; count <= units.size(); count++) {
            add(table, "MAKE_INTERVAL", INTERVAL,
                    units.stream().limit(count).map(unit -> unit == TimeField.SECOND ? DOUBLE : INTEGER).toList(),
                    (v, _) -> IntStream.range(0, v.length)
                            .mapToObj(i -> Interval.of(units.get(i)).times(MathFunctions.real(v[i])))
                            .reduce(Interval.ZERO, Interval::plus));
        }
    }

    /** Adds FLOOR and CEIL to a unit, and JDBC's TIMESTAMPADD and TIMESTAMPDIFF. PostgreSQL has none of them. */
    private static void standard(FunctionTable table) {
        List<Column.Type> types = new ArrayList<>(TimeOperators.timestamps(table));
        types.addAll(List.of(DATE, TIME));
        for (Column.Type type : types) {
            add(table, "FLOOR", type, List.of(type, VARCHAR),
                    (v, zone) -> ofMillis(type,
                            TimeFields.round(false, TimeFields.unit(v[1]), millis(type, v[0]), zone)));
            add(table, "CEIL", type, List.of(type, VARCHAR),
                    (v, zone) -> ofMillis(type,
                            TimeFields.round(true, TimeFields.unit(v[1]), millis(type, v[0]), zone)));
            add(table, "TIMESTAMPDIFF", INTEGER, List.of(VARCHAR, type, type),
                    (v, zone) -> DateTimes.unitsBetween(TimeFields.unit(v[0]), millis(type, v[1]), millis(type, v[2]),
                            zone));
            add(table, "TIMESTAMPADD", type, List.of(VARCHAR, BIGINT, type), (v, zone) -> ofMillis(type,
                    DateTimes.plus(millis(type, v[2]),
                            Interval.of(TimeFields.unit(v[0])).times(MathFunctions.real(v[1])), zone)));
        }
        // A date plus hours is a timestamp.
        Signature ofTimestamp = TimeOperators.zoned("TIMESTAMPADD", TIMESTAMP, List.of(VARCHAR, BIGINT, TIMESTAMP),
                (v, zone) -> DateTimes.plus(v[2],
                        Interval.of(TimeFields.unit(v[0])).times(MathFunctions.real(v[1])), zone));
        table.add("TIMESTAMPADD", (resolver, operands) -> operands.size() == 3 && operands.get(2).id() == DATE
                && isBelowDay(operands.get(0).text())
                        ? ofTimestamp.resolve(resolver, operands)
                        : null);
    }

    private static boolean isBelowDay(@Nullable String unit) {
        return unit != null && TimeFields.unit(unit).compareTo(TimeField.DAY) < 0;
    }

    private static Object millis(Column.Type type, Object value) {
        return type == DATE ? DateTimes.midnight((Integer) value) : value;
    }

    private static Object ofMillis(Column.Type type, Object timestamp) {
        long millis = TimeValues.millis(timestamp);
        if (type == DATE) {
            return DateTimes.dateOf(millis);
        }
        return type == TIME
                ? TimeValues.time(Math.floorMod(millis, DateTimes.DAY_MILLIS) * 1_000_000 + TimeValues.nanos(timestamp))
                : timestamp;
    }
}
