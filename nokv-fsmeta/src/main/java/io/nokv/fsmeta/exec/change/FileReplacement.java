package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.exec.read.Permissions;
import org.jspecify.annotations.Nullable;

/** The creation of a file in place of another. The new inode is protected like the old one, as if that had been overwritten. */
public final class FileReplacement {
    /** New bytes do not inherit the set-user-ID and set-group-ID bits. */
    private static final int PERMISSION_BITS = 0777;

    private FileReplacement() {}

    /** Applies a client's create. If it fails, the caller rolls the transaction back to before the call. */
    public static MutationResult apply(ChangeSet changes, Mutation.Create create) {
        MutationChecks.check(create);
        MountChanges m = changes.on(create.mount());
        Found found = m.reads.dentry(create.parent(), create.name());
        if (found == null || found.isDirectory()) {
            return changes.applyOfClient(create, false);
        }
        Mutation unlink = new Mutation.Unlink(create.mount(), create.parent(), create.name());
        Attributes old = m.reads.attributes(found);
        if (old.type() != FileType.FILE) {
            changes.applyOfClient(unlink, false);
            return changes.applyOfClient(create, false);
        }
        PrivateChanges.requireAccess(m, old.inode());
        PosixAcl acl = PosixAcl.stored(Permissions.acl(m.reads, old));
        NewInode inode = protectedLike(m, old, acl, create.inode());
        changes.requireOutsideTrash(create.mount(), create.parent());
        // The permission to remove a name includes the permission to create it.
        changes.applyOfClient(unlink, false);
        MutationResult created = changes
                .apply(new Mutation.Create(create.mount(), create.parent(), create.name(), inode));
        return acl == null
                ? created
                : changes.apply(new Mutation.SetXattr(create.mount(), created.entry().inode(), PosixAcl.ACCESS,
                        acl.with(inode.mode()).encode(), Mutation.XattrMode.ANY));
    }

    private static NewInode protectedLike(MountChanges m, Attributes old, @Nullable PosixAcl acl, NewInode given) {
        int mode = acl == null ? old.mode() & PERMISSION_BITS : acl.mode();
        int uid = old.uid();
        int gid = old.gid();
        Identity who = CallContext.current().identity();
        if (who != null && who.uid() != uid && !new Permissions(m.reads, who).permits(old, Permissions.WRITE)) {
            // The caller could not have written these bytes into the old file, so they must not appear as its owner's.
            uid = who.uid();
            if (!who.isIn(gid)) {
                // Users move between the classes "group" and "other", so each class gets only the rights of both.
                gid = who.gid();
                int common = acl == null ? (mode >> 3) & mode & 07 : 0;
                mode = (mode & 0700) | (common << 3) | common;
            }
        }
        return new NewInode(FileType.FILE, mode, uid, gid, given.size(), 0, given.times(), null)
                .withCreator(given.creator()).withNumber(given.number())
                .withFacts(given.facts().after(false, uid != given.uid(), gid != given.gid()));
    }
}
