package io.nokv.fsmeta.txn;

import java.util.Iterator;
import java.util.function.Supplier;

/** The addition of rows outside transactions. It produces no events and checks no conflicts, so it suits only derived rows that no reader uses yet. */
public interface RowIngestion {
    int MAX_VALUE_BYTES = 1_024;

    /**
     * Durably adds rows as if they had been committed at {@code version}, so that later writes and deletions of their keys hide them.
     *
     * @param version must be held by a transaction since the caller read the source of the rows
     * @param keys ascending, distinct, and within {@code span}
     * @param value returns the value of the key that {@code keys} has last returned. It has at most {@link #MAX_VALUE_BYTES}
     */
    void ingest(long version, Span span, Iterator<byte[]> keys, Supplier<byte[]> value);
}
