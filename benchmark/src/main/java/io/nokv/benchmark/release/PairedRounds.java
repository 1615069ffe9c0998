package io.nokv.benchmark.release;

import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** Statistics of two systems that were measured in turns. */
public final class PairedRounds {
    private PairedRounds() {}

    /** Returns the median of the rounds' ratios, which is little affected by disturbances that last longer than a round. */
    public static <T> double medianRatio(List<T> dividends, List<T> divisors, ToDoubleFunction<T> figure) {
        double[] ratios = IntStream.range(0, dividends.size())
                .mapToDouble(i -> figure.applyAsDouble(dividends.get(i)) / figure.applyAsDouble(divisors.get(i)))
                .sorted().toArray();
        return Math.sqrt(ratios[(ratios.length - 1) / 2] * ratios[ratios.length / 2]);
    }
}
