package io.nokv.fsmeta.exec.draft;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.exec.mount.Attachments;
import io.nokv.fsmeta.exec.mount.OwnedRows;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.exec.snapshot.TreeWork;
import io.nokv.fsmeta.merge.Pair;
import io.nokv.fsmeta.record.RowKind;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The removals of a transaction that publishes a version. It deletes the entries that a label holds, and moves the
 * others to the trash.
 *
 * <p>No label holds a grant, a quota or another attached object. So while the live directory becomes like the parent, a
 * directory with such an object is only emptied. It is then <i>spared</i>, and an edit can adopt it. Not thread-safe.
 */
final class VersionRemover implements EntryRemover {
    /** Further trees are left to the reclaimer, so that the transaction stays within the limit of every store. */
    private static final int MAX_DELETED_ENTRIES = 10_000;

    private final ChangeSet changes;
    private final String mount;
    private final NamespaceReads reads;
    private final LiveDataset live;
    private final TreeWork work;
    /** The inodes with changes that no label holds. */
    private final Set<Long> unlabelled = new HashSet<>();
    /** The directories above those inodes. */
    private final Set<Long> aboveUnlabelled = new HashSet<>();
    /** The directories below the top that have attached objects. Null until the first removal of a directory. */
    private @Nullable Set<Long> attached;
    /** Those directories with their ancestors. */
    private final Set<Long> aboveAttached = new HashSet<>();
    private final Set<Long> spared = new LinkedHashSet<>();
    private boolean spares = true;
    private int deleted;

    VersionRemover(ChangeSet changes, LiveDataset live, TreeWork work) {
        this.changes = changes;
        this.mount = live.top.reader().reads().mountName;
        this.reads = changes.on(mount).reads;
        this.live = live;
        this.work = work;
        for (Pair<TreeNode> change : live.unlabelled()) {
            TreeNode entry = change.after();
            if (entry != null) {
                unlabelled.add(entry.inode());
                addWithAncestors(entry.entry().parent(), aboveUnlabelled);
            }
        }
    }

    private void addWithAncestors(long directory, Set<Long> set) {
        long at = directory;
        while (at != live.top.inode() && set.add(at)) {
            at = live.top.reader().reads().parentOf(at);
        }
    }

    /** Returns the directories with attached objects that the removals may have affected. */
    Set<Long> attached() {
        return attached == null ? Set.of() : attached;
    }

    private void findAttached() {
        NamespaceReads now = live.top.reader().reads();
        Set<Long> found = new TreeSet<>(Attachments.served(now));
        OwnedRows rows = new OwnedRows(now, object -> found.addAll(object.directories()));
        List.of(RowKind.USER, RowKind.QUOTA, RowKind.SNAPSHOT_SCHEDULE, RowKind.SNAPSHOT, RowKind.DRAFT,
                RowKind.JOURNAL, RowKind.SOURCE, RowKind.MOUNT).forEach(rows::scan);
        found.removeIf(directory -> directory <= 0 || directory == live.top.inode() || now.directory(directory) == null
                || !TreeMerges.isAtOrBelow(now, directory, live.top.inode()));
        found.forEach(directory -> addWithAncestors(directory, aboveAttached));
        attached = found;
    }

    @Override
    public void remove(EntryKey at, boolean isReplaced) {
        Found top = reads.requireDentry(at.parent(), at.name());
        if (top.isDirectory() && attached == null) {
            findAttached();
        }
        Predicate<Found> isSpared = entry -> spares && !isReplaced && aboveAttached.contains(entry.inode());
        Set<Long> entered = new HashSet<>();
        EntryRemover.walk(reads, top, directory -> (isSpared.test(directory) || isEmptiedFirst(directory.inode()))
                && entered.add(directory.inode()), entry -> {
                    work.accept(0);
                    changes.limitMemory(List.of());
                    boolean isEmpty = !entry.isDirectory() || entered.remove(entry.inode());
                    if (isSpared.test(entry)) {
                        spared.add(entry.inode());
                    } else if (isEmpty && !unlabelled.contains(entry.inode())) {
                        deleted++;
                        changes.apply(EntryRemover.deletion(mount, entry));
                    } else {
                        removeAsTree(entry);
                    }
                });
    }

    private boolean isEmptiedFirst(long directory) {
        return !unlabelled.contains(directory) && (aboveUnlabelled.contains(directory)
                || deleted + reads.requireDirectory(directory).state().entries() <= MAX_DELETED_ENTRIES);
    }

    private void removeAsTree(Found entry) {
        changes.apply(new Mutation.RemoveSubtree(mount, entry.parent(), entry.name()));
        if (!unlabelled.contains(entry.inode())) {
            Entry holder = reads.entryOf(reads.parentOf(entry.inode()));
            if (holder.parent() == Namespace.TRASH_INODE) {
                changes.apply(new Mutation.RemoveSubtree(mount, holder.parent(), holder.name()));
            }
        }
    }

    /** Lets further removals drop attached objects, because the author has requested them, or because they are not committed. */
    void endSparing() {
        spares = false;
    }

    /** Returns whether a directory was spared, and makes it a part of the new version. */
    boolean adopt(long directory) {
        return spared.remove(directory);
    }

    /** Removes the spared directories that no edit has adopted. */
    void removeSpared() {
        endSparing();
        for (long directory : spared) {
            if (isInDataset(directory)) {
                Entry entry = reads.entryOf(directory);
                remove(new EntryKey(entry.parent(), entry.name()), false);
            }
        }
    }

    boolean isInDataset(long directory) {
        return reads.directory(directory) != null && TreeMerges.isAtOrBelow(reads, directory, live.top.inode());
    }
}
