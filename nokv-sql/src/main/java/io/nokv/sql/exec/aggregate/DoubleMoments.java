package io.nokv.sql.exec.aggregate;

import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.aggregate.Accumulators.Accumulator;
import java.math.BigDecimal;
import java.math.MathContext;
import org.jspecify.annotations.Nullable;

/**
 * The average, variance or standard deviation as a DOUBLE. The average is the sum divided by the count. The variance of floating-point numbers uses the
 * algorithm of Youngs and Cramer, which gives PostgreSQL's digits. Welford's method covers exact numbers, and sums that overflow.
 */
public final class DoubleMoments implements Accumulator {
    private final boolean variance;
    private final boolean sample;
    private final boolean root;
    private final Accumulator exactSum = Accumulators.sum(null, true).get();
    private long count;
    private boolean isExact = true;
    private boolean areFinite = true;
    private double sum;
    private double squares;
    private double welfordMean;
    private double welfordSquares;

    public DoubleMoments(boolean variance, boolean sample, boolean root) {
        this.variance = variance;
        this.sample = sample;
        this.root = root;
    }

    @Override
    public void add(Object[] arguments, MemoryBudget budget) {
        isExact &= !(arguments[0] instanceof Double);
        if (isExact && !variance) {
            exactSum.addOne(arguments[0], budget);
        }
        double x = ((Number) arguments[0]).doubleValue();
        areFinite &= Double.isFinite(x);
        count++;
        sum += x;
        if (count > 1) {
            double deviation = x * count - sum;
            squares += deviation * deviation / ((double) count * (count - 1));
        }
        double delta = x - welfordMean;
        welfordMean += delta / count;
        welfordSquares += delta * (x - welfordMean);
    }

    @Override
    public boolean remove(Object[] arguments) {
        count--;
        return isExact && !variance && exactSum.remove(arguments);
    }

    @Override
    public @Nullable Object result() {
        long divisor = sample ? count - 1 : count;
        if (divisor <= 0) {
            return null;
        }
        if (!variance) {
            return average();
        }
        double result = areFinite
                ? (isExact || !Double.isFinite(squares) ? welfordSquares : squares) / divisor
                : Double.NaN;
        return root ? Math.sqrt(result) : result;
    }

    private double average() {
        if (!isExact) {
            return areFinite && Double.isInfinite(sum) ? welfordMean : sum / count;
        }
        Number total = (Number) exactSum.result();
        return total instanceof BigDecimal decimal
                ? decimal.divide(BigDecimal.valueOf(count), MathContext.DECIMAL128).doubleValue()
                : total.doubleValue() / count;
    }
}
