package io.nokv.sql.plan.condition;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.IndexPredicate;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.TableDefinition.Index;
import io.nokv.sql.exec.bounds.KeyBounds.Span;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.table.PredicateValues;
import io.nokv.sql.table.RowCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.jspecify.annotations.Nullable;

/** The choice of the partial indexes that have all rows which a query needs. It relies only on the query's constants. */
final class PartialIndexes {
    /** A condition that cannot be analyzed may accept every row. */
    private static final RowCondition UNKNOWN = RowCondition.of(true, List.of());

    private final TableDefinition table;

    private PartialIndexes(TableDefinition table) {
        this.table = table;
    }

    /** Returns the indexes of a table that have every row which meets the conditions. */
    static List<Index> usable(TableDefinition table, TableConditions conditions) {
        if (!table.hasPartialIndex()) {
            return table.indexes();
        }
        List<RowCondition> known = new ArrayList<>(List.of(new PartialIndexes(table).rowsOf(conditions)));
        for (int i = 0; i < table.columns().size(); i++) {
            if (!table.columns().get(i).nullable()) {
                known.add(RowCondition.isNotNull(i));
            }
        }
        RowCondition rows = RowCondition.of(true, known);
        return table.indexes().stream()
                .filter(index -> index.predicate() == null
                        || rows.implies(RowCondition.of(index.predicate(), table.columns())))
                .toList();
    }

    /** Returns at least the rows that meet the conditions. */
    private RowCondition rowsOf(TableConditions conditions) {
        return RowCondition.of(true, Stream.of(conditions.facts(Restriction.class).stream().map(this::rowsOf),
                conditions.facts(Fact.Disjunction.class).stream()
                        .map(or -> RowCondition.of(false, or.branches().stream().map(this::rowsOf).toList())),
                conditions.all().stream().map(this::rowsOfFlag))
                .flatMap(each -> each).toList());
    }

    /** Analyzes a Boolean column that is a condition by itself, or the operand of NOT or of a truth test. */
    private RowCondition rowsOfFlag(RexNode condition) {
        RexNode operand = condition instanceof RexCall call && call.getOperands().size() == 1
                ? call.getOperands().getFirst()
                : condition;
        if (!(operand instanceof RexInputRef flag) || flag.getIndex() >= table.columns().size()
                || table.columns().get(flag.getIndex()).id() != Column.Type.BOOLEAN) {
            return UNKNOWN;
        }
        int column = flag.getIndex();
        return switch (condition.getKind()) {
            case INPUT_REF, IS_TRUE -> RowCondition.isEqual(column, true);
            case NOT, IS_FALSE -> RowCondition.isEqual(column, false);
            case IS_NOT_TRUE, IS_NOT_FALSE -> RowCondition.of(false, List.of(RowCondition.isNull(column),
                    RowCondition.isEqual(column, condition.isA(SqlKind.IS_NOT_FALSE))));
            default -> UNKNOWN;
        };
    }

    private RowCondition rowsOf(Restriction restriction) {
        int column = restriction.subject().column();
        if (restriction.subject().attribute() != null || column >= table.columns().size()) {
            return UNKNOWN;
        }
        List<RowCondition> parts = new ArrayList<>();
        if (restriction.range().withNull()) {
            parts.add(RowCondition.isNull(column));
        }
        for (Span span : restriction.spans()) {
            parts.add(span.several() || span.prefix()
                    ? RowCondition.isNotNull(column)
                    : RowCondition.between(column, bound(restriction, span.low()), span.lowIncluded(),
                            bound(restriction, span.high()), span.highIncluded()));
        }
        return RowCondition.of(false, parts);
    }

    /** Returns the value of a bound. Returns null, which is no bound, unless it is a constant of the column's type. */
    private @Nullable Object bound(Restriction restriction, @Nullable Expr bound) {
        TableColumn column = table.columns().get(restriction.subject().column());
        if (bound == null || !IndexPredicate.isComparable(column)) {
            return null;
        }
        if (column.enumType() == null && column.id() != Column.Type.UUID) {
            Object value = restriction.isConstant() ? bound.eval(null, null) : null;
            return value instanceof Double ? null : value;
        }
        // These types have no literals. Their constants stay casts of texts.
        if (!restriction.condition().isA(SqlKind.BINARY_COMPARISON)
                || !(restriction.operands().getFirst() instanceof RexCall cast)
                || !cast.getOperator().getName().equals("CAST")
                || !(cast.getOperands().getFirst() instanceof RexLiteral literal)
                || !(ExprCompiler.value(literal) instanceof String text)) {
            return null;
        }
        return column.enumType() == null
                ? PredicateValues.decode(column, text)
                : PredicateValues.comparable(column, text);
    }
}
