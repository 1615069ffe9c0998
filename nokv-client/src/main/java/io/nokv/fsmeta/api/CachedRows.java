package io.nokv.fsmeta.api;

import org.jspecify.annotations.Nullable;

/**
 * One reader's access to some columns of a permanent table through the column cache. It shows the same rows as its {@link TableReader}, and fills the
 * cache as it reads. The SQL layer encodes the rows, so it also builds the columns. Safe for one thread at a time.
 */
public interface CachedRows {
    /** The immutable values of one column in a {@link Page}. */
    interface Column {
        /** Returns the memory that the values take. */
        long bytes();
    }

    /** A builder of some columns from the stored rows of one page. */
    interface Builder {
        void add(byte[] row, int from, int to);

        /** Returns the columns in the order of their ids, with null for a column that is too wide to cache. At least one row has been added. */
        @Nullable
        Column[] finish();
    }

    /** Adjacent rows in key order. Immutable. */
    interface Page {
        /** Returns one of the reader's columns. */
        Column column(int id);

        byte[] key(int row);

        /** Returns the row that has a key. Otherwise it returns -1 minus the first row with a greater key. */
        int find(byte[] key);
    }

    /** A cursor that steps either to one stored row, or to a run of cached rows. The key of a run is that of its first row, and a run has no value. */
    interface Cursor extends TableReader.Cursor {
        /** Returns the page of the current run, or null at a stored row. */
        @Nullable
        Page page();

        /** Returns the first row of the run. */
        int from();

        /** Returns the row after the run, which is not empty. */
        int to();
    }

    /**
     * Opens a forward scan like {@link TableReader#scan}. Returns null if the cache cannot serve it.
     *
     * @param isLong whether the scan has proved long. In a cluster, only such a scan is worth a poll for writes
     */
    @Nullable
    Cursor scan(byte[] from, byte @Nullable [] to, boolean isLong);

    /** Returns the page that has the row with a key if that row exists. Returns null if the caller must read the store. */
    @Nullable
    Page pageOf(byte[] key);
}
