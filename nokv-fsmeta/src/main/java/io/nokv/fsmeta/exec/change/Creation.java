package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.XattrRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The attributes of a new inode after it has inherited from its directory, and its ACLs in the order of their names. */
record Creation(NewInode inode, List<Xattr> acls) {
    /** Returns whether the directory affects an inode that a call without an identity creates. */
    static boolean inherits(MountChanges m, NewInode n) {
        return n.inheritsGroup() || isIncomplete(m, n);
    }

    static boolean isIncomplete(MountChanges m, NewInode n) {
        return !n.omitted().isEmpty() && m.hasPosixDefaults();
    }

    /** Returns the result of a create without an identity. */
    static Creation withoutIdentity(MountChanges m, long directory, NewInode n) {
        return !inherits(m, n)
                ? new Creation(n, List.of())
                : in(m, directory, isIncomplete(m, n) ? withOwner(n, parent(m, directory)) : n, 0);
    }

    /**
     * Returns the owner and mode of a directory, or null if it is missing. The commit does not check them again, so that a long insert does not
     * conflict with a chown. The insert then counts as the earlier change.
     */
    static @Nullable Attributes parent(MountChanges m, long directory) {
        NamespaceReads.FoundInode found = m.reads.inode(directory);
        return found == null ? null : m.reads.accessAttributes(directory, found);
    }

    /** Supplies the omitted owner and group. A missing parent is left for the create to report. */
    static NewInode withOwner(NewInode n, @Nullable Attributes parent) {
        if (parent == null) {
            return n;
        }
        int uid = n.omitted().uid() ? parent.uid() : n.uid();
        int gid = n.omitted().gid() ? parent.gid() : n.gid();
        int setgid = n.omitted().gid() && n.type() == FileType.DIRECTORY ? parent.mode() & Permissions.SETGID : 0;
        return new NewInode(n.type(), n.mode() | setgid, uid, gid, n.size(), n.rdev(), n.times(), n.target(),
                n.inheritsGroup(), n.facts().after(false, uid != n.uid(), gid != n.gid()), n.number(), n.omitted(),
                n.creator());
    }

    /** Applies the default ACL of a directory to a new inode, or the umask if there is none. */
    static Creation in(MountChanges m, long directory, NewInode n, int umask) {
        if (n.type() == FileType.SYMLINK) {
            return new Creation(n, List.of());
        }
        PosixAcl acl = defaultAcl(m, directory);
        int mode = n.mode() & ~umask;
        List<Xattr> acls = new ArrayList<>(0);
        if (acl != null) {
            PosixAcl.Inherited inherited = acl.inherit(n.mode() | (isIncomplete(m, n) ? n.omitted().maskedMode() : 0));
            mode = inherited.mode();
            if (inherited.access() != null) {
                acls.add(new Xattr(PosixAcl.ACCESS, inherited.access().encode()));
            }
            if (n.type() == FileType.DIRECTORY) {
                acls.add(new Xattr(PosixAcl.DEFAULT, acl.encode()));
            }
        }
        return new Creation(new NewInode(n.type(), mode, n.uid(), n.gid(), n.size(), n.rdev(), n.times(), n.target(),
                n.inheritsGroup(), n.facts(), n.number()).withCreator(n.creator()), acls);
    }

    static @Nullable PosixAcl defaultAcl(MountChanges m, long directory) {
        byte[] key = Keys.xattr(m.mount, directory, PosixAcl.DEFAULT);
        byte[] row = m.txn.get(key);
        return row == null ? null : PosixAcl.stored(NamespaceReads.decoded(key, row, XattrRecord::decode).value());
    }

    /** Creates the inode under the name of {@code at}. A rejection leaves the transaction unchanged. */
    MutationResult apply(MountChanges m, Mutation.Create at) {
        Mutation create = new Mutation.Create(at.mount(), at.parent(), at.name(), inode);
        if (acls.isEmpty()) {
            return m.changes.apply(create);
        }
        ChangeSet.Mark before = m.changes.mark();
        try {
            long created = m.changes.apply(create).entry().inode();
            acls.forEach(acl -> m.changes
                    .apply(new Mutation.SetXattr(at.mount(), created, acl.name(), acl.value(),
                            Mutation.XattrMode.ANY)));
            return new MutationResult(0, m.reads.entryOf(created), null, false);
        } catch (RuntimeException | Error e) {
            m.changes.rollbackTo(before);
            throw e;
        }
    }
}
