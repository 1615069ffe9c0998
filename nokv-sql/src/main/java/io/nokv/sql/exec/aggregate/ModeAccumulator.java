package io.nokv.sql.exec.aggregate;

import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.aggregate.Accumulators.Accumulator;
import io.nokv.sql.expr.Values;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** MODE: the most frequent value. Of equally frequent values it returns the first in the requested order. */
public final class ModeAccumulator implements Accumulator {
    private static final int ENTRY_BYTES = 64;

    private final TreeMap<Object, Long> counts;

    public ModeAccumulator(boolean descending) {
        counts = new TreeMap<>(descending ? (a, b) -> Values.compare(b, a) : Values::compare);
    }

    @Override
    public void add(Object[] arguments, MemoryBudget budget) {
        if (counts.merge(arguments[0], 1L, Long::sum) == 1) {
            budget.charge(Values.weight(arguments[0]) + ENTRY_BYTES);
        }
    }

    @Override
    public @Nullable Object result() {
        return counts.entrySet().stream().reduce((best, next) -> next.getValue() > best.getValue() ? next : best)
                .map(Map.Entry::getKey).orElse(null);
    }
}
