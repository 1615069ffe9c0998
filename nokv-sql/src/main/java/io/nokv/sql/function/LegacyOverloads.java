package io.nokv.sql.function;

import static io.nokv.sql.api.Column.Type.DATE;
import static io.nokv.sql.api.Column.Type.DECIMAL;
import static io.nokv.sql.api.Column.Type.INTEGER;
import static io.nokv.sql.api.Column.Type.TIMESTAMP;
import static io.nokv.sql.api.Column.Type.VARCHAR;

import io.nokv.sql.api.Column;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.typing.FunctionTable;
import io.nokv.sql.typing.Operand;
import io.nokv.sql.typing.Resolver;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import org.apache.calcite.sql.SqlNumericLiteral;

/**
 * Calls that worked in release 0.2.0, but for which PostgreSQL's rules choose an overload that fails, or none. In {@link Dialect#NOKV}, each rule
 * resolves such a call with the operand types that it had then.
 */
final class LegacyOverloads {
    /** Six or more digits can be a date. */
    private static final Pattern DAYS = Pattern.compile(" *[+-]?\\d{1,5} *");
    private static final Pattern NUMBER = Pattern.compile(" *[+-]?[\\d.]+ *");
    private static final Pattern NUMBER_FORMAT = Pattern.compile("(FM)?[90,.GDS ]*[90][90,.GDS ]*");

    private LegacyOverloads() {}

    /** Adds the rules. They must precede the other rules of their names. */
    static void register(FunctionTable table) {
        if (table.dialect() != Dialect.NOKV) {
            return;
        }
        // CURRENT_DATE - '7'
        add(table, "-", DATE, INTEGER, (a, b) -> a.id() == DATE && matches(DAYS, b));
        // The difference of two attribute values is not the removal of a JSON key.
        add(table, "-", DECIMAL, DECIMAL, (a, b) -> b.id() == VARCHAR && (a.id() == VARCHAR || matches(NUMBER, a)));
        add(table, "TO_CHAR", DECIMAL, VARCHAR,
                (a, b) -> (a.id() == VARCHAR || matches(NUMBER, a)) && matches(NUMBER_FORMAT, b));
        // coalesce(mtime, 0)
        add(table, "COALESCE", TIMESTAMP, TIMESTAMP,
                (a, b) -> a.id() == TIMESTAMP && b.isWhole() && b.node() instanceof SqlNumericLiteral);
    }

    private static void add(FunctionTable table, String name, Column.Type first, Column.Type second,
            BiPredicate<Operand, Operand> applies) {
        table.add(name, (resolver, operands) -> operands.size() == 2 && applies.test(operands.get(0), operands.get(1))
                ? Objects.requireNonNull(table.find(name)).resolve(resolver,
                        List.of(as(resolver, first, operands.get(0)), as(resolver, second, operands.get(1))))
                : null);
    }

    private static Operand as(Resolver resolver, Column.Type type, Operand operand) {
        return new Operand(resolver.nullable(resolver.type(type), operand.isNullable()), operand.node());
    }

    /** Returns whether the operand is an untyped string literal of the given form. */
    private static boolean matches(Pattern pattern, Operand operand) {
        String text = operand.text();
        return operand.isUnknown() && text != null && pattern.matcher(text).matches();
    }
}
