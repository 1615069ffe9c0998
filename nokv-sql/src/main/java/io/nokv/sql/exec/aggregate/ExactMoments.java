package io.nokv.sql.exec.aggregate;

import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.expr.Arithmetic;
import io.nokv.sql.expr.Values;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/** AVG, VARIANCE and STDDEV as NUMERIC, with PostgreSQL's scales. */
public final class ExactMoments implements Accumulators.Accumulator {
    private final boolean variance;
    private final boolean sample;
    private final boolean root;
    private long count;
    private BigDecimal sum = BigDecimal.ZERO;
    private BigDecimal squares = BigDecimal.ZERO;

    /** Creates an accumulator for the mean, or for the variance of a sample or a population, or for the root of that. */
    public ExactMoments(boolean variance, boolean sample, boolean root) {
        this.variance = variance;
        this.sample = sample;
        this.root = root;
    }

    @Override
    public void add(Object[] arguments, MemoryBudget budget) {
        BigDecimal value = Values.decimal((Number) arguments[0]);
        count++;
        sum = sum.add(value);
        if (variance) {
            squares = squares.add(value.multiply(value));
        }
    }

    /** Removes only an integer, because the scale of the result depends on those of the remaining values. */
    @Override
    public boolean remove(Object[] arguments) {
        BigDecimal value = Values.decimal((Number) arguments[0]);
        count--;
        sum = sum.subtract(value);
        if (variance) {
            squares = squares.subtract(value.multiply(value));
        }
        return value.scale() == 0;
    }

    @Override
    public Object partial() {
        return new Object[]{count, sum, squares};
    }

    @Override
    public void merge(Object partial, MemoryBudget budget) {
        Object[] state = (Object[]) partial;
        count += (Long) state[0];
        sum = sum.add((BigDecimal) state[1]);
        squares = squares.add((BigDecimal) state[2]);
    }

    @Override
    public @Nullable Object result() {
        if (count <= (sample ? 1 : 0)) {
            return null;
        }
        BigDecimal n = BigDecimal.valueOf(count);
        if (!variance) {
            return Arithmetic.divide(sum, n);
        }
        BigDecimal spread = n.multiply(squares).subtract(sum.multiply(sum));
        if (spread.signum() <= 0) {
            return BigDecimal.ZERO;
        }
        BigDecimal result = Arithmetic.divide(spread, n.multiply(sample ? n.subtract(BigDecimal.ONE) : n));
        return root ? Arithmetic.sqrt(result, result.scale()) : result;
    }
}
