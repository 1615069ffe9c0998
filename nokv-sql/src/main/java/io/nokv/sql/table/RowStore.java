package io.nokv.sql.table;

import io.nokv.sql.catalog.TableDefinition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The storage of a table while one statement changes it. A row's ID is its field {@link TableDefinition#ROW_NUMBER}. The rows must satisfy their
 * {@link Constraints}; the storage detects duplicate keys, and fails with 23505 at the latest in {@link #flush}. Used by one thread.
 */
public interface RowStore {
    /** Returns false if the statement has already updated or deleted the row that had this ID before it. */
    boolean isLive(Object id);

    /** Returns whether the statement has written the row that {@link #find} has returned. */
    boolean isNew(Object id);

    /** Returns the ID of the row that has the same key in a unique index, or null. It sees the statement's changes. */
    @Nullable
    Object find(TableDefinition.Index index, Object[] row);

    /** Announces the rows for which {@link #find} is called next, so that the storage can read their keys together. */
    default void expect(List<TableDefinition.Index> indexes, List<Object[]> rows) {}

    /**
     * Inserts, updates or deletes a row. The caller must not modify the arrays afterwards.
     *
     * @param id null to insert
     * @param before the row with that ID
     * @param after null to delete
     */
    void change(@Nullable Object id, Object @Nullable [] before, Object @Nullable [] after);

    /** Applies the changes that are still buffered. */
    default void flush() {}
}
