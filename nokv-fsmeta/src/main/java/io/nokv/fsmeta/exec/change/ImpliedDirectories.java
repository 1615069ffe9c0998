package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.UploadHeaders;
import io.nokv.fsmeta.exec.mount.Attachments;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.exec.read.Permissions;
import java.util.Set;

/** The check that a directory exists only because a path led through it, so that removing it and creating it again loses nothing. */
public final class ImpliedDirectories {
    private ImpliedDirectories() {}

    /**
     * Checks the directory of a removal. It leaves any other obstacle to the removal itself.
     *
     * @param template the attributes with which the caller creates missing parents
     * @throws NamespaceException CONDITION_FAILED if the directory is not implied
     */
    public static void require(ChangeSet changes, Mutation.RemoveDir remove, NewInode template) {
        require(changes, remove, remove.parent(), remove.name(), template);
    }

    /** Checks the top directory of a tree in the same way, whether or not it is empty. */
    public static void require(ChangeSet changes, Mutation.RemoveSubtree remove, NewInode template) {
        require(changes, remove, remove.parent(), remove.name(), template);
    }

    private static void require(ChangeSet changes, Mutation remove, long parent, FileName name, NewInode template) {
        MutationChecks.check(remove);
        MountChanges m = changes.on(remove.mount());
        Permissions.ofCall(m.reads, parent, Permissions.SEARCH);
        Found found = m.reads.dentry(parent, name);
        if (found == null || !found.isDirectory() || (remove instanceof Mutation.RemoveDir
                && m.reads.requireDirectory(found.inode()).state().entries() != 0)) {
            return;
        }
        Set<OwnedKind> attached = changes.shared.attachments.of(m.reads, found.inode());
        if (!matches(m, m.reads.attributes(found), recreation(m, parent, template))
                || !attached.isEmpty() || (m.hasSessions() && Attachments.served(m.reads).contains(found.inode()))) {
            throw new NamespaceException(Reason.CONDITION_FAILED, "directory " + name + " of mount "
                    + remove.mount() + " is not implied: it has its own owner, mode or extended attributes, "
                    + (attached.contains(OwnedKind.GRANT) ? "or something is attached to it" : Change.WITHOUT_GRANT));
        }
    }

    private static Creation recreation(MountChanges m, long parent, NewInode template) {
        Identity who = CallContext.current().identity();
        if (who != null) {
            return new PermittedChanges(m.changes, m, who, false).creation(m.checkedAttributes(parent), template);
        }
        Creation again = Creation.withoutIdentity(m, parent, template);
        return template.inheritsGroup()
                ? new Creation(CreatePrimitive.inherited(m, parent, again.inode()), again.acls())
                : again;
    }

    private static boolean matches(MountChanges m, Attributes directory, Creation again) {
        NewInode inode = again.inode();
        // S3 clients send a content type with every folder marker, so that header is no sign of intent.
        return directory.mode() == inode.mode() && directory.uid() == inode.uid() && directory.gid() == inode.gid()
                && m.reads.xattrs(directory.inode()).stream().filter(xattr -> !UploadHeaders.isHeader(xattr.name()))
                        .toList().equals(again.acls());
    }
}
