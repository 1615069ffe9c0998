package io.nokv.sql.exec;

import io.nokv.sql.exec.column.PageCondition.Comparison;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.Frame;
import org.jspecify.annotations.Nullable;

/**
 * A conjunction of deterministic conditions with the fields that each reads. A scan can thus decode a field only when a condition needs it.
 *
 * @param conditions are evaluated in order, until one does not hold
 * @param ofRowAlone the number of leading conditions that need only the row and the parameters, so that a scan may evaluate them ahead of its consumer
 * @param comparisons for each condition, its form if it compares a field with another or with a constant, and otherwise null
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record StagedFilter(Expr[] conditions, int[][] fields, int ofRowAlone,
        @Nullable Comparison[] comparisons) implements Expr {
    /** A cursor that can apply a filter before it builds its rows. */
    public interface Source extends Cursor {
        /** Returns the remaining rows that satisfy the filter. Only the result is used afterwards. */
        Cursor filtered(StagedFilter filter);
    }

    @Override
    public Object eval(Object[] row, Frame frame) {
        for (Expr condition : conditions) {
            if (!condition.holds(row, frame)) {
                return false;
            }
        }
        return true;
    }
}
