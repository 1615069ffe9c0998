package io.nokv.fsmeta.txn;

import java.util.List;

/** The old versions of a store, and the holds that keep them readable. Thread-safe. */
public interface History {
    /** Holds the safe point at or below {@code version} until closed. {@code holder} names it in lists. */
    Retention retain(long version, String holder);

    /**
     * Holds the safe point at or below {@code version} until {@link #letGo} of the same two, or else until the store is
     * closed. For versions that somebody was promised, which nobody's end before the store's may uncover. Idempotent.
     */
    void keep(long version, String holder);

    /** Ends what {@link #keep} began; nothing when there is no such hold. */
    void letGo(long version, String holder);

    /**
     * Versions below this may be gone. Stays where it is from opening to the first {@link TxnRunner#begin}, so that who keeps
     * versions across restarts can {@link #keep} them before.
     */
    long safePoint();

    /** Returns the start of the retention window: older versions are readable only as long as something holds the safe point. */
    default long retainedFrom() {
        return safePoint();
    }

    /** Returns the holds on the safe point, the oldest version first. */
    default List<Hold> holds() {
        return List.of();
    }

    /** A hold on the safe point. */
    interface Retention extends AutoCloseable {
        @Override
        void close();
    }

    /** A version that is kept, and who reads it or has promised it. */
    record Hold(long version, String holder) {}
}
