package io.nokv.sql.exec.bounds;

import io.nokv.base.codec.Bytes;
import io.nokv.base.tree.PathBounds;
import io.nokv.sql.expr.TextOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An interval of paths, ordered by their bytes.
 *
 * @param from inclusive; empty for no bound
 * @param to exclusive; null for no bound
 */
@SuppressWarnings("ArrayRecordComponent") // Ranges are never compared for equality.
public record PathRange(byte[] from, byte @Nullable [] to) {
    public static final PathRange ALL = new PathRange(Bytes.EMPTY, null);

    /** Returns the range between two texts, including both. Null is no bound. */
    public static PathRange between(@Nullable String low, @Nullable String high) {
        return new PathRange(low == null ? Bytes.EMPTY : TextOrder.bytes(low),
                high == null ? null : Bytes.successor(TextOrder.bytes(high)));
    }

    /** Returns a range that contains every path with this prefix. */
    public static PathRange startingWith(String prefix) {
        // The prefix may end inside an escape.
        int escape = prefix.indexOf('\\');
        byte[] from = TextOrder.bytes(escape < 0 ? prefix : prefix.substring(0, escape));
        if (from.length == 0) {
            return ALL;
        }
        // UTF-8 has no byte 0xFF.
        byte[] to = from.clone();
        to[to.length - 1]++;
        return new PathRange(from, to);
    }

    /** Returns the union as sorted, disjoint ranges. */
    public static List<PathRange> union(List<PathRange> ranges) {
        List<PathRange> merged = new ArrayList<>();
        for (PathRange range : ranges.stream().sorted((a, b) -> Arrays.compareUnsigned(a.from, b.from)).toList()) {
            if (merged.isEmpty() || !merged.getLast().endsAfter(range.from)) {
                merged.add(range);
            } else if (!range.endsBefore(merged.getLast())) {
                merged.add(new PathRange(merged.removeLast().from, range.to));
            }
        }
        return merged;
    }

    /** Intersects two lists of sorted, disjoint ranges. */
    public static List<PathRange> intersection(List<PathRange> left, List<PathRange> right) {
        List<PathRange> common = new ArrayList<>();
        for (int i = 0, j = 0; i < left.size() && j < right.size();) {
            PathRange a = left.get(i);
            PathRange b = right.get(j);
            PathRange both = new PathRange(Arrays.compareUnsigned(a.from, b.from) > 0 ? a.from : b.from,
                    a.endsBefore(b) ? a.to : b.to);
            if (both.endsAfter(both.from)) {
                common.add(both);
            }
            if (a.endsBefore(b)) {
                i++;
            } else {
                j++;
            }
        }
        return common;
    }

    boolean isEmpty() {
        return !endsAfter(from);
    }

    private boolean endsAfter(byte[] key) {
        return to == null || Arrays.compareUnsigned(to, key) > 0;
    }

    private boolean endsBefore(PathRange other) {
        return to != null && other.endsAfter(to);
    }

    /** Returns the part of this range that starts with a prefix, without the prefix. Returns null if that part is empty. */
    @Nullable
    public PathRange below(byte[] prefix) {
        PathBounds inside = bounds().below(prefix);
        return inside == null ? null : new PathRange(inside.from(), inside.to());
    }

    /** Returns this range in the form that walks take. */
    public PathBounds bounds() {
        return new PathBounds(from, to);
    }
}
