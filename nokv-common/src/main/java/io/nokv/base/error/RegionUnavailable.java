package io.nokv.base.error;

import java.util.List;

/** The failure of a call that needs a region without a majority. Nothing happened, and a retry fails on every node until the majority returns. */
public final class RegionUnavailable extends NokvException {
    private static final long serialVersionUID = 1L;
    /** Nodes that are silent for less than this may be paused or restarting. Messages then do not suggest a recovery, which loses commits. */
    public static final long RECOVERY_ADVICE_NANOS = 300_000_000_000L;

    /** Creates the failure from the message that another process or layer has reported. */
    public RegionUnavailable(String message) {
        super(FailureCode.OVERLOADED, message);
    }

    /**
     * Creates the failure.
     *
     * @param region the region's id and, if it is known, its start
     * @param silentNanos the time for which all the nodes have been unreachable
     */
    public static RegionUnavailable of(String region, List<Long> unreachable, long silentNanos) {
        return new RegionUnavailable(silentNanos < RECOVERY_ADVICE_NANOS
                ? describe(region, unreachable)
                : describeWithAdvice(region, unreachable));
    }

    /** Returns the message for the first minutes of an outage. */
    public static String describe(String region, List<Long> unreachable) {
        return cause(region, unreachable) + "; try again, and start these nodes if they are down";
    }

    /** Returns the message for nodes that may never return. */
    public static String describeWithAdvice(String region, List<Long> unreachable) {
        return cause(region, unreachable) + "; start these nodes, or run nokv cluster recover if their data is lost";
    }

    private static String cause(String region, List<Long> unreachable) {
        return "region " + region + " has lost its majority, because the nodes " + unreachable + " are unreachable";
    }

    /** Returns whether {@code failure} or one of its causes is of this class. */
    public static boolean isCauseOf(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof RegionUnavailable) {
                return true;
            }
        }
        return false;
    }
}
