package io.nokv.sql.exec.aggregate;

import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.aggregate.Accumulators.Accumulator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The aggregates of pairs (y, x): correlation, covariance and linear regression. It uses the algorithm of Youngs and Cramer, as PostgreSQL does. */
public final class Regression implements Accumulator {
    /** The names of the aggregates. */
    public static final List<String> NAMES = List.of("CORR", "COVAR_POP", "COVAR_SAMP", "REGR_SLOPE", "REGR_INTERCEPT",
            "REGR_R2",
            "REGR_AVGX", "REGR_AVGY", "REGR_SXX", "REGR_SYY", "REGR_SXY", "REGR_COUNT");

    private final String name;
    private long count;
    private double sumX;
    private double sumY;
    /** The sums of the products of the deviations from the means. */
    private double sxx;
    private double syy;
    private double sxy;

    public Regression(String name) {
        this.name = name;
    }

    @Override
    public void add(Object[] arguments, MemoryBudget budget) {
        if (!(arguments[0] instanceof Number first) || !(arguments[1] instanceof Number second)) {
            return;
        }
        count++;
        sumY += first.doubleValue();
        sumX += second.doubleValue();
        if (count > 1) {
            double dy = first.doubleValue() * count - sumY;
            double dx = second.doubleValue() * count - sumX;
            double scale = 1.0 / ((double) count * (count - 1));
            sxx += dx * dx * scale;
            syy += dy * dy * scale;
            sxy += dx * dy * scale;
        } else {
            // Later infinite values give NaN through their deviations.
            sxx = Double.isFinite(sumX) ? 0 : Double.NaN;
            syy = Double.isFinite(sumY) ? 0 : Double.NaN;
            sxy = sxx + syy;
        }
    }

    @Override
    public @Nullable Object result() {
        if (name.equals("REGR_COUNT")) {
            return count;
        }
        boolean undefined = count == 0 || switch (name) {
            case "CORR" -> sxx == 0 || syy == 0;
            case "COVAR_SAMP" -> count == 1;
            case "REGR_SLOPE", "REGR_INTERCEPT", "REGR_R2" -> sxx == 0;
            default -> false;
        };
        return undefined ? null : (Object) value();
    }

    private double value() {
        return switch (name) {
            case "CORR" -> sxy / Math.sqrt(sxx * syy);
            case "COVAR_POP" -> sxy / count;
            case "COVAR_SAMP" -> sxy / (count - 1);
            case "REGR_SLOPE" -> sxy / sxx;
            case "REGR_INTERCEPT" -> (sumY - sumX * sxy / sxx) / count;
            case "REGR_R2" -> syy == 0 ? 1 : sxy * sxy / (sxx * syy);
            case "REGR_AVGX" -> sumX / count;
            case "REGR_AVGY" -> sumY / count;
            case "REGR_SXX" -> sxx;
            case "REGR_SYY" -> syy;
            case "REGR_SXY" -> sxy;
            default -> throw new IllegalArgumentException(name);
        };
    }
}
