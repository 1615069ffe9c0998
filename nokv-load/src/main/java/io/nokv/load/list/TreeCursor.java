package io.nokv.load.list;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.spill.ExternalSorter;
import io.nokv.fsmeta.api.FileType;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.TreePaths;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Returns the sorted entries that form a tree, and reports the others. Duplicates are adjacent in the sorted order, and an entry is
 * directly followed by those below it, so one entry of lookahead is enough.
 */
final class TreeCursor {
    private final ExternalSorter.Cursor sorted;
    private final Function<PathEntry, String> places;
    private final BiConsumer<PathEntry, String> rejects;
    private @Nullable PathEntry ahead;

    long repeatedRows;
    long inferredDirectories;
    @Nullable
    PathEntry firstInferredDirectory;

    TreeCursor(ExternalSorter.Cursor sorted, Function<PathEntry, String> places,
            BiConsumer<PathEntry, String> rejects) {
        this.sorted = sorted;
        this.places = places;
        this.rejects = rejects;
        this.ahead = read();
    }

    private @Nullable PathEntry read() {
        return sorted.next() ? EntryCodec.decode(sorted.key(), new ByteReader(sorted.value())) : null;
    }

    @Nullable
    PathEntry next() {
        while (ahead != null) {
            PathEntry entry = ahead;
            ahead = read();
            while (ahead != null && ahead.mount == entry.mount && Arrays.equals(ahead.path, entry.path)) {
                entry = choose(entry, ahead);
                ahead = read();
            }
            if (entry.isDirectory() || ahead == null || ahead.mount != entry.mount
                    || !TreePaths.isBelow(ahead.path, entry.path)) {
                return entry;
            }
            if (entry.type == null && entry.linkTo == null) {
                entry.type = FileType.DIRECTORY;
                firstInferredDirectory = inferredDirectories++ == 0 ? entry : firstInferredDirectory;
                return entry;
            }
            rejectAsParent(entry, ahead);
        }
        return null;
    }

    private void rejectAsParent(PathEntry file, PathEntry directory) {
        rejects.accept(file, "cannot load the file \"" + file.shownPath() + "\", because \"" + directory.shownPath()
                + (directory.isDirectory() ? "/\"" : "\"") + at(directory) + " needs a directory of that name");
    }

    private String at(PathEntry entry) {
        String place = places.apply(entry);
        return place.isEmpty() ? "" : " (" + place + ")";
    }

    /** Returns the one of two entries with the same path that is kept: a directory rather than a file, else the earlier one. */
    private PathEntry choose(PathEntry first, PathEntry second) {
        if (first.hasSameFields(second)) {
            repeatedRows++;
            return first;
        }
        if (first.isDirectory() != second.isDirectory()) {
            PathEntry directory = first.isDirectory() ? first : second;
            rejectAsParent(first.isDirectory() ? second : first, directory);
            return directory;
        }
        rejects.accept(second,
                "the path \"" + second.shownPath() + "\" appears twice with different values" + at(first));
        return first;
    }
}
