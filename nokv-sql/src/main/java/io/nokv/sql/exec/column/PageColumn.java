package io.nokv.sql.exec.column;

import io.nokv.fsmeta.api.CachedRows;
import org.jspecify.annotations.Nullable;

/** A column of a permanent table in a page of the column cache. It has the values as they are stored, so no change of the table's definition outdates it. */
public sealed interface PageColumn extends CachedRows.Column permits NumberColumn, EncodedColumn {
    /** The value in a row that was stored before the column was added. */
    Object ABSENT = new Object();

    /** Returns the stored value of a row, or {@link #ABSENT}. */
    @Nullable
    Object stored(int row);
}
