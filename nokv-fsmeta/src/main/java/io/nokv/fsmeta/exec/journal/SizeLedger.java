package io.nokv.fsmeta.exec.journal;

import io.nokv.base.tree.Memo;
import io.nokv.base.tree.NameOrderWalk;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalEntry.Cause;
import io.nokv.fsmeta.api.JournalEntry.Kind;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.exec.read.DentryListing;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.TreeReadAhead;
import io.nokv.fsmeta.exec.read.TreeUsage;
import io.nokv.fsmeta.exec.support.InodeSet;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.usage.DirectoryTotals;
import io.nokv.fsmeta.watch.FeedEvent;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Adds the sizes to the changes of one commit. An inode is <em>live</em> if it has a name outside the trash. The deltas of a commit add up to the change
 * in the total size of the live inodes, because each inode is counted in exactly one change: usually its own first one, or else that of the directory
 * that takes it to the trash. Not thread-safe.
 */
final class SizeLedger {
    private static final int STEPS_PER_TICK = 16_384;

    /** The source of subtree totals. */
    interface Totals {
        /** Returns the totals at the version of {@code reads}, or null if the caller must walk the subtree of {@code directory}. */
        @Nullable
        LongFunction<DirectoryTotals> read(NamespaceReads reads, long directory, Runnable tick);
    }

    private final LoggedCommit commit;
    private final Totals totals;
    private final Runnable keepAlive;
    /** The inodes whose delta a change has reported. Null if the commit has only one event. */
    private final @Nullable InodeSet counted;
    /** Whether an inode can become live or cease to be so by other means than its creation or the removal of its only name. */
    private boolean needsLookups;
    private @Nullable Lookups lookups;
    private int steps;

    /**
     * @param paths at the start of the commit
     * @param keepAlive runs regularly during a long walk, and may throw to end it
     */
    SizeLedger(LoggedCommit commit, HistoricalPaths paths, Totals totals, Runnable keepAlive) {
        this.commit = commit;
        this.totals = totals;
        this.keepAlive = keepAlive;
        this.counted = commit.events.size() == 1 ? null : new InodeSet();
        commit.forEachPage(events -> {
            for (FeedEvent e : events) {
                needsLookups = needsLookups || e.kind() == WatchEvent.Kind.LINKED
                        || (e.kind() == WatchEvent.Kind.RENAMED_FROM && !(paths.of(e.directory(), commit).isLive()
                                && paths.of(e.otherDirectory(), commit).isLive()));
            }
        });
    }

    /** Returns the next change of the commit with its sizes and its principal. */
    JournalEntry complete(JournalEntry change) {
        if (!change.kind().isOfFiles()) {
            return change;
        }
        JournalEntry.State before = change.before();
        if (before == null || change.kind() == Kind.UPDATE) {
            return change.with(commit.mark.principal(), ownDelta(change), null);
        }
        long size = before.attributes().size();
        if (!before.attributes().isDirectory() || (change.kind() == Kind.DELETE && change.cause() == Cause.NONE)) {
            return change.with(commit.mark.principal(), ownDelta(change), size);
        }
        LongFunction<DirectoryTotals> sums = totals.read(commit.before(), change.inode(), this::tick);
        long tree = TreeUsage.of(commit.before(), change.inode(), sums, this::tick).bytes();
        long below = needsLookups ? lookups().deltaBelow(change.inode(), tree - size, sums) : 0;
        return change.with(commit.mark.principal(), ownDelta(change) + below, tree);
    }

    private long ownDelta(JournalEntry change) {
        long inode = change.inode();
        JournalEntry.Place place = change.place();
        if (change.kind() == Kind.RENAME && (!needsLookups || lookups().after.isLive(inode))) {
            // If the size has changed too, an UPDATE or a DELETE reports that.
            return 0;
        }
        if (!needsLookups && !hasSeveralNames(change.before())) {
            return isFirstCount(inode) ? sizeOf(change.after()) - sizeOf(change.before()) : 0;
        }
        if (change.kind() == Kind.CREATE && !hasSeveralNames(change.after()) && !lookups().touched.contains(inode)
                && place != null && place.directories().size() < JournalEntry.Place.MAX_DIRECTORIES) {
            // The entry has arrived with its directory, and has no other change.
            return lookups().before.isLive(place.directories().getLast()) ? 0 : sizeOf(change.after());
        }
        return lookups().count(inode);
    }

    private boolean isFirstCount(long inode) {
        return counted == null || counted.add(inode);
    }

    private static boolean hasSeveralNames(JournalEntry.@Nullable State state) {
        return state != null && !state.attributes().isDirectory() && state.attributes().linkCount() > 1;
    }

    /** An open file can outlive its last name. */
    private static long sizeOf(JournalEntry.@Nullable State state) {
        Attributes attributes = state == null ? null : state.attributes();
        return attributes == null || attributes.linkCount() == 0 ? 0 : attributes.size();
    }

    private void tick() {
        if (++steps % STEPS_PER_TICK == 0) {
            keepAlive.run();
        }
    }

    private Lookups lookups() {
        if (lookups == null) {
            lookups = new Lookups();
        }
        return lookups;
    }

    /** The live inodes at one end of the commit. */
    private static final class End {
        private final NamespaceReads reads;
        private final LongPredicate isUnderRoot;
        private long lastDirectory;
        private boolean isLastLive;

        End(NamespaceReads reads) {
            this.reads = reads;
            this.isUnderRoot = reads.ancestors().atOrBelow(at -> at == Namespace.ROOT_INODE, Memo.ofBooleans());
        }

        boolean isLive(long inode) {
            if (!Inodes.mayBeDirectory(inode)) {
                return reads.parentsOf(inode).stream().anyMatch(isUnderRoot::test);
            }
            if (inode != lastDirectory) {
                isLastLive = reads.inode(inode) != null && isUnderRoot.test(inode);
                lastDirectory = inode;
            }
            return isLastLive;
        }

        long liveSize(long inode) {
            return isLive(inode) ? reads.getAttr(inode).size() : 0;
        }
    }

    /** The state for a commit that involves hard links or the trash. */
    private final class Lookups {
        final End before = new End(commit.before());
        final End after = new End(commit.after());
        /** The inodes that have an event. */
        final InodeSet touched = new InodeSet();
        /** The directories in which an entry has an event. */
        private final InodeSet changedDirectories = new InodeSet();
        /** Those directories and their ancestors before the commit. Null until it is needed. */
        private @Nullable InodeSet changedTrees;
        /** The directories whose former trees have been counted. */
        private final InodeSet removedTrees = new InodeSet();

        Lookups() {
            commit.forEachPage(events -> events.forEach(e -> {
                touched.add(e.inode());
                if (e.name() != null) {
                    changedDirectories.add(e.directory());
                }
            }));
        }

        long count(long inode) {
            return isFirstCount(inode) ? after.liveSize(inode) - before.liveSize(inode) : 0;
        }

        /** Returns the delta of the entries that were below a directory, if the commit has removed that directory and they have not been counted. */
        long deltaBelow(long directory, long bytesBelow, @Nullable LongFunction<DirectoryTotals> sums) {
            if (after.isLive(directory) || !before.isLive(directory)
                    || LongStream.of(before.reads.ancestors().path(directory)).anyMatch(removedTrees::contains)) {
                return 0;
            }
            boolean isIntact = sums != null && !changedTrees().contains(directory)
                    && List.of(Namespace.ROOT_INODE, Inodes.TRASH, Inodes.RECLAIMED).stream()
                            .noneMatch(root -> sums.apply(root).hasExtraNames());
            long delta = isIntact ? -bytesBelow : walk(directory);
            removedTrees.add(directory);
            return delta;
        }

        private InodeSet changedTrees() {
            if (changedTrees == null) {
                InodeSet found = new InodeSet();
                for (long directory : changedDirectories.toSortedArray()) {
                    if (before.reads.inode(directory) != null) {
                        before.reads.ancestors().nearestOrRoot(directory, at -> !found.add(at));
                    }
                }
                changedTrees = found;
            }
            return changedTrees;
        }

        /** Counts entry by entry, because a hard link or another change of the commit can keep an inode of the tree live. */
        private long walk(long top) {
            NamespaceReads reads = TreeReadAhead.of(commit.before(), 0);
            NameOrderWalk<DentryListing> walk = new NameOrderWalk<>(reads.mountName,
                    DentryListing.whole(() -> reads, top), 0);
            LongPredicate isCounted = reads.ancestors().atOrBelow(removedTrees::contains, Memo.ofBooleans());
            long delta = 0;
            for (DentryListing at = walk.nextEntry(); at != null; at = walk.nextEntry()) {
                tick();
                NamespaceReads.Found entry = at.dentry();
                if (!(entry.record() instanceof DentryRecord.Embedded single) || touched.contains(entry.inode())) {
                    delta += count(entry.inode());
                } else if (single.body().size() != 0 && !after.isLive(entry.parent())
                        && (removedTrees.isEmpty() || !isCounted.test(entry.parent()))) {
                    delta -= single.body().size();
                }
            }
            return delta;
        }
    }
}
