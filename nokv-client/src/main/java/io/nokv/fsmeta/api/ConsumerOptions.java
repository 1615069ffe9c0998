package io.nokv.fsmeta.api;

/**
 * The settings of a consumer that control when its changes can be claimed. 0 turns a setting off.
 *
 * @param maxAttempts a change is set aside after this many failed attempts
 * @param retryDelayMillis the pause after the first failed attempt. It doubles with each further one, up to {@link #MAX_DELAY_FACTOR} times this value
 * @param quietMillis a change can be claimed only when its file has not changed for this long
 */
public record ConsumerOptions(int maxAttempts, long retryDelayMillis, long quietMillis) {
    public static final ConsumerOptions NONE = new ConsumerOptions(0, 0, 0);
    public static final int MAX_ATTEMPTS = 1_000_000;
    /** The limit on the retry delay and on the quiet time. */
    public static final long MAX_MILLIS = 30 * 24 * 3_600_000L;
    public static final int MAX_DELAY_FACTOR = 64;

    /** Returns whether rollbacks and expired leases count as failed attempts. */
    public boolean countsAttempts() {
        return maxAttempts > 0 || retryDelayMillis > 0;
    }

    /** Returns the pause after the given number of failed attempts. */
    public long delayMillis(int attempts) {
        return attempts == 0 ? 0 : retryDelayMillis * Math.min(MAX_DELAY_FACTOR, 1L << Math.min(attempts - 1, 30));
    }
}
