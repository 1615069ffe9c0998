package io.nokv.sql.exec.column;

/** The chosen rows of a batch whose values are stored by column. A {@link BatchColumn} reads them. */
public interface BatchRows {
    /** Returns the places of the rows in their block or page, ascending. Only the first {@link #count} are valid. */
    int[] places();

    int count();
}
