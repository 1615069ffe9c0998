package io.nokv.sql.exec.join;

import io.nokv.sql.expr.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A search structure for closed intervals that are sorted by their low ends. A null end is unbounded. Immutable. */
public final class IntervalIndex {
    /** A closed interval. */
    public record Interval(@Nullable Object low, @Nullable Object high) {
        /** Returns the smallest interval that covers this one and a later one. */
        public Interval extendedTo(Interval later) {
            return later.high != null && reaches(later.high) ? this : new Interval(low, later.high);
        }

        private boolean reaches(@Nullable Object value) {
            return high == null || value == null || Values.compare(high, value) >= 0;
        }
    }

    /** A complete binary tree from position 1 on. Its leaves are the intervals, and each other node covers its children. */
    private final @Nullable Interval[] tree;
    private final int leaves;

    public IntervalIndex(List<Interval> sorted) {
        leaves = Integer.highestOneBit(Math.max(1, sorted.size())) * 2;
        tree = new Interval[2 * leaves];
        for (int i = 0; i < sorted.size(); i++) {
            tree[leaves + i] = sorted.get(i);
        }
        for (int node = leaves - 1; node > 0; node--) {
            Interval first = tree[2 * node];
            Interval second = tree[2 * node + 1];
            tree[node] = first == null || second == null ? first : first.extendedTo(second);
        }
    }

    /** Returns the first position from {@code from} on whose interval overlaps {@code wanted}, or -1. */
    public int next(int from, Interval wanted) {
        int node = leaves + from;
        for (Interval at = tree[node]; at != null && wanted.reaches(at.low); at = tree[node]) {
            if (!at.reaches(wanted.low)) {
                // Continues with the largest subtree that starts after this one.
                node = (node + 1) >> Integer.numberOfTrailingZeros(node + 1);
                if (node == 1) {
                    break;
                }
            } else if (node >= leaves) {
                return node - leaves;
            } else {
                node *= 2;
            }
        }
        return -1;
    }
}
