package io.nokv.load.input;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The directories that a listing has named, but whose entries it has not listed so far. */
final class UnlistedDirectories {
    private static final long MAX_BYTES = 32 << 20;
    private static final int ROW_BYTES = 400;

    private final Map<String, Row> rows = new HashMap<>();
    private long bytes;
    private boolean hasOverflowed;

    void add(String path, Row row) {
        if (bytes > MAX_BYTES) {
            hasOverflowed = true;
        } else if (rows.put(path, row) == null) {
            bytes += ROW_BYTES + 2L * path.length();
        }
    }

    void remove(String path) {
        if (rows.remove(path) != null) {
            bytes -= ROW_BYTES + 2L * path.length();
        }
    }

    /** Returns an end with these directories. If some did not fit and others are still unlisted, the whole listing is in doubt. */
    InputEnd end(InputEnd.Terminator terminator, int lastColumn, @Nullable String shortfall) {
        return new InputEnd(terminator, lastColumn,
                hasOverflowed && !rows.isEmpty() ? "the listing omits the entries of directories" : shortfall,
                List.copyOf(rows.values()));
    }
}
