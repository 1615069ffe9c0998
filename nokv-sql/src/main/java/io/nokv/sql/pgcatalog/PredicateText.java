package io.nokv.sql.pgcatalog;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.IndexPredicate;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableDefinition;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The SQL text of the condition of a partial index. Parsing it gives the same condition. */
public final class PredicateText {
    private final TableDefinition table;

    private PredicateText(TableDefinition table) {
        this.table = table;
    }

    /** Returns the condition of an index, or null if it has all rows. */
    public static @Nullable String of(TableDefinition table, TableDefinition.Index index) {
        return index.predicate() == null ? null : new PredicateText(table).print(index.predicate());
    }

    /** As in PostgreSQL, everything but a single column is in parentheses. */
    private String print(IndexPredicate predicate) {
        if (predicate instanceof IndexPredicate.Comparison(int column, IndexPredicate.Operator operator, String constant)
                && operator == IndexPredicate.Operator.EQUAL && literal(column, constant).equals("true")) {
            return name(column);
        }
        return "(" + switch (predicate) {
            case IndexPredicate.Comparison(int column, IndexPredicate.Operator operator, String constant) ->
                name(column) + " " + operator.symbol() + " " + literal(column, constant);
            case IndexPredicate.In(int column, List<String> constants) -> constants.stream()
                    .map(each -> literal(column, each)).collect(Collectors.joining(", ", name(column) + " IN (", ")"));
            case IndexPredicate.Is is -> name(is.column()) + " IS " + truth(is.value());
            case IndexPredicate.Not(IndexPredicate.Is is) -> name(is.column()) + " IS NOT " + truth(is.value());
            case IndexPredicate.Not(IndexPredicate operand) -> "NOT " + print(operand);
            case IndexPredicate.Junction(boolean isAnd, List<IndexPredicate> operands) ->
                operands.stream().map(this::print).collect(Collectors.joining(isAnd ? " AND " : " OR "));
        } + ")";
    }

    private static String truth(@Nullable Boolean value) {
        return value == null ? "NULL" : value ? "TRUE" : "FALSE";
    }

    private String name(int column) {
        return Identifiers.quote(table.fields().get(column).label());
    }

    private String literal(int position, String constant) {
        TableColumn column = table.columns().get(position);
        if (column.enumType() != null) {
            return Identifiers.literal(column.enumType().withRank(Long.parseLong(constant)).label());
        }
        if (column.id() == Column.Type.BOOLEAN) {
            return Boolean.toString(constant.equals("t"));
        }
        return IndexPredicate.isNumber(column) ? constant : Identifiers.literal(constant);
    }
}
