package io.nokv.sql.exec.subquery;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.RowKey;
import io.nokv.sql.expr.Values;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.calcite.sql.SqlKind;
import org.jspecify.annotations.Nullable;

/** What the rows of a subquery come to, as far as its expression asks. */
public abstract class SubQueryAnswer {
    private final long weight;

    SubQueryAnswer(long weight) {
        this.weight = weight;
    }

    /** The value of the expression for what it has on its left; three-valued where it is a condition. */
    abstract @Nullable Object of(Object[] left);

    /** Bytes, roughly. */
    long weight() {
        return weight;
    }

    /** Returns whether two rows are equal in every column where neither is NULL. */
    static boolean mayEqual(Object[] left, Object[] row) {
        for (int i = 0; i < left.length; i++) {
            if (left[i] != null && row[i] != null && !Values.same(left[i], row[i])) {
                return false;
            }
        }
        return true;
    }

    /** Takes the rows one by one. */
    public interface Collector {
        /** Whether further rows can change the answer. */
        boolean add(Object[] row, Execution x);

        SubQueryAnswer answer();
    }

    /** The value of the only row, NULL without one; 21000 for whoever asks when there are more. */
    public static Supplier<Collector> scalar() {
        return () -> new Collector() {
            private Object[] only;
            private boolean several;

            @Override
            public boolean add(Object[] row, Execution x) {
                several = only != null;
                only = row;
                return !several;
            }

            @Override
            public SubQueryAnswer answer() {
                return several ? new Several() : new Constant(only == null ? null : only[0]);
            }
        };
    }

    /** Whether there is a row. */
    public static Supplier<Collector> exists() {
        return () -> new Collector() {
            private boolean found;

            @Override
            public boolean add(Object[] row, Execution x) {
                found = true;
                return false;
            }

            @Override
            public SubQueryAnswer answer() {
                return new Constant(found);
            }
        };
    }

    /** Whether no two rows are equal; rows with a NULL equal none. */
    public static Supplier<Collector> unique() {
        return () -> new Collector() {
            private final Set<RowKey> seen = new HashSet<>();
            private boolean twice;

            @Override
            public boolean add(Object[] row, Execution x) {
                RowKey key = new RowKey(row);
                if (!key.hasNull()) {
                    x.budget().charge(MemoryBudget.weight(row) + 64);
                    twice |= !seen.add(key);
                }
                return !twice;
            }

            @Override
            public SubQueryAnswer answer() {
                return new Constant(!twice);
            }
        };
    }

    /** IN: whether the left side equals a row. */
    public static Supplier<Collector> in() {
        return () -> new Collector() {
            private final Set<RowKey> whole = new HashSet<>();
            private final List<Object[]> withNull = new ArrayList<>(0);
            private long weight;

            @Override
            public boolean add(Object[] row, Execution x) {
                RowKey key = new RowKey(row);
                // Of one column, one NULL says as much as many.
                if (key.hasNull() ? row.length == 1 && !withNull.isEmpty() : !whole.add(key)) {
                    return true;
                }
                if (key.hasNull()) {
                    withNull.add(row);
                }
                long bytes = MemoryBudget.weight(row) + 64;
                x.budget().charge(bytes);
                weight += bytes;
                return true;
            }

            @Override
            public SubQueryAnswer answer() {
                return new Rows(whole, withNull, weight);
            }
        };
    }

    /** Returns the collector for {@code left comparison SOME (subquery)}, where the left side is a value or a row. */
    public static Supplier<Collector> some(SqlKind comparison) {
        return comparison == SqlKind.NOT_EQUALS ? ColumnExtremes::new : () -> new ExtremeRows(comparison);
    }

    private static final class Constant extends SubQueryAnswer {
        private final Object value;

        Constant(Object value) {
            super(Values.weight(value) + 16);
            this.value = value;
        }

        @Override
        Object of(Object[] left) {
            return value;
        }
    }

    private static final class Several extends SubQueryAnswer {
        Several() {
            super(16);
        }

        @Override
        Object of(Object[] left) {
            throw SqlState.CARDINALITY_VIOLATION.failure("a scalar subquery returned more than one row");
        }
    }

    private static final class Rows extends SubQueryAnswer {
        private final Set<RowKey> whole;
        private final List<Object[]> withNull;

        Rows(Set<RowKey> whole, List<Object[]> withNull, long weight) {
            super(weight + 64);
            this.whole = whole;
            this.withNull = withNull;
        }

        @Override
        Object of(Object[] left) {
            RowKey key = new RowKey(left);
            if (whole.contains(key)) {
                return true;
            }
            boolean unknown = matches(left, withNull)
                    || key.hasNull() && matches(left, whole.stream().map(row -> row.values)::iterator);
            return unknown ? null : Boolean.FALSE;
        }

        /** Whether a row differs from {@code left} in no column where both are known. */
        private static boolean matches(Object[] left, Iterable<Object[]> rows) {
            for (Object[] row : rows) {
                if (mayEqual(left, row)) {
                    return true;
                }
            }
            return false;
        }
    }
}
