package io.nokv.sql.plan.rel;

import org.apache.calcite.rex.RexNode;

/** An expression in LIMIT or OFFSET. Calcite's rules accept only a literal or a parameter there, so it appears to them as a parameter. */
public final class ComputedCount extends CountParameter {
    /** Distinct from the indexes of parameters, outer values and {@link SortedChoice}s. */
    private static final int FIRST_INDEX = (1 << 29) + (1 << 28);

    private final RexNode expression;

    /** @param number unique within the statement, because Calcite compares parameters by their index */
    public ComputedCount(int number, RexNode expression) {
        super(expression.getType(), FIRST_INDEX + number, expression);
        this.expression = expression;
    }

    @Override
    CountParameter withCount(RexNode count) {
        return new ComputedCount(getIndex() - FIRST_INDEX, count);
    }

    /** Returns the expression that a count of a sort stands for. */
    public static RexNode unwrap(RexNode count) {
        return count instanceof ComputedCount computed ? computed.expression : count;
    }
}
