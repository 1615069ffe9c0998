package io.nokv.sql.exec;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.expr.Expr;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keeps the right side in a hash table within the budget and streams the left. Without keys it is a nested loop over the
 * kept rows. NULL keys match nothing. Keeps the order of the left side; a FULL join gives unmatched right rows last.
 *
 * <p>The planner cannot know which side is the smaller. When the right one proves long, the left one is read ahead; if that fits, only right rows
 * with one of its keys are kept.
 */
public final class HashJoin implements Operator {
    private static final long BYTES_PER_KEPT_ROW = 64;
    private static final long MOST_BYTES_AHEAD = MemoryBudget.DEFAULT_BYTES / 4;

    /**
     * What must be equal, over the rows of each side.
     *
     * @param computed whether they can fail for a row that another condition leaves out. Such a row meets all of the other side, so the condition of
     *     the join has to compare the keys, too
     */
    public record Keys(List<Expr> left, List<Expr> right, boolean computed) {}

    private final Operator left;
    private final Operator right;
    private final Keys keys;
    private final int leftFields;
    private final int rightFields;
    private final JoinKind kind;
    private final Expr condition;

    /** @param condition over left and right fields, besides the keys; null: none */
    public HashJoin(Operator left, Operator right, Keys keys, int leftFields, int rightFields,
            JoinKind kind, Expr condition) {
        this.left = left;
        this.right = right;
        this.keys = keys;
        this.leftFields = leftFields;
        this.rightFields = rightFields;
        this.kind = kind;
        this.condition = condition;
    }

    private static final class Kept {
        final Object[] row;
        boolean matched;

        Kept(Object[] row) {
            this.row = row;
        }
    }

    @Override
    public Cursor open(Execution x) {
        return new Running(x);
    }

    private final class Running implements Cursor {
        private final Execution x;
        private final List<Kept> inOrder = new ArrayList<>();
        private Map<RowKey, List<Kept>> table;
        /** Those of the left side when all of it was read ahead; else null. */
        private Set<RowKey> wanted;
        private MemoryBudget ahead;
        /** Whether every kept row has a key. */
        private boolean hashed = !keys.left.isEmpty();
        private Cursor input;
        private Object[] leftRow;
        private Iterator<Kept> candidates;
        private boolean matched;
        private Iterator<Kept> leftovers;

        Running(Execution x) {
            this.x = x;
        }

        @Override
        public Object[] next() {
            if (table == null) {
                build();
                input = input == null ? left.open(x) : input;
            }
            if (leftovers != null) {
                return leftover();
            }
            while (true) {
                if (leftRow == null) {
                    leftRow = input.next();
                    if (leftRow == null) {
                        leftovers = kind == JoinKind.FULL ? inOrder.iterator() : List.<Kept>of().iterator();
                        return leftover();
                    }
                    matched = false;
                    candidates = candidates();
                }
                Object[] row = advance();
                if (row != null) {
                    return row;
                }
            }
        }

        /** The next row that the current left row gives; null when it gives no more, and then it is done with. */
        private Object[] advance() {
            Object[] current = leftRow;
            while (candidates.hasNext()) {
                x.tick();
                Kept kept = candidates.next();
                Object[] row = JoinKind.concat(current, kept.row, rightFields);
                if (condition != null && !condition.holds(row, x)) {
                    continue;
                }
                matched = true;
                kept.matched = true;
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

        private Iterator<Kept> candidates() {
            RowKey key = hashed ? key(keys.left, leftRow) : null;
            if (key == null) {
                return inOrder.iterator();
            }
            return key.hasNull() ? List.<Kept>of().iterator() : table.getOrDefault(key, List.of()).iterator();
        }

        /** Null when it cannot be computed. */
        private RowKey key(List<Expr> parts, Object[] row) {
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

        private Object[] leftover() {
            while (leftovers.hasNext()) {
                x.tick();
                Kept kept = leftovers.next();
                if (!kept.matched) {
                    Object[] row = new Object[leftFields + rightFields];
                    System.arraycopy(kept.row, 0, row, leftFields, rightFields);
                    return row;
                }
            }
            return null;
        }

        private void build() {
            table = new HashMap<>();
            long rows = 0;
            try (Cursor cursor = right.open(x)) {
                for (Object[] row = cursor.next(); row != null; row = cursor.next()) {
                    x.tick();
                    if (rows++ == x.longScan() && hashed && kind != JoinKind.FULL) {
                        readLeftAhead();
                    }
                    RowKey key = hashed ? key(keys.right, row) : null;
                    hashed = key != null;
                    if (hashed && wanted != null && !wanted.contains(key)) {
                        continue;
                    }
                    x.budget().charge(MemoryBudget.weight(row) + BYTES_PER_KEPT_ROW);
                    Kept kept = new Kept(row);
                    if (!hashed || keys.computed || kind == JoinKind.FULL) {
                        inOrder.add(kept);
                    }
                    if (hashed && !key.hasNull()) {
                        table.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(kept);
                    }
                }
            }
        }

        /** With a budget of its own, so that the right side has as much as without it. */
        private void readLeftAhead() {
            long before = x.budget().used();
            ahead = x.furtherBudget();
            List<Object[]> rows = new ArrayList<>();
            Set<RowKey> seen = new HashSet<>();
            try (Cursor cursor = left.open(x)) {
                for (Object[] row = cursor.next(); row != null; row = cursor.next()) {
                    x.tick();
                    RowKey key = key(keys.left, row);
                    long bytes = MemoryBudget.weight(row) + (seen.add(key) ? BYTES_PER_KEPT_ROW : 0);
                    if (key == null || ahead.used() > MOST_BYTES_AHEAD || !ahead.tryCharge(bytes)) {
                        ahead.close();
                        return;
                    }
                    rows.add(row);
                }
            } finally {
                x.budget().release(x.budget().used() - before);
            }
            input = Cursor.of(rows);
            wanted = seen;
        }

        @Override
        public void close() {
            if (input != null) {
                input.close();
            }
            if (ahead != null) {
                ahead.close();
            }
            table = Map.of();
            inOrder.clear();
            candidates = List.<Kept>of().iterator();
            leftovers = candidates;
        }
    }
}
