package io.nokv.sql.exec.sort;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The entries that may be among the first rows of a top-N sort, judged by its first key. Most candidates are displaced by later ones, so their
 * rows are built as late as possible. Not thread-safe.
 */
final class TopCandidates {
    private static final int MAX_PENDING = 1_024;

    private record Pending(long key, Supplier<Object[]> row) {}

    private final int count;
    private final boolean descending;
    private final boolean keepsTies;
    /** The best {@link #count} keys so far. */
    private final PriorityQueue<Long> worstFirst;
    private final List<Pending> pending = new ArrayList<>();
    private boolean isFull;
    private long worst;

    /** @param keepsTies whether further sort keys can put an entry before an earlier one with the same first key */
    TopCandidates(int count, boolean descending, boolean keepsTies) {
        this.count = count;
        this.descending = descending;
        this.keepsTies = keepsTies;
        this.worstFirst = new PriorityQueue<>(
                descending ? Comparator.<Long>naturalOrder() : Comparator.<Long>reverseOrder());
    }

    /** Returns whether a new entry with this key cannot be among the results. */
    boolean excludes(long key) {
        return isFull && (key == worst ? !keepsTies : (key < worst) == descending);
    }

    void add(long key, Supplier<Object[]> row) {
        pending.add(new Pending(key, row));
        worstFirst.add(key);
        if (worstFirst.size() > count) {
            worstFirst.remove();
        }
        isFull = worstFirst.size() == count;
        worst = worstFirst.element();
    }

    boolean needsFlush() {
        return pending.size() >= MAX_PENDING;
    }

    /** Builds the rows of the pending candidates that have not been displaced, in the order of their arrival. */
    void flush(Consumer<Object[]> rows) {
        for (Pending candidate : pending) {
            if (candidate.key == worst || !excludes(candidate.key)) {
                rows.accept(candidate.row.get());
            }
        }
        pending.clear();
    }
}
