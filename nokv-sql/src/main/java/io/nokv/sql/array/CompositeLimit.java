package io.nokv.sql.array;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.limit.RowMemory;

/** The size limit of one array or JSON value. */
public final class CompositeLimit {
    private static final long MAX_BYTES = 32L << 20;

    private CompositeLimit() {}

    /** Returns the estimated heap size that it is given, or fails with 54000 if that exceeds the limit. */
    public static long check(long bytes) {
        if (bytes > MAX_BYTES) {
            throw SqlState.LIMIT_EXCEEDED
                    .failure("an array or JSON value exceeds the limit of " + (MAX_BYTES >> 20) + " MiB of memory");
        }
        RowMemory.building(bytes);
        return bytes;
    }

    /** Like {@link #check}, for the text of a JSON value. Its builder is copied when it grows, and the finished text is parsed. */
    public static void checkText(StringBuilder text) {
        check(text.length());
        RowMemory.building(text.capacity() + 2L * text.length());
    }
}
