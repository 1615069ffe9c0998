package io.nokv.load.tree;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NameEscapes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A directory of the source, and its counterpart in the namespace. The worker threads write only {@link #changed}, and the inode of a directory that they create. */
final class Directory {
    /**
     * A name in a directory.
     *
     * @param entry null for a name that is written elsewhere and must only be kept: a subdirectory or a hard link
     * @param later creates the entry if the directory turns out to have changed; null if there is no such entry
     */
    record Child(FileName name, @Nullable PathEntry entry, @Nullable Supplier<PathEntry> later) {
        Child(FileName name, @Nullable PathEntry entry) {
            this(name, entry, null);
        }
    }

    /**
     * Consecutive names of a directory.
     *
     * @param after the last name of the previous segment, or null
     * @param last whether the source has no further name in the directory
     */
    record Segment(Directory directory, List<Child> children, @Nullable FileName after, boolean last, int weight) {}

    final @Nullable Directory parent;
    final byte[] path;
    final int depth;
    /** Null if the source only implies the directory. */
    @Nullable
    PathEntry entry;
    /** The inode; or a step reference while its transaction is being built; or 0 if it is not known yet or was created in a dry run. */
    long inode;
    /** The attributes that the directory had before the run; null if the writer creates it. */
    @Nullable
    Attributes stored;
    /** Whether the directory had no entries before the run, so that nothing needs to be looked up. */
    boolean empty;
    /** The path of a file in the namespace that is where this directory or an ancestor should be, or null. */
    @Nullable
    String blockedBy;
    /** Whether the directory or an ancestor {@linkplain TreeSource#isUnmounted is unmounted} or deferred, so that nothing is written below it. */
    boolean isSkipped;
    /** Whether its digest has shown that its stored files and names equal those of the source. */
    boolean isUnchanged;
    /** Whether the writer changed an entry of the directory, and with it the directory's times. */
    volatile boolean changed;
    /** The number of entries that the source has passed for it. */
    long names;
    /** Whether the source has passed all its entries. */
    boolean closed;
    /** Whether the source has passed a subdirectory or a hard link for it. Other stages write those, and need its inode. */
    boolean hasDependents;
    /** Whether one task creates it, writes all its entries and sets its times, usually in one transaction. */
    boolean isWrittenWhole;
    /** All stored entries in name order, if they were read ahead; otherwise null. */
    @Nullable
    Map<FileName, Entry> listing;

    private List<Child> pending = new ArrayList<>();
    private int pendingWeight;
    private int segments;
    private @Nullable FileName sealedUpTo;

    Directory(@Nullable Directory parent, byte[] path) {
        this.parent = parent;
        this.path = path;
        this.depth = parent == null ? 0 : parent.depth + 1;
    }

    String pathOf(FileName name) {
        return (path.length == 0 ? "" : NameEscapes.escape(path) + "/") + name.escaped();
    }

    /** Adds the next name, and returns the weight of the names that are not in a segment yet. */
    int add(Child child, int weight) {
        pending.add(child);
        pendingWeight += weight;
        return pendingWeight;
    }

    /** Returns whether the stored entries that the source lacks are deleted. */
    boolean isPruned(LoadOptions options) {
        return options.delete() && (entry == null || !entry.isPartial);
    }

    /** Drops the entry if it describes an uncovered mount point instead of the stored directory. */
    void checkMount(WriteContext context) {
        boolean hasSameParent = parent != null && parent.entry != null && parent.stored != null
                && !parent.entry.hasOtherIdentityThan(parent.stored);
        if (entry != null && stored != null && context.source().isUnmounted(entry, stored, hasSameParent)) {
            entry = null;
            isSkipped = context.options().delete();
        }
    }

    /** Returns whether all its entries are files in one segment. */
    boolean isSmallLeaf() {
        return closed && !hasDependents && segments == 1;
    }

    boolean hasPending() {
        return !pending.isEmpty();
    }

    Segment seal(boolean last) {
        Segment segment = new Segment(this, pending, sealedUpTo, last, Math.max(1, pendingWeight));
        sealedUpTo = pending.isEmpty() ? sealedUpTo : pending.getLast().name;
        pending = new ArrayList<>();
        pendingWeight = 0;
        segments++;
        return segment;
    }
}
