package io.nokv.sql.table;

import io.nokv.sql.catalog.IndexPredicate;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.expr.Values;
import io.nokv.sql.type.EnumValue;
import java.math.BigDecimal;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/** The evaluation of an {@link IndexPredicate}, and the conversions of its constants. */
public final class PredicateValues {
    private PredicateValues() {}

    /** Returns the test for whether an index has an entry for a row. */
    public static Predicate<Object[]> rowsOf(TableDefinition table, TableDefinition.Index index) {
        return index.predicate() == null ? _ -> true : compile(index.predicate(), true, table.columns());
    }

    /** Returns the test for whether a condition has a truth value. It has neither if it is NULL. */
    private static Predicate<Object[]> compile(IndexPredicate predicate, boolean truth, List<TableColumn> columns) {
        return switch (predicate) {
            case IndexPredicate.Comparison(int at, IndexPredicate.Operator operator, String text) -> {
                TableColumn column = columns.get(at);
                Object constant = decode(column, text);
                yield row -> row[at] != null
                        && operator.holds(Values.compare(comparable(column, row[at]), constant)) == truth;
            }
            case IndexPredicate.In(int at, List<String> texts) -> {
                TableColumn column = columns.get(at);
                List<Object> constants = texts.stream().map(text -> decode(column, text)).toList();
                yield row -> row[at] != null && contains(constants, comparable(column, row[at])) == truth;
            }
            case IndexPredicate.Is is -> row -> Objects.equals(row[is.column()], is.value()) == truth;
            case IndexPredicate.Not(IndexPredicate operand) -> compile(operand, !truth, columns);
            case IndexPredicate.Junction(boolean isAnd, List<IndexPredicate> operands) -> {
                List<Predicate<Object[]>> tests = operands.stream().map(each -> compile(each, truth, columns)).toList();
                yield row -> isAnd == truth
                        ? tests.stream().allMatch(test -> test.test(row))
                        : tests.stream().anyMatch(test -> test.test(row));
            }
        };
    }

    private static boolean contains(List<Object> constants, Object value) {
        return constants.stream().anyMatch(constant -> Values.compare(value, constant) == 0);
    }

    /** Returns the form in which a column's value is compared. That of an enum is its rank. */
    public static Object comparable(TableColumn column, Object value) {
        if (column.enumType() == null) {
            return value;
        }
        return value instanceof EnumValue known
                ? known.rank()
                : column.enumType().parse(value.toString(), ZoneOffset.UTC).rank();
    }

    /** Returns the constant for the text of a literal. Fails if the text is no value of the column's type. */
    public static String encode(TableColumn column, String literal) {
        if (column.enumType() != null) {
            return comparable(column, literal).toString();
        }
        Object value = DataTypes.of(column.id()).parse(literal, ZoneOffset.UTC);
        return IndexPredicate.isNumber(column)
                ? Values.decimal((Number) value).toPlainString()
                : DataTypes.of(column.id()).format(value, ZoneOffset.UTC);
    }

    /** Returns the comparable value of a constant. */
    public static Object decode(TableColumn column, String constant) {
        if (!IndexPredicate.isNumber(column) && column.enumType() == null) {
            return DataTypes.of(column.id()).parse(constant, ZoneOffset.UTC);
        }
        BigDecimal number = new BigDecimal(constant);
        boolean isLong = number.scale() == 0 && number.unscaledValue().bitLength() < Long.SIZE;
        return isLong ? (Object) number.longValue() : number;
    }
}
