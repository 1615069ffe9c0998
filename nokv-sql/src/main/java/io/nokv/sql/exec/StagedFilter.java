package io.nokv.sql.exec;

import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.Frame;
import org.jspecify.annotations.Nullable;

/**
 * A conjunction of deterministic conditions with the fields that each reads. A scan can thus decode a field only when a condition needs it.
 *
 * @param conditions are evaluated in order, until one does not hold
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record StagedFilter(Expr[] conditions, int[][] fields) implements Expr {
    /** A cursor that can apply a filter before it builds its rows. */
    public interface Source extends Cursor {
        /** Returns the next row that satisfies the filter, or null. */
        Object @Nullable [] next(StagedFilter filter);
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
