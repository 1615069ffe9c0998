package io.nokv.sql.exec.sort;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * The entries that may be among the first rows of a top-N sort, judged by its first key. Most candidates are displaced by later ones, so their
 * rows are built as late as possible. A <em>rank</em> is a key in a form in which greater is better. Not thread-safe.
 */
final class TopCandidates {
    private static final int MAX_PENDING = 1_024;

    private record Pending(long rank, Supplier<Object[]> row) {}

    private final int count;
    /** The bits to flip in a key to get its rank. */
    private final long flip;
    private final boolean keepsTies;
    /** A rank that {@link #count} entries of some thread have reached. The threads of a sort share it, so each skips blocks by the best of both. */
    private final AtomicLong threshold;
    /** The best {@link #count} ranks so far. */
    private final PriorityQueue<Long> worstFirst = new PriorityQueue<>();
    private final List<Pending> pending = new ArrayList<>();
    private int[] passed = {};
    private boolean isFull;
    private long worst;

    /** @param keepsTies whether further sort keys can put an entry before an earlier one with the same first key */
    TopCandidates(int count, boolean descending, boolean keepsTies, AtomicLong threshold) {
        this.count = count;
        this.flip = descending ? 0 : -1;
        this.keepsTies = keepsTies;
        this.threshold = threshold;
    }

    static AtomicLong newThreshold() {
        return new AtomicLong(Long.MIN_VALUE);
    }

    /** Returns whether a new entry with this key cannot be among the results. */
    boolean excludes(long key) {
        long rank = key ^ flip;
        return rank < threshold.get() || (isFull && rank == worst && !keepsTies);
    }

    /**
     * Adds the entries of a batch that may be among the results.
     *
     * @param rows returns the row of an entry by its index in {@code keys}
     */
    void offer(long[] keys, int length, IntFunction<Supplier<Object[]>> rows) {
        passed = passed.length < length ? new int[length] : passed;
        int passing = select(keys, length, flip, threshold.get(), passed);
        long cutoff = passing > 2L * count ? cutoff(keys, passing) : Long.MIN_VALUE;
        for (int k = 0; k < passing; k++) {
            long key = keys[passed[k]];
            if ((key ^ flip) >= cutoff && !excludes(key)) {
                add(key ^ flip, rows.apply(passed[k]));
            }
        }
    }

    private static int select(long[] keys, int length, long flip, long minRank, int[] into) {
        int passing = 0;
        for (int i = 0; i < length; i++) {
            if ((keys[i] ^ flip) >= minRank) {
                into[passing++] = i;
            }
        }
        return passing;
    }

    /** Returns the rank that the best {@link #count} entries of a batch reach. It bounds the rows built for sorted input. */
    private long cutoff(long[] keys, int passing) {
        long[] ranks = new long[passing];
        Arrays.setAll(ranks, k -> keys[passed[k]] ^ flip);
        Arrays.sort(ranks);
        return ranks[passing - count];
    }

    private void add(long rank, Supplier<Object[]> row) {
        pending.add(new Pending(rank, row));
        worstFirst.add(rank);
        if (worstFirst.size() > count) {
            worstFirst.remove();
        }
        isFull = worstFirst.size() == count;
        worst = worstFirst.element();
        if (isFull) {
            threshold.accumulateAndGet(worst, Math::max);
        }
    }

    boolean needsFlush() {
        return pending.size() >= MAX_PENDING;
    }

    /** Builds the rows of the pending candidates that have not been displaced, in the order of their arrival. */
    void flush(Consumer<Object[]> rows) {
        if (pending.isEmpty()) {
            return;
        }
        long minRank = threshold.get();
        for (Pending candidate : pending) {
            if (candidate.rank >= minRank) {
                rows.accept(candidate.row.get());
            }
        }
        pending.clear();
    }
}
