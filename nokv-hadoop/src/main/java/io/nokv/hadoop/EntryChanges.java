package io.nokv.hadoop;

import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Mutation.RenameMode;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ResolvedPath;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.hadoop.fs.permission.FsPermission;
import org.jspecify.annotations.Nullable;

/** The creations, renames and deletions of entries, with the semantics of HDFS. Thread-safe. */
final class EntryChanges {
    private static final int SETGID = 02000;
    private static final int DELETE_BATCH = 1_000;
    /** The rejections that {@code FileSystem.rename} reports as false. */
    private static final Set<Reason> RENAME_REJECTIONS = Set.of(Reason.NOT_FOUND, Reason.ALREADY_EXISTS,
            Reason.NOT_A_DIRECTORY, Reason.INTO_ITSELF);

    private final Namespace namespace;
    private final int uid;
    private final int gid;
    private final boolean hasAccount;

    /** @param user owns new entries, unless the database user has a uid */
    EntryChanges(Namespace namespace, String user) {
        this.namespace = namespace;
        this.uid = Accounts.uidOf(user);
        this.gid = Accounts.gidOf(user);
        this.hasAccount = Accounts.exists(user);
    }

    private NewInode newInode(FileType type, FsPermission mode, int addedBits) {
        int masked = mode.getUnmasked() == null ? 0 : mode.getUnmasked().toShort() & ~mode.toShort() & 0777;
        return new NewInode(type, mode.toShort() | addedBits, uid, gid, 0, 0, null, null).inheritingGroup()
                .omitting(new NewInode.Omitted(!hasAccount, !hasAccount, masked));
    }

    /** Returns an edit of a job, whose new entry gets the owner that {@link #newInode} gives. */
    PatchEdit jobEdit(PatchEdit.Kind kind, String path, int mode, Content content) {
        return new PatchEdit(kind, path, "", mode, hasAccount ? uid : null, 0, content, gid, new byte[0]);
    }

    private Change creation(MountPath path, FileType type, FsPermission mode, @Nullable FsPermission parentMode) {
        Change change = Change.create(path.writableMount(), path.entry(), newInode(type, mode, 0));
        return parentMode == null ? change : change.creatingParents(newInode(FileType.DIRECTORY, parentMode, 0300));
    }

    /**
     * Creates an empty file, and returns its attributes. A file that it replaces loses its name, so a writer of that file cannot change the new one.
     *
     * @param parentMode the mode of the missing parents; null if the parent must exist
     * @param mustExist whether the call fails unless it replaces a file
     * @param keepsProtection whether the new file takes the owner, mode and ACL of the one that it replaces
     */
    Attributes createFile(MountPath path, FsPermission mode, @Nullable FsPermission parentMode, boolean replace,
            boolean mustExist,
            boolean keepsProtection) {
        String mount = path.writableMount();
        if (path.isRoot()) {
            throw new NamespaceException(Reason.ALREADY_EXISTS, "the path is the root directory of a mount");
        }
        Change create = creation(path, FileType.FILE, mode, parentMode);
        List<Operation> steps = new ArrayList<>();
        if (replace && keepsProtection) {
            if (mustExist) {
                steps.add(new Query.LookupPath(mount, path.entry()));
            }
            steps.add(create.replacing());
        } else {
            if (replace) {
                Change unlink = Change.unlink(mount, path.entry());
                steps.add(mustExist ? unlink : unlink.allowingFailure());
            }
            steps.add(create);
        }
        steps.add(new Mutation.WriteContent(mount, Mutation.resultOf(steps.size() - 1),
                new ContentChange.Replace(MountContents.EMPTY)));
        return namespace.transact(steps, null).get(steps.size() - 1).entry().attributes();
    }

    /**
     * Creates a directory unless it exists.
     *
     * @param parentMode the mode of the missing parents; null if the parent must exist
     */
    void createDirectory(MountPath path, FsPermission mode, @Nullable FsPermission parentMode) {
        // A user without write access may also ask for a directory that exists.
        if (path.isListOfMounts() || typeOf(path) == FileType.DIRECTORY) {
            return;
        }
        try {
            namespace.apply(creation(path, FileType.DIRECTORY, mode, parentMode), null);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.ALREADY_EXISTS || typeOf(path) != FileType.DIRECTORY) {
                throw e;
            }
        }
    }

    /** Returns the type of a path's target, or null if it is missing. */
    private @Nullable FileType typeOf(MountPath path) {
        try {
            ResolvedPath resolved = path.resolve(namespace);
            return namespace.stat(path.mount(), resolved.path(), resolved.version()).entry().attributes().type();
        } catch (NamespaceException e) {
            // A change outside a snapshot's directory fails like one inside it.
            if (isMissing(e) || e.reason() == Reason.SNAPSHOT_NOT_FOUND) {
                return null;
            }
            throw e;
        }
    }

    private static boolean isMissing(NamespaceException e) {
        return e.reason() == Reason.NOT_FOUND || e.reason() == Reason.NOT_A_DIRECTORY;
    }

    /** Renames as {@code FileSystem} specifies: an existing directory receives the source, and nothing is replaced. */
    boolean renameOrMoveInto(MountPath from, MountPath to) {
        if (from.isRoot()) {
            return false;
        }
        String mount = commonMount(from, to);
        if (from.inMount().equals(to.inMount())) {
            return typeOf(from) == FileType.FILE;
        }
        if (!to.isRoot()) {
            Reason rejection = tryRename(from, List.of(rename(mount, from, to, RenameMode.NO_REPLACE)));
            if (rejection != Reason.ALREADY_EXISTS) {
                return rejection == null;
            }
        }
        MountPath inside = to.child(from.path().getName());
        if (inside.inMount().equals(from.inMount())) {
            return typeOf(from) != null;
        }
        Change moveInto = rename(mount, from, inside, RenameMode.NO_REPLACE).allowingFailure();
        // The destination may have been deleted since the first attempt, so one transaction tries both names.
        return tryRename(from, to.isRoot()
                ? List.of(moveInto)
                : List.of(rename(mount, from, to, RenameMode.NO_REPLACE).allowingFailure(), moveInto)) == null;
    }

    /** Returns null if one of the alternatives has succeeded, and otherwise the reason for the last rejection. */
    private @Nullable Reason tryRename(MountPath from, List<Change> alternatives) {
        try {
            List<MutationResult> results = commitRename(from, alternatives);
            if (results.stream().anyMatch(result -> result.refusal() == null)) {
                return null;
            }
            MutationResult.Refusal last = results.get(results.size() - 1).refusal();
            throw new NamespaceException(last.reason(), last.message());
        } catch (NamespaceException e) {
            if (RENAME_REJECTIONS.contains(e.reason())) {
                return e.reason();
            }
            throw e;
        }
    }

    /** Renames as {@code FileContext} specifies: the destination is the new name, and a file or an empty directory can be replaced. */
    void rename(MountPath from, MountPath to, boolean replace) {
        String mount = commonMount(from, to);
        if (from.isRoot() || to.isRoot()) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "a rename cannot move or replace a mount's root");
        }
        boolean isSamePath = from.inMount().equals(to.inMount());
        if (!replace || isSamePath) {
            commitRename(from, List.of(rename(mount, from, to, RenameMode.NO_REPLACE)));
            return;
        }
        Attributes moved;
        try {
            // Hadoop shows a symlink as its target, so a program cannot know that it would replace the only copy.
            moved = commitRename(from,
                    List.of(rename(mount, from, to, RenameMode.REPLACE), new Query.LookupPath(mount, to.target())))
                    .get(0).entry().attributes();
        } catch (NamespaceException e) {
            throw e.step() == 1 && (isMissing(e) || e.reason() == Reason.TOO_MANY_SYMLINKS)
                    ? new NamespaceException(Reason.INVALID_ARGUMENT,
                            "the symlink would lead to no file as " + to.inMount() + "; copy the file instead", e)
                    : e;
        }
        if (!moved.isDirectory() && moved.linkCount() > 1) {
            replaceHardLink(from, to, moved.inode());
        }
    }

    /** Completes a rename between two names of one file, which the server leaves unchanged as POSIX requires. */
    private void replaceHardLink(MountPath from, MountPath to, long inode) {
        String mount = from.mount();
        try {
            commitRename(from,
                    List.of(new Query.Require(mount, Condition.inode(inode).of(from.entry())),
                            Change.unlink(mount, from.entry()),
                            new Query.Require(mount, Condition.inode(inode).of(to.entry()))));
        } catch (NamespaceException e) {
            // The rename has moved the source, or both paths lead to one name.
            if (e.reason() != Reason.CONDITION_FAILED) {
                throw e;
            }
        }
    }

    /** Sets a mode. A directory keeps its setgid bit, which Hadoop's permissions cannot express. */
    void setMode(MountPath path, int mode) {
        String mount = path.writableMount();
        Attributes old = namespace.stat(mount, path.target(), 0).entry().attributes();
        int kept = old.isDirectory() ? old.mode() & SETGID : 0;
        namespace.apply(Change.of(new Mutation.SetAttr(mount, 0, mode | kept, null, null, null, null, null, null))
                .at(path.target()), null);
    }

    private static Change rename(String mount, MountPath from, MountPath to, RenameMode mode) {
        return Change.rename(mount, from.entry(), to.entry(), mode);
    }

    private static String commonMount(MountPath from, MountPath to) {
        String mount = from.writableMount();
        if (!mount.equals(to.writableMount())) {
            throw new NamespaceException(Reason.CROSS_MOUNT,
                    "cannot rename into mount " + to.mount() + "; copy the entry and then delete it");
        }
        return mount;
    }

    /**
     * @throws UncheckedIOException if the outcome is unknown. Iceberg takes an {@link IOException} for a failed commit, and would delete files to which
     *     the table may now refer
     */
    private List<MutationResult> commitRename(MountPath from, List<? extends Operation> steps) {
        try {
            return namespace.transact(steps, null);
        } catch (NamespaceException e) {
            if (e.reason() == Reason.UNKNOWN_OUTCOME) {
                throw new UncheckedIOException(new IOException(
                        "the rename of " + from.entry() + " may or may not have happened: " + e.getMessage(),
                        e));
            }
            throw e;
        }
    }

    /** Deletes an entry, and returns whether it existed. A directory with entries goes to the trash. A root is never deleted. */
    boolean delete(MountPath path, boolean recursive) {
        String mount = path.writableMount();
        if (path.isRoot()) {
            if (!recursive && !namespace.readDir(mount, path.entry(), null, 1, 0).items().isEmpty()) {
                throw new NamespaceException(Reason.NOT_EMPTY, "the directory is not empty");
            }
            return false;
        }
        try {
            if (!tryChange(Change.unlink(mount, path.entry()), Reason.IS_A_DIRECTORY)) {
                deleteDirectory(mount, path.entry(), recursive);
            }
            return true;
        } catch (NamespaceException e) {
            if (!isMissing(e)) {
                throw e;
            }
            // The server reports a hidden parent as missing. A job that took that for an absence would write among the former files.
            if (typeOf(path) == FileType.DIRECTORY && typeOf(MountPath.of(path.path().getParent())) == null) {
                throw new NamespaceException(Reason.NOT_PERMITTED,
                        "deleting a granted directory needs write access to its parent; delete its entries instead", e);
            }
            return false;
        }
    }

    private void deleteDirectory(String mount, EntryPath directory, boolean recursive) {
        if (!recursive) {
            namespace.apply(Change.removeDir(mount, directory), null);
        } else if (!tryChange(Change.removeDir(mount, directory), Reason.NOT_EMPTY)
                && !tryChange(Change.removeSubtree(mount, directory), Reason.UNSUPPORTED)) {
            // A user who is subject to POSIX permissions cannot use the trash.
            long inode = namespace.stat(mount, directory, 0).entry().inode();
            try {
                deleteEntries(mount, inode);
            } catch (NamespaceException e) {
                throw isMissing(e)
                        ? new NamespaceException(Reason.CONFLICT, "the tree changed while it was being deleted", e)
                        : e;
            }
            namespace.apply(Change.removeDir(mount, directory), null);
        }
    }

    /** Returns false if the change is rejected with the given reason. */
    private boolean tryChange(Change change, Reason expected) {
        try {
            namespace.apply(change, null);
            return true;
        } catch (NamespaceException e) {
            if (e.reason() != expected) {
                throw e;
            }
            return false;
        }
    }

    /** Empties a directory as {@code rm -r} does. It names directories by inode, so a concurrent change cannot redirect it through a symlink. */
    private void deleteEntries(String mount, long directory) {
        FileName after = null;
        do {
            NamePage page = namespace.readDir(mount, directory, after, DELETE_BATCH, 0);
            List<Operation> removals = new ArrayList<>();
            for (NamePage.Item item : page.items()) {
                if (item.type() == FileType.DIRECTORY) {
                    deleteEntries(mount, item.inode());
                    removals.add(new Mutation.RemoveDir(mount, directory, item.name()));
                } else {
                    removals.add(new Mutation.Unlink(mount, directory, item.name()));
                }
            }
            if (!removals.isEmpty()) {
                namespace.transact(removals, null);
            }
            after = page.next();
        } while (after != null);
    }
}
