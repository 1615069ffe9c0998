package io.nokv.sql.exec.range;

import io.nokv.sql.catalog.RangeRow;
import io.nokv.sql.exec.MemoryBudget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * An approximate distribution of rows over ordered positions. It merges consecutive additions until they reach a grain, and doubles the grain when it has
 * too many buckets. Not thread-safe.
 */
final class Histogram<P> {
    private static final int BUCKETS_PER_PART = 32;
    private static final int MAX_BUCKETS = 20_000;

    private record Bucket<P>(P start, double rows) {}

    /** The text of a condition for a range. A null bound is an end of the table. */
    interface Condition<P> {
        String between(@Nullable P from, @Nullable P to);
    }

    private final Comparator<? super P> order;
    private final int parts;
    private final int maxBuckets;
    private final MemoryBudget budget;
    private final ToIntFunction<P> bytes;
    private List<Bucket<P>> buckets = new ArrayList<>();
    private long chargedBytes;
    private long usedBytes;
    private double grain = 1;
    private double total;

    /** @param bytes returns the approximate memory of a position */
    Histogram(Comparator<? super P> order, int parts, MemoryBudget budget, ToIntFunction<P> bytes) {
        this.order = order;
        this.parts = parts;
        this.maxBuckets = Math.min(MAX_BUCKETS, 2 * BUCKETS_PER_PART * parts);
        this.budget = budget;
        this.bytes = bytes;
    }

    /** Adds the rows that start at a position. The result is most exact if the positions ascend. */
    void add(P start, double rows) {
        total += rows;
        append(new Bucket<>(start, rows));
        while (buckets.size() > maxBuckets) {
            List<Bucket<P>> finer = buckets;
            buckets = new ArrayList<>();
            usedBytes = 0;
            grain *= 2;
            finer.forEach(this::append);
        }
        if (usedBytes > chargedBytes) {
            budget.charge(usedBytes - chargedBytes);
            chargedBytes = usedBytes;
        }
    }

    private void append(Bucket<P> next) {
        if (!buckets.isEmpty() && buckets.getLast().rows + next.rows <= grain) {
            Bucket<P> last = buckets.removeLast();
            buckets.add(new Bucket<>(last.start, last.rows + next.rows));
        } else {
            buckets.add(next);
            usedBytes += bytes.applyAsInt(next.start);
        }
    }

    /** Adds rows that are spread evenly over a sample. */
    void addSample(List<P> sample, double rows) {
        sample.forEach(position -> add(position, rows / sample.size()));
    }

    /** Returns at least one range. Together the ranges cover every position once. */
    List<RangeRow> ranges(Condition<P> condition) {
        buckets.sort(Comparator.comparing(Bucket::start, order));
        List<RangeRow> ranges = new ArrayList<>();
        P from = null;
        P previous = null;
        double passed = 0;
        long assigned = 0;
        for (Bucket<P> bucket : buckets) {
            int left = parts - ranges.size();
            if (left > 1 && previous != null && order.compare(previous, bucket.start) < 0
                    && passed + bucket.rows / 2 > assigned + (total - assigned) / left) {
                ranges.add(new RangeRow(ranges.size(), condition.between(from, bucket.start),
                        Math.round(passed) - assigned));
                assigned = Math.round(passed);
                from = bucket.start;
            }
            passed += bucket.rows;
            previous = bucket.start;
        }
        ranges.add(new RangeRow(ranges.size(), condition.between(from, null), Math.round(total) - assigned));
        budget.release(chargedBytes);
        return ranges;
    }
}
