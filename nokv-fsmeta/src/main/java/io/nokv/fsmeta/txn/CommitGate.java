package io.nokv.fsmeta.txn;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A check that each commit of a store passes before any reader can see its writes. Thread-safe. */
public interface CommitGate {
    /** The gate of a store that has no other. */
    CommitGate OPEN = (_, _) -> _ -> {};

    /** A receiver of the rows that a commit writes. */
    interface Rows {
        /** Receives one row. The value is null for a deletion, and for deltas. */
        void written(byte[] key, byte @Nullable [] value);
    }

    /** A commit that has passed the gate. */
    interface Pass {
        /**
         * Ends the commit. It must be called once, also after a failure.
         *
         * @param version the version of the commit, or 0 if it has failed
         */
        void leave(long version);
    }

    /**
     * Waits until a commit may proceed.
     *
     * @param writes passes the written rows to its argument; it is called only if they matter
     * @param before the state that the transaction has read, without its writes
     */
    Pass enter(Consumer<Rows> writes, View before);
}
