package io.nokv.sql.plan.condition;

import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.TableDefinition.Index;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.exec.bounds.IndexBounds;
import io.nokv.sql.expr.Expr;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/**
 * The way in which a plan reads a temporary or permanent table. It depends on the definition and the conditions, not on the rows.
 *
 * @param index null for all rows in the order in which they were inserted
 * @param parts the restrictions of the index's leading columns
 * @param points the number of parts that are lists of single values. At most one range follows them
 */
public record TableAccess(TableDefinition table, @Nullable Index index, List<List<Restriction>> parts, int points) {
    /** The assumed size of a table. With it, a join looks up the table's rows in the namespace. */
    private static final double TABLE_ROWS = 1_000;

    /** The assumed number of rows with one value of a key that is not unique. */
    private static final double ROWS_PER_VALUE = 8;

    private static final Comparator<TableAccess> SELECTIVITY = Comparator.comparing(TableAccess::isLookup)
            .thenComparingDouble(access -> access.isLookup() ? -access.combinations() : 0)
            .thenComparingInt(TableAccess::points).thenComparingInt(access -> access.parts.size())
            .thenComparing(TableAccess::isPrimary);

    /** The direction in which a scan returns rows in a wanted order. */
    public enum Direction {
        FORWARD, BACKWARD, NONE
    }

    /**
     * Returns the best access for some conditions. A temporary table has only lookups of one whole unique key.
     *
     * @param order the wanted order, over the table's columns; null for any
     * @param isLimited whether the consumer probably stops after a few rows
     */
    public static TableAccess choose(TableDefinition table, TableConditions conditions, @Nullable RowOrder order,
            boolean isLimited) {
        TableAccess all = new TableAccess(table, table.isTemporary() ? null : table.primaryKey(), List.of(), 0);
        List<TableAccess> candidates = Stream
                .concat(Stream.of(all), table.indexes().stream().map(index -> of(table, index, conditions)))
                .filter(access -> !table.isTemporary() || access.index == null || access.isSingleRow()).toList();
        TableAccess best = candidates.stream().max(SELECTIVITY).orElseThrow();
        if (order == null || best.isLookup() || best.direction(order) != Direction.NONE) {
            return best;
        }
        // Reading through a secondary index costs more than a sort, unless it ends early or is needed anyway.
        return candidates.stream().filter(access -> access.direction(order) != Direction.NONE)
                .filter(access -> access.points == best.points
                        && (isLimited || (access.parts.size() == best.parts.size() && !access.parts.isEmpty())))
                .max(SELECTIVITY).orElse(best);
    }

    private static TableAccess of(TableDefinition table, Index index, TableConditions conditions) {
        List<List<Restriction>> parts = new ArrayList<>();
        int points = 0;
        for (int column : index.columns()) {
            List<Restriction> all = conditions.on(column).stream()
                    .filter(each -> each.isDeterministic() && !isEveryValue(each)).toList();
            Restriction fewest = Restriction.fewestPoints(all);
            if (!all.isEmpty()) {
                parts.add(fewest == null ? all : List.of(fewest));
            }
            if (fewest == null) {
                break;
            }
            points++;
        }
        return new TableAccess(table, index, List.copyOf(parts), points);
    }

    private static boolean isEveryValue(Restriction restriction) {
        return restriction.spans().stream().anyMatch(span -> span.low() == null && span.high() == null);
    }

    public boolean isPrimary() {
        return index == null || index.primary();
    }

    /** Returns whether the conditions give whole keys of a unique index. */
    public boolean isLookup() {
        return index != null && index.unique() && points == index.columns().size();
    }

    /** Returns whether the conditions give one whole key of a unique index. */
    public boolean isSingleRow() {
        return isLookup() && single().cardinality() == points;
    }

    private double combinations() {
        return parts.stream().limit(points).mapToDouble(part -> part.getFirst().size()).reduce(1, (a, b) -> a * b);
    }

    /** Returns the estimated number of rows that the access reads. */
    public double rows() {
        double rows = isLookup() ? combinations() : points > 0 ? combinations() * ROWS_PER_VALUE : TABLE_ROWS;
        return Math.clamp(parts.size() > points ? rows / 4 : rows, 1, TABLE_ROWS);
    }

    /** Returns the columns that have one value in all rows. */
    public ImmutableBitSet single() {
        ImmutableBitSet.Builder columns = ImmutableBitSet.builder();
        parts.stream().limit(points).map(List::getFirst).filter(Restriction::isOnePoint)
                .forEach(each -> columns.set(each.subject().column()));
        return columns.build();
    }

    /** Returns the conditions that bound the access. */
    public List<RexNode> used() {
        return parts.stream().flatMap(List::stream).map(Restriction::condition).distinct().toList();
    }

    /** Returns the columns by which a forward scan ascends, with NULL last. */
    public List<Integer> orderedColumns() {
        if (index == null || table.isTemporary()) {
            return List.of();
        }
        Index primaryKey = table.primaryKey();
        return primaryKey == null
                ? index.columns()
                : Stream.concat(index.columns().stream(), primaryKey.columns().stream()).distinct().toList();
    }

    /** Returns the direction that returns the rows in an order over the table's columns. */
    public Direction direction(RowOrder order) {
        ImmutableBitSet single = single();
        List<Integer> columns = orderedColumns().stream().filter(column -> !single.get(column)).toList();
        List<RowOrder.Key> keys = order.keys().stream().filter(key -> !single.get(key.field())).toList();
        boolean descending = !keys.isEmpty() && keys.getFirst().descending();
        for (int i = 0; i < keys.size(); i++) {
            RowOrder.Key key = keys.get(i);
            if (i == columns.size() || key.field() != columns.get(i) || key.descending() != descending
                    || (key.nullsFirst() != descending && table.columns().get(key.field()).nullable())) {
                return Direction.NONE;
            }
        }
        return descending ? Direction.BACKWARD : Direction.FORWARD;
    }

    public IndexBounds bounds() {
        List<IndexBounds.Part> bounds = new ArrayList<>();
        for (List<Restriction> part : parts) {
            bounds.add(new IndexBounds.Part(table.columns().get(part.getFirst().subject().column()).id(),
                    part.stream().map(Restriction::range).toList(), bounds.size() < points));
        }
        return new IndexBounds(List.copyOf(bounds));
    }

    /** Returns the values of the key of a {@linkplain #isSingleRow single row}. */
    public List<Expr> key() {
        return parts.stream().map(part -> part.getFirst().spans().getFirst().low()).toList();
    }
}
