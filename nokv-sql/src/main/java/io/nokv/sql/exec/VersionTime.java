package io.nokv.sql.exec;

import io.nokv.base.port.Clock;
import io.nokv.sql.error.SqlState;
import java.time.Instant;

/** Versions are hybrid timestamps: milliseconds above a logical counter. */
public final class VersionTime {
    /** Bits of a version below the milliseconds. */
    static final int LOGICAL_BITS = 18;

    /** Every real version is above this, and no timestamp is as far from 1970 in milliseconds. */
    public static final long MIN_VERSION = 1L << 56;

    /** More than the versions can be ahead of a correct clock, as they are for some seconds after a crash. */
    private static final long MAX_AHEAD_MILLIS = 30_000;

    private VersionTime() {}

    /** Returns whether a version is so far ahead of a clock that it does not show the time of its commit. Read the clock after the version. */
    public static boolean isAhead(long version, long clockMillis) {
        return (version >>> LOGICAL_BITS) - clockMillis > MAX_AHEAD_MILLIS;
    }

    /**
     * Returns the version at which everything committed up to the end of {@code millis} is visible. Fails with NSFUT if that time has not passed.
     *
     * <p>After the clock was set back, versions continue from where they were. Until it catches up, only the present has a known version, which is
     * the latest one. Any other time then fails with 55000.
     *
     * @param now the time of the statement
     * @param latest the latest version
     */
    public static long versionAsOf(long millis, long now, long latest, Clock clock) {
        if (millis > Math.max(now, latest >>> LOGICAL_BITS)) {
            throw SqlState.VERSION_IN_FUTURE.failure(
                    "the time in FOR SYSTEM_TIME AS OF is in the future: " + Instant.ofEpochMilli(millis));
        }
        long clockMillis = clock.wallMillis();
        if (isAhead(latest, clockMillis) && (millis < now || millis > clockMillis + MAX_AHEAD_MILLIS)) {
            throw SqlState.WRONG_OBJECT_STATE.failure("cannot find the version of " + Instant.ofEpochMilli(millis)
                    + ": the clock is or was wrong, so the versions are ahead of it until "
                    + Instant.ofEpochMilli(latest >>> LOGICAL_BITS) + "; use FOR VERSION AS OF or a snapshot");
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
