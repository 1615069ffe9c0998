package io.nokv.sql.table;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Casts;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.expr.TimeValues;
import io.nokv.sql.expr.Values;
import io.nokv.sql.type.Interval;
import io.nokv.sql.type.IntervalModifier;
import java.time.ZoneOffset;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The rules that the rows of temporary and permanent tables must satisfy, and the errors for their violations. */
public final class Constraints {
    private static final int MAX_DETAIL_CHARACTERS = 1_000;

    private Constraints() {}

    /** Applies the lengths and scales of the columns to a row in place. Fails with 23502 for a NULL in a NOT NULL column. */
    public static void conform(TableDefinition table, Object[] row) {
        for (int i = 0; i < row.length; i++) {
            TableColumn column = table.columns().get(i);
            if (row[i] == null && !column.nullable()) {
                throw SqlState.NOT_NULL_VIOLATION
                        .failure("null value in column \"" + column.name() + "\" of relation \""
                                + table.name() + "\" violates not-null constraint");
            }
            if (row[i] != null) {
                row[i] = conform(column, row[i]);
            }
        }
    }

    /** Returns a value of a column's type as the column stores it. */
    public static Object conform(TableColumn column, Object value) {
        if (column.id().hasTimes()) {
            return column.hasExactTimes()
                    ? TimeValues.round(column.id(), value, column.timeDigits())
                    : TimeValues.toMillis(column.id(), value);
        }

        if (column.enumType() != null) {
            return column.enumType().parse(value.toString(), ZoneOffset.UTC);
        }
        if (column.isChar()) {
            return value instanceof ArrayValue array
                    ? conform(column.withChar(false),
                            array.map(array.elementType(), each -> column.padded((String) each)))
                    : column.padded(column.precision() > 0 ? fit((String) value, column) : (String) value);
        }
        if (column.hasPackedModifier()) {
            return switch (value) {
                case ArrayValue array -> array.map(array.elementType(), each -> conform(column, each));
                case Interval interval -> IntervalModifier.unpack(column.modifier()).restrict(interval);
                default -> conform(column.unpacked(), value);
            };
        }
        if (value instanceof Number number) {
            return switch (column.id()) {
                case BIGINT -> number instanceof Long ? number : (Object) number.longValue();
                case INTEGER -> number instanceof Integer ? number : (Object) number.intValue();
                case DECIMAL -> column.precision() > 0
                        ? Casts.fitDecimal(Values.decimal(number), column.precision(), column.scale())
                        : number;
                default -> number;
            };
        }
        return value instanceof String text && column.precision() > 0 && text.length() > column.precision()
                ? fit(text, column)
                : value;
    }

    /** As in PostgreSQL, only blanks are cut off. */
    private static String fit(String text, TableColumn column) {
        String cut = Casts.fitText(text, column.precision(), false);
        if (text.chars().skip(cut.length()).anyMatch(c -> c != ' ')) {
            throw SqlState.STRING_TOO_LONG.failure(
                    "value too long for column " + column.name() + " of type character"
                            + (column.isChar() ? "(" : " varying(") + column.precision()
                            + ")");
        }
        return cut;
    }

    /** Fails with 23514 if a CHECK is false. {@code results} has the value of each of the table's checks for a row. */
    public static void requireChecks(TableDefinition table, Object[] results) {
        for (int i = 0; i < results.length; i++) {
            if (Boolean.FALSE.equals(results[i])) {
                throw SqlState.CHECK_VIOLATION.failure("new row for relation \"" + table.name()
                        + "\" violates check constraint \"" + table.checks().get(i).name() + "\"")
                        .ofConstraint(table.label(), table.checks().get(i).name());
            }
        }
    }

    /** Returns the error for a row whose key exists in a unique index. */
    public static SqlFailure duplicate(TableDefinition table, TableDefinition.Index index, Object[] row) {
        return SqlState.ALREADY_EXISTS
                .failure("duplicate key value violates unique constraint \"" + index.name() + "\": "
                        + index.columns().stream().map(at -> describe(table.columns().get(at), row[at]))
                                .collect(Collectors.joining(", ")))
                .ofConstraint(table.label(), index.name())
                .withDetail(describeKey(table, index.columns(), i -> row[index.columns().get(i)], Constraints::quoted)
                        + " already exists.");
    }

    private static String quoted(String name) {
        return name.matches("[a-z_][a-z0-9_]*") ? name : '"' + name.replace("\"", "\"\"") + '"';
    }

    /** Returns a key in the form that object mappers parse, such as {@code Key (a, b)=(1, x)}. */
    public static String describeKey(TableDefinition table, List<Integer> columns, IntFunction<Object> values,
            UnaryOperator<String> quoting) {
        return columns.stream().map(column -> quoting.apply(table.fields().get(column).label()))
                .collect(Collectors.joining(", ", "Key (", ")="))
                + IntStream.range(0, columns.size())
                        .mapToObj(i -> DataTypes.of(table.columns().get(columns.get(i)).id()).format(values.apply(i),
                                ZoneOffset.UTC))
                        .map(text -> Casts.fitText(text, MAX_DETAIL_CHARACTERS, false))
                        .collect(Collectors.joining(", ", "(", ")"));
    }

    /** Returns a column with its value, for an error message. */
    public static String describe(TableColumn column, Object value) {
        return column.name() + " = " + Casts.shorten(DataTypes.of(column.id()).format(value, ZoneOffset.UTC));
    }
}
