package io.nokv.fsmeta.txn;

import io.nokv.base.memory.MemoryPool;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The batched reads of a view whose rows may be on other nodes, or in PostgreSQL. Prefetched rows go into a bounded cache, from which the view serves its ordinary reads.
 * So prefetching never changes a result, only the number of calls between nodes.
 */
public interface RemoteReads {
    /** Returns whether this node lacks a replica of some of these keys. Does not wait. */
    boolean isRemote(List<Span> spans);

    /** Caches the rows of these keys, or their absence, with one call per region. */
    void prefetch(List<byte[]> keys);

    /** Caches the first rows of these spans, about {@code maxBytes} in all, with one call per region. The first span always advances. */
    void prefetch(List<Span> spans, int maxBytes);

    /** Returns the end of the cached keys that start at {@code from}, or {@code from} itself if there are none. */
    byte[] cachedUpTo(byte[] from);

    /**
     * Charges the cache to {@code pool}, for a view that a client can keep open. The cache shrinks while the pool is under pressure.
     *
     * @return empties the cache and releases its memory
     */
    Runnable chargeCacheTo(MemoryPool pool);

    /** Caches that the store has no rows in {@code span}. */
    void assumeEmpty(Span span);

    /** Returns the means to compute at the regions, or null for the PostgreSQL store, which has none. */
    @Nullable
    Fragments regions();

    /** Computations that run where the rows are stored. */
    interface Fragments {
        /**
         * Runs the {@link FragmentHandler} of each region on its part of {@code spans}, which are ascending and disjoint.
         *
         * @param writes the result of {@link View#uncommitted}
         * @param request returns the request for keys within the given span; any thread may call it
         * @param suffix follows every request
         * @param eager whether the caller will read all results
         */
        Results fragments(List<Span> spans, byte[] writes, Function<Span, byte[]> request, byte[] suffix,
                boolean eager);

        /** Runs the handler of another {@code kind} of fragment on all of {@code span}, eagerly and without uncommitted writes. */
        Results fragments(int kind, Span span, byte[] request);

        /** Returns the keys of the region that has {@code key}, by the cached routes, or null if none is cached. */
        @Nullable
        Span regionAround(byte[] key);

        /** Makes this node's replicas of {@code span} readable at the view's version in one round of calls, before a long scan. */
        void prepareReplicas(Span span);
    }

    /** The results of a fragment in key order. Not thread-safe. */
    interface Results extends AutoCloseable {
        /**
         * Returns the next result, or null at the end.
         *
         * @param tick runs periodically during a wait, and may throw to end it
         */
        @Nullable
        Result next(Runnable tick);

        @Override
        void close();
    }

    /**
     * The result for some keys.
     *
     * @param bytes null if the region has declined, so that the caller must read {@code spans} itself
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Result(List<Span> spans, byte @Nullable [] bytes) {}
}
