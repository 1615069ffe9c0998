package io.nokv.raft.store.replica;

import io.nokv.raft.region.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Finds the regions of a store by key, in logarithmic time. Ranges overlap only briefly, during a split or a merge. A search can then miss the wider
 * region, so it must not decide who owns a key. Thread-safe.
 */
final class RangeIndex {
    private record Entry(KeyRange range, long region) {}

    private final Map<Long, Entry> byRegion = new HashMap<>();
    private final NavigableSet<Entry> byStart = new TreeSet<>(Comparator
            .comparing((Entry entry) -> entry.range.from(), Arrays::compareUnsigned).thenComparingLong(Entry::region));

    synchronized void put(long region, KeyRange range) {
        remove(region);
        Entry entry = new Entry(range, region);
        byRegion.put(region, entry);
        byStart.add(entry);
    }

    synchronized void remove(long region) {
        Entry old = byRegion.remove(region);
        if (old != null) {
            byStart.remove(old);
        }
    }

    /** Returns the ids of the regions that have a key of {@code range}. */
    synchronized List<Long> overlapping(KeyRange range) {
        Entry start = new Entry(range, Long.MIN_VALUE);
        List<Long> found = new ArrayList<>();
        collect(byStart.headSet(start, false).descendingSet(), range, found);
        collect(byStart.tailSet(start, true), range, found);
        return found;
    }

    private static void collect(Iterable<Entry> entries, KeyRange range, List<Long> found) {
        for (Entry entry : entries) {
            if (entry.range.intersect(range).isEmpty()) {
                return;
            }
            found.add(entry.region);
        }
    }
}
