package io.nokv.base.tree;

import io.nokv.base.codec.Bytes;
import io.nokv.base.tree.Listing.Position;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A walk in the order of whole paths, by their unsigned bytes. That order is not depth first: {@code a.txt} sorts between {@code a} and {@code a/b}.
 * After its entry, a subdirectory therefore waits on a stack until the listing of its parent has passed its {@linkplain PathListing#key key}. The
 * waiting names are prefixes of each other, so a directory has at most 255 of them. Not thread-safe.
 *
 * <p>The walk starts at the lower {@linkplain PathListing#bounds bound} of its root. It also enters the directories whose own entries sort before that
 * bound, if paths below them do not.
 */
public final class PathOrderWalk<L extends PathListing<L>> extends TreeWalk<L> {
    /** The state of one directory that the walk is in. */
    private static final class Level<L> {
        /** A directory that is pushed later has a smaller key. */
        final Deque<L> waiting = new ArrayDeque<>(2);
        boolean isStarted;
        /** The position of the listing if no step has reported it yet, and otherwise null. */
        @Nullable
        Position unreported;
    }

    private final Deque<Level<L>> levels = new ArrayDeque<>();

    /**
     * @param mount the name of the mount, for error messages
     * @param maxDepth the depth of the deepest entries, where 1 is an entry of the root; 0 for no limit
     */
    public PathOrderWalk(String mount, L root, int maxDepth) {
        super(mount, root, maxDepth);
    }

    @Override
    Step stepIn(L current) {
        Level<L> level = levels.element();
        if (!level.isStarted) {
            List<byte[]> earlier = mayDescend() ? current.bounds().earlierNames() : List.of();
            if (!earlier.isEmpty()) {
                current.subdirectories(earlier).forEach(level.waiting::push);
            }
            level.isStarted = true;
        }
        L first = level.waiting.peek();
        // No listed name precedes the directory in which the bounds start.
        if (first != null && Bytes.startsWith(current.bounds().from(), first.key())) {
            return enter(level.waiting.pop());
        }
        Position position = level.unreported == null ? current.advance() : level.unreported;
        if (first != null && (position == Position.END || current.compareName(first.key()) > 0)) {
            level.unreported = position;
            return enter(level.waiting.pop());
        }
        if (position == Position.END) {
            return leave();
        }
        level.unreported = null;
        L below = position == Position.DIRECTORY && mayDescend() ? current.subdirectory() : null;
        if (below != null) {
            level.waiting.push(below);
        }
        return Step.ENTRY;
    }

    @Override
    Step enter(L directory) {
        Step step = super.enter(directory);
        levels.push(new Level<>());
        return step;
    }

    @Override
    Step leave() {
        levels.pop();
        return super.leave();
    }
}
