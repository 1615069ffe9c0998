package io.nokv.sql.table;

import com.google.common.collect.BoundType;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.nokv.sql.catalog.IndexPredicate;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.expr.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The rows for which a condition is true, as AND and OR of the values of single columns. It proves that a query needs only
 * rows of a partial index. Immutable.
 */
public sealed interface RowCondition {
    /** A {@linkplain PredicateValues#comparable comparable value}. */
    record Value(Object value) implements Comparable<Value> {
        @Override
        public int compareTo(Value other) {
            return Values.compare(value, other.value);
        }
    }

    /** The values that one column may have. */
    record OfColumn(int column, RangeSet<Value> values, boolean withNull) implements RowCondition {
        private OfColumn combine(boolean isAnd, OfColumn other) {
            RangeSet<Value> combined = TreeRangeSet.create(values);
            if (isAnd) {
                combined.removeAll(other.values.complement());
            } else {
                combined.addAll(other.values);
            }
            return new OfColumn(column, combined, isAnd ? withNull && other.withNull : withNull || other.withNull);
        }
    }

    /** AND or OR. Use {@link RowCondition#of(boolean, List)} to create one. */
    record Junction(boolean isAnd, List<RowCondition> operands) implements RowCondition {}

    /** Returns the condition that a column is between two values. A null bound is open. */
    static RowCondition between(int column, @Nullable Object low, boolean lowIncluded, @Nullable Object high,
            boolean highIncluded) {
        RangeSet<Value> values = TreeRangeSet.create(List.of(Range.<Value>all()));
        if (low != null) {
            values.remove(Range.upTo(new Value(low), lowIncluded ? BoundType.OPEN : BoundType.CLOSED));
        }
        if (high != null) {
            values.remove(Range.downTo(new Value(high), highIncluded ? BoundType.OPEN : BoundType.CLOSED));
        }
        return new OfColumn(column, values, false);
    }

    static RowCondition isEqual(int column, Object value) {
        return between(column, value, true, value, true);
    }

    static RowCondition isNull(int column) {
        return new OfColumn(column, TreeRangeSet.create(), true);
    }

    static RowCondition isNotNull(int column) {
        return between(column, null, false, null, false);
    }

    /** Returns AND or OR of some conditions. It merges those on the same column. */
    static RowCondition of(boolean isAnd, List<RowCondition> operands) {
        Map<Integer, OfColumn> byColumn = new TreeMap<>();
        List<RowCondition> others = new ArrayList<>();
        for (RowCondition operand : operands) {
            for (RowCondition each : operand instanceof Junction same && same.isAnd == isAnd
                    ? same.operands
                    : List.of(operand)) {
                if (each instanceof OfColumn values) {
                    byColumn.merge(values.column, values, (a, b) -> a.combine(isAnd, b));
                } else {
                    others.add(each);
                }
            }
        }
        others.addAll(byColumn.values());
        return others.size() == 1 ? others.getFirst() : new Junction(isAnd, List.copyOf(others));
    }

    /** Returns exactly the rows of a partial index. */
    static RowCondition of(IndexPredicate predicate, List<TableColumn> columns) {
        return of(predicate, true, columns);
    }

    private static RowCondition of(IndexPredicate predicate, boolean truth, List<TableColumn> columns) {
        return switch (predicate) {
            case IndexPredicate.Comparison(int column, IndexPredicate.Operator operator, String text) -> {
                Object constant = PredicateValues.decode(columns.get(column), text);
                List<RowCondition> sides = new ArrayList<>();
                if (operator.holds(-1) == truth) {
                    sides.add(below(column, constant));
                }
                if (operator.holds(0) == truth) {
                    sides.add(isEqual(column, constant));
                }
                if (operator.holds(1) == truth) {
                    sides.add(above(column, constant));
                }
                yield of(false, sides);
            }
            case IndexPredicate.In(int column, List<String> constants) -> of(!truth, constants.stream()
                    .map(each -> of(new IndexPredicate.Comparison(column, IndexPredicate.Operator.EQUAL, each), truth,
                            columns))
                    .toList());
            case IndexPredicate.Is is -> {
                Boolean value = is.value();
                if (value == null) {
                    yield truth ? isNull(is.column()) : isNotNull(is.column());
                }
                yield truth
                        ? isEqual(is.column(), value)
                        : of(false, List.of(isEqual(is.column(), !value), isNull(is.column())));
            }
            case IndexPredicate.Not(IndexPredicate operand) -> of(operand, !truth, columns);
            case IndexPredicate.Junction(boolean isAnd, List<IndexPredicate> operands) ->
                of(isAnd == truth, operands.stream().map(each -> of(each, truth, columns)).toList());
        };
    }

    /** A Boolean has no values between or beyond its two, so that NOT done equals done = FALSE. */
    private static RowCondition below(int column, Object constant) {
        return constant instanceof Boolean truth
                ? truth ? isEqual(column, false) : of(false, List.of())
                : between(column, null, false, constant, false);
    }

    private static RowCondition above(int column, Object constant) {
        return constant instanceof Boolean truth
                ? truth ? of(false, List.of()) : isEqual(column, true)
                : between(column, constant, false, null, false);
    }

    /** Returns whether every row that meets this condition meets another. It may return false although that is so. */
    default boolean implies(RowCondition other) {
        if (other instanceof Junction all && all.isAnd) {
            return all.operands.stream().allMatch(this::implies);
        }
        if (this instanceof Junction any && !any.isAnd) {
            return any.operands.stream().allMatch(each -> each.implies(other));
        }
        if (this instanceof OfColumn own && other instanceof OfColumn wider) {
            return own.column == wider.column && (wider.withNull || !own.withNull)
                    && wider.values.enclosesAll(own.values);
        }
        return (other instanceof Junction any && any.operands.stream().anyMatch(this::implies))
                || (this instanceof Junction all && all.operands.stream().anyMatch(each -> each.implies(other)));
    }
}
