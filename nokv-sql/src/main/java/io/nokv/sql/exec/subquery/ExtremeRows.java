package io.nokv.sql.exec.subquery;

import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.expr.Values;
import org.apache.calcite.sql.SqlKind;
import org.jspecify.annotations.Nullable;

/**
 * The collector for an ordering comparison with SOME. It keeps the two rows that decide: for {@code <}, the greatest row
 * if NULL sorts low, and the greatest row if NULL sorts high. If the comparison is true for any row, it is true for the
 * first of them. Otherwise, if it is unknown for any row, it is unknown for the second.
 */
final class ExtremeRows implements SubQueryAnswer.Collector {
    /** 1 if the subquery's row must be the greater one, and -1 if it must be the lesser one. */
    private final int direction;
    private final boolean orEqual;
    /** Empty before the first row. */
    private Object[] avoidingNulls = {};
    private Object[] preferringNulls = {};

    ExtremeRows(SqlKind comparison) {
        direction = switch (comparison) {
            case LESS_THAN, LESS_THAN_OR_EQUAL -> 1;
            case GREATER_THAN, GREATER_THAN_OR_EQUAL -> -1;
            default -> throw new AssertionError(comparison);
        };
        orEqual = comparison == SqlKind.LESS_THAN_OR_EQUAL || comparison == SqlKind.GREATER_THAN_OR_EQUAL;
    }

    @Override
    public boolean add(Object[] row, Execution x) {
        if (avoidingNulls.length == 0 || replaces(row, avoidingNulls, false)) {
            avoidingNulls = row.clone();
        }
        if (preferringNulls.length == 0 || replaces(row, preferringNulls, true)) {
            preferringNulls = row.clone();
        }
        return true;
    }

    private boolean replaces(Object[] row, Object[] kept, boolean prefersNull) {
        for (int i = 0; i < row.length; i++) {
            if ((row[i] == null) != (kept[i] == null)) {
                return (row[i] == null) == prefersNull;
            }
            int order = row[i] == null ? 0 : order(row[i], kept[i]);
            if (order != 0) {
                return order > 0;
            }
        }
        return false;
    }

    private int order(Object a, Object b) {
        return direction * Integer.signum(Values.compare(a, b));
    }

    /** Compares two rows. The first pair of fields that differs or has a NULL decides. */
    private @Nullable Boolean holds(Object[] left, Object[] row) {
        for (int i = 0; i < left.length; i++) {
            if (left[i] == null || row[i] == null) {
                return null;
            }
            int order = order(row[i], left[i]);
            if (order != 0) {
                return order > 0;
            }
        }
        return orEqual;
    }

    @Override
    public SubQueryAnswer answer() {
        return new SubQueryAnswer(MemoryBudget.weight(avoidingNulls) + MemoryBudget.weight(preferringNulls) + 48) {
            @Override
            @Nullable
            Object of(Object[] left) {
                if (avoidingNulls.length == 0) {
                    return false;
                }
                return Boolean.TRUE.equals(holds(left, avoidingNulls)) ? Boolean.TRUE : holds(left, preferringNulls);
            }
        };
    }
}
