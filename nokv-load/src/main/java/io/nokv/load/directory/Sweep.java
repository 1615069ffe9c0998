package io.nokv.load.directory;

import io.nokv.load.follow.Hints;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.TreeEdits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Produces the paths below some directories in short slices: those that the source has, and those that only the namespace has. */
final class Sweep {
    private static final int SLICE = 2_000;
    private static final int DIRECTORIES_PER_CALL = 64;

    /**
     * Paths to look at.
     *
     * @param directories those whose names are in {@code children}
     * @param since the time of the change that made the sweep necessary
     */
    record Slice(List<String> directories, List<String> children, long since) {}

    /** The listing of the source's directories. */
    interface Lister {
        /** Lists the first of these directories, and as many more as is cheap. Each result has the names in byte order, or is empty after a failure. */
        List<Optional<List<byte[]>>> names(List<String> directories);
    }

    private record Pending(String path, long since) {}

    private record Listed(Pending directory, Iterator<byte[]> names) {}

    private final TreeEdits edits;
    private final Lister source;
    /** The oldest comes first. */
    private final Deque<Pending> pending = new ArrayDeque<>();
    private final Deque<Listed> listed = new ArrayDeque<>();
    private @Nullable Slice current;

    Sweep(TreeEdits edits, Lister source) {
        this.edits = edits;
        this.source = source;
    }

    void add(String directory, long since) {
        pending.addLast(new Pending(directory, since));
    }

    /** Returns the time of the oldest unfinished directory, or {@link Hints#NEVER} if there is none. */
    long since() {
        return Math.min(current == null ? Hints.NEVER : current.since,
                Math.min(listed.isEmpty() ? Hints.NEVER : listed.element().directory.since,
                        pending.isEmpty() ? Hints.NEVER : pending.element().since));
    }

    /** Returns the same slice until it is {@link #done}, and null at the end. */
    @Nullable
    Slice slice() {
        if (current == null && listed.isEmpty()) {
            list();
        }
        if (current == null && !listed.isEmpty()) {
            current = new Slice(new ArrayList<>(), new ArrayList<>(), listed.element().directory.since);
            while (!listed.isEmpty() && current.children.size() < SLICE) {
                Listed level = listed.element();
                current.directories.add(level.directory.path);
                while (level.names.hasNext() && current.children.size() < SLICE) {
                    current.children.add(BytePaths.join(level.directory.path, level.names.next()));
                }
                if (!level.names.hasNext()) {
                    listed.pop();
                }
            }
        }
        return current;
    }

    /** Ends a slice, whose children include these directories. */
    void done(Slice slice, List<String> subdirectories) {
        subdirectories.reversed().forEach(path -> pending.push(new Pending(path, slice.since)));
        current = null;
    }

    private void list() {
        Map<String, List<byte[]>> ofSource = new LinkedHashMap<>();
        int taken = 0;
        int size = 0;
        while (taken < pending.size() && size < SLICE) {
            List<String> paths = pending.stream().skip(taken).limit(DIRECTORIES_PER_CALL).map(Pending::path).toList();
            Iterator<String> next = paths.iterator();
            for (Optional<List<byte[]>> names : source.names(paths)) {
                String path = next.next();
                names.ifPresent(found -> ofSource.put(path, found));
                size += 1 + names.map(List::size).orElse(0);
                taken++;
            }
        }
        Map<String, List<byte[]>> onlyStored = new LinkedHashMap<>();
        edits.list(ofSource.keySet(), (path, entry) -> {
            if (Collections.binarySearch(ofSource.getOrDefault(path, List.of()), entry.name().bytes(),
                    Arrays::compareUnsigned) < 0) {
                onlyStored.computeIfAbsent(path, _ -> new ArrayList<>()).add(entry.name().bytes());
            }
        });
        for (; taken > 0; taken--) {
            Pending directory = pending.pop();
            List<byte[]> names = new ArrayList<>(onlyStored.getOrDefault(directory.path, List.of()));
            names.addAll(ofSource.getOrDefault(directory.path, List.of()));
            listed.addLast(new Listed(directory, names.iterator()));
        }
    }
}
