package io.nokv.kv.gc;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import java.util.Arrays;
import java.util.StringJoiner;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A set of versions, as ascending ranges that do not touch. Most ranges are the single version of a snapshot. A lookup is a binary search, and a set
 * operation is one merge. Immutable.
 *
 * <p>Stored as {@code varint:count (varint:gap varint:last-first)*}, where the gap starts at the previous range's last version.
 */
public final class VersionRanges {
    public static final VersionRanges NONE = new VersionRanges(new long[0], new long[0]);
    private static final long DIGEST_MULTIPLIER = 0x9E3779B97F4A7C15L;

    private final long[] firsts;
    /** The same array as {@link #firsts} if every range is a single version. */
    private final long[] lasts;

    private VersionRanges(long[] firsts, long[] lasts) {
        this.firsts = firsts;
        this.lasts = Arrays.equals(firsts, lasts) ? firsts : lasts;
    }

    /** Returns the set of {@code versions}, which may be in any order. */
    public static VersionRanges of(LongStream versions) {
        Builder set = new Builder();
        versions.sorted().forEachOrdered(version -> set.add(version, version));
        return set.build();
    }

    /** Returns the versions from {@code first} to {@code last}, both inclusive. */
    public static VersionRanges between(long first, long last) {
        return new Builder().add(first, last).build();
    }

    /** Returns the number of ranges. */
    public int size() {
        return firsts.length;
    }

    public boolean isEmpty() {
        return firsts.length == 0;
    }

    public long first(int range) {
        return firsts[range];
    }

    public long last(int range) {
        return lasts[range];
    }

    /** Returns the lowest member that is at least {@code version}, or {@link Long#MAX_VALUE}. */
    public long ceiling(long version) {
        int found = Arrays.binarySearch(lasts, version);
        int range = found >= 0 ? found : -found - 1;
        return range == lasts.length ? Long.MAX_VALUE : Math.max(version, firsts[range]);
    }

    /** Returns the highest member that is at most {@code version}, or 0. */
    public long floor(long version) {
        int found = Arrays.binarySearch(firsts, version);
        int range = found >= 0 ? found : -found - 2;
        return range < 0 ? 0 : Math.min(version, lasts[range]);
    }

    public VersionRanges union(VersionRanges other) {
        if (isEmpty() || other.isEmpty()) {
            return isEmpty() ? other : this;
        }
        Builder set = new Builder();
        for (int i = 0, j = 0; i < size() || j < other.size();) {
            if (j == other.size() || (i < size() && firsts[i] <= other.firsts[j])) {
                set.add(firsts[i], lasts[i]);
                i++;
            } else {
                set.add(other.firsts[j], other.lasts[j]);
                j++;
            }
        }
        return set.build();
    }

    public VersionRanges intersect(VersionRanges other) {
        Builder set = new Builder();
        for (int i = 0, j = 0; i < size() && j < other.size();) {
            set.add(Math.max(firsts[i], other.firsts[j]), Math.min(lasts[i], other.lasts[j]));
            if (lasts[i] < other.lasts[j]) {
                i++;
            } else {
                j++;
            }
        }
        return set.build();
    }

    /** Returns the members that {@code other} lacks. */
    public VersionRanges minus(VersionRanges other) {
        Builder gaps = new Builder();
        long next = 0;
        for (int i = 0; i < other.size(); i++) {
            gaps.add(next, other.firsts[i] - 1);
            next = other.lasts[i] + 1;
        }
        return intersect(gaps.add(next, Long.MAX_VALUE - 1).build());
    }

    /** Returns the members that are less than {@code bound}. */
    public VersionRanges below(long bound) {
        return isEmpty() || lasts[size() - 1] < bound ? this : intersect(between(0, bound - 1));
    }

    /** Returns a hash of 64 bits, by which a copy of the set is recognized. */
    public long digest() {
        long hash = size();
        for (int i = 0; i < size(); i++) {
            hash = mix(mix(hash + firsts[i]) + lasts[i]);
        }
        return hash;
    }

    private static long mix(long value) {
        long mixed = (value ^ (value >>> 32)) * DIGEST_MULTIPLIER;
        mixed = (mixed ^ (mixed >>> 29)) * DIGEST_MULTIPLIER;
        return mixed ^ (mixed >>> 32);
    }

    public ByteWriter write(ByteWriter out) {
        out.varint(size());
        for (int i = 0; i < size(); i++) {
            out.varint(firsts[i] - (i == 0 ? 0 : lasts[i - 1])).varint(lasts[i] - firsts[i]);
        }
        return out;
    }

    public static VersionRanges read(ByteReader in) {
        Builder set = new Builder();
        long last = 0;
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            long first = last + in.varint();
            last = first + in.varint();
            set.add(first, last);
        }
        return set.build();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof VersionRanges set && Arrays.equals(firsts, set.firsts)
                && Arrays.equals(lasts, set.lasts);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(digest());
    }

    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(", ", "[", "]");
        for (int i = 0; i < size(); i++) {
            text.add(firsts[i] == lasts[i] ? Long.toString(firsts[i]) : firsts[i] + "-" + lasts[i]);
        }
        return text.toString();
    }

    /** Collects ranges in the order of their first versions. It joins those that touch, and ignores empty ones. */
    private static final class Builder {
        private long[] firsts = new long[1];
        private long[] lasts = new long[1];
        private int size;

        Builder add(long first, long last) {
            if (first > last) {
                return this;
            }
            if (size > 0 && first - 1 <= lasts[size - 1]) {
                lasts[size - 1] = Math.max(lasts[size - 1], last);
                return this;
            }
            if (size == firsts.length) {
                firsts = Arrays.copyOf(firsts, 2 * size);
                lasts = Arrays.copyOf(lasts, 2 * size);
            }
            firsts[size] = first;
            lasts[size++] = last;
            return this;
        }

        VersionRanges build() {
            return size == 0 ? NONE : new VersionRanges(Arrays.copyOf(firsts, size), Arrays.copyOf(lasts, size));
        }
    }
}
