package io.nokv.load.directory;

import io.nokv.load.tree.EntryField;
import io.nokv.load.tree.PathEntry;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/** The warnings about times that do not fit 64 bits of nanoseconds. Each of the first paths gets one. Not thread-safe. */
final class ClampedTimes {
    private static final int MAX_PATHS = 10;

    private final LocalEntries entries;
    private final Consumer<String> warnings;
    private final Set<String> reported = new HashSet<>();

    ClampedTimes(LocalEntries entries, Consumer<String> warnings) {
        this.entries = entries;
        this.warnings = warnings;
    }

    void check(PathEntry entry) {
        if ((isClamped(entry, EntryField.MTIME) || isClamped(entry, EntryField.ATIME)
                || isClamped(entry, EntryField.CTIME)
                || isClamped(entry, EntryField.SOURCE_BIRTH)) && reported.size() < MAX_PATHS
                && reported.add(entries.shown(entry.path))) {
            warnings.accept(entries.shown(entry.path)
                    + " has a time outside the years 1677 to 2262, which is stored as the nearest one within them"
                    + (reported.size() == MAX_PATHS ? "; further such files are not reported" : ""));
        }
    }

    private static boolean isClamped(PathEntry entry, EntryField time) {
        long nanos = entry.get(time, 0);
        return nanos == Long.MIN_VALUE || nanos == Long.MAX_VALUE;
    }
}
