package io.nokv.sql.temp;

import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.limit.RowMemory;
import io.nokv.sql.scratch.RowLog;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * One version of a temporary table. Immutable.
 *
 * @param end the number after the last row of the log that belongs to this version
 * @param deleted the numbers below {@code end} that do not; it is never modified
 * @param size the number of rows
 */
public record TempRows(TableDefinition table, TempStorage storage, int end, BitSet deleted, int size) {
    /** A log is rewritten once this many more of its rows are dead than live. */
    private static final int MAX_SURPLUS = 4_096;

    public static TempRows empty(TableDefinition table, TempStorage storage) {
        return new TempRows(table, storage, 0, new BitSet(0), 0);
    }

    public boolean needsCompaction() {
        return storage.log.size() - size > size + (long) MAX_SURPLUS;
    }

    /** Returns the first row number from {@code from} on, or -1. */
    public int nextNumber(int from) {
        int number = deleted.nextClearBit(from);
        return number < end ? number : -1;
    }

    /** Returns a reader that decodes the wanted columns, or all if {@code wanted} is null. */
    public RowLog.Reader reader(@Nullable BitSet wanted) {
        return storage.log.reader(wanted);
    }

    /** Returns a reader that charges wide rows to {@code slot}. */
    public RowLog.Reader reader(@Nullable BitSet wanted, RowMemory.Slot slot) {
        return storage.log.reader(wanted, slot);
    }

    /** Returns the number of the row with this key in a unique index, or -1. The reader must decode the key. */
    public int find(int index, Object[] key, RowLog.Reader reader) {
        return storage.indexes.get(index).find(key, number -> number < end && !deleted.get(number), reader);
    }
}
