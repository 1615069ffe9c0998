package io.nokv.fsmeta.record.usage;

import io.nokv.fsmeta.record.inode.DirectoryState;

/**
 * The sums of the {@linkplain DirectoryState counters} of a directory and of all directories below it.
 *
 * @param parent 0 for a root
 * @param directories the subdirectories at any depth
 * @param inodes the inodes that are charged in the subtree
 * @param bytes the total size of these inodes
 * @param allocatedBytes the sum of their known allocated bytes
 */
public record DirectoryTotals(long parent, long entries, long directories, long inodes, long bytes,
        long allocatedBytes) {
    /** The totals of an empty root, or of a directory that does not exist. They are not stored. */
    public static final DirectoryTotals NONE = new DirectoryTotals(0, 0, 0, 0, 0, 0);

    /** Returns the counters of one directory, without those below it. */
    public static DirectoryTotals of(long parent, DirectoryState state) {
        return new DirectoryTotals(parent, state.entries(), state.subdirectories(), state.inodes(), state.bytes(),
                state.allocatedBytes());
    }

    public DirectoryTotals plus(DirectoryTotals below) {
        return new DirectoryTotals(parent, entries + below.entries, directories + below.directories,
                inodes + below.inodes, bytes + below.bytes, allocatedBytes + below.allocatedBytes);
    }

    /** Returns whether some name is an additional name of a hard-linked inode. If not, each name has its own inode, which is counted here. */
    public boolean hasExtraNames() {
        return entries != inodes;
    }
}
