package io.nokv.load.directory;

import io.nokv.load.tree.BytePaths;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/** A set of subtrees in bounded memory. When it is full, parents replace the longest paths, so it may cover more than was added, but never less. */
final class SubtreeSet {
    private static final int MAX_BYTES = 16 << 10;
    private static final int PATH_BYTES = 2;

    private final NavigableSet<String> roots = new TreeSet<>(BytePaths.DEPTH_FIRST);
    private int bytes;

    synchronized void add(String path) {
        insert(path);
        while (bytes > MAX_BYTES) {
            insert(BytePaths.parent(Collections.max(roots, Comparator.comparingInt(root -> root.lastIndexOf('/')))));
        }
    }

    private void insert(String path) {
        String above = roots.floor(path);
        if (above != null && BytePaths.isWithin(path, above)) {
            return;
        }
        for (String below = roots.higher(path); below != null
                && BytePaths.isWithin(below, path); below = roots.higher(path)) {
            roots.remove(below);
            bytes -= PATH_BYTES + below.length();
        }
        roots.add(path);
        bytes += PATH_BYTES + path.length();
    }

    synchronized List<String> roots() {
        return List.copyOf(roots);
    }
}
