package io.nokv.sql.engine;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.expr.RelativeTimes;
import io.nokv.sql.expr.Values;
import io.nokv.sql.parse.syntax.StoredText;
import io.nokv.sql.pgcatalog.Identifiers;
import io.nokv.sql.type.DataType;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Predicate;

/** The rewriting that gives the time constants of a default or a check the values that they have in the session that defines it. */
final class TimeLiterals {
    private TimeLiterals() {}

    /**
     * Returns an expression whose constant instants do not depend on the time zone.
     *
     * @param nowMillis the time to which {@code 'now'} and {@code 'today'} refer; empty to keep these texts
     * @param planner plans the expression with parameters in place of the candidate strings, which reveals their types
     */
    static String pinned(String expression, ZoneId zone, OptionalLong nowMillis, Function<String, Prepared> planner) {
        StoredText text = StoredText.ofExpression(expression);
        Predicate<String> isCandidate = value -> RelativeTimes.isRelative(value)
                ? nowMillis.isPresent()
                : lacksOffset(value);
        List<String> candidates = new ArrayList<>();
        String probe = text.withStrings(
                value -> isCandidate.test(value) && candidates.add(value) ? " $" + candidates.size() + " " : null);
        if (candidates.isEmpty()) {
            return expression;
        }
        Iterator<Column.Type> types = planner.apply(probe).parameters().iterator();
        return text.withStrings(value -> {
            if (!isCandidate.test(value)) {
                return null;
            }
            Column.Type type = types.next();
            if (!RelativeTimes.isRelative(value)) {
                return type == typeOf(value).id() ? literal(type, value, zone) : null;
            }
            return RelativeTimes.appliesTo(type)
                    ? literal(type, RelativeTimes.resolve(value, nowMillis.orElseThrow(), zone), zone)
                    : null;
        });
    }

    private static String literal(Column.Type id, String value, ZoneId zone) {
        DataType type = DataTypes.of(id);
        return Identifiers.literal(type.format(type.parse(value, zone), zone));
    }

    private static DataType typeOf(String value) {
        return DataTypes.of(value.startsWith("{") ? Column.Type.TIMESTAMP_ARRAY : Column.Type.TIMESTAMP);
    }

    private static boolean lacksOffset(String value) {
        try {
            return !Values.same(typeOf(value).parse(value, ZoneOffset.UTC),
                    typeOf(value).parse(value, ZoneOffset.ofHours(1)));
        } catch (SqlFailure _) {
            // The string is not a time.
            return false;
        }
    }
}
