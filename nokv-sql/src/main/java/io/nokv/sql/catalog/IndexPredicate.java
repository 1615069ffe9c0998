package io.nokv.sql.catalog;

import io.nokv.sql.api.Column;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.expr.Values;
import io.nokv.sql.pgcatalog.Identifiers;
import io.nokv.sql.type.EnumValue;
import java.math.BigDecimal;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The condition of a partial index. It is stored as a tree, and depends on no dialect, setting or function, so that every
 * writer and {@code nokv fsck} agree on the rows of the index. A column is its position in the table. A constant is a
 * {@linkplain #comparable comparable value}, and never null.
 */
public sealed interface IndexPredicate {
    /** The comparisons. Their names are a stored format. */
    enum Operator {
        EQUAL("="), NOT_EQUAL("<>"), LESS("<"), LESS_OR_EQUAL("<="), GREATER(">"), GREATER_OR_EQUAL(">=");

        private final String symbol;

        Operator(String symbol) {
            this.symbol = symbol;
        }

        public String symbol() {
            return symbol;
        }

        /** Returns whether the comparison is true for a result of {@link Values#compare}. */
        public boolean holds(int order) {
            return switch (this) {
                case EQUAL -> order == 0;
                case NOT_EQUAL -> order != 0;
                case LESS -> order < 0;
                case LESS_OR_EQUAL -> order <= 0;
                case GREATER -> order > 0;
                case GREATER_OR_EQUAL -> order >= 0;
            };
        }
    }

    record Comparison(int column, Operator operator, Object constant) implements IndexPredicate {}

    record In(int column, List<Object> constants) implements IndexPredicate {}

    /** IS TRUE or IS FALSE, or IS NULL if {@code value} is null. */
    record Is(int column, @Nullable Boolean value) implements IndexPredicate {}

    record Not(IndexPredicate operand) implements IndexPredicate {}

    /** AND or OR. */
    record Junction(boolean isAnd, List<IndexPredicate> operands) implements IndexPredicate {}

    /** Returns whether the index has an entry for a row. */
    default boolean matches(List<TableColumn> columns, Object[] row) {
        return has(true, columns, row);
    }

    /** Returns whether the condition has a truth value. It has neither if it is NULL. */
    private boolean has(boolean truth, List<TableColumn> columns, Object[] row) {
        return switch (this) {
            case Comparison(int column, Operator operator, Object constant) -> row[column] != null
                    && operator.holds(Values.compare(comparable(columns.get(column), row[column]), constant)) == truth;
            case In(int column, List<Object> constants) ->
                row[column] != null && contains(constants, comparable(columns.get(column), row[column])) == truth;
            case Is is -> Objects.equals(row[is.column], is.value) == truth;
            case Not(IndexPredicate operand) -> operand.has(!truth, columns, row);
            case Junction(boolean isAnd, List<IndexPredicate> operands) -> isAnd == truth
                    ? operands.stream().allMatch(each -> each.has(truth, columns, row))
                    : operands.stream().anyMatch(each -> each.has(truth, columns, row));
        };
    }

    private static boolean contains(List<Object> constants, Object value) {
        return constants.stream().anyMatch(constant -> Values.compare(value, constant) == 0);
    }

    /** Returns the form in which a column's value is compared. That of an enum is its rank, which survives a renamed label. */
    static Object comparable(TableColumn column, Object value) {
        if (column.enumType() == null) {
            return value;
        }
        return value instanceof EnumValue known
                ? known.rank()
                : column.enumType().parse(value.toString(), ZoneOffset.UTC).rank();
    }

    /** Returns whether a predicate may compare a column with constants. Other types depend on the dialect or the time zone. */
    static boolean isComparable(TableColumn column) {
        return isNumber(column) || isText(column) || switch (column.id()) {
            case BOOLEAN, DATE, UUID, ENUM -> true;
            default -> false;
        };
    }

    static boolean isNumber(TableColumn column) {
        return switch (column.id()) {
            case SMALLINT, INTEGER, BIGINT, DECIMAL -> true;
            default -> false;
        };
    }

    static boolean isText(TableColumn column) {
        return !column.isChar() && (column.id() == Column.Type.TEXT || column.id() == Column.Type.VARCHAR);
    }

    /** Returns the stored text of a constant. */
    static String encode(TableColumn column, Object constant) {
        return isNumber(column) || column.enumType() != null
                ? Values.decimal((Number) constant).toPlainString()
                : DataTypes.of(column.id()).format(constant, ZoneOffset.UTC);
    }

    /** Reverses {@link #encode}. */
    static Object decode(TableColumn column, String text) {
        if (!isNumber(column) && column.enumType() == null) {
            return DataTypes.of(column.id()).parse(text, ZoneOffset.UTC);
        }
        BigDecimal number = new BigDecimal(text);
        return number.scale() == 0 && number.unscaledValue().bitLength() < Long.SIZE ? (Object) number.longValue() : number;
    }

    /** Returns the conditions on single columns. */
    default Stream<IndexPredicate> leaves() {
        return switch (this) {
            case Not(IndexPredicate operand) -> operand.leaves();
            case Junction junction -> junction.operands.stream().flatMap(IndexPredicate::leaves);
            default -> Stream.of(this);
        };
    }

    /** Returns the columns that the condition reads. */
    default List<Integer> columns() {
        return leaves().map(IndexPredicate::column).distinct().toList();
    }

    /** Returns whether the condition compares one of some columns with a constant. */
    default boolean compares(IntPredicate columns) {
        return leaves().anyMatch(leaf -> !(leaf instanceof Is is && is.value == null) && columns.test(column(leaf)));
    }

    private static int column(IndexPredicate leaf) {
        return switch (leaf) {
            case Comparison comparison -> comparison.column;
            case In in -> in.column;
            case Is is -> is.column;
            case Not _,Junction _ -> throw new AssertionError(leaf);
        };
    }

    /** Returns the condition as SQL. As in PostgreSQL, everything but a single column is in parentheses. */
    default String print(TableDefinition table) {
        if (this instanceof Comparison flag && flag.operator == Operator.EQUAL && flag.constant.equals(true)) {
            return name(table, flag.column);
        }
        return "(" + switch (this) {
            case Comparison(int column, Operator operator, Object constant) ->
                name(table, column) + " " + operator.symbol + " " + literal(table, column, constant);
            case In(int column, List<Object> constants) -> constants.stream().map(each -> literal(table, column, each))
                    .collect(Collectors.joining(", ", name(table, column) + " IN (", ")"));
            case Is is -> name(table, is.column) + " IS " + truth(is.value);
            case Not(Is is) -> name(table, is.column) + " IS NOT " + truth(is.value);
            case Not(IndexPredicate operand) -> "NOT " + operand.print(table);
            case Junction(boolean isAnd, List<IndexPredicate> operands) ->
                operands.stream().map(each -> each.print(table)).collect(Collectors.joining(isAnd ? " AND " : " OR "));
        } + ")";
    }

    private static String truth(@Nullable Boolean value) {
        return value == null ? "NULL" : value ? "TRUE" : "FALSE";
    }

    private static String name(TableDefinition table, int column) {
        return Identifiers.quote(table.fields().get(column).label());
    }

    private static String literal(TableDefinition table, int position, Object constant) {
        TableColumn column = table.columns().get(position);
        if (column.enumType() != null) {
            return Identifiers.literal(column.enumType().withRank((Long) constant).label());
        }
        if (constant instanceof Boolean) {
            return constant.toString();
        }
        return isNumber(column) ? encode(column, constant) : Identifiers.literal(encode(column, constant));
    }
}
