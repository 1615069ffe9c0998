package io.nokv.base.retry;

/**
 * Exponential backoff: the nominal delay doubles after each failure, from {@code firstNanos} up to {@code maxNanos}.
 *
 * @param minShare the least delay, as a share of the nominal one
 * @param maxShare the greatest delay, as a share of the nominal one
 */
public record Backoff(long firstNanos, long maxNanos, double minShare, double maxShare) {
    /** Returns a backoff whose delays are uniform between zero and the nominal one (Brooker, "Exponential Backoff And Jitter"). */
    public static Backoff withFullJitter(long firstNanos, long maxNanos) {
        return new Backoff(firstNanos, maxNanos, 0, 1);
    }

    /**
     * Returns the delay before the next attempt.
     *
     * @param failures the number of consecutive failures, from 1
     * @param random a random number, uniform in {@code [0, 1)}
     */
    public long delayNanos(int failures, double random) {
        int doublings = Math.min(failures - 1, Long.SIZE - 1);
        long nominal = firstNanos > (maxNanos >> doublings) ? maxNanos : firstNanos << doublings;
        return (long) (nominal * (minShare + random * (maxShare - minShare)));
    }
}
