package io.nokv.sql.exec.join;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.exec.AllRows;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.RowKey;
import io.nokv.sql.exec.StreamingOperator;
import io.nokv.sql.expr.Expr;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ObjLongConsumer;

/**
 * Keeps the right side in a hash table within the budget and streams the left. Without keys or a range it is a nested loop over the
 * kept rows. NULL keys match nothing. Keeps the order of the left side; a FULL join gives unmatched right rows last.
 *
 * <p>The planner cannot know which side is the smaller. When the right one proves long, the left one is read ahead; if that fits, and the right
 * side grows to twice its rows or takes much memory, only right rows with one of its keys are kept from then on.
 */
public final class HashJoin implements StreamingOperator {
    private static final long MOST_BYTES_AHEAD = MemoryBudget.DEFAULT_BYTES / 4;

    /**
     * What must be equal, over the rows of each side.
     *
     * @param computed whether they can fail for a row that another condition leaves out. Such a row meets all of the other side, so the condition of
     *     the join has to compare the keys, too
     * @param range narrows the rows of one key; null if the condition has no inequality between the sides
     */
    public record Keys(List<Expr> left, List<Expr> right, boolean computed, JoinRange range) {
        /** Null when it cannot be computed. */
        static RowKey of(List<Expr> parts, Object[] row, Execution x) {
            Object[] values = new Object[parts.size()];
            try {
                for (int i = 0; i < values.length; i++) {
                    values[i] = parts.get(i).eval(row, x);
                }
            } catch (SqlFailure | ArithmeticException | NamespaceException e) {
                // The condition fails with it, if it comes that far.
                return null;
            }
            return new RowKey(values);
        }
    }

    /** The construction of a result row from two matching rows. */
    @FunctionalInterface
    public interface Layout {
        Object[] join(Object[] left, Object[] right);
    }

    /** A side does not fit into the memory for it. */
    private static final class TooLong extends RuntimeException {
        private static final long serialVersionUID = 1;

        TooLong() {
            super(null, null, false, false);
        }
    }

    private final Operator left;
    private final Operator right;

    private final Keys keys;
    private final int leftFields;
    private final int rightFields;
    private final JoinKind kind;
    private final Expr condition;
    private final boolean leftIsLarger;
    private final Layout layout;

    /**
     * @param condition over left and right fields, besides the keys; null: none
     * @param leftIsLarger whether the sides have been measured, so that reading the left one ahead would be wasted
     */
    public HashJoin(Operator left, Operator right, Keys keys, int leftFields, int rightFields,
            JoinKind kind, Expr condition, boolean leftIsLarger) {
        this(left, right, keys, leftFields, rightFields, kind, condition, leftIsLarger,
                (ofLeft, ofRight) -> JoinKind.concat(ofLeft, ofRight, rightFields));
    }

    /** Returns an inner join that has no condition beside its keys. */
    public static HashJoin inner(Operator left, Operator right, Keys keys, boolean leftIsLarger, Layout layout) {
        return new HashJoin(left, right, keys, 0, 0, JoinKind.INNER, null, leftIsLarger, layout);
    }

    private HashJoin(Operator left, Operator right, Keys keys, int leftFields, int rightFields,
            JoinKind kind, Expr condition, boolean leftIsLarger, Layout layout) {
        this.layout = layout;
        this.leftIsLarger = leftIsLarger;
        this.left = left;
        this.right = right;

        this.keys = keys;
        this.leftFields = leftFields;
        this.rightFields = rightFields;
        this.kind = kind;
        this.condition = condition;
    }

    @Override
    public Cursor open(Execution x, ReadRequest request) {
        return new Running(x, kind == JoinKind.FULL ? ReadRequest.ORDERED : request.ordered());
    }

    /** Returns the hash table of the whole right side, or null if it would take more than half of the statement's free memory. */
    JoinTable tryBuild(Execution x) {
        long before = x.budget().used();
        long maxBytes = before + (x.budget().limit() - before) / 2;
        try {
            return buildAll(x, (budget, bytes) -> {
                if (budget.used() > maxBytes || !budget.tryCharge(bytes)) {
                    throw new TooLong();
                }
            });
        } catch (TooLong _) {
            x.budget().release(x.budget().used() - before);
            return null;
        }
    }

    /** Reads a long right side on two threads. */
    private JoinTable buildAll(Execution x, ObjLongConsumer<MemoryBudget> charge) {
        JoinTable table = new JoinTable(keys);
        for (Object[] row : AllRows.of(right, x, (row, holder) -> charge.accept(holder.budget(), table.weight(row)))) {
            x.tick();
            table.put(table.isHashed() ? Keys.of(keys.right, row, x) : null, row);
        }
        return table.seal(x);
    }

    /** Joins some left rows with the result of {@link #tryBuild}. */
    Cursor probe(JoinTable table, Cursor leftRows, Execution x) {
        return new Probe(table, leftRows, x);
    }

    /** Builds the table when the first row is asked for. */
    private final class Running implements Cursor {
        private final Execution x;
        private final ReadRequest request;
        /** The left side when all of it was read ahead, and its keys; else null. */
        private List<Object[]> leftRows;
        private Set<RowKey> wanted;
        private boolean hasTriedFilter;
        private MemoryBudget ahead;
        private Cursor probe;

        Running(Execution x, ReadRequest request) {
            this.x = x;
            this.request = request;
        }

        @Override
        public Object[] next() {
            if (probe == null) {
                JoinTable table = leftIsLarger ? buildAll(x, MemoryBudget::charge) : build().seal(x);
                Cursor input = leftRows == null
                        ? left.open(x, request.through(part -> in -> new Probe(table, part.open(in), in)))
                        : Cursor.of(leftRows);
                probe = new Probe(table, input, x);
            }
            return probe.next();
        }

        private JoinTable build() {
            JoinTable table = new JoinTable(keys);
            long rows = 0;
            try (Cursor cursor = right.open(x)) {
                for (Object[] row = cursor.next(); row != null; row = cursor.next()) {
                    x.tick();
                    if (rows++ == x.longScan() && table.isHashed() && kind != JoinKind.FULL) {
                        readLeftAhead();
                    }
                    if (leftRows != null && !hasTriedFilter
                            && (rows > 2L * leftRows.size() || table.bytes() > x.budget().limit() / 4)) {
                        hasTriedFilter = true;
                        wanted = leftKeys();
                    }

                    RowKey key = table.isHashed() ? Keys.of(keys.right, row, x) : null;
                    // One row of a key decides a semi or anti join that has no further condition.
                    boolean isRedundant = key != null && condition == null && !kind.showsRight() && table.has(key);
                    if (!isRedundant && (key == null || wanted == null || wanted.contains(key))) {
                        table.add(key, row, x);
                    }
                }
            }
            return table;
        }

        /** With a budget of its own, so that the right side has as much as without it. */
        private void readLeftAhead() {
            long before = x.budget().used();
            ahead = x.memory().newBudget();
            try {
                leftRows = AllRows.of(left, x,
                        (row, holder) -> charge(holder == x ? ahead : holder.budget(), MemoryBudget.weight(row)));

            } catch (TooLong _) {
                ahead.close();
            } finally {
                x.budget().release(x.budget().used() - before);
            }
        }

        /** Returns null if a key fails, or the keys do not fit into memory. */
        private Set<RowKey> leftKeys() {
            Set<RowKey> seen = new HashSet<>();
            for (Object[] row : leftRows) {
                x.tick();
                RowKey key = Keys.of(keys.left, row, x);
                if (key == null || (seen.add(key) && !ahead.tryCharge(JoinTable.BYTES_PER_ROW))) {
                    return null;
                }
            }
            return seen;
        }

        private static void charge(MemoryBudget budget, long bytes) {
            if (budget.used() > MOST_BYTES_AHEAD || !budget.tryCharge(bytes)) {
                throw new TooLong();
            }
        }

        @Override
        public void close() {
            if (probe != null) {
                probe.close();
            }
            if (ahead != null) {
                ahead.close();
            }
            probe = Cursor.empty();
            leftRows = null;
            wanted = null;
        }
    }

    /** Joins left rows with the table. */
    private final class Probe implements Cursor {
        private final JoinTable table;
        private final JoinTable.Search candidates;
        private final Cursor input;
        private final Execution x;

        /** The right rows of a FULL join that have a match. */
        private final BitSet matchedRights = new BitSet(0);
        private Object[] leftRow;
        private boolean matched;

        /** The next right row to check for a FULL join; -1 until the left side has ended. */
        private int leftover = -1;

        Probe(JoinTable table, Cursor input, Execution x) {
            this.table = table;
            this.candidates = table.new Search(x);
            this.input = (kind == JoinKind.INNER || kind == JoinKind.SEMI) && !keys.computed
                    ? KeyFilter.of(input, keys.left, table, x)
                    : input;
            this.x = x;
        }

        @Override
        public Object[] next() {
            while (leftover < 0) {
                if (leftRow == null) {
                    leftRow = input.next();
                    if (leftRow == null) {
                        leftover = kind == JoinKind.FULL ? 0 : table.size();
                        break;
                    }
                    matched = false;
                    candidates.start(leftRow);
                }
                Object[] row = advance();
                if (row != null) {
                    return row;
                }
            }
            return leftover();
        }

        /** The next row that the current left row gives; null when it gives no more, and then it is done with. */
        private Object[] advance() {
            Object[] current = leftRow;
            for (int number = candidates.next(); number != JoinTable.NONE; number = candidates.next()) {
                x.tick();
                x.examine(1);
                Object[] row = condition == null && !kind.showsRight() ? null : layout.join(current, table.row(number));
                if (condition != null && !condition.holds(row, x)) {
                    continue;
                }
                matched = true;
                if (kind == JoinKind.FULL) {
                    matchedRights.set(number);
                }
                if (kind.showsRight()) {
                    return row;
                }
                leftRow = null;
                return kind == JoinKind.SEMI ? current : null;
            }
            leftRow = null;
            if (matched) {
                return null;
            }
            return switch (kind) {
                case LEFT, FULL -> JoinKind.concat(current, null, rightFields);
                case ANTI -> current;
                case INNER, SEMI -> null;
            };
        }

        private Object[] leftover() {
            leftover = matchedRights.nextClearBit(leftover);
            if (leftover >= table.size()) {
                return null;
            }
            x.tick();
            Object[] row = new Object[leftFields + rightFields];
            System.arraycopy(table.row(leftover++), 0, row, leftFields, rightFields);
            return row;
        }

        @Override
        public void close() {
            input.close();
            leftover = table.size();
        }
    }
}
