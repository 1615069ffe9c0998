package io.nokv.sql.exec.joinorder;

import io.nokv.sql.expr.Expr;
import java.util.List;

/**
 * A condition between the inputs of a {@link JoinChoice}.
 *
 * @param inputs the bit mask of the inputs that it reads
 * @param test the condition over the joined row
 * @param sides the two sides if it is an equality that a hash table can decide; otherwise empty
 */
public record JoinCondition(long inputs, Expr test, List<Side> sides) {
    /**
     * One side of an equality.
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
}
