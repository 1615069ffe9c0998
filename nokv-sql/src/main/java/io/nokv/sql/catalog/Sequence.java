package io.nokv.sql.catalog;

/** A sequence as one session uses it. As in PostgreSQL, a rollback does not give its values back. */
public interface Sequence {
    /** Advances the sequence and returns its value. Fails with 2200H at the end of a sequence that does not cycle. */
    long next();

    /** Returns the value that {@link #next} returned last in this session. Fails with 55000 if it has not been called. */
    long current();

    /** Sets the value. If {@code isCalled}, the next call of {@link #next} advances before it returns. */
    void set(long value, boolean isCalled);
}
