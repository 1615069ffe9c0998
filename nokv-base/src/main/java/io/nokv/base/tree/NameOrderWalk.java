package io.nokv.base.tree;

import org.jspecify.annotations.Nullable;

/** A depth-first walk with names in order: it enters each subdirectory right after its entry. Not thread-safe. */
public final class NameOrderWalk<L extends Listing<L>> extends TreeWalk<L> {
    private boolean isAtDirectory;

    /**
     * @param mount the name of the mount, for error messages
     * @param maxDepth the depth of the deepest entries, where 1 is an entry of the root; 0 for no limit
     */
    public NameOrderWalk(String mount, L root, int maxDepth) {
        super(mount, root, maxDepth);
    }

    @Override
    Step stepIn(L current) {
        L below = isAtDirectory && mayDescend() ? current.subdirectory() : null;
        isAtDirectory = false;
        if (below != null) {
            return enter(below);
        }
        Listing.Position position = current.advance();
        isAtDirectory = position == Listing.Position.DIRECTORY;
        return position == Listing.Position.END ? leave() : Step.ENTRY;
    }

    /** Moves to the next entry, and returns the listing that is at it. Returns null at the end. */
    public @Nullable L nextEntry() {
        Step step = next();
        while (step == Step.ENTER || step == Step.LEAVE) {
            step = next();
        }
        return step == Step.END ? null : listing();
    }
}
