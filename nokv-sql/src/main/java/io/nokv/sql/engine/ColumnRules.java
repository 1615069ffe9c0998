package io.nokv.sql.engine;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.PostgresType;
import io.nokv.sql.catalog.SearchPath;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.TimeValues;
import io.nokv.sql.typing.Coercions;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The rules for the types, defaults and checks of columns that depend on PostgreSQL mode. */
record ColumnRules(SessionContext context) {
    private static final Pattern PRECISION = Pattern.compile("\\(\\s*(\\d{1,9})\\s*\\)");

    private static final Pattern MODIFIER = Pattern.compile("\\(\\s*(\\d{1,9})\\s*(?:,\\s*(\\d{1,9})\\s*)?\\)");
    private static final Pattern PLAIN_LITERAL = Pattern
            .compile("(?i)'(?:[^']++|'')*+'|-?\\d++(?:\\.\\d++)?|true|false|null");

    /** Returns whether an expression is a literal that means the same in every dialect. */
    static boolean isPlainLiteral(String expression) {
        return PLAIN_LITERAL.matcher(expression.strip()).matches();
    }

    /** Applies {@link TimeLiterals#pinned} to a check. */
    String pinnedCheck(String expression, Function<String, Prepared> planner) {
        return TimeLiterals.pinned(expression, context.state().zone(), OptionalLong.of(nowMillis()), planner);
    }

    /** Applies {@link TimeLiterals#pinned} to a default. Outside PostgreSQL mode, {@code 'now'} remains the time of each insert. */
    String pinnedDefault(String expression, Function<String, Prepared> planner) {
        return TimeLiterals.pinned(expression, context.state().zone(),
                isPostgresMode() ? OptionalLong.of(nowMillis()) : OptionalLong.empty(), planner);
    }

    private long nowMillis() {
        return context.state().nowMillis(context.engine.ports().clock().wallMillis());
    }

    private boolean isPostgresMode() {
        return context.searchPath() != SearchPath.SHARED;
    }

    /** Returns the scale of a new column. {@code declared} is the text of its type, or empty. */
    int scale(Column.Type type, int scale, String declared) {
        if (type == Column.Type.VARCHAR_ARRAY || type == Column.Type.DECIMAL_ARRAY) {
            return elementModifier(type.element(), declared);
        }
        if (!type.hasTimes() || !isPostgresMode()) {
            return scale;
        }
        Matcher digits = PRECISION.matcher(declared);
        return TableColumn
                .timeScale(digits.find() ? Math.min(Integer.parseInt(digits.group(1)), TimeValues.MAX_DIGITS) : -1);
    }

    /** Returns the modifier of an array's elements, or 0 if the table does not enforce one. */
    private int elementModifier(Column.Type element, String declared) {
        Matcher numbers = MODIFIER.matcher(declared);
        if (!numbers.find()) {
            return 0;
        }
        if (!isPostgresMode()) {
            context.state().warn("the modifier in " + declared + " is ignored; only PostgreSQL mode enforces it");
            return 0;
        }
        int precision = Integer.parseInt(numbers.group(1));
        int scale = numbers.group(2) == null ? 0 : Integer.parseInt(numbers.group(2));
        return scale > precision ? 0 : Math.max(0, PostgresType.modifier(element, precision, scale));
    }

    /** Checks ALTER TYPE without USING. A conversion that needs an explicit cast fails with 42804 in PostgreSQL mode, and otherwise causes a warning. */
    void checkConversion(TableColumn from, TableColumn to, String declared) {
        if (Coercions.isAssignable(Coercions.baseOf(from.id()), Coercions.baseOf(to.id()))) {
            return;
        }
        if (isPostgresMode()) {
            throw SqlState.DATATYPE_MISMATCH
                    .failure("column \"" + from.name() + "\" cannot be cast automatically to type " + declared)
                    .withHint("add USING with an expression that computes the new value");
        }
        context.state().warn("column \"" + from.name() + "\" is converted to type " + declared
                + " by an explicit cast, which can change the meaning of its values; add USING to state the conversion");
    }
}
