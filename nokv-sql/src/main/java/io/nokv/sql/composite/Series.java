package io.nokv.sql.composite;

import static io.nokv.sql.api.Column.Type.BIGINT;
import static io.nokv.sql.api.Column.Type.DECIMAL;
import static io.nokv.sql.api.Column.Type.DOUBLE;
import static io.nokv.sql.api.Column.Type.INTEGER;
import static io.nokv.sql.api.Column.Type.INTERVAL;
import static io.nokv.sql.api.Column.Type.LOCAL_TIMESTAMP;
import static io.nokv.sql.api.Column.Type.TIMESTAMP;

import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.DateTimes;
import io.nokv.sql.expr.TimeValues;
import io.nokv.sql.expr.Values;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.Interval;
import io.nokv.sql.typing.Computed;
import io.nokv.sql.typing.FunctionTable;
import io.nokv.sql.typing.Signature;
import io.nokv.sql.unnest.SetFunctions;
import java.math.BigDecimal;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The sets of {@code generate_series}. Their elements are computed when they are read. */
final class Series {
    private static final String NAME = SetFunctions.setOf("generate_series");

    private Series() {}

    static void register(FunctionTable table) {
        if (table.dialect() == Dialect.POSTGRESQL) {
            numbers(table, INTEGER, BigDecimal::intValue);
            table.add(NAME, times(LOCAL_TIMESTAMP));
        } else {
            for (int arity = 2; arity <= 3; arity++) {
                table.add(NAME, BIGINT.array(), Collections.nCopies(arity, DOUBLE), v -> {
                    BigDecimal step = BigDecimal.valueOf(v.length > 2 ? Values.whole(v[2]) : 1);
                    return series(BigDecimal.valueOf(Values.whole(v[0])), v[1], step.signum(), step::add,
                            BigDecimal::longValue);
                });
            }
        }
        numbers(table, BIGINT, BigDecimal::longValue);
        numbers(table, DECIMAL, number -> number);
        table.add(NAME, times(TIMESTAMP));
    }

    private static void numbers(FunctionTable table, Column.Type type, Function<BigDecimal, Object> conversion) {
        for (int arity = 2; arity <= 3; arity++) {
            table.add(NAME, type.array(), Collections.nCopies(arity, type), v -> {
                BigDecimal step = v.length > 2 ? Values.decimal((Number) v[2]) : BigDecimal.ONE;
                return series(Values.decimal((Number) v[0]), v[1], step.signum(), step::add, conversion);
            });
        }
    }

    private static Signature times(Column.Type type) {
        return Signature.of(type.array(), List.of(type, type, INTERVAL), Computed.ofSession(NAME, (v, frame) -> {
            Interval step = (Interval) v[2];
            return series(v[0], v[1], step.compareTo(Interval.ZERO),
                    time -> TimeValues.limit(type,
                            DateTimes.plus(time, step, type == TIMESTAMP ? frame.zone() : ZoneOffset.UTC), frame),
                    time -> time);
        }));
    }

    private static <T> Iterable<Object> series(T first, Object last, int direction, UnaryOperator<T> next,
            Function<T, Object> conversion) {
        if (direction == 0) {
            throw SqlState.INVALID_PARAMETER.failure("the step of generate_series cannot be zero");
        }
        return () -> Stream
                .iterate(first, value -> Integer.signum(Values.compare(value, last)) != Integer.signum(direction), next)
                .map(conversion).iterator();
    }
}
