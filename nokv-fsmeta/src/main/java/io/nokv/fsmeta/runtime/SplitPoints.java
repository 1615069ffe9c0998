package io.nokv.fsmeta.runtime;

import io.nokv.base.codec.Bytes;
import io.nokv.control.regions.Boundary;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.lsm.Cursor;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Chooses where to split a region. A boundary is at the start of a directory's group, unless that directory alone is too large. */
final class SplitPoints {
    /** The smaller part of a split by size has at least one part in this many of the bytes. */
    private static final int MIN_SHARE_DIVISOR = 8;
    /** A directory with more of the commits would be as hot in a region of its own. */
    private static final double MAX_COMMIT_SHARE = 0.75;

    private SplitPoints() {}

    /** Returns the approximate size of a range as stored, with old versions and the change log. */
    static long bytes(Engine engine, KeyRange range) {
        Range keys = new Range(range.from(), range.to());
        return engine.approximateBytes(Family.WRITE, keys) + engine.approximateBytes(Family.DEFAULT, keys);
    }

    /** Returns the group boundary nearest to the middle of the rows. If none divides them, returns the middle itself or null. */
    static @Nullable Boundary bySize(Engine engine, KeyRange region, boolean insideDirectory) {
        KeyRange range = region.intersect(new KeyRange(KeyPosition.DATA_START.key(), null));
        if (range.isEmpty()) {
            return null;
        }
        List<byte[]> halves = engine.splitKeys(Family.WRITE, new Range(range.from(), range.to()), 2);
        byte[] middle = halves.isEmpty() ? null : firstKey(engine, halves.getFirst(), range);
        if (middle == null) {
            return null;
        }
        KeyPosition position = KeyPosition.ofUserKey(middle);
        List<Boundary> candidates = new ArrayList<>(List.of(position.groupStartAfter(position)));
        byte[] next = firstKey(engine, position.groupEnd().key(), range);
        if (next != null) {
            candidates.add(KeyPosition.ofUserKey(next).groupStartAfter(position));
        }
        long total = engine.approximateBytes(Family.WRITE, new Range(range.from(), range.to()));
        Boundary best = null;
        long bestBytes = total / MIN_SHARE_DIVISOR;
        for (Boundary candidate : candidates) {
            long smaller = smallerPart(engine, range, candidate, total);
            if (smaller > bestBytes) {
                best = candidate;
                bestBytes = smaller;
            }
        }
        if (best != null || !insideDirectory) {
            return best;
        }
        Boundary inside = KeyPosition.near(middle);
        return smallerPart(engine, range, inside, total) > bestBytes ? inside : null;
    }

    private static long smallerPart(Engine engine, KeyRange range, Boundary cut, long total) {
        if (!range.contains(cut.key())) {
            return 0;
        }
        long before = engine.approximateBytes(Family.WRITE, new Range(range.from(), cut.key()));
        return Math.min(before, total - before);
    }

    /** Returns the first user key of {@code range} whose stored key is at or after {@code from}, or null. */
    private static byte @Nullable [] firstKey(Engine engine, byte[] from, KeyRange range) {
        if (!range.contains(from)) {
            return null;
        }
        try (Cursor cursor = engine.cursor(Family.WRITE, new Range(from, range.to()), null)) {
            cursor.seekToFirst();
            return cursor.isValid() ? VersionedKey.userKeyOf(cursor.key()) : null;
        }
    }

    /** Returns the group boundary that divides {@code sampledKeys}, one user key per commit, most evenly; null if one directory has most of them. */
    static @Nullable Boundary byLoad(List<byte[]> sampledKeys) {
        List<KeyPosition> sorted = sampledKeys.stream().sorted(Bytes.ORDER).map(KeyPosition::ofUserKey).toList();
        Boundary best = null;
        int bestCount = 0;
        int groupStart = 0;
        for (int i = 1; i <= sorted.size(); i++) {
            KeyPosition before = sorted.get(i - 1);
            if (i < sorted.size() && sorted.get(i).mount() == before.mount()
                    && sorted.get(i).group() == before.group()) {
                continue;
            }
            if (i - groupStart > MAX_COMMIT_SHARE * sorted.size()) {
                return null;
            }
            groupStart = i;
            int smaller = Math.min(i, sorted.size() - i);
            if (smaller > bestCount && sorted.get(i).mount() > 0) {
                best = sorted.get(i).groupStartAfter(before);
                bestCount = smaller;
            }
        }
        return best;
    }

    /** Returns the start of the group with most of {@code sampledKeys}, or null if even that has few of them. */
    static @Nullable Boundary hotDirectory(List<byte[]> sampledKeys) {
        Map<Boundary, Long> counts = sampledKeys.stream().map(KeyPosition::ofUserKey).collect(Collectors
                .groupingBy(position -> position.groupStartAfter(position), TreeMap::new, Collectors.counting()));
        return counts.entrySet().stream().max(Map.Entry.comparingByValue())
                .filter(group -> group.getValue() * MIN_SHARE_DIVISOR >= sampledKeys.size()).map(Map.Entry::getKey)
                .orElse(null);
    }
}
