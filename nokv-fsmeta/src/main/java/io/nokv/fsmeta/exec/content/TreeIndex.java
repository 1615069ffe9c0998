package io.nokv.fsmeta.exec.content;

import io.nokv.fsmeta.record.blob.HorizonRecord;
import io.nokv.fsmeta.record.blob.PinRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** The pinned trees of a mount by directory and version. It omits the versions that are pinned as a whole. Immutable. */
final class TreeIndex {
    /** More ranges for one blob are replaced by a single one that covers them all. This bounds the size of its row. */
    private static final int MAX_RANGES = 256;

    private static final long[] NONE = {};

    /** The ascending versions of each root, and of {@link PinRange#ANY_ROOT}. */
    private final Map<Long, long[]> versions = new HashMap<>();
    private final Map<Long, Long> roots = new HashMap<>();

    TreeIndex(HorizonRecord kept) {
        Map<Long, LongStream.Builder> byRoot = new HashMap<>();
        kept.trees().forEach((version, root) -> {
            if (root != HorizonRecord.WHOLE_MOUNT) {
                roots.put(version, root);
                byRoot.computeIfAbsent(root, _ -> LongStream.builder()).add(version);
                byRoot.computeIfAbsent(PinRange.ANY_ROOT, _ -> LongStream.builder()).add(version);
            }
        });
        byRoot.forEach((root, builder) -> versions.put(root, builder.build().toArray()));
    }

    /** Returns the version of the newest tree below {@code version}, or 0. */
    long before(long version) {
        long[] all = versionsOf(PinRange.ANY_ROOT);
        int below = countBelow(all, version);
        return below == 0 ? 0 : all[below - 1];
    }

    /** Returns the version of the newest tree in the result of {@link #compact}, or 0. */
    static long newest(List<PinRange> ranges) {
        return ranges.stream().mapToLong(PinRange::last).max().orElse(0);
    }

    /** Returns at most {@link #MAX_RANGES} disjoint ranges that have all trees of the given ones. Each starts and ends with a tree. */
    List<PinRange> compact(List<PinRange> ranges) {
        Map<Long, List<PinRange>> byRoot = new TreeMap<>();
        for (PinRange range : ranges) {
            long root = range.root() == PinRange.ANY_ROOT && range.first() == range.last()
                    ? roots.getOrDefault(range.first(), PinRange.ANY_ROOT)
                    : range.root();
            byRoot.computeIfAbsent(root, _ -> new ArrayList<>()).add(range);
        }
        List<PinRange> ofAnyRoot = merge(PinRange.ANY_ROOT, byRoot.getOrDefault(PinRange.ANY_ROOT, List.of()),
                List.of());
        byRoot.remove(PinRange.ANY_ROOT);
        List<PinRange> result = new ArrayList<>(ofAnyRoot);
        byRoot.forEach((root, own) -> result.addAll(merge(root, own, ofAnyRoot)));
        return result.size() <= MAX_RANGES
                ? result
                : List.of(new PinRange(PinRange.ANY_ROOT,
                        result.stream().mapToLong(PinRange::first).min().orElseThrow(), newest(result)));
    }

    /** Returns the runs of consecutive trees of a root whose versions are included and not excluded. */
    private List<PinRange> merge(long root, List<PinRange> included, List<PinRange> excluded) {
        long[] own = versionsOf(root);
        BitSet members = positions(own, included);
        members.andNot(positions(own, excluded));
        List<PinRange> runs = new ArrayList<>();
        for (int start = members.nextSetBit(0); start >= 0;) {
            int end = members.nextClearBit(start);
            runs.add(new PinRange(root, own[start], own[end - 1]));
            start = members.nextSetBit(end);
        }
        return runs;
    }

    private static BitSet positions(long[] versions, List<PinRange> ranges) {
        BitSet positions = new BitSet();
        for (PinRange range : ranges) {
            if (range.first() <= range.last()) {
                positions.set(countBelow(versions, range.first()), countBelow(versions, range.last() + 1));
            }
        }
        return positions;
    }

    private long[] versionsOf(long root) {
        return versions.getOrDefault(root, NONE);
    }

    private static int countBelow(long[] versions, long version) {
        int found = Arrays.binarySearch(versions, version);
        return found >= 0 ? found : -found - 1;
    }
}
