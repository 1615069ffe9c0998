package io.nokv.fsmeta.watch;

import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.record.Inodes;
import java.util.HashMap;
import java.util.Map;

/** A cache of the ancestors of directories, for a reader that passes the commits of one mount in order. Not thread-safe. */
final class DirectoryPaths {
    private static final int MOST_DIRECTORIES = 65_536;

    private final Ancestry ancestry;
    private final Map<Long, long[]> paths = new HashMap<>();
    private long pagedVersion;

    DirectoryPaths(Ancestry ancestry) {
        this.ancestry = ancestry;
    }

    /** To be called with every event of a commit before {@link #of} is asked about that commit. */
    void pass(FeedEvent event) {
        if (paths.size() > MOST_DIRECTORIES || event.kind() == WatchEvent.Kind.RENAMED_TO
                && event.directory() != event.otherDirectory() && Inodes.mayBeDirectory(event.inode())) {
            clear();
        }
    }

    void clear() {
        paths.clear();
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
