package io.nokv.fsmeta.exec.auth;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.exec.read.PosixAcl;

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
