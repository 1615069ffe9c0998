package io.nokv.sql.plan.condition;

import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.TableDefinition.Index;
import io.nokv.sql.exec.IndexOrder;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.exec.bounds.IndexBounds;
import io.nokv.sql.expr.Expr;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/**
 * One way in which a plan can read a temporary or permanent table. It depends on the definition and the conditions, not on the rows.
 *
 * @param index null for all rows in the order in which they were inserted
 * @param parts the restrictions of the index's leading columns
 * @param points the number of parts that are lists of single values. At most one range follows them
 * @param rowBounds the row comparisons among the conditions
 */
public record TableAccess(TableDefinition table, @Nullable Index index, List<List<Restriction>> parts, int points,
        List<Fact.RowBound> rowBounds) {
    /** Each row of a union is tested against the earlier branches, so their number is limited. */
    private static final int MAX_BRANCHES = 64;

    /** The assumed size of a table. With it, a join looks up the table's rows in the namespace. */
    private static final double TABLE_ROWS = 1_000;

    /** The assumed number of rows with one value of a key that is not unique. */
    private static final double ROWS_PER_VALUE = 8;

    private static final Comparator<TableAccess> SELECTIVITY = Comparator.comparing(TableAccess::isLookup)
            .thenComparingDouble(access -> access.isLookup() ? -access.combinations() : 0)
            .thenComparingInt(TableAccess::points).thenComparingInt(access -> access.parts.size())
            .thenComparingInt(access -> access.edges().stream().mapToInt(edge -> edge.values().size()).sum())
            .thenComparing(TableAccess::isPartial).thenComparing(TableAccess::isPrimary);

    /** Returns the access that reads all rows. */
    public static TableAccess whole(TableDefinition table) {
        return new TableAccess(table, table.isTemporary() ? null : table.primaryKey(), List.of(), 0, List.of());
    }

    /** Returns an access for each index that has all wanted rows, the most promising first. A temporary table has only lookups of one whole unique key. */
    public static List<TableAccess> all(TableDefinition table, TableConditions conditions) {
        return all(table, PartialIndexes.usable(table, conditions), conditions);
    }

    private static List<TableAccess> all(TableDefinition table, List<Index> indexes, TableConditions conditions) {
        return Stream
                .concat(Stream.of(whole(table)), indexes.stream().map(index -> of(table, index, conditions)))
                .filter(access -> !table.isTemporary() || access.index == null || access.isSingleRow())
                .sorted(SELECTIVITY.reversed()).toList();
    }

    /** Returns those of {@link #all} that may read the fewest rows. Only the data can decide between them. */
    public static List<TableAccess> candidates(List<TableAccess> all) {
        if (all.getFirst().isLookup()) {
            return new ArrayList<>(List.of(all.getFirst()));
        }
        List<TableAccess> candidates = new ArrayList<>();
        for (TableAccess access : all) {
            if (candidates.stream().noneMatch(earlier -> earlier.covers(access))) {
                candidates.add(access);
            }
        }
        return candidates;
    }

    /** Returns the candidates of each branch of an OR, or an empty list if a branch has no index. */
    public static List<List<TableAccess>> ofBranches(TableDefinition table, TableConditions conditions,
            Fact.Disjunction or) {
        if (or.branches().size() > MAX_BRANCHES) {
            return new ArrayList<>();
        }
        TableConditions others = conditions.filter(each -> !each.isA(SqlKind.OR));
        // A union skips the rows within the bounds of an earlier branch, so that branch's index must have them all.
        List<Index> indexes = PartialIndexes.usable(table, others);
        List<List<TableAccess>> branches = new ArrayList<>();
        for (TableConditions branch : or.branches()) {
            List<TableAccess> bounded = all(table, indexes, branch.and(others)).stream()
                    .filter(access -> !Collections.disjoint(access.used(), branch.all())).toList();
            if (bounded.isEmpty()) {
                return new ArrayList<>();
            }
            branches.add(candidates(bounded));
        }
        return branches;
    }

    /** Returns whether this access is bounded by every restriction that bounds another. */
    public boolean covers(TableAccess other) {
        return parts.containsAll(other.parts) && (!other.isPartial() || Objects.equals(index, other.index));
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
        return new TableAccess(table, index, List.copyOf(parts), points, conditions.facts(Fact.RowBound.class));
    }

    private static boolean isEveryValue(Restriction restriction) {
        return restriction.spans().stream().anyMatch(span -> span.low() == null && span.high() == null);
    }

    private boolean isPartial() {
        return index != null && index.isPartial();
    }

    /** Returns whether the access omits rows, by its bounds or because its index is partial. */
    public boolean isNarrowed() {
        return !parts.isEmpty() || isPartial();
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

    /** Returns the scan order that yields an order over the table's columns, or null if there is none. */
    public @Nullable IndexOrder order(RowOrder wanted) {
        ImmutableBitSet single = single();
        List<Integer> columns = orderedColumns();
        List<RowOrder.Key> keys = new ArrayList<>();
        int position = 0;
        for (RowOrder.Key key : wanted.keys()) {
            if (single.get(key.field())) {
                continue;
            }
            while (position < columns.size() && single.get(columns.get(position))) {
                position++;
            }
            if (position == columns.size() && position > 0 && table.primaryKey() != null) {
                // The primary key has broken all ties.
                break;
            }
            if (position == columns.size() || columns.get(position) != key.field()) {
                return null;
            }
            // A scan cannot turn within the primary key at the end of a secondary index.
            if (!keys.isEmpty() && keys.getLast().descending() != key.descending()
                    && keys.getLast().field() >= Objects.requireNonNull(index).columns().size()) {
                return null;
            }
            keys.add(new RowOrder.Key(position++, key.descending(),
                    table.columns().get(key.field()).nullable() ? key.nullsFirst() : key.descending()));
        }
        return new IndexOrder(keys);
    }

    /** Returns the row comparisons that start at the column with a range. */
    private List<IndexBounds.Edge> edges() {
        if (index == null || parts.size() == points) {
            return List.of();
        }
        Index primaryKey = table.primaryKey();
        List<Integer> key = Stream.concat(index.columns().stream().skip(points),
                index.unique() || primaryKey == null ? Stream.empty() : primaryKey.columns().stream())
                .takeWhile(column -> !table.columns().get(column).isPadded()).toList();
        return rowBounds.stream().filter(bound -> RexUtil.isDeterministic(bound.condition()))
                .map(bound -> new IndexBounds.Edge(points, bound.lower(),
                        key.stream().map(column -> table.columns().get(column).keyType()).toList(),
                        bound.valuesOf(key)))
                .toList();
    }

    public IndexBounds bounds() {
        List<IndexBounds.Part> bounds = new ArrayList<>();
        for (List<Restriction> part : parts) {
            TableColumn column = columnOf(part);
            bounds.add(new IndexBounds.Part(column.keyType(), part.stream().map(Restriction::range).toList(),
                    bounds.size() < points, column.isPadded() ? column::padded : null));
        }
        return new IndexBounds(List.copyOf(bounds), edges());
    }

    /** Returns the values of the key of a {@linkplain #isSingleRow single row}. */
    public List<Expr> key() {
        return parts.stream().<Expr>map(part -> {
            TableColumn column = columnOf(part);
            Expr value = part.getFirst().spans().getFirst().low();
            return column.isPadded()
                    ? (row, frame) -> value.eval(row, frame) instanceof String text ? column.padded(text) : null
                    : value;
        }).toList();
    }

    private TableColumn columnOf(List<Restriction> part) {
        return table.columns().get(part.getFirst().subject().column());
    }
}
