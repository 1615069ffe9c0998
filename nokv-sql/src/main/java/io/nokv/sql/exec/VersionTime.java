package io.nokv.sql.exec;

import io.nokv.sql.error.SqlState;

/** Versions are hybrid timestamps: milliseconds above a logical counter. */
public final class VersionTime {
    /** Bits of a version below the milliseconds. */
    static final int LOGICAL_BITS = 18;

    /** Every real version is above this, and no timestamp is as far from 1970 in milliseconds. */
    public static final long MIN_VERSION = 1L << 56;

    private VersionTime() {}

    /**
     * The version at which everything committed up to the end of {@code millis} is visible; NSFUT when that has not passed.
     * The present is the latest version, also while versions are ahead of the clock: after it was set back, or was ahead for
     * a while, they count on from where they were.
     *
     * @param now the time of the statement
     * @param latest the latest version
     */
    public static long versionAsOf(long millis, long now, long latest) {
        if (millis > Math.max(now, latest >>> LOGICAL_BITS)) {
            throw SqlState.VERSION_IN_FUTURE.failure(
                    "the time in FOR SYSTEM_TIME AS OF is in the future: " + java.time.Instant.ofEpochMilli(millis));
        }
        if (millis >= now) {
            return latest;
        }
        if (millis < 0) {
            throw SqlState.VERSION_TOO_OLD.failure("the time in FOR SYSTEM_TIME AS OF is before 1970");
        }
        return Math.min(latest, (millis + 1 << LOGICAL_BITS) - 1);
    }
}
