package io.nokv.load.tree;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.load.posix.FileSystems;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The unread directories of the running scan, and whether its entries have access times. Paths are {@link BytePaths}. Thread-safe. */
public final class ScanCoverage {
    /** Further directories are only counted, each time that they are met. */
    private static final int MAX_TRACKED = 100_000;

    private final Set<String> unread = new TreeSet<>();
    private long untracked;
    private volatile boolean hasAccessTimes;
    private long rejectedKeys = Import.Coverage.UNKNOWN;
    private long noncurrentBytes = Import.Coverage.UNKNOWN;

    synchronized void reset() {
        unread.clear();
        untracked = 0;
    }

    /** Sets the counts of the data that has no entries. Each one can be {@link Import.Coverage#UNKNOWN}. */
    public synchronized void setOmitted(long keys, long bytes) {
        rejectedKeys = keys;
        noncurrentBytes = bytes;
    }

    void add(PathEntry entry) {
        if (!hasAccessTimes && entry.has(EntryField.ATIME)) {
            hasAccessTimes = true;
        }
        if (entry.isDirectory() && entry.scanState != null) {
            set(BytePaths.of(entry.path), entry.scanState);
        }
    }

    synchronized void set(String directory, SourceFacts.ScanState state) {
        if (state != SourceFacts.ScanState.UNREAD) {
            unread.remove(directory);
        } else if (unread.size() < MAX_TRACKED) {
            unread.add(directory);
        } else if (!unread.contains(directory)) {
            untracked++;
        }
    }

    /** Returns what a list says about access times. It cannot show whether its file system maintains them. */
    public SourceHealth.AccessTimes accessTimesOfList() {
        return hasAccessTimes ? SourceHealth.AccessTimes.UNKNOWN : SourceHealth.AccessTimes.NOT_MAINTAINED;
    }

    synchronized Import.Coverage result(long entries, long staleEntries, FileSystems.Space space,
            SourceHealth.AccessTimes accessTimes) {
        List<String> paths = new ArrayList<>();
        long bytes = 0;
        for (String directory : unread) {
            String path = BytePaths.shown(directory);
            bytes += path.getBytes(UTF_8).length;
            if (paths.size() == Import.Coverage.MAX_PATHS || bytes > Import.Coverage.MAX_PATH_BYTES) {
                break;
            }
            paths.add(path);
        }
        return new Import.Coverage(0, entries, staleEntries, unread.size() + untracked, paths, space.capacityBytes(),
                space.freeBytes(), accessTimes, rejectedKeys, noncurrentBytes);
    }
}
