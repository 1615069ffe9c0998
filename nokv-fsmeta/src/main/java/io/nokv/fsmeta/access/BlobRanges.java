package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Extent;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** A set of byte ranges of blobs. Not thread-safe. */
final class BlobRanges {
    /** Ranges with different offsets of their checksums differ, because a wrong offset would compare the checksums with other bytes of the blob. */
    private final Map<BlobId, Map<Long, NavigableMap<Long, Long>>> ends = new LinkedHashMap<>();

    /** Returns whether an extent names at least one byte, without an overflow. */
    static boolean isValid(Extent extent) {
        return extent.length() > 0 && Math.min(extent.offset(), extent.blobOffset()) >= 0
                && Math.max(extent.offset(), extent.blobOffset()) <= Long.MAX_VALUE - extent.length();
    }

    void add(Extent extent) {
        NavigableMap<Long, Long> ranges = ends.computeIfAbsent(extent.blob(), _ -> new TreeMap<>())
                .computeIfAbsent(extent.checksumOffset(), _ -> new TreeMap<>());
        cut(ranges, extent);
        ranges.put(extent.blobOffset(), extent.blobOffset() + extent.length());
    }

    /** Removes the bytes of an extent. A range may also omit the offset of the checksums, as the copies of release 0.3.0 do. */
    void remove(Extent extent) {
        ends.computeIfPresent(extent.blob(), (_, byChecksums) -> {
            for (long checksumOffset : new long[]{extent.checksumOffset(), 0}) {
                byChecksums.computeIfPresent(checksumOffset, (_, ranges) -> {
                    cut(ranges, extent);
                    return ranges.isEmpty() ? null : ranges;
                });
            }
            return byChecksums.isEmpty() ? null : byChecksums;
        });
    }

    private static void cut(NavigableMap<Long, Long> ranges, Extent extent) {
        long end = extent.blobOffset() + extent.length();
        for (long at : new long[]{extent.blobOffset(), end}) {
            Map.Entry<Long, Long> before = ranges.lowerEntry(at);
            if (before != null && before.getValue() > at) {
                ranges.put(at, before.getValue());
                ranges.put(before.getKey(), at);
            }
        }
        ranges.subMap(extent.blobOffset(), end).clear();
    }

    /** Returns the blobs that have a range. Removing one removes its ranges. */
    Set<BlobId> blobs() {
        return ends.keySet();
    }
}
