package io.nokv.fsmeta.exec.mount;

import io.nokv.fsmeta.record.inode.DirectoryState;
import java.util.List;

/** The inode numbers that one transaction takes from {@link InodeNumbers}. Not thread-safe. */
public sealed interface InodeAllocation permits LocalAllocation, ClaimedAllocation, OverlayAllocation {
    /** The number of files that a transaction is about to create in a directory whose state it sees as {@code seen}. */
    record Expected(long directory, DirectoryState seen, int files) {}

    /** Prepares the numbers for many directories at once, where that saves calls. */
    default void expect(long mount, List<Expected> expected) {}

    long directory(long mount);

    /** Returns the number of a new file in a directory whose state the transaction sees as {@code seen}. */
    long file(long mount, long directory, DirectoryState seen);

    /** Returns the {@code nextInode} of a directory whose last file, or whose own number, is {@code inode}. */
    long nextInode(long inode);

    /** Declares that the client may be answered before the commit is durable. Call before taking a number. */
    void mayAnswerEarly();

    /** Returns whether no crash can lead to the numbers being given out again. */
    boolean isDurable();

    /** Call once, when the transaction has ended with a known outcome. */
    void end(boolean committed);
}
