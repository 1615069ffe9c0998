package io.nokv.fsmeta.runtime;

import io.nokv.fsmeta.txn.View;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The last few rows that a transaction has read from its view. One change reads the same directory or entry for its path, its permission checks, its
 * counters and its result, and a view never changes. Thread-safe, because each slot is immutable and a lost update only causes a miss.
 */
final class RecentRows {
    /** A power of two that holds the rows of a rename. */
    private static final int SLOTS = 8;
    /** The memory of a transaction does not count these rows. */
    private static final int MAX_VALUE_BYTES = 256;

    /** @param row null if the key is absent */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Slot(View view, byte[] key, View.@Nullable Versioned row) {}

    private final @Nullable Slot[] slots = new Slot[SLOTS];
    private int reads;

    /** Returns the row of {@code key} in {@code view}, or null. The caller owns the result. */
    View.@Nullable Versioned read(View view, byte[] key) {
        for (Slot slot : slots) {
            if (slot != null && slot.view.equals(view) && Arrays.equals(slot.key, key)) {
                return copy(slot.row);
            }
        }
        View.Versioned row = view.getVersioned(key);
        if (row == null || row.value().length <= MAX_VALUE_BYTES) {
            slots[reads++ & (SLOTS - 1)] = new Slot(view, key.clone(), copy(row));
        }
        return row;
    }

    byte @Nullable [] value(View view, byte[] key) {
        View.Versioned row = read(view, key);
        return row == null ? null : row.value();
    }

    private static View.@Nullable Versioned copy(View.@Nullable Versioned row) {
        return row == null ? null : new View.Versioned(row.value().clone(), row.version());
    }
}
