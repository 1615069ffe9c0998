package io.nokv.fsmeta.watch;

import io.nokv.base.tree.Memo;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.record.Inodes;

/**
 * A memo of the ancestors of directories, for a reader that passes the commits of one mount in order. A move replaces it. The reader finds the moves
 * in the events, because a topic gives only the latest one, and the reader may be far behind. Not thread-safe.
 */
final class DirectoryPaths {
    private static final long MAX_BYTES = 8 << 20;
    private static final int ARRAY_BYTES = 16;

    private final Ancestry ancestry;
    private Memo<long[]> paths = newMemo();
    private long pagedVersion;

    DirectoryPaths(Ancestry ancestry) {
        this.ancestry = ancestry;
    }

    private static Memo<long[]> newMemo() {
        return Memo.bounded(MAX_BYTES, path -> ARRAY_BYTES + (long) Long.BYTES * path.length);
    }

    /** To be called with every event of a commit before {@link #of} is asked about that commit. */
    void pass(FeedEvent event) {
        if (event.kind() == WatchEvent.Kind.RENAMED_TO
                && event.directory() != event.otherDirectory() && Inodes.mayBeDirectory(event.inode())) {
            clear();
        }
    }

    void clear() {
        paths = newMemo();
    }

    /** The directory and its ancestors after the commit; before it, when the commit removed the directory. */
    long[] of(long directory, Commit commit) {
        if (commit.isPage() && commit.version() != pagedVersion) {
            // A later page may move a directory.
            pagedVersion = commit.version();
            clear();
        }
        long[] path = paths.get(directory);
        if (path == null) {
            path = ancestry.pathUp(directory, commit.version());
            path = path.length > 0 ? path : ancestry.pathUp(directory, commit.before());
            paths.put(directory, path);
        }
        return path;
    }
}
