package io.nokv.fsmeta.txn;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The source of a condition that each commit of a store must meet when it gets its timestamp. A commit that fails the condition has no effect, and is
 * repeated after a wait. Thread-safe.
 */
public interface CommitGate {
    /** The gate of a store that has no other. */
    CommitGate OPEN = (_, _) -> () -> Condition.NONE;

    /** A receiver of the rows that a commit writes. */
    interface Rows {
        /**
         * Receives one row.
         *
         * @param value null for a deletion, and for deltas
         * @param isNew whether the commit fails if the row exists
         */
        void written(byte[] key, byte @Nullable [] value, boolean isNew);
    }

    /** The condition of one attempt to commit. */
    sealed interface Condition {
        Condition NONE = new None();

        record None() implements Condition {}

        /** The condition that a topic has not changed after a version. */
        record Unchanged(long topic, long version) implements Condition {}

        /** The condition that the store's {@link FootprintCheck} admits a footprint. */
        @SuppressWarnings("ArrayRecordComponent") // Never compared.
        record Admitted(byte[] footprint) implements Condition {}
    }

    /** The check of footprints, in the process that issues the commit timestamps. */
    interface FootprintCheck {
        /** Returns whether a commit may proceed. It is called in the order of the versions, before any reader can have that version. It must not wait. */
        boolean admits(byte[] footprint, long version);
    }

    /** The attempts of one commit. Not thread-safe. */
    interface Attempts {
        /** Returns the condition of the next attempt. Each further call means that the last condition has failed, and waits until the next may hold. */
        Condition next();
    }

    /**
     * Begins a commit.
     *
     * @param writes passes the written rows to its argument; it is called only if they matter
     * @param before the state that the transaction has read, without its writes
     */
    Attempts begin(Consumer<Rows> writes, View before);
}
