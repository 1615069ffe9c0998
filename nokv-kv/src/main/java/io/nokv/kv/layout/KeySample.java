package io.nokv.kv.layout;

import io.nokv.base.codec.Bytes;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Row keys that divide the uncompressed bytes of a range evenly. They come from the indexes of SSTables, so they belong to any version.
 *
 * @param keys ascending; a key is repeated if it stands for several shares
 * @param bytes the approximate size of the range
 */
public record KeySample(List<byte[]> keys, long bytes) {
    /** Returns {@code count} keys of a range of stored keys, or none if the range is too small. */
    public static KeySample of(Engine engine, Range range, int count) {
        KeySample stored = of(engine.pieces(Family.WRITE, range), count);
        return new KeySample(stored.keys.stream().map(VersionedKey::beginningOf).toList(), stored.bytes);
    }

    /** Combines the samples of disjoint ranges. */
    public static KeySample merge(List<KeySample> samples, int count) {
        NavigableMap<byte[], Long> pieces = new TreeMap<>(Bytes.ORDER);
        for (KeySample sample : samples) {
            sample.keys.forEach(key -> pieces.merge(key, Math.ceilDiv(sample.bytes, sample.keys.size()), Long::sum));
        }
        return of(pieces, count);
    }

    private static KeySample of(NavigableMap<byte[], Long> pieces, int count) {
        long total = pieces.values().stream().mapToLong(Long::longValue).sum();
        List<byte[]> keys = new ArrayList<>();
        long passed = 0;
        for (Map.Entry<byte[], Long> piece : pieces.entrySet()) {
            passed += piece.getValue();
            while (keys.size() < count && (keys.size() + 0.5) * total / count < passed) {
                keys.add(piece.getKey());
            }
        }
        return new KeySample(keys, total);
    }
}
