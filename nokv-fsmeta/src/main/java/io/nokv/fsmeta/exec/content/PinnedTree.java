package io.nokv.fsmeta.exec.content;

import io.nokv.base.tree.Memo;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Inodes;
import java.util.function.LongPredicate;

/** A directory tree at the version of a snapshot, or of another pin that needs only the blobs below one directory. Thread-safe. */
final class PinnedTree {
    private final NamespaceReads reads;
    private final LongPredicate isInside;

    /** @param reads shows the committed rows at the pinned version */
    PinnedTree(NamespaceReads reads, long root, Memo<Boolean> directories) {
        this.reads = reads;
        this.isInside = reads.ancestors().atOrBelow(directory -> directory == root, directories);
    }

    /** Returns whether an inode is a directory of the tree, or has a name in one. */
    boolean contains(long inode) {
        return Inodes.mayBeDirectory(inode)
                ? reads.inode(inode) != null && isInside.test(inode)
                : reads.parentsOf(inode).stream().anyMatch(isInside::test);
    }

}
