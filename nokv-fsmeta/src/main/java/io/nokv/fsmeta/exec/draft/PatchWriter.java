package io.nokv.fsmeta.exec.draft;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.exec.change.ContentPrimitive;
import io.nokv.fsmeta.exec.change.NewFile;
import io.nokv.fsmeta.exec.change.PrivateChanges;
import io.nokv.fsmeta.exec.change.SiblingBatch;
import io.nokv.fsmeta.exec.content.BlobReferences;
import io.nokv.fsmeta.exec.content.StoredContent;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.exec.read.RowPrefetch;
import io.nokv.fsmeta.record.inode.ContentRecord;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The mutations of a patch, in a transaction that may be large. No path leaves the patch's directory, so the caller's grant on it covers them all. A POSIX
 * identity is checked as for a client's own mutations. Not thread-safe.
 */
final class PatchWriter {
    private static final int PERMISSION_BITS = 0777;
    /** A dataset is for sharing, so no entry of a patch is private. */
    private static final Creator AUTHOR = Creator.CALLER.shared();

    private final ChangeSet changes;
    private final String mount;
    private final NamespaceReads reads;
    private final Attributes top;
    private final @Nullable Permissions permissions;
    private final LongConsumer progress;
    /** Null unless the patch publishes a version of a tracked dataset. */
    private final @Nullable VersionWriter version;
    private final EntryRemover remover;
    private long count;
    /** The last resolved directory. Consecutive edits mostly share it. */
    private List<FileName> cachedPath = List.of();
    private long cachedDirectory;
    /** The file of the preceding edit, or 0. */
    private long lastFile;

    PatchWriter(ChangeSet changes, String mount, long directory, @Nullable VersionWriter version,
            LongConsumer progress) {
        Identity who = CallContext.current().identity();
        this.changes = changes;
        this.mount = mount;
        this.reads = changes.on(mount).reads;
        this.top = reads.getAttr(directory);
        this.permissions = who == null || who.isRoot() ? null : new Permissions(reads, who);
        this.progress = progress;
        this.version = version;
        this.remover = version == null ? EntryRemover.toTrash(changes, mount) : version.remover;
        this.cachedDirectory = directory;
    }

    /** Returns the names of a relative path. It rejects an empty name, {@code .} and {@code ..}. */
    static List<FileName> names(String path) {
        return Arrays.stream(path.split("/", -1)).map(name -> FileName.of(name.getBytes(UTF_8))).toList();
    }

    void apply(List<PatchEdit> edits) {
        prefetch(edits);
        for (PatchEdit edit : edits) {
            try {
                beforeMutation();
                lastFile = apply(edit);
                count++;
            } catch (NamespaceException e) {
                throw e.reason().isConclusive()
                        ? new NamespaceException(e.reason(), "./" + edit.path() + ": " + e.getMessage(), e)
                        : e;
            }
        }
    }

    /** Fetches the rows that a batch reads, if they are remote. */
    private void prefetch(List<PatchEdit> edits) {
        if (reads.remote() != null) {
            RowPrefetch rows = changes.on(mount).prefetch().removals();
            for (PatchEdit edit : edits) {
                List<FileName> names = names(edit.path());
                long parent = directory(names.subList(0, names.size() - 1));
                if (parent != 0) {
                    rows.name(parent, names.getLast());
                }
            }
            rows.run();
            BlobReferences.prefetch(reads, edits.stream().flatMap(edit -> edit.content().extents().stream()));
        }
    }

    private void beforeMutation() {
        progress.accept(count);
        changes.limitMemory(List.of());
    }

    /** Returns the inode of the file that the edit has written, or 0. */
    private long apply(PatchEdit edit) {
        EntryKey at = resolve(edit.path());
        if (adopts(at, edit)) {
            return 0;
        }
        switch (edit.kind()) {
            case REMOVE -> remove(at);
            case RENAME -> {
                EntryKey to = resolve(edit.target());
                adopts(to, edit);
                checked(new Mutation.Rename(mount, at.parent(), at.name(), mount, to.parent(), to.name(),
                        Mutation.RenameMode.NO_REPLACE));
            }
            case MAKE_DIRECTORY -> checked(creation(at, edit, FileType.DIRECTORY));
            case MAKE_SYMLINK -> checked(creation(at, edit, FileType.SYMLINK));
            case SET_MODE -> {
                Attributes old = attributes(at);
                if (Creator.isPrivateMode(modeFor(old, edit))) {
                    PrivateChanges.share(changes.on(mount), old);
                }
                checked(setMode(old.inode(), modeFor(old, edit)));
            }
            case SET_XATTR -> checked(new Mutation.SetXattr(mount, attributes(at).inode(),
                    XattrName.ofEscaped(edit.target()), edit.value(), Mutation.XattrMode.ANY));
            case REMOVE_XATTR -> {
                long inode = attributes(at).inode();
                XattrName name = XattrName.ofEscaped(edit.target());
                if (reads.xattrs(inode).stream().anyMatch(xattr -> xattr.name().equals(name))) {
                    checked(new Mutation.RemoveXattr(mount, inode, name));
                }
            }
            case SET_OWNER -> {
                if (permissions == null) {
                    checked(new Mutation.SetAttr(mount, attributes(at).inode(), null, edit.uid(), edit.gid(), null,
                            null,
                            null, null));
                }
            }
            case PUT_FILE -> {
                Found old = reads.dentry(at.parent(), at.name());
                return old == null ? createFile(at, edit) : replaceFile(at, reads.attributes(old), edit);
            }
            case ENSURE_DIRECTORY, ADD_FILE, PRUNE, REQUIRE_EMPTY -> throw new NamespaceException(
                    Reason.INVALID_ARGUMENT, "only the patch of a job can have an edit of the kind " + edit.kind());
            case ADD_EXTENTS -> {
                if (reads.requireDentry(at.parent(), at.name()).inode() != lastFile) {
                    throw new NamespaceException(Reason.INVALID_ARGUMENT, "extents must directly follow their file");
                }
                write(lastFile, new ContentChange.Write(edit.content().extents()), edit);
                return write(lastFile, new ContentChange.SetChecksum(edit.content().checksum()), edit);
            }
        }
        return 0;
    }

    /**
     * Returns whether an edit creates a directory that the switch to the parent has {@linkplain VersionRemover spared}.
     * The directory keeps its rights. For any other edit, the spared directory is removed.
     */
    private boolean adopts(EntryKey at, PatchEdit edit) {
        Found found = version == null ? null : reads.dentry(at.parent(), at.name());
        if (version == null || found == null || !version.remover.adopt(found.inode())) {
            return false;
        } else if (edit.kind() != PatchEdit.Kind.MAKE_DIRECTORY) {
            remover.remove(at, true);
            return false;
        }
        reads.xattrs(found.inode()).stream().filter(xattr -> !xattr.name().isAcl())
                .forEach(xattr -> changes.apply(new Mutation.RemoveXattr(mount, found.inode(), xattr.name())));
        return true;
    }

    private Attributes attributes(EntryKey at) {
        return reads.attributes(reads.requireDentry(at.parent(), at.name()));
    }

    private int modeFor(Attributes old, PatchEdit edit) {
        return version == null || old.isDirectory() ? edit.mode() : version.modeFor(old, edit.mode());
    }

    /** Resolves a path. The cache stays valid, because no edit moves or removes the directory that it has resolved last, or an ancestor of it. */
    private EntryKey resolve(String path) {
        List<FileName> names = names(path);
        long parent = directory(names.subList(0, names.size() - 1));
        if (parent == 0) {
            throw new NamespaceException(Reason.NOT_FOUND, "the parent of " + path + " is missing or is no directory");
        }
        return new EntryKey(parent, names.getLast());
    }

    /** Returns the directory at a path, or 0. */
    private long directory(List<FileName> path) {
        if (!path.equals(cachedPath)) {
            long at = top.inode();
            for (FileName name : path) {
                Found found = reads.dentry(at, name);
                if (found == null || !found.isDirectory()) {
                    return 0;
                }
                at = found.inode();
            }
            cachedPath = path;
            cachedDirectory = at;
        }
        return cachedDirectory;
    }

    private MutationResult checked(Mutation mutation) {
        return changes.applyOfPush(mutation);
    }

    private Mutation setMode(long inode, int mode) {
        return new Mutation.SetAttr(mount, inode, mode, null, null, null, null, null, null);
    }

    private Mutation.Create creation(EntryKey at, PatchEdit edit, FileType type) {
        return new Mutation.Create(mount, at.parent(), at.name(),
                new NewInode(type, edit.mode(), Objects.requireNonNullElse(edit.uid(), top.uid()), top.gid(),
                        edit.content().size(), 0,
                        type == FileType.FILE ? new NewInode.Times(changes.nowNs, edit.mtimeNs(), changes.nowNs) : null,
                        type == FileType.SYMLINK ? edit.target().getBytes(UTF_8) : null).inheritingGroup()
                        .withCreator(AUTHOR));
    }

    private void remove(EntryKey at) {
        if (permissions == null) {
            remover.remove(at, false);
        } else {
            EntryRemover.removeAsIdentity(changes, mount, at, this::beforeMutation);
        }
    }

    private long createFile(EntryKey at, PatchEdit edit) {
        Mutation.Create create = creation(at, edit, FileType.FILE);
        Content content = edit.content();
        // The fast path writes each row once, but knows neither identities nor pins.
        List<MutationResult> created = CallContext.current().identity() == null && !content.isPinned()
                && content.extents().size() <= Contents.LISTED_EXTENTS
                        ? SiblingBatch.tryCreate(changes,
                                List.of(new NewFile(create, ContentRecord.withExtentsOf(content), List.of())))
                        : null;
        return created != null
                ? created.getFirst().entry().inode()
                : write(checked(create).entry().inode(), new ContentChange.Replace(content), edit);
    }

    /**
     * Overwrites a file by a new inode, so that its readers and its other hard links keep the old bytes. An identity needs the permissions for a write and a
     * chmod of the old file. Its owner could grant both.
     */
    private long replaceFile(EntryKey at, Attributes old, PatchEdit edit) {
        if (old.type() != FileType.FILE) {
            throw new NamespaceException(Reason.ALREADY_EXISTS,
                    "cannot replace an entry of type " + old.type() + " by a file");
        }
        PrivateChanges.requireAccess(changes.on(mount), old.inode());
        if (permissions != null && !permissions.owns(old)) {
            permissions.require(old, Permissions.WRITE);
            if (modeFor(old, edit) != old.mode()) {
                permissions.requireOwner(old);
            }
        }
        List<Xattr> xattrs = ContentPrimitive.validXattrs(reads.xattrs(old.inode()),
                StoredContent.ofRow(reads, old.inode()).record(), ContentRecord.of(edit.content()),
                old.size() == edit.content().size());
        int mode = permissions == null ? modeFor(old, edit) : modeFor(old, edit) & PERMISSION_BITS;
        if (permissions == null) {
            remover.remove(at, true);
        } else {
            changes.apply(new Mutation.Unlink(mount, at.parent(), at.name()));
        }
        long inode = changes.apply(new Mutation.Create(mount, at.parent(), at.name(),
                new NewInode(FileType.FILE, mode, old.uid(), old.gid(), 0, 0, null, null).withCreator(AUTHOR))).entry()
                .inode();
        write(inode, new ContentChange.Replace(edit.content()), edit);
        xattrs.forEach(xattr -> changes
                .apply(new Mutation.SetXattr(mount, inode, xattr.name(), xattr.value(), Mutation.XattrMode.ANY)));
        if (!xattrs.isEmpty() && mode != old.mode()) {
            // An ACL has brought the old mode back.
            changes.apply(setMode(inode, mode));
        }
        return inode;
    }

    private long write(long inode, ContentChange change, PatchEdit edit) {
        changes.apply(new Mutation.WriteContent(mount, inode, change, edit.mtimeNs()));
        return inode;
    }
}
