package io.nokv.fsmeta.exec.read;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.exec.support.Limits;
import io.nokv.fsmeta.record.DirectoryState;
import io.nokv.fsmeta.record.Keys;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

/** The directories of a subtree, each with its counters. Memory grows with depth. */
public final class DirectoryWalk {
    /** Hears of a directory. */
    interface Visitor {
        void directory(long inode, DirectoryState state);
    }

    /** A directory and its counters. The parent of the walk's root is 0. */
    public record Visited(long inode, long parent, DirectoryState state) {}

    /** A directory whose subdirectories are being visited. */
    private static final class Level {
        final long directory;
        long subdirectoriesLeft;
        FileName after;
        final Deque<Visited> found = new ArrayDeque<>();
        boolean more = true;

        Level(long directory, long subdirectories) {
            this.directory = directory;
            this.subdirectoriesLeft = subdirectories;
        }
    }

    private final NamespaceReads reads;
    private final int maxDepth;
    private final Deque<Level> levels = new ArrayDeque<>();
    private Visited root;

    /**
     * NOT_FOUND, NOT_A_DIRECTORY for {@code root}.
     *
     * @param maxDepth levels of directories, that of {@code root} included; 0 for all
     */
    public DirectoryWalk(NamespaceReads reads, long root, int maxDepth) {
        this(reads, root, maxDepth, state -> state.entries() != state.inodes());
    }

    /** @param isListed whether the caller lists a directory through {@link #reads}; by default, those that have names of hard links */
    public DirectoryWalk(NamespaceReads reads, long root, int maxDepth, Predicate<DirectoryState> isListed) {
        this.reads = TreeReadAhead.of(reads, maxDepth, isListed.or(state -> state.subdirectories() > 0), List.of());
        this.maxDepth = maxDepth;
        this.root = enter(new Visited(root, 0, reads.requireDirectory(root).state()));
    }

    /** Visits {@code root} and every directory below. NOT_FOUND, NOT_A_DIRECTORY for {@code root}. */
    static void visit(NamespaceReads reads, long root, Visitor visitor) {
        DirectoryWalk walk = new DirectoryWalk(reads, root, 0);
        for (Visited visited = walk.next(); visited != null; visited = walk.next()) {
            visitor.directory(visited.inode, visited.state);
        }
    }

    /** Returns the reads through which to list the directory that was visited last. */
    public NamespaceReads reads() {
        return reads;
    }

    /** The root first, then what is below; null at the end. */
    public Visited next() {
        if (root != null) {
            Visited first = root;
            root = null;
            return first;
        }
        while (!levels.isEmpty()) {
            Level level = levels.peek();
            if (level.found.isEmpty() && level.subdirectoriesLeft > 0 && level.more) {
                list(level);
            }
            Visited next = level.found.poll();
            if (next == null) {
                if (level.subdirectoriesLeft == 0 || !level.more) {
                    levels.pop();
                }
                continue;
            }
            if (levels.size() > Limits.MAX_DEPTH) {
                throw reads.damaged("directory " + next.inode + " is part of a cycle of parent directories");
            }
            return enter(next);
        }
        return null;
    }

    /** Leaves out everything below the directory that was visited last. */
    void skipSubdirectories() {
        levels.getFirst().subdirectoriesLeft = 0;
    }

    private Visited enter(Visited directory) {
        boolean last = maxDepth != 0 && levels.size() + 1 >= maxDepth;
        levels.push(new Level(directory.inode, last ? 0 : directory.state.subdirectories()));
        return directory;
    }

    private void list(Level level) {
        DirectoryListing.Page page = DirectoryListing.read(reads, level.directory, level.after, Limits.BATCH);
        level.more = page.more();
        List<Long> directories = new ArrayList<>();
        List<byte[]> keys = new ArrayList<>();
        for (Found found : page.dentries()) {
            level.after = found.name();
            if (found.isDirectory()) {
                directories.add(found.inode());
                keys.add(Keys.directory(reads.mount, found.inode()));
            }
        }
        List<byte[]> rows = keys.isEmpty() ? List.of() : reads.view.multiGet(keys);
        for (int i = 0; i < keys.size(); i++) {
            if (rows.get(i) == null) {
                throw reads.notADirectory(directories.get(i));
            }
            level.found.add(new Visited(directories.get(i), level.directory,
                    NamespaceReads.decoded(keys.get(i), rows.get(i), DirectoryState::decode)));
        }
        level.subdirectoriesLeft -= keys.size();
    }
}
