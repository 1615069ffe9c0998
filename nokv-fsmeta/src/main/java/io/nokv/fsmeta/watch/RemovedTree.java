package io.nokv.fsmeta.watch;

import io.nokv.base.tree.Memo;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.record.Inodes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A directory that a commit moved to the trash with everything below it. The commit has no event for the directories below, because it does not know
 * which are watched. Their watchers derive one: CHANGED, at the cursor of the move, which no other event of theirs has. Thread-safe.
 */
final class RemovedTree {
    final long cursor;
    private final Commit commit;
    private final FeedEvent move;
    /** The directories for which the commit has a CHANGED event of their own. */
    private final Set<ChangeFeed.Watched> changed;
    private final Memo<Boolean> below = Memo.ofBooleans();

    private RemovedTree(long cursor, Commit commit, FeedEvent move, Set<ChangeFeed.Watched> changed) {
        this.cursor = cursor;
        this.commit = commit;
        this.move = move;
        this.changed = changed;
    }

    /** Returns the trees that a commit with these events removed, by cursor. */
    static Map<Long, RemovedTree> of(Commit commit, List<FeedEvent> events) {
        if (events.stream().noneMatch(RemovedTree::createsHolder)) {
            return new HashMap<>();
        }
        Map<Long, RemovedTree> trees = new HashMap<>();
        Set<ChangeFeed.Watched> holders = new HashSet<>();
        Set<ChangeFeed.Watched> changed = new HashSet<>();
        long cursor = commit.after();
        for (FeedEvent event : events) {
            cursor++;
            ChangeFeed.Watched directory = new ChangeFeed.Watched(event.mount(), event.directory());
            if (createsHolder(event)) {
                holders.add(new ChangeFeed.Watched(event.mount(), event.inode()));
            } else if (event.kind() == WatchEvent.Kind.CHANGED && event.name() == null) {
                changed.add(directory);
            } else if (event.kind() == WatchEvent.Kind.RENAMED_TO && Inodes.mayBeDirectory(event.inode())
                    && holders.contains(directory)) {
                trees.put(cursor, new RemovedTree(cursor, commit, event, changed));
            }
        }
        return trees;
    }

    /** Each removed tree gets a new directory directly below a root of the trash. */
    static boolean createsHolder(FeedEvent event) {
        return event.kind() == WatchEvent.Kind.CREATED && Inodes.isTrash(event.directory());
    }

    /** Returns whether {@link #eventFor} can have an event for the watch. Does not read the store. */
    boolean mayConcern(ChangeFeed.Watched watched) {
        return watched.mount() == move.mount() && !Inodes.isRoot(watched.directory()) && !changed.contains(watched);
    }

    /** Returns the event of a watched directory that went to the trash with this tree, or null. Reads the store. */
    @Nullable
    WatchEvent eventFor(ChangeFeed.Watched watched, Ancestry ancestry) {
        long directory = watched.directory();
        if (!mayConcern(watched) || !ancestry.isBelow(directory, move.inode(), commit.version(), below)
                || ancestry.isBelow(move.otherDirectory(), Inodes.TRASH, commit.before(), Memo.none())) {
            return null;
        }
        return new WatchEvent(cursor, commit.version(), WatchEvent.Kind.CHANGED, move.mountName(), directory, null,
                directory, 0, null);
    }
}
