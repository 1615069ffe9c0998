package io.nokv.sql.engine;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.expr.Values;
import io.nokv.sql.parse.syntax.StoredText;
import io.nokv.sql.pgcatalog.Identifiers;
import io.nokv.sql.type.DataType;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;

/** The rewriting that gives the time constants of a default or a check the offset of the session that defines it. */
final class TimeLiterals {
    private TimeLiterals() {}

    /**
     * Returns an expression whose constant instants do not depend on the time zone.
     *
     * @param planner plans the expression with parameters in place of the candidate strings, which reveals their types
     */
    static String withOffsets(String expression, ZoneId zone, Function<String, Prepared> planner) {
        StoredText text = StoredText.ofExpression(expression);
        List<String> candidates = new ArrayList<>();
        String probe = text.withStrings(
                value -> lacksOffset(value) && candidates.add(value) ? " $" + candidates.size() + " " : null);
        if (candidates.isEmpty()) {
            return expression;
        }
        Iterator<Column.Type> types = planner.apply(probe).parameters().iterator();
        return text.withStrings(value -> {
            DataType type = typeOf(value);
            return lacksOffset(value) && types.next() == type.id()
                    ? Identifiers.literal(type.format(type.parse(value, zone), zone))
                    : null;
        });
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
