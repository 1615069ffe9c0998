package io.nokv.server.trees;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.server.backup.BackupMount;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The creation of the missing ancestors of a restored directory. They get their owners, modes and ACLs back, because these may be all that protects it. */
final class MissingParents {
    private MissingParents() {}

    /** Creates those ancestors of {@code to} that are missing, and are ancestors of {@code from} in the backup. */
    static void create(BackupMount source, EntryPath from, RestoreTarget target, EntryPath to) {
        Deque<EntryPath> missing = new ArrayDeque<>();
        long parent = Namespace.ROOT_INODE;
        // The search goes upwards, because a user may see a directory but not its ancestors.
        for (EntryPath at = to.name() == null ? to : to.parent(); at.name() != null; at = at.parent()) {
            Entry existing = find(target, at);
            if (existing != null) {
                parent = existing.inode();
                break;
            }
            missing.push(at);
        }
        for (EntryPath path : missing) {
            if (from.startsWith(path)) {
                parent = copy(source, target, parent, path);
            }
        }
    }

    private static @Nullable Entry find(RestoreTarget target, EntryPath path) {
        try {
            return target.namespace.lookupPath(target.mount, path.bytes(), true, 0);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return null;
        }
    }

    private static long copy(BackupMount source, RestoreTarget target, long parent, EntryPath path) {
        Attributes old = source.namespace().lookupPath(source.name(), path.bytes(), true, source.version())
                .attributes();
        List<Mutation> steps = new ArrayList<>();
        steps.add(new Mutation.Create(target.mount, parent, Objects.requireNonNull(path.name()),
                new NewInode(FileType.DIRECTORY, old.mode(), old.uid(), old.gid(), 0, 0, null, null)));
        for (Xattr xattr : source.namespace().listXattrs(source.name(), old.inode(), source.version())) {
            if (PosixAcl.isAcl(xattr.name())) {
                steps.add(new Mutation.SetXattr(target.mount, Mutation.resultOf(0), xattr.name(), xattr.value(),
                        Mutation.XattrMode.ANY));
            }
        }
        try {
            return target.namespace.transact(steps, null).getFirst().entry().inode();
        } catch (NamespaceException e) {
            // Another restore may be creating the same parents.
            Entry existing = e.reason() == Reason.ALREADY_EXISTS ? find(target, path) : null;
            if (existing == null) {
                throw e;
            }
            return existing.inode();
        }
    }
}
