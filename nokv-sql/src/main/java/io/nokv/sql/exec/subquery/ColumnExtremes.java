package io.nokv.sql.exec.subquery;

import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.expr.Values;
import org.jspecify.annotations.Nullable;

/** The collector for {@code <> SOME}. A row differs from some row if a field differs from its column's minimum or maximum. */
final class ColumnExtremes implements SubQueryAnswer.Collector {
    /** Empty before the first row. An element is null while its column has had only NULLs. */
    private Object[] minima = {};
    private Object[] maxima = {};
    private boolean hasNull;

    @Override
    public boolean add(Object[] row, Execution x) {
        if (minima.length == 0) {
            minima = row.clone();
            maxima = row.clone();
        }
        for (int i = 0; i < row.length; i++) {
            if (row[i] == null) {
                hasNull = true;
                continue;
            }
            if (minima[i] == null || Values.compare(row[i], minima[i]) < 0) {
                minima[i] = row[i];
            }
            if (maxima[i] == null || Values.compare(row[i], maxima[i]) > 0) {
                maxima[i] = row[i];
            }
        }
        return true;
    }

    @Override
    public SubQueryAnswer answer() {
        return new SubQueryAnswer(MemoryBudget.weight(minima) + MemoryBudget.weight(maxima) + 48) {
            @Override
            @Nullable
            Object of(Object[] left) {
                boolean isUnknown = hasNull;
                for (int i = 0; i < minima.length; i++) {
                    if (left[i] == null) {
                        isUnknown = true;
                    } else if (minima[i] != null
                            && (Values.compare(left[i], minima[i]) != 0 || Values.compare(left[i], maxima[i]) != 0)) {
                        return true;
                    }
                }
                return isUnknown ? null : Boolean.FALSE;
            }
        };
    }
}
