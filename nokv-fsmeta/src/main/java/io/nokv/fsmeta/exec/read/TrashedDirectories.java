package io.nokv.fsmeta.exec.read;

import io.nokv.fsmeta.exec.support.InodeSet;
import io.nokv.fsmeta.record.Inodes;

/** Finds the directories that scans of a whole mount pass over: those in the trash, and those whose space is coming back. */
final class TrashedDirectories {
    private TrashedDirectories() {}

    /** With the roots of the trash; empty in a mount from which no tree was ever removed. */
    static InodeSet of(NamespaceReads reads) {
        InodeSet found = new InodeSet();
        for (long root : Inodes.ROOTS_OF_TRASH) {
            if (reads.directory(root) != null) {
                SubtreeDirectories walk = SubtreeDirectories.downTo(reads, root, 0);
                for (SubtreeDirectories.Visited at = walk.next(); at != null; at = walk.next()) {
                    found.add(at.inode());
                }
            }
        }
        return found;
    }
}
