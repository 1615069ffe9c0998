package io.nokv.sql.exec.join;

import io.nokv.sql.exec.join.IntervalIndex.Interval;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.Frame;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The inequalities of a join, as an interval of each row. Two rows can match only if their intervals overlap. That covers a point within a range, a
 * band around a point, and overlapping ranges. The join still checks its condition.
 *
 * @param upper requires that the right value is at most the left one; null if there is none
 * @param lower requires that the right value is at least the left one; null if there is none
 */
public record JoinRange(@Nullable Bound upper, @Nullable Bound lower) {
    /**
     * One inequality.
     *
     * @param leftField the only field that {@code left} reads, or -1; likewise {@code rightField}
     */
    public record Bound(Expr left, int leftField, Expr right, int rightField, boolean isUpper) {
        private boolean sharesField(Bound other) {
            return (leftField >= 0 && leftField == other.leftField)
                    || (rightField >= 0 && rightField == other.rightField);
        }
    }

    /** Returns the range of the two inequalities that most likely belong together, or null if there are none. */
    public static @Nullable JoinRange of(List<Bound> bounds) {
        JoinRange best = null;
        int bestDistance = Integer.MAX_VALUE;
        for (int i = 0; i < bounds.size(); i++) {
            Bound one = bounds.get(i);
            if (best == null) {
                best = one.isUpper ? new JoinRange(one, null) : new JoinRange(null, one);
            }
            for (int j = 0; j < i; j++) {
                Bound other = bounds.get(j);
                int distance = one.sharesField(other) ? 0 : i - j;
                if (one.isUpper != other.isUpper && distance < bestDistance) {
                    best = one.isUpper ? new JoinRange(one, other) : new JoinRange(other, one);
                    bestDistance = distance;
                }
            }
        }
        return best;
    }

    /** Returns the interval of a left row, or null if a NULL keeps it from matching. */
    public @Nullable Interval ofLeft(Object[] row, Frame frame) {
        return interval(lower == null ? null : lower.left, upper == null ? null : upper.left, row, frame);
    }

    /** Works like {@link #ofLeft} for a right row. */
    public @Nullable Interval ofRight(Object[] row, Frame frame) {
        return interval(upper == null ? null : upper.right, lower == null ? null : lower.right, row, frame);
    }

    private static @Nullable Interval interval(@Nullable Expr low, @Nullable Expr high, Object[] row, Frame frame) {
        Object from = low == null ? null : low.eval(row, frame);
        Object to = high == null ? null : high.eval(row, frame);
        return (low != null && from == null) || (high != null && to == null) ? null : new Interval(from, to);
    }
}
