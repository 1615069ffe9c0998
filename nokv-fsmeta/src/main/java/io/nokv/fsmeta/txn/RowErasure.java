package io.nokv.fsmeta.txn;

/** The removal of whole key ranges outside transactions. It rewrites history, so it suits only derived rows that no reader uses. Thread-safe. */
public interface RowErasure {
    /** Returns the highest readable version that is at most {@code version}, or 0. The readable versions only become fewer. */
    long readableAtOrBefore(long version);

    /**
     * Durably removes all versions of the rows in a span, without work for each row. The span must never be written again, because a delayed request
     * can repeat the removal.
     */
    void erase(Span span);
}
