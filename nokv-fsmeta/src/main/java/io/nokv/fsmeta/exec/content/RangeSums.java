package io.nokv.fsmeta.exec.content;

import java.math.BigInteger;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;

/** A sum of sizes for each version, to which whole ranges of versions are added in logarithmic time. Not thread-safe. */
final class RangeSums {
    /** The difference from the sum of the previous version. Clients state the sizes, so a {@code long} could overflow. */
    private final NavigableMap<Long, BigInteger> steps = new TreeMap<>();

    /** Adds {@code bytes} to the versions from {@code first} to {@code last}, both inclusive. */
    void add(long first, long last, long bytes) {
        steps.merge(first, BigInteger.valueOf(bytes), BigInteger::add);
        steps.merge(last + 1, BigInteger.valueOf(-bytes), BigInteger::add);
    }

    /** Returns the sum by version, which is at most {@link Long#MAX_VALUE}. */
    LongUnaryOperator totals() {
        NavigableMap<Long, Long> totals = new TreeMap<>(Map.of(0L, 0L));
        BigInteger sum = BigInteger.ZERO;
        for (Map.Entry<Long, BigInteger> step : steps.entrySet()) {
            sum = sum.add(step.getValue());
            totals.put(step.getKey(), sum.min(BigInteger.valueOf(Long.MAX_VALUE)).longValue());
        }
        return version -> totals.floorEntry(version).getValue();
    }
}
