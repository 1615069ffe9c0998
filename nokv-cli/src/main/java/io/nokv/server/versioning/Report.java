package io.nokv.server.versioning;

import io.nokv.fsmeta.merge.Item;
import io.nokv.fsmeta.merge.RelativePaths;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The result of a push or pull. If it has conflicts, nothing was changed.
 *
 * @param version the version that was published or pulled; 0 if a push has published none
 * @param differences the changes of the destination, by path
 * @param files the number of files whose bytes were transferred, or would be
 * @param keptChanges the number of paths at which a pull has kept a local change
 */
public record Report(long version, SortedMap<String, Kind> differences, SortedSet<String> conflicts, long files,
        long bytes, long keptChanges) {
    private static final int PATHS_IN_MESSAGE = 10;

    /** The change of one path. */
    public enum Kind {
        CREATED, CHANGED, REMOVED
    }

    static NavigableMap<String, Kind> between(SortedMap<String, Item> before, SortedMap<String, Item> after) {
        NavigableMap<String, Kind> found = new TreeMap<>();
        RelativePaths.join(before, after, (path, was, is) -> {
            if (!Item.areSame(was, is)) {
                found.put(path, was == null ? Kind.CREATED : is == null ? Kind.REMOVED : Kind.CHANGED);
            }
        });
        return found;
    }

    /** Returns the first paths and the number of the others, for a message. */
    public static String sample(Collection<String> paths) {
        return sample(paths, paths.size());
    }

    /** Works like {@link #sample(Collection)} for the first paths of a longer list. */
    static String sample(Collection<String> paths, long count) {
        return paths.stream().limit(PATHS_IN_MESSAGE).collect(Collectors.joining(", "))
                + (count > Math.min(paths.size(), PATHS_IN_MESSAGE)
                        ? " and " + (count - Math.min(paths.size(), PATHS_IN_MESSAGE)) + " more"
                        : "");
    }

    public Report withVersion(long published) {
        return new Report(published, differences, conflicts, files, bytes, keptChanges);
    }

    public long count(Kind kind) {
        return differences.values().stream().filter(kind::equals).count();
    }
}
