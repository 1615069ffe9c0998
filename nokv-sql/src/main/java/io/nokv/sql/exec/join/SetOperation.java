package io.nokv.sql.exec.join;

import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * INTERSECT and EXCEPT with a hash table. The operator counts the rows of the right input, and streams the left input. NULL equals NULL.
 *
 * <p>
 * EXCEPT without ALL also adds each returned row to the table. It can therefore run out of memory when it is too late to restart. In that case it
 * continues on disk, and subtracts the table from the remaining left rows.
 */
public final class SetOperation implements Operator {
    private static final int ENTRY_BYTES = 80;

    private final Operator left;
    private final Operator right;
    private final boolean intersect;
    private final boolean all;
    private final BinaryOperator<Operator> external;

    /**
     * @param intersect false for EXCEPT
     * @param external creates the same operation on disk; it must open each of its inputs only once
     */
    public SetOperation(Operator left, Operator right, boolean intersect, boolean all,
            BinaryOperator<Operator> external) {
        this.left = left;
        this.right = right;
        this.intersect = intersect;
        this.all = all;
        this.external = external;
    }

    @Override
    public Cursor open(Execution x) {
        return new Probe(x);
    }

    private static final class Count {
        private long unmatched;
    }

    private final class Probe implements Cursor {
        private final Execution x;
        private final Cursor input;
        private Map<RowKey, Count> counts = new HashMap<>();
        private long chargedBytes;
        private boolean built;
        /** The remaining result after a spill or after closing. */
        private @Nullable Cursor rest;

        Probe(Execution x) {
            this.x = x;
            this.input = left.open(x);
        }

        @Override
        public Object @Nullable [] next() {
            if (rest != null) {
                return rest.next();
            }
            if (!built) {
                built = true;
                build();
            }
            for (Object[] row = input.next(); row != null; row = input.next()) {
                x.tick();
                RowKey key = new RowKey(row);
                if (all) {
                    Count count = counts.get(key);
                    if ((count != null && count.unmatched-- > 0) == intersect) {
                        return row;
                    }
                } else if (intersect ? counts.remove(key) != null : addIfAbsent(key)) {
                    return row;
                }
            }
            return null;
        }

        private void build() {
            try (Cursor rows = right.open(x)) {
                for (Object[] row = rows.next(); row != null; row = rows.next()) {
                    x.tick();
                    counts.computeIfAbsent(new RowKey(row), key -> {
                        long bytes = MemoryBudget.weight(key.values) + ENTRY_BYTES;
                        x.budget().charge(bytes);
                        chargedBytes += bytes;
                        return new Count();
                    }).unmatched++;
                }
            }
        }

        private boolean addIfAbsent(RowKey key) {
            if (counts.putIfAbsent(key, new Count()) != null) {
                return false;
            }
            long bytes = MemoryBudget.weight(key.values) + ENTRY_BYTES;
            if (x.budget().tryCharge(bytes)) {
                chargedBytes += bytes;
            } else {
                rest = external.apply(_ -> input, _ -> drainTable()).open(x);
                // The next call writes the table to disk. Until then, its memory stays reserved for this statement.
                x.budget().release(chargedBytes);
            }
            return true;
        }

        private Cursor drainTable() {
            List<Object[]> rows = counts.keySet().stream().map(key -> key.values).toList();
            counts = new HashMap<>();
            x.budget().shrink();
            return Cursor.of(rows);
        }

        @Override
        public void close() {
            try (Cursor _ = input; Cursor _ = rest) {
                counts = new HashMap<>();
                rest = Cursor.empty();
            }
        }
    }
}
