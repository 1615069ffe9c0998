package io.nokv.fsmeta.txn;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/** The means to run work at the leaders of a cluster's regions. Thread-safe. */
public interface RegionCalls {
    /** One leadership of a region by this node. It is equal only to itself. */
    interface Region {
        Span keys();

        boolean isClosed();

        /** Throws OVERLOADED unless this node has led the region at some moment after the call began. */
        void requireLease();
    }

    /** The source of all commit timestamps during one leadership of the root region. */
    interface Timestamps {
        /** Returns a time of the monotonic clock at which all earlier leaderships had ended. */
        long beganNanos();

        /** Sets the check of footprints. Until then, every commit with a footprint is rejected. */
        void checkFootprintsWith(CommitGate.FootprintCheck check);
    }

    /** The calls of one service. Each may be repeated. */
    interface Service {
        /** Sets the handler for the regions that this node leads. */
        void serve(BiFunction<Region, byte[], byte[]> handler);

        /**
         * Runs {@code call} for the items of each region, concurrently. It receives the way to send a request to the leader, and runs again after a
         * change of the leader or of the range.
         *
         * @param items in the order of their keys
         */
        <T> void forEach(List<T> items, Function<T, byte[]> keyOf, BiConsumer<List<T>, UnaryOperator<byte[]>> call);

        /** As {@link #forEach}, but a region that fails or has no leader does not delay the others, and is skipped. */
        <T> void forEachAvailable(List<T> items, Function<T, byte[]> keyOf,
                BiConsumer<List<T>, UnaryOperator<byte[]>> call);
    }

    /**
     * The newest write or deletion of a key.
     *
     * @param version 0 if there is none, or if garbage collection has removed it
     */
    record LastChange(long version, boolean exists) {}

    /** A transaction's request for the leader of its row locks, which forwards the commit; see {@link Txn#commitThrough}. */
    interface Relay {
        /** Returns one key of each region that has locks of the transaction. */
        List<byte[]> keys();

        /** Returns whether the commit must pass the leader of the only key. Otherwise it does so only if that saves a call. */
        boolean isRequired();

        byte[] request();

        /** Reports that the handler has not forwarded the commit. */
        void rejected();

        /** Reports that the handler of the region with these keys has seen the commit succeed. */
        void committed(Span region);
    }

    /** The leader's end of a {@link Relay}. */
    interface RelayHandler {
        /**
         * Serves a request that comes with a commit.
         *
         * @param commit forwards the commit, and returns its version, or 0 if it has failed; the handler calls it at most once
         */
        void around(Region region, byte[] request, LongSupplier commit);
    }

    /** Returns the last change of each key, as of a version that includes {@code atLeast} and every commit that was acknowledged before the call. */
    List<LastChange> lastChanges(List<byte[]> keys, long atLeast);

    /** Sets the handler of relayed commits for the regions that this node leads. */
    void serveRelays(RelayHandler handler);

    Service rowLocks();

    Service reclaiming();

    Service directoryLeases();

    /** Returns the timestamp service of a leadership of the root region. Throws OVERLOADED if the service has not started yet, or has ended. */
    Timestamps timestampsOf(Region root);

    /** Sets the handler of {@link #collectLocks} on this node. */
    void serveHeldLocks(UnaryOperator<byte[]> handler);

    /** Sends a request to every node, and returns the responses that arrive within {@code timeoutNanos}. */
    List<byte[]> collectLocks(byte[] request, long timeoutNanos);

    /** Returns the keys of the regions that this node leads, and that may have a commit at or above {@code version}. Does not wait. */
    List<Span> writtenSince(long version);
}
