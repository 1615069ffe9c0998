package io.nokv.hadoop.spark;

import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.spark.sql.connector.expressions.Expression;
import org.apache.spark.sql.connector.expressions.Literal;
import org.apache.spark.sql.connector.expressions.NamedReference;
import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.unsafe.types.UTF8String;
import org.jspecify.annotations.Nullable;

/** The translation of those of Spark's predicates that have the same meaning in NoKV. Every method returns null for the others. */
final class PredicateSql {
    private static final int MAX_DEPTH = 64;
    private static final Set<String> EQUALITIES = Set.of("=", "<>", "<=>", "IN");
    private static final long MIN_DAY = LocalDate.of(1, 1, 1).toEpochDay();
    private static final long MAX_DAY = LocalDate.of(9999, 12, 31).toEpochDay();
    private static final long DAY_MICROS = 86_400_000_000L;

    private final List<SqlColumn> columns;
    private final BooleanSupplier hasMicroseconds;

    /** @param hasMicroseconds tests whether the server keeps the microseconds of a literal */
    PredicateSql(List<SqlColumn> columns, BooleanSupplier hasMicroseconds) {
        this.columns = columns;
        this.hasMicroseconds = hasMicroseconds;
    }

    @Nullable
    String of(Predicate predicate) {
        return condition(predicate, 0);
    }

    private @Nullable String condition(Expression expression, int depth) {
        if (!(expression instanceof Predicate predicate) || depth > MAX_DEPTH || predicate.children().length == 0) {
            return null;
        }
        String operator = predicate.name();
        List<Expression> operands = List.of(predicate.children());
        if (operator.equals("AND") || operator.equals("OR") || operator.equals("NOT")) {
            List<String> parts = all(operands, operand -> condition(operand, depth + 1));
            return parts == null
                    ? null
                    : "(" + (operator.equals("NOT") ? "NOT " : "") + String.join(" " + operator + " ", parts) + ")";
        }
        SqlColumn column = column(operands.get(0));
        if (column == null) {
            return null;
        }
        String name = Sql.name(column.name());
        if (operator.equals("IS_NULL") || operator.equals("IS_NOT_NULL")) {
            return "(" + name + " " + operator.replace('_', ' ') + ")";
        }
        List<String> values = all(operands.subList(1, operands.size()), operand -> literal(column, operand));
        return values == null || values.isEmpty() ? null : comparison(operator, column, name, values);
    }

    private static @Nullable String comparison(String operator, SqlColumn column, String name, List<String> values) {
        String value = values.get(0);
        if (column.wire() == WireType.TEXT && !EQUALITIES.contains(operator)) {
            // NoKV orders an escape such as \xff as the byte that it stands for, and Spark as four characters.
            return switch (operator) {
                case "STARTS_WITH" -> "starts_with(" + name + ", " + value + ")";
                case "ENDS_WITH" -> "(right(" + name + ", length(" + value + ")) = " + value + ")";
                case "CONTAINS" -> "(strpos(" + name + ", " + value + ") > 0)";
                default -> null;
            };
        }
        return switch (operator) {
            case "=", "<>", "<", "<=", ">", ">=" -> "(" + name + " " + operator + " " + value + ")";
            case "<=>" -> "(" + name + " IS NOT DISTINCT FROM " + value + ")";
            case "IN" -> "(" + name + " IN (" + String.join(", ", values) + "))";
            default -> null;
        };
    }

    private static @Nullable List<String> all(List<Expression> operands,
            Function<Expression, @Nullable String> translation) {
        List<String> texts = new ArrayList<>();
        for (Expression operand : operands) {
            String text = translation.apply(operand);
            if (text == null) {
                return null;
            }
            texts.add(text);
        }
        return texts;
    }

    private @Nullable SqlColumn column(Expression expression) {
        return expression instanceof NamedReference reference && reference.fieldNames().length == 1
                ? columns.stream().filter(column -> column.name().equals(reference.fieldNames()[0])).findFirst()
                        .orElse(null)
                : null;
    }

    private @Nullable String literal(SqlColumn column, Expression expression) {
        if (!column.isExact() || column.isArray() || !(expression instanceof Literal<?> literal)
                || !literal.dataType().equals(column.element())) {
            return null;
        }
        Object value = literal.value();
        if (value == null) {
            return "NULL::" + column.wireSql();
        }
        return switch (column.wire()) {
            case BOOLEAN, SMALLINT, BYTE, INTEGER, BIGINT -> value.toString();
            case REAL, DOUBLE -> typed(value, column);
            case NUMERIC -> ((Decimal) value).toJavaBigDecimal().toPlainString();
            case TEXT -> isStorable((UTF8String) value) ? Sql.literal(value.toString()) : null;
            case BYTEA -> typed("\\x" + HexFormat.of().formatHex((byte[]) value), column);
            case DATE -> isCommonDay((Integer) value) ? typed(LocalDate.ofEpochDay((Integer) value), column) : null;
            case TIMESTAMPTZ, TIMESTAMP -> timestamp((Long) value, column);
        };
    }

    private static boolean isStorable(UTF8String text) {
        return text.isValid() && text.toString().indexOf('\0') < 0;
    }

    private static boolean isCommonDay(long day) {
        return day >= MIN_DAY && day <= MAX_DAY;
    }

    private @Nullable String timestamp(long micros, SqlColumn column) {
        if (!isCommonDay(Math.floorDiv(micros, DAY_MICROS))
                || (micros % 1_000 != 0 && !hasMicroseconds.getAsBoolean())) {
            return null;
        }
        String utc = Instant.EPOCH.plus(micros, ChronoUnit.MICROS).toString();
        return typed(column.wire() == WireType.TIMESTAMPTZ ? utc : utc.replace("Z", ""), column);
    }

    private static String typed(Object text, SqlColumn column) {
        return Sql.literal(text.toString()) + "::" + column.wireSql();
    }

    /** Returns the directory below which a predicate on {@code files} keeps all rows, or the empty text for the root. */
    static String subtree(Predicate predicate) {
        Expression[] operands = predicate.children();
        if (!(predicate.name().equals("STARTS_WITH") || predicate.name().equals("="))
                || !(operands[0] instanceof NamedReference column && column.fieldNames()[0].equals("path"))
                || !(operands[1] instanceof Literal<?> literal && literal.value() instanceof UTF8String value)) {
            return "";
        }
        // The server rejects a path with a malformed escape.
        String prefix = value.toString().split("\\\\", -1)[0];
        return prefix.startsWith("/") ? prefix.substring(0, prefix.lastIndexOf('/')) : "";
    }
}
