package io.nokv.control.schedule;

/**
 * The unused CPU capacity of a store's machine or container during the last few seconds, in thousandths of a core.
 *
 * @param capacity all its cores; 0 if the system does not report its CPU usage
 * @param lowest the lowest idle capacity among the samples
 * @param highest the highest one
 */
public record IdleCpu(int capacity, int lowest, int highest) {
    public static final int ONE_CORE = 1_000;
    public static final IdleCpu UNKNOWN = new IdleCpu(0, 0, 0);
    private static final int MARGIN_DIVISOR = 4;

    /** Returns whether this machine was steadily idler than {@code busy}, by one core or by a quarter of that machine. True if either is unknown. */
    boolean canRelieve(IdleCpu busy) {
        return capacity == 0 || busy.capacity == 0
                || lowest - busy.highest >= Math.min(ONE_CORE, busy.capacity / MARGIN_DIVISOR);
    }
}
