package io.nokv.sql.engine;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.SearchPath;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.TimeValues;
import io.nokv.sql.typing.Coercions;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The rules for the types of columns that depend on PostgreSQL mode. */
record ColumnRules(SessionContext context) {
    private static final Pattern PRECISION = Pattern.compile("\\(\\s*(\\d{1,9})\\s*\\)");

    private boolean isPostgresMode() {
        return context.searchPath() != SearchPath.SHARED;
    }

    /** Returns the scale of a new column. {@code declared} is the text of its type, or empty. */
    int scale(Column.Type type, int scale, String declared) {
        if (!type.hasTimes() || !isPostgresMode()) {
            return scale;
        }
        Matcher digits = PRECISION.matcher(declared);
        return TableColumn
                .timeScale(digits.find() ? Math.min(Integer.parseInt(digits.group(1)), TimeValues.MAX_DIGITS) : -1);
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
