package io.nokv.server.folders;

import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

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
    /** The change of one path. */
    public enum Kind {
        CREATED, CHANGED, REMOVED
    }

    static SortedMap<String, Kind> between(Map<String, Item> before, Map<String, Item> after) {
        SortedMap<String, Kind> found = new TreeMap<>();
        for (String path : RelativePaths.differing(before, after)) {
            found.put(path,
                    !before.containsKey(path) ? Kind.CREATED : after.containsKey(path) ? Kind.CHANGED : Kind.REMOVED);
        }
        return found;
    }

    Report withVersion(long published) {
        return new Report(published, differences, conflicts, files, bytes, keptChanges);
    }

    public long count(Kind kind) {
        return differences.values().stream().filter(kind::equals).count();
    }
}
