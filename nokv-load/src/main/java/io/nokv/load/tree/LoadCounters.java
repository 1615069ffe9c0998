package io.nokv.load.tree;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** The progress and the outcome of a load. Thread-safe. */
public final class LoadCounters {
    private static final int MAX_LISTED_DELETIONS = 50;

    /** Rows of the input, or objects of the bucket. */
    public final LongAdder read = new LongAdder();
    /** Entries that were passed on to be compared and written. */
    public final LongAdder merged = new LongAdder();
    /** Those of them whose changes have been committed. */
    public final LongAdder committed = new LongAdder();
    public final LongAdder created = new LongAdder();
    public final LongAdder updated = new LongAdder();
    public final LongAdder deleted = new LongAdder();
    /** The deleted entries that are now in the trash. */
    public final LongAdder trashed = new LongAdder();
    public final LongAdder unchanged = new LongAdder();
    /** The sizes of the files among the {@link #merged} entries. A hard-linked file counts once. */
    public final LongAdder bytes = new LongAdder();
    /** Listed entries that exist in the target. A parent that the source only implies does not count. */
    public final LongAdder matched = new LongAdder();
    /** New entries that have received the custom attributes of an absent one with the same size, mtime, mode and owner. */
    public final LongAdder matchedByAttributes = new LongAdder();
    public final LongAdder invalidAcls = new LongAdder();
    /** Unchanged entries whose newer access time or facts the database did not accept. */
    public final LongAdder unrefreshed = new LongAdder();
    public final LongAdder transactions = new LongAdder();

    private final List<String> deletions = new ArrayList<>();
    private long retained;
    private String firstRetained = "";

    /** Returns the number of entries that were created, updated or deleted. */
    public long changes() {
        return created.sum() + updated.sum() + deleted.sum();
    }

    /** Returns a warning about the {@link #unrefreshed} entries, or an empty string if there are none. */
    public String refreshWarning() {
        return unrefreshed.sum() == 0
                ? ""
                : "the access times, allocated bytes and owner names of " + unrefreshed.sum()
                        + " unchanged entries were not stored, because the user does not own them";
    }

    /** Counts an entry that the source lacks, and that stays because it is protected. */
    synchronized void addRetained(String path) {
        firstRetained = (retained++ == 0 || path.compareTo(firstRetained) < 0) ? path : firstRetained;
    }

    public synchronized void resetRetained() {
        retained = 0;
    }

    /** Returns a message about the protected entries that the source lacks, or an empty string if there are none. */
    public synchronized String retainedNotice() {
        return retained == 0
                ? ""
                : "kept " + retained + " entries that the source lacks, such as " + BytePaths.shown(firstRetained)
                        + ", because this source has not brought them; --delete removes those that were created in NoKV,"
                        + " and --mirror also stored files and the entries of other sources";
    }

    synchronized void addDeletion(String path) {
        if (deletions.size() < MAX_LISTED_DELETIONS) {
            deletions.add(path);
        }
    }

    /** Returns the first few deleted paths, relative to the target. */
    public synchronized List<String> deletions() {
        return deletions.stream().sorted().toList();
    }
}
