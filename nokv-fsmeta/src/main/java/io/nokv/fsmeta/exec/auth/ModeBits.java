package io.nokv.fsmeta.exec.auth;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.read.Permissions;
import java.util.List;
import java.util.function.LongPredicate;

/** What an identity may read of one mount of a view, by modes and ACLs. Safe for one thread at a time. */
public record ModeBits(NamespaceView view, String mount, Identity who) {
    /** Whether it may see the entries of a directory with their attributes. */
    public boolean mayList(Attributes directory) {
        return permits(directory, Permissions.READ | Permissions.SEARCH);
    }

    /** Returns whether the identity may look up names in a directory. */
    public boolean maySearch(Attributes directory) {
        return permits(directory, Permissions.SEARCH);
    }

    /**
     * Returns whether the identity may change an inode that exists: it owns the inode, may write to it, or may remove all its names. One name is not
     * enough, because anybody can create a hard link.
     *
     * @param isGranted tests whether the user's grants allow changes in a directory
     */
    public boolean mayChange(long inode, LongPredicate isGranted) {
        Attributes of = view.getAttr(mount, inode);
        boolean hasData = Permissions.isRegular(of) || (of.isDirectory() && !isSticky(of));
        if (of.uid() == who.uid() || (hasData && permits(of, Permissions.WRITE))) {
            return true;
        }
        List<Long> parents = view.parentsOf(mount, inode);
        return !parents.isEmpty()
                && parents.stream().allMatch(parent -> isGranted.test(parent) && mayRemoveForeignEntry(parent));
    }

    private boolean mayRemoveForeignEntry(long directory) {
        Attributes of = view.getAttr(mount, directory);
        return permits(of, Permissions.WRITE | Permissions.SEARCH) && (!isSticky(of) || of.uid() == who.uid());
    }

    private static boolean isSticky(Attributes directory) {
        return (directory.mode() & Permissions.STICKY) != 0;
    }

    /** Returns whether the identity could open a file in a mode that permits the lock. The owner could change the mode first. */
    public boolean mayLock(FileLock lock) {
        Attributes of = view.getAttr(mount, lock.inode());
        boolean needsWrite = lock.kind() == FileLock.Kind.POSIX && lock.type() == FileLock.Type.WRITE;
        return of.uid() == who.uid() || permits(of, Permissions.WRITE)
                || (!needsWrite && permits(of, Permissions.READ));
    }

    public boolean mayRead(long inode) {
        return permits(view.getAttr(mount, inode), Permissions.READ);
    }

    public boolean mayRead(long inode, XattrName attribute) {
        String name = attribute.toString();
        return name.startsWith("user.")
                ? mayRead(inode)
                : !Permissions.isHidden(who, name);
    }

    private boolean permits(Attributes of, int wanted) {
        return Permissions.permits(who, of, wanted, this::acl);
    }

    private byte[] acl(long inode) {
        try (Rows<NamespaceView.InodeXattr> all = view.scanXattrs(mount, inode, inode + 1)) {
            for (NamespaceView.InodeXattr next = all.next(); next != null; next = all.next()) {
                if (next.xattr().name().equals(PosixAcl.ACCESS)) {
                    return next.xattr().value();
                }
            }
        }
        return null;
    }
}
