package io.nokv.sql.expr;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import org.jspecify.annotations.Nullable;

/** The times {@code infinity} and {@code -infinity}. They are the extremes of a timestamp's long and of a date's int, so they sort correctly. */
public final class Infinity {
    private Infinity() {}

    public static boolean is(long timestamp) {
        return timestamp == Long.MAX_VALUE || timestamp == Long.MIN_VALUE;
    }

    public static boolean isDate(int date) {
        return date == Integer.MAX_VALUE || date == Integer.MIN_VALUE;
    }

    /** Returns the infinite timestamp with this sign. */
    static long timestamp(long sign) {
        return sign > 0 ? Long.MAX_VALUE : Long.MIN_VALUE;
    }

    /** Returns the infinite date with this sign. */
    static int date(long sign) {
        return sign > 0 ? Integer.MAX_VALUE : Integer.MIN_VALUE;
    }

    public static String text(long sign) {
        return sign > 0 ? "infinity" : "-infinity";
    }

    /** Returns the timestamp that a text names, or null if it is not infinite. */
    static @Nullable Long parse(String text) {
        String word = text.strip();
        if (word.equalsIgnoreCase("infinity") || word.equalsIgnoreCase("+infinity")) {
            return Long.MAX_VALUE;
        }
        return word.equalsIgnoreCase("-infinity") ? Long.MIN_VALUE : null;
    }

    /**
     * Returns the timestamp.
     *
     * @param action completes "cannot ... an infinite time"
     * @throws SqlFailure 22008 if it is infinite
     */
    public static long requireFinite(long timestamp, String action) {
        if (is(timestamp)) {
            throw SqlState.DATETIME_OVERFLOW.failure("cannot " + action + " an infinite time")
                    .withHint("exclude such values with isfinite()");
        }
        return timestamp;
    }
}
