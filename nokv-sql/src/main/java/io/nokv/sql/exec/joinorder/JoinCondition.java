package io.nokv.sql.exec.joinorder;

import io.nokv.sql.exec.join.JoinRange;
import io.nokv.sql.expr.Expr;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A condition between the inputs of a {@link JoinChoice}.
 *
 * @param inputs the bit mask of the inputs that it reads
 * @param test the condition over the joined row
 * @param sides the two sides if it is an equality that a hash table can decide; otherwise empty
 * @param ascending the lesser and the greater side if it is an inequality; otherwise empty
 * @param equivalence identifies the equalities of one set of equal columns, which imply each other; -1 for other conditions
 */
public record JoinCondition(long inputs, Expr test, List<Side> sides, List<Side> ascending, int equivalence) {
    /**
     * One side of a comparison.
     *
     * @param field the only field of its input that it reads, or -1
     * @param ofInput its value over the row of its input, if it reads only one
     */
    public record Side(long inputs, int field, boolean isColumn, Expr ofJoined, Expr ofInput) {}

    public boolean isEquality() {
        return !sides.isEmpty();
    }

    /** Returns whether the condition can first be evaluated when {@code added} is joined to {@code joined}. */
    boolean appliesAt(long joined, long added) {
        return (inputs & ~(joined | added)) == 0 && (joined == 0 || (inputs & added) != 0);
    }

    /** Returns the position of the side that reads exactly these inputs, or -1. */
    int sideOf(long added) {
        return sides.isEmpty() ? -1 : sides.getFirst().inputs == added ? 0 : sides.getLast().inputs == added ? 1 : -1;
    }

    /**
     * Returns the condition as a bound of the join with one more input, or null if it is none.
     *
     * @param isHashed whether that input is the right side
     */
    JoinRange.@Nullable Bound bound(long added, boolean isHashed) {
        for (int i = 0; i < ascending.size(); i++) {
            Side own = ascending.get(i);
            Side joined = ascending.get(1 - i);
            if (own.inputs == added) {
                return isHashed
                        ? new JoinRange.Bound(joined.ofJoined, joined.field, own.ofInput, own.field, i == 0)
                        : new JoinRange.Bound(own.ofInput, own.field, joined.ofJoined, joined.field, i == 1);
            }
        }
        return null;
    }
}
