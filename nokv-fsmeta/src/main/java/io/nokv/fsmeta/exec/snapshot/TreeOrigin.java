package io.nokv.fsmeta.exec.snapshot;

import io.nokv.base.tree.Ancestors;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Inodes;

/** What belongs to a tree: what is in it, and what was removed from it and is in the trash. */
record TreeOrigin(NamespaceReads reads, long top) {
    boolean has(long directory) {
        // Earlier releases let users write the origin of a removed tree, so the way up can be a cycle.
        return directory != 0 && Ancestors.endingAtCycles(at -> {
            long parent = reads.parentOf(at);
            return parent == Inodes.TRASH ? removedFrom(at) : parent;
        }).nearestOrRoot(directory, at -> at == top) == top;
    }

    /** Of a directory in the trash: where its entry was; 0 when that is not known, or not there any more. */
    private long removedFrom(long kept) {
        for (Xattr xattr : reads.storedXattrs(kept)) {
            if (xattr.name().equals(Namespace.REMOVED_FROM_INODE)) {
                long from = Namespace.removedFrom(xattr.value());
                return reads.directory(from) == null ? 0 : from;
            }
        }
        return 0;
    }
}
