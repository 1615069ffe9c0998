package io.nokv.load.directory;

import io.nokv.load.directory.PathReader.Found;
import io.nokv.load.directory.PathReader.State;
import io.nokv.load.follow.IsolatedWrites;
import io.nokv.load.follow.Problems;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.TreeEdits;
import io.nokv.load.tree.TreeWriter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Writes the entries that a {@link PathReader} has found, and sets those aside that the database rejects. Used once. */
final class FoundWrites {
    private final State state;
    private final TreeEdits edits;
    private final Problems problems;
    private final Supplier<TreeWriter> writers;
    /** The entries to write, by path. It is filled after the first rejection. */
    private final Map<String, PathEntry> entries = new HashMap<>();
    /** The directories that could not be created. Their entries are left to the retry of the directory. */
    private final Set<String> missing = new HashSet<>();
    private boolean hasRejected;

    FoundWrites(State state, TreeEdits edits, Problems problems, Supplier<TreeWriter> writers) {
        this.state = state;
        this.edits = edits;
        this.problems = problems;
        this.writers = writers;
    }

    /** Returns whether every entry was written. A directory that could not be created is removed from the state's directories. */
    boolean run() {
        new IsolatedWrites<>(problems, this::write, this::setAside).write(state.found());
        return !hasRejected;
    }

    private void write(List<Found> part) {
        try (TreeWriter writer = writers.get()) {
            if (part.size() == state.found().size()) {
                part.forEach(found -> writer.accept(found.entry()));
            } else {
                // The writer would delete the other entries of a directory that it is not given.
                SortedSet<String> paths = new TreeSet<>(BytePaths.DEPTH_FIRST);
                part.stream().map(Found::path).filter(path -> !isBelowMissing(path))
                        .forEach(path -> BytePaths.addWithAncestors(path, paths));
                paths.add("");
                paths.forEach(path -> writer.accept(Objects.requireNonNull(entries().get(path))));
            }
            writer.finish();
        }
    }

    private Map<String, PathEntry> entries() {
        if (entries.isEmpty()) {
            state.found().forEach(found -> entries.put(found.path(), found.entry()));
        }
        return entries;
    }

    private boolean isBelowMissing(String path) {
        for (String above = path; !above.isEmpty(); above = BytePaths.parent(above)) {
            if (missing.contains(above)) {
                return true;
            }
        }
        return false;
    }

    private void setAside(Found found, String cause) {
        hasRejected = true;
        String path = found.path();
        if (isBelowMissing(path)) {
            return;
        }
        problems.rejected(path, cause);
        if (!found.entry().isDirectory()) {
            return;
        }
        if (edits.directory(edits.find(List.of(path)), path) == 0) {
            missing.add(path);
            state.directories().keySet().removeIf(this::isBelowMissing);
        } else {
            // Only the directory's own attributes are rejected, so its entries are written without them.
            PathEntry bare = new PathEntry();
            bare.path = found.entry().path;
            bare.type = found.entry().type;
            bare.isPartial = true;
            entries().put(path, bare);
        }
    }
}
