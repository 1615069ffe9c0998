package io.nokv.sql.exec.aggregate;

import io.nokv.sql.exec.MemoryBudget;
import java.math.BigDecimal;
import java.math.MathContext;
import org.jspecify.annotations.Nullable;

/** AVG of integers as a DOUBLE. The sum is exact, so the result does not depend on how the rows are divided. */
public final class WholeAverage implements Accumulators.Accumulator {
    private final Accumulators.Accumulator sum = Accumulators.sum(null, true).get();
    private long count;

    @Override
    public void add(Object[] arguments, MemoryBudget budget) {
        sum.addOne(arguments[0], budget);
        count++;
    }

    @Override
    public void addBigint(long argument, MemoryBudget budget) {
        sum.addBigint(argument, budget);
        count++;
    }

    @Override
    public Object partial() {
        return new Object[]{count, sum.partial()};
    }

    @Override
    public void merge(Object partial, MemoryBudget budget) {
        count += (Long) ((Object[]) partial)[0];
        sum.merge(((Object[]) partial)[1], budget);
    }

    @Override
    public @Nullable Object result() {
        return switch (sum.result()) {
            case null -> null;
            case BigDecimal large when large.toBigInteger().bitLength() >= Long.SIZE ->
                large.divide(BigDecimal.valueOf(count), MathContext.DECIMAL128).doubleValue();
            case Object number -> ((Number) number).doubleValue() / count;
        };
    }
}
