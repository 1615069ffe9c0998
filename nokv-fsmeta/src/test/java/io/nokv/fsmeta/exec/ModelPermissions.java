package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.record.Inodes;
import java.util.List;
import java.util.Set;

/**
 * What an identity other than root may change in a {@link ModelFs}, and what its changes come to. The verdict on one mode or ACL is the
 * namespace's own, which the FUSE example's tests hold against Linux; this class knows which inodes count.
 */
record ModelPermissions(ModelFs fs, Identity who) {
    private static final int CHANGE = Permissions.WRITE | Permissions.SEARCH;

    boolean permits(long inode, int wanted) {
        Attributes of = fs.attributes(inode);
        return of == null || Permissions.permits(who, of, wanted, this::acl);
    }

    private byte[] acl(long inode) {
        Xattr acl = fs.nodes.get(inode).xattrs.get(PosixAcl.ACCESS);
        return acl == null ? null : acl.value();
    }

    /** Adds every reason for which the change may be refused. */
    void object(Mutation mutation, Set<Reason> reasons) {
        switch (mutation) {
            case Mutation.Create c -> require(c.parent(), CHANGE, reasons);
            case Mutation.Link l -> require(l.parent(), CHANGE, reasons);
            case Mutation.Unlink u -> removes(u.parent(), u.name(), reasons);
            case Mutation.RemoveDir r -> removes(r.parent(), r.name(), reasons);
            case Mutation.RemoveSubtree _ -> reasons.add(Reason.UNSUPPORTED);
            case Mutation.Rename r -> renames(r, reasons);
            case Mutation.SetAttr s when s.size() != null -> require(s.inode(), Permissions.WRITE, reasons);
            case Mutation.SetAttr s -> {
                if (!owns(s.inode()) || s.uid() != null && s.uid() != who.uid()) {
                    reasons.add(Reason.OPERATION_NOT_PERMITTED);
                }
            }
            case Mutation.SetXattr s when s.name().equals(PosixAcl.ACCESS) -> {
                if (!owns(s.inode())) {
                    reasons.add(Reason.OPERATION_NOT_PERMITTED);
                }
            }
            case Mutation.SetXattr s -> changesXattr(s.inode(), reasons);
            case Mutation.RemoveXattr r -> changesXattr(r.inode(), reasons);
            case Mutation.WriteContent _ -> throw new UnsupportedOperationException("the model has no file contents");
            case Mutation.Open _,Mutation.Close _ -> {
                // No right is needed.
            }
        }
    }

    private void require(long inode, int wanted, Set<Reason> reasons) {
        if (!permits(inode, wanted)) {
            reasons.add(Reason.PERMISSION_DENIED);
        }
    }

    private boolean owns(long inode) {
        return !fs.nodes.containsKey(inode) || fs.nodes.get(inode).uid == who.uid();
    }

    private boolean has(long inode, int bit) {
        return fs.directoryRefusal(inode) == null && (fs.nodes.get(inode).mode & bit) != 0;
    }

    /** 0 for none. */
    private long child(long parent, FileName name) {
        return fs.lookupRefusal(parent, name) == null ? fs.nodes.get(parent).children.get(name) : 0;
    }

    private void removes(long parent, FileName name, Set<Reason> reasons) {
        require(parent, CHANGE, reasons);
        if (has(parent, Permissions.STICKY) && !owns(parent) && !owns(child(parent, name))) {
            reasons.add(Reason.OPERATION_NOT_PERMITTED);
        }
    }

    private void renames(Mutation.Rename r, Set<Reason> reasons) {
        long source = child(r.fromParent(), r.fromName());
        long target = child(r.toParent(), r.toName());
        if (source == target) {
            require(r.fromParent(), Permissions.SEARCH, reasons);
            require(r.toParent(), Permissions.SEARCH, reasons);
            return;
        }
        removes(r.fromParent(), r.fromName(), reasons);
        removes(r.toParent(), r.toName(), reasons);
        for (long moved : List.of(source, r.mode() == Mutation.RenameMode.EXCHANGE ? target : 0)) {
            if (r.fromParent() != r.toParent() && Inodes.mayBeDirectory(moved)) {
                require(moved, Permissions.WRITE, reasons);
            }
        }
    }

    private void changesXattr(long inode, Set<Reason> reasons) {
        require(inode, Permissions.WRITE, reasons);
        if (has(inode, Permissions.STICKY) && !owns(inode)) {
            reasons.add(Reason.OPERATION_NOT_PERMITTED);
        }
    }

    /** The change as it takes effect. Setting an ACL clears the setgid bit of the inode at once. */
    Mutation effective(Mutation mutation) {
        if (mutation instanceof Mutation.Create c) {
            NewInode n = c.inode();
            return new Mutation.Create(MOUNT, c.parent(), c.name(),
                    new NewInode(n.type(), n.mode() & ~who.umask(), who.uid(), who.gid(), n.size(), 0, null, null,
                            true));
        }
        if (mutation instanceof Mutation.SetAttr s && s.mode() != null && fs.nodes.containsKey(s.inode())) {
            ModelNode node = fs.nodes.get(s.inode());
            int mode = who.isIn(node.gid) ? s.mode() : s.mode() & ~Permissions.SETGID;
            return new Mutation.SetAttr(MOUNT, s.inode(), mode, null, null, null, null, null, null);
        }
        if (mutation instanceof Mutation.SetXattr s && s.name().equals(PosixAcl.ACCESS)
                && s.value().length >= ModelAcls.MINIMAL.length && fs.nodes.containsKey(s.inode())
                && !who.isIn(fs.nodes.get(s.inode()).gid)) {
            fs.nodes.get(s.inode()).mode &= ~Permissions.SETGID;
        }
        return mutation;
    }
}
