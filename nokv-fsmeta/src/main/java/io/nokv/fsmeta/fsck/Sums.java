package io.nokv.fsmeta.fsck;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** Pairs of sums by a number, such as bytes and inodes by directory. */
final class Sums {
    /** Two sums. */
    record Pair(long first, long second) {
        static final Pair ZERO = new Pair(0, 0);
    }

    private final NavigableMap<Long, Pair> pairs = new TreeMap<>();

    void add(long key, long first, long second) {
        pairs.merge(key, new Pair(first, second), (a, b) -> new Pair(a.first + b.first, a.second + b.second));
    }

    /** Adds to the first sum, and drops the pair if it becomes zero. */
    void addNet(long key, long first) {
        add(key, first, 0);
        pairs.remove(key, Pair.ZERO);
    }

    void addAll(Sums other) {
        other.pairs.forEach((key, pair) -> add(key, pair.first, pair.second));
    }

    Pair get(long key) {
        return pairs.getOrDefault(key, Pair.ZERO);
    }

    Set<Long> keys() {
        return pairs.keySet();
    }

    void encode(ByteWriter out) {
        out.varint(pairs.size());
        pairs.forEach((key, pair) -> out.signedVarint(key).signedVarint(pair.first).signedVarint(pair.second));
    }

    /** Adds what {@link #encode} has written. */
    void decode(ByteReader in) {
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            add(in.signedVarint(), in.signedVarint(), in.signedVarint());
        }
    }
}
