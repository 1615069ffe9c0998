package io.nokv.sql.exec.aggregate;

import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.type.Interval;
import org.jspecify.annotations.Nullable;

/** SUM and AVG of intervals. */
public final class IntervalSum implements Accumulators.Accumulator {
    private final boolean average;
    private long count;
    private Interval sum = Interval.ZERO;

    public IntervalSum(boolean average) {
        this.average = average;
    }

    @Override
    public void add(Object[] arguments, MemoryBudget budget) {
        sum = sum.plus((Interval) arguments[0]);
        count++;
    }

    @Override
    public @Nullable Object result() {
        return count == 0 ? null : average ? sum.dividedBy((double) count) : sum;
    }
}
