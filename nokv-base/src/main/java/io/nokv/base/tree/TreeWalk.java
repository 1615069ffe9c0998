package io.nokv.base.tree;

import java.util.ArrayList;
import java.util.List;

/**
 * A walk down a tree, as a sequence of {@linkplain Step steps}. It holds one listing for each level, and does not recurse. The subclasses differ only
 * in the moment at which they enter a subdirectory. Not thread-safe.
 *
 * <p>There are three ways to prune: a maximum depth, {@link Listing#subdirectory} and {@link #prune}.
 */
public abstract sealed class TreeWalk<L extends Listing<L>> implements AutoCloseable
        permits NameOrderWalk, PathOrderWalk {
    /** Listings that are this many levels above the current one are suspended, which bounds the memory for very deep trees. */
    static final int MAX_OPEN_LISTINGS = 64;

    /** An event of a walk. {@link TreeWalk#listing} returns the listing that it is about. */
    public enum Step {
        /** The walk has entered a directory, and has read nothing of it. The first step enters the root. */
        ENTER,
        /** The listing is at its next entry. */
        ENTRY,
        /** The walk has finished a directory with everything below it, and has closed its listing. */
        LEAVE,
        /** The walk has left the root. All further steps are the same. */
        END
    }

    private final String mount;
    private final int maxDepth;
    /** The listings from the root to the current directory. */
    private final List<L> levels = new ArrayList<>();
    private L listing;
    private boolean started;

    TreeWalk(String mount, L root, int maxDepth) {
        this.mount = mount;
        this.listing = root;
        this.maxDepth = maxDepth == 0 ? Integer.MAX_VALUE : maxDepth;
    }

    /**
     * Takes the next step.
     *
     * @throws io.nokv.base.error.NokvException CORRUPTION if a directory is below itself
     */
    public final Step next() {
        if (!levels.isEmpty()) {
            listing = levels.getLast();
            return stepIn(listing);
        }
        if (started) {
            return Step.END;
        }
        started = true;
        return enter(listing);
    }

    /** Takes the next step in the current directory. */
    abstract Step stepIn(L current);

    /** Returns the listing of the last step. */
    public final L listing() {
        return listing;
    }

    /** Returns the number of directories that the walk is in. That is the depth of the current entry, where 1 is an entry of the root. */
    public final int depth() {
        return levels.size();
    }

    /** Returns whether the walk has no further step but {@link Step#END}. */
    public final boolean isDone() {
        return started && levels.isEmpty();
    }

    /** Skips the directory that the last step has entered. There is no {@link Step#LEAVE} for it. */
    public final void prune() {
        leave();
    }

    final boolean mayDescend() {
        return levels.size() < maxDepth;
    }

    Step enter(L directory) {
        int index = levels.size();
        if (index > 0 && levels.get(Cycles.checkpoint(index)).directory() == directory.directory()) {
            throw Cycles.error(mount, directory.directory());
        }
        if (index >= MAX_OPEN_LISTINGS) {
            levels.get(index - MAX_OPEN_LISTINGS).suspend();
        }
        levels.add(directory);
        listing = directory;
        return Step.ENTER;
    }

    Step leave() {
        levels.removeLast().close();
        return Step.LEAVE;
    }

    /** Closes the listings, and ends the walk. */
    @Override
    public final void close() {
        started = true;
        while (!levels.isEmpty()) {
            leave();
        }
    }
}
