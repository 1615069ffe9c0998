package io.nokv.fsmeta.txn;

import java.util.Iterator;

/**
 * Changes of whole key ranges outside transactions. They rewrite history, produce no events and check no conflicts, so they suit only derived rows
 * that no reader uses yet, or any longer. Thread-safe.
 */
public interface RowRanges {
    /** Returns the highest readable version that is at most {@code version}, or 0. The readable versions only become fewer. */
    long readableAtOrBefore(long version);

    /** Durably removes all versions of the rows in a span, without work for each row. The span must get no writes meanwhile. */
    void erase(Span span);

    /**
     * Durably adds rows as if they had been committed at {@code version}, so that later writes and deletions of their keys hide them.
     *
     * @param version must be held by a transaction since the caller read the source of the rows
     * @param keys ascending, distinct, and within {@code span}
     * @param value the short value of every row
     */
    void ingest(long version, Span span, Iterator<byte[]> keys, byte[] value);
}
