package io.nokv.sql.api;

import org.jspecify.annotations.Nullable;

/**
 * The request of LOCK TABLE for one table.
 *
 * @param schema in lower case; null if the name is not qualified
 * @param name in lower case
 * @param written the name as the statement has it
 */
public record TableLock(@Nullable String schema, String name, String written, Mode mode, boolean waits) {
    /** PostgreSQL's lock modes. */
    public enum Mode {
        ACCESS_SHARE, ROW_SHARE, ROW_EXCLUSIVE, SHARE_UPDATE_EXCLUSIVE, SHARE, SHARE_ROW_EXCLUSIVE, EXCLUSIVE,
        ACCESS_EXCLUSIVE
    }
}
