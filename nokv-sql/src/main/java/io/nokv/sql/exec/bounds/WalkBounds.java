package io.nokv.sql.exec.bounds;

import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.PathGlob;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The limits of a walk. They may include too much, because all conditions are still checked on each row.
 *
 * @param paths a path must be in each of them
 * @param glob a pattern that the paths must match
 * @param depths a depth must be in each of them
 * @param parent the only directory to list
 */
public record WalkBounds(List<ColumnRange> paths, @Nullable Expr glob, List<ColumnRange> depths,
        @Nullable Expr parent) {
    public static final WalkBounds NONE = new WalkBounds(List.of(), null, List.of(), null);

    private static final ColumnRange.Domain PATHS = new ColumnRange.Domain() {
        @Override
        public List<PathRange> between(@Nullable Object low, boolean lowIncluded, @Nullable Object high,
                boolean highIncluded) {
            return List.of(PathRange.between((String) low, (String) high));
        }

        @Override
        public List<PathRange> startingWith(String prefix) {
            return List.of(PathRange.startingWith(prefix));
        }
    };

    /** Returns the paths as sorted, disjoint ranges. */
    public List<PathRange> ranges(Frame frame) {
        return intersection(paths, frame);
    }

    /** Returns the texts that are in each of some ranges, as sorted, disjoint ranges. */
    public static List<PathRange> intersection(List<ColumnRange> ranges, Frame frame) {
        return ranges.stream().map(range -> range.in(PATHS, frame)).reduce(PathRange::intersection)
                .orElse(List.of(PathRange.ALL));
    }

    /** Returns the pattern, or null if there is none. */
    public @Nullable PathGlob pattern(@Nullable Frame frame) {
        return glob != null && glob.eval(null, frame) instanceof String text ? new PathGlob(text) : null;
    }

    /**
     * Returns the path, with a final slash, of the directory whose tree the walk reads down to {@link #maxDepth}. Returns null if the bounds let the
     * walk skip other parts of that tree, so that a scan could cost much more.
     *
     * @param frame null if the bounds are constant
     */
    public @Nullable String wholeDirectory(@Nullable Frame frame) {
        if (!mayBeWholeDirectory()) {
            return null;
        }
        List<String> starts = new ArrayList<>(List.of("/"));
        for (ColumnRange range : paths) {
            if (!(range.spans().getFirst().low().eval(null, frame) instanceof String start)) {
                return null;
            }
            starts.add(start);
        }
        if (glob != null) {
            PathGlob pattern = pattern(frame);
            String start = pattern == null ? null : pattern.recursiveDirectory();
            if (start == null) {
                return null;
            }
            starts.add(start);
        }
        String longest = Collections.max(starts, Comparator.comparingInt(String::length));
        return longest.endsWith("/") && starts.stream().allMatch(longest::startsWith) ? longest : null;
    }

    /** Returns whether {@link #wholeDirectory} can return a path in some execution. */
    public boolean mayBeWholeDirectory() {
        return parent == null
                && paths.stream().allMatch(range -> range.spans().size() == 1 && range.spans().getFirst().prefix());
    }

    /** Returns the greatest depth of a wanted entry: 0 if there is none, and {@link Long#MAX_VALUE} for no limit. */
    public long maxDepth(Frame frame) {
        long max = Long.MAX_VALUE;
        for (ColumnRange range : depths) {
            List<KeyRanges.Longs> allowed = KeyRanges.longs(range.spans(), 0, null, frame);
            max = Math.min(max, allowed.isEmpty() ? 0 : allowed.getLast().to());
        }
        return max;
    }
}
