package io.nokv.base.tree;

import org.jspecify.annotations.Nullable;

/**
 * A cursor over the entries of one directory, in the order of their names. It reads nothing until the first {@link #advance}, so a listing that is
 * pruned costs no read.
 *
 * @param <L> the implementing class, through which the user of a walk reads the current entry
 */
public interface Listing<L extends Listing<L>> {
    /** The position of a listing. */
    enum Position {
        /** At an entry that has no entries of its own. */
        FILE, DIRECTORY, END
    }

    /** Returns the inode number of the listed directory. */
    long directory();

    /** Moves to the next entry. It is not called again after it has returned {@link Position#END}. */
    Position advance();

    /** Returns the listing of the directory at the current position, or null to prune it. */
    @Nullable
    L subdirectory();

    /** Releases buffers and cursors, because the walk is far below this directory. The listing keeps its position, and can still advance. */
    default void suspend() {}

    /** Releases everything. A walk calls it for each listing that it has entered. */
    default void close() {}
}
