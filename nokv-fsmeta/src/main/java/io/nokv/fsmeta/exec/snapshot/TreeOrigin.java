package io.nokv.fsmeta.exec.snapshot;

import io.nokv.base.tree.Ancestors;
import io.nokv.fsmeta.api.Actor;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Inodes;

/**
 * The membership test of a tree. A tree includes its current entries, and its removed entries that are in the trash. It excludes removed entries
 * below a private directory of another login, because moving them back would reveal them.
 */
record TreeOrigin(Mounts mounts, NamespaceReads reads, long top) {
    boolean has(long directory) {
        boolean mayBePrivate = directory != 0 && mounts.has(reads, MountOption.PRIVATE_FILES)
                && reads.rootOf(directory) == Inodes.TRASH;
        // Earlier releases let users write the origin of a removed tree, so the way up can be a cycle.
        return directory != 0 && Ancestors.endingAtCycles(at -> {
            if (mayBePrivate && isClosed(at)) {
                return Ancestors.NONE;
            }
            long parent = reads.parentOf(at);
            return parent == Inodes.TRASH ? removedFrom(at) : parent;
        }).nearestOrRoot(directory, at -> at == top) == top;
    }

    /** Returns whether a directory is private to another login. A resumed restore has no login, so each private directory is closed to it. */
    private boolean isClosed(long directory) {
        Actor actor = CallContext.current().actor();
        return reads.getAttr(directory).excludes(actor == null ? Principals.NO_ID : actor.id())
                && (actor == null || actor.newGuard() != null);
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
