package io.nokv.sql.exec.tree;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.SourcePaths;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.expr.TextOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The translation of ranges of {@code source_path} into the ranges of {@code path} that can have such rows. */
final class RealPathRanges {
    private RealPathRanges() {}

    /** Returns sorted, disjoint ranges. They also include the entries that have no real path, or another source. */
    static List<PathRange> toPaths(List<PathRange> real, List<SourcePaths.Prefix> prefixes, Runnable tick) {
        List<PathRange> paths = new ArrayList<>();
        for (SourcePaths.Prefix prefix : prefixes) {
            byte[] realTop = TextOrder.bytes(prefix.realPath().isEmpty() ? "/" : prefix.realPath());
            byte[] realStart = TextOrder.bytes(prefix.realPath() + "/");
            byte[] top = TextOrder.bytes(prefix.path());
            byte[] start = TextOrder.bytes(prefix.path() + "/");
            for (PathRange range : real) {
                tick.run();
                if (top.length > 0 && contains(range, realTop)) {
                    paths.add(new PathRange(top, Bytes.successor(top)));
                }
                PathRange rest = range.below(realStart);
                if (rest != null) {
                    byte[] to = rest.to();
                    paths.add(new PathRange(Bytes.concat(start, rest.from()),
                            to == null ? Bytes.prefixEnd(start) : Bytes.concat(start, to)));
                }
            }
        }
        return PathRange.union(paths);
    }

    private static boolean contains(PathRange range, byte[] path) {
        byte[] to = range.to();
        return Arrays.compareUnsigned(range.from(), path) <= 0 && (to == null || Arrays.compareUnsigned(path, to) < 0);
    }

    /** Returns the escaped paths if each range has only one, and otherwise null. */
    static @Nullable List<String> points(List<PathRange> ranges) {
        return ranges.stream().allMatch(range -> Arrays.equals(range.to(), Bytes.successor(range.from())))
                ? ranges.stream().map(range -> NameEscapes.escape(range.from())).toList()
                : null;
    }
}
