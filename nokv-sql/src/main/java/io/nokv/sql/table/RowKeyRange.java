package io.nokv.sql.table;

import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The condition {@code IN_KEY_RANGE('from', 'to')}, which selects the rows of a permanent table by their stored keys. A table without a primary key has
 * no column that could do so. The bounds are hexadecimal, and empty for an end of the table.
 */
public final class RowKeyRange {
    public static final String CONDITION = "IN_KEY_RANGE";
    /** The planner's form of the condition. Its arguments are the key of a row, and both bounds. */
    public static final String TEST = "NOKV_KEY_BETWEEN";

    private RowKeyRange() {}

    /** Returns the text of the condition. A null bound is an end of the table. */
    public static String condition(byte @Nullable [] from, byte @Nullable [] to) {
        return CONDITION + "('" + hex(from) + "', '" + hex(to) + "')";
    }

    private static String hex(byte @Nullable [] key) {
        return key == null ? "" : HexFormat.of().formatHex(key);
    }

    public static boolean contains(byte[] key, byte[] from, byte[] to) {
        return Arrays.compareUnsigned(from, key) <= 0 && (to.length == 0 || Arrays.compareUnsigned(key, to) < 0);
    }
}
