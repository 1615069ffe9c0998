package io.nokv.sql.catalog;

import io.nokv.sql.api.Column;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The condition of a partial index. It is stored as a tree, and depends on no dialect, setting or function, so that every
 * writer and {@code nokv fsck} agree on the rows of the index. A column is its position in the table. A constant is a
 * text in PostgreSQL's form, and never null. That of an enum is its rank, which survives a renamed label.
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

        /** Returns whether the comparison is true if the column is less than, equal to or greater than the constant. */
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

    record Comparison(int column, Operator operator, String constant) implements IndexPredicate {}

    record In(int column, List<String> constants) implements IndexPredicate {}

    /** IS TRUE or IS FALSE, or IS NULL if {@code value} is null. */
    record Is(int column, @Nullable Boolean value) implements IndexPredicate {}

    record Not(IndexPredicate operand) implements IndexPredicate {}

    /** AND or OR. */
    record Junction(boolean isAnd, List<IndexPredicate> operands) implements IndexPredicate {}

    /** Returns whether a predicate may compare a column with constants. Other types depend on the dialect or the time zone. */
    static boolean isComparable(TableColumn column) {
        return isNumber(column) || isText(column) || switch (column.id()) {
            case BOOLEAN, DATE, UUID, ENUM -> true;
            default -> false;
        };
    }

    /** Returns whether a comparison with a constant keeps its meaning if the column changes from one type to another. */
    static boolean comparesAlike(TableColumn before, TableColumn after) {
        return (isNumber(before) && isNumber(after)) || (isText(before) && isText(after))
                || (before.id() == after.id() && Objects.equals(before.enumType(), after.enumType()));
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
}
