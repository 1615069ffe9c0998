package io.nokv.fsmeta.exec.read;

import io.nokv.base.tree.Listing;
import io.nokv.base.tree.NameOrderWalk;
import io.nokv.base.tree.TreeWalk.Step;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.exec.support.Limits;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.record.usage.DirectoryTotals;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The directories of a subtree with their counters, each before those below it. It lists a directory only until it has found all its subdirectories.
 * The factories fail with NOT_FOUND or NOT_A_DIRECTORY for the root. Not thread-safe.
 */
public final class SubtreeDirectories {
    /** A directory with its own counters, in which the root of the walk has the parent 0; or a pruned one with the totals of its whole subtree. */
    public record Visited(long inode, DirectoryTotals counts) {}

    /** The subdirectories of one directory. */
    private final class Subdirectories implements Listing<Subdirectories> {
        final Visited self;
        private final Deque<Visited> page = new ArrayDeque<>(1);
        private long unlisted;
        private @Nullable FileName after;

        Subdirectories(Visited self) {
            this.self = self;
            this.unlisted = self.counts.directories();
        }

        @Override
        public long directory() {
            return self.inode;
        }

        @Override
        public Position advance() {
            page.poll();
            while (page.isEmpty() && unlisted > 0) {
                readPage();
            }
            return page.isEmpty() ? Position.END : Position.DIRECTORY;
        }

        private void readPage() {
            DirectoryListing.Page read = DirectoryListing.read(reads, self.inode, after, Limits.BATCH);
            List<Long> inodes = read.dentries().stream().filter(Found::isDirectory).map(Found::inode).toList();
            List<byte[]> keys = inodes.stream().map(inode -> Keys.directory(reads.mount, inode)).toList();
            List<byte[]> rows = keys.isEmpty() ? List.of() : reads.view.multiGet(keys);
            for (int i = 0; i < keys.size(); i++) {
                if (rows.get(i) == null) {
                    throw reads.notADirectory(inodes.get(i));
                }
                page.add(new Visited(inodes.get(i), DirectoryTotals.of(self.inode,
                        NamespaceReads.decoded(keys.get(i), rows.get(i), DirectoryState::decode))));
            }
            unlisted = read.more() ? unlisted - keys.size() : 0;
            after = read.more() ? read.dentries().getLast().name() : null;
        }

        @Override
        public Subdirectories subdirectory() {
            return new Subdirectories(page.element());
        }
    }

    private final NamespaceReads reads;
    private final int maxDepth;
    /** Returns the totals that replace the walk of a subtree, or null. */
    private final LongFunction<@Nullable DirectoryTotals> pruning;
    /** The totals of the root, if they replace the whole walk. */
    private final @Nullable DirectoryTotals whole;
    private final NameOrderWalk<Subdirectories> walk;

    private SubtreeDirectories(NamespaceReads reads, long root, int maxDepth, Predicate<DirectoryState> isListed,
            LongFunction<@Nullable DirectoryTotals> pruning) {
        this.maxDepth = maxDepth;
        this.pruning = pruning;
        this.whole = pruning.apply(root);
        this.reads = whole != null
                ? reads
                : TreeReadAhead.of(reads, maxDepth, isListed.or(state -> state.subdirectories() > 0), List.of());
        DirectoryTotals counts = whole != null ? whole : DirectoryTotals.of(0, reads.requireDirectory(root).state());
        this.walk = new NameOrderWalk<>(reads.mountName, new Subdirectories(new Visited(root, counts)), 0);
    }

    /**
     * Returns a walk of every directory.
     *
     * @param isListed tests whether the caller lists a directory through {@link #reads}, so that the walk reads it ahead
     */
    public static SubtreeDirectories all(NamespaceReads reads, long root, Predicate<DirectoryState> isListed) {
        return new SubtreeDirectories(reads, root, 0, isListed, _ -> null);
    }

    /**
     * Returns a walk whose caller lists the directories that have names of hard links.
     *
     * @param maxDepth the levels of directories, including that of {@code root}; 0 for all
     */
    static SubtreeDirectories downTo(NamespaceReads reads, long root, int maxDepth) {
        return new SubtreeDirectories(reads, root, maxDepth, SubtreeDirectories::hasExtraNames, _ -> null);
    }

    /**
     * Works like {@link #downTo} without a limit, but does not enter a directory whose stored totals suffice.
     *
     * @param totals null to visit every directory
     */
    static SubtreeDirectories pruned(NamespaceReads reads, long root, @Nullable LongFunction<DirectoryTotals> totals,
            Predicate<DirectoryTotals> suffices) {
        return new SubtreeDirectories(reads, root, 0, SubtreeDirectories::hasExtraNames, directory -> {
            DirectoryTotals found = totals == null ? null : totals.apply(directory);
            return found != null && suffices.test(found) ? found : null;
        });
    }

    private static boolean hasExtraNames(DirectoryState state) {
        return state.entries() != state.inodes();
    }

    /** Returns the reads through which to list the directory that was visited last. */
    public NamespaceReads reads() {
        return reads;
    }

    /** Returns the next directory, or null at the end. */
    public @Nullable Visited next() {
        for (Step step = walk.next(); step != Step.END; step = walk.next()) {
            if (step == Step.ENTER) {
                Visited at = walk.listing().self;
                DirectoryTotals subtree = walk.depth() == 1
                        ? whole
                        : at.counts.directories() == 0 ? null : pruning.apply(at.inode);
                if (subtree != null || walk.depth() == maxDepth) {
                    walk.prune();
                }
                return subtree == null ? at : new Visited(at.inode, subtree);
            }
        }
        return null;
    }
}
