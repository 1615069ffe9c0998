package io.nokv.fsmeta.exec.draft;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.change.NewFile;
import io.nokv.fsmeta.exec.change.PrivateChanges;
import io.nokv.fsmeta.exec.change.SiblingBatch;
import io.nokv.fsmeta.exec.content.BlobReferences;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.DentryListing;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.exec.read.RowPrefetch;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.ContentRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The mutations of a job's patch, in a transaction that may be large. Existing directories keep their inodes, and so their modes, grants and quotas.
 *
 * <p>The commit conflicts with a move or a chmod of each directory that the job enters, and with any new entry in a directory that it prunes. Two appends
 * therefore both succeed, and the second of two overwrites runs again and removes the files of the first. Not thread-safe.
 */
final class JobWriter {
    private static final int MAX_SIBLINGS = 256;

    private final ChangeSet changes;
    private final MountChanges m;
    private final String mount;
    private final boolean hasPosixDefaults;
    private final @Nullable Permissions permissions;
    private final LongConsumer progress;
    /** The checked directories by their paths. The top has the empty path. */
    private final Map<String, Attributes> entered = new HashMap<>();
    private final Set<Long> ensured = new HashSet<>();
    private long count;
    /** The file of the preceding edit, or 0. */
    private long lastFile;

    JobWriter(ChangeSet changes, Mounts mounts, String mount, long directory, LongConsumer progress) {
        Identity who = CallContext.current().identity();
        this.changes = changes;
        this.m = changes.on(mount);
        this.mount = mount;
        this.hasPosixDefaults = mounts.has(m.reads, MountOption.POSIX_DEFAULTS);
        this.permissions = who == null || who.isRoot() ? null : new Permissions(m.reads, who);
        this.progress = progress;
        enter("", m.reads.getAttr(directory));
    }

    /** Returns whether an edit is about the top directory, which has no name in the patch. */
    static boolean isOfTop(PatchEdit edit) {
        return edit.path().isEmpty()
                && (edit.kind() == PatchEdit.Kind.PRUNE || edit.kind() == PatchEdit.Kind.REQUIRE_EMPTY);
    }

    void apply(List<PatchEdit> edits) {
        prefetch(edits);
        for (int from = 0, to = 1; from < edits.size(); from = to++) {
            PatchEdit first = edits.get(from);
            while (to < edits.size() && to - from < MAX_SIBLINGS && areSiblingFiles(first, edits.get(to))) {
                to++;
            }
            try {
                beforeMutation();
                lastFile = apply(first, edits.subList(from, to));
                count += to - from;
            } catch (NamespaceException e) {
                throw e.reason().isConclusive()
                        ? new NamespaceException(e.reason(), "./" + first.path() + ": " + e.getMessage(), e)
                        : e;
            }
        }
    }

    private static boolean areSiblingFiles(PatchEdit first, PatchEdit next) {
        return first.kind() == PatchEdit.Kind.ADD_FILE && next.kind() == PatchEdit.Kind.ADD_FILE
                && parentOf(first.path()).equals(parentOf(next.path()));
    }

    /** Fetches the rows that a batch reads, if they are remote. */
    private void prefetch(List<PatchEdit> edits) {
        if (m.reads.remote() != null) {
            RowPrefetch rows = m.prefetch().removals();
            for (PatchEdit edit : edits) {
                Attributes parent = isOfTop(edit) ? null : entered.get(parentOf(edit.path()));
                if (parent != null) {
                    rows.name(parent.inode(), nameOf(edit.path()));
                }
            }
            rows.run();
            BlobReferences.prefetch(m.reads, edits.stream().flatMap(edit -> edit.content().extents().stream()));
        }
    }

    private void beforeMutation() {
        progress.accept(count);
        changes.limitMemory(List.of());
    }

    /** Returns the inode of the last file that the edits have written, or 0. */
    private long apply(PatchEdit edit, List<PatchEdit> withSiblings) {
        switch (edit.kind()) {
            case ENSURE_DIRECTORY -> ensureDirectory(edit);
            case PRUNE -> prune(edit.path());
            case REQUIRE_EMPTY -> requireEmpty(edit.path());
            case REMOVE -> {
                Found found = m.reads.dentry(requireParent(edit).inode(), nameOf(edit.path()));
                if (found != null && !found.isDirectory()) {
                    remove(List.of(found));
                }
            }
            case ADD_FILE -> {
                return addFiles(requireParent(edit), withSiblings);
            }
            case ADD_EXTENTS -> {
                if (m.reads.requireDentry(requireParent(edit).inode(), nameOf(edit.path())).inode() != lastFile) {
                    throw new NamespaceException(Reason.INVALID_ARGUMENT, "extents must directly follow their file");
                }
                changes.apply(
                        new Mutation.WriteContent(mount, lastFile, new ContentChange.Write(edit.content().extents())));
                return lastFile;
            }
            default -> throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the patch of a job cannot have an edit of the kind " + edit.kind());
        }
        return 0;
    }

    private static String parentOf(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/')));
    }

    private static FileName nameOf(String path) {
        return FileName.of(path.substring(path.lastIndexOf('/') + 1));
    }

    /** Returns the directory at a path, or null if the path is missing. */
    private @Nullable Attributes directory(String path) {
        Attributes at = entered.get(path);
        if (at != null) {
            return at;
        }
        at = entered.get("");
        for (int end = 0; at != null && end < path.length();) {
            int slash = path.indexOf('/', end + 1);
            end = slash < 0 ? path.length() : slash;
            at = child(at, path.substring(0, end));
        }
        return at;
    }

    private @Nullable Attributes child(Attributes parent, String path) {
        Attributes known = entered.get(path);
        Found found = known != null ? null : m.reads.dentry(parent.inode(), nameOf(path));
        if (found != null && !found.isDirectory()) {
            throw new NamespaceException(Reason.NOT_A_DIRECTORY, path + " is not a directory");
        }
        return found == null ? known : enter(path, m.reads.attributes(found));
    }

    private Attributes enter(String path, Attributes directory) {
        PrivateChanges.requireAccess(m, directory.inode());
        if (permissions != null) {
            permissions.require(directory, Permissions.SEARCH);
        }
        TreeMerges.check(changes, Keys.inode(m.mount, directory.inode()));
        entered.put(path, directory);
        return directory;
    }

    private Attributes requireParent(PatchEdit edit) {
        Attributes parent = directory(parentOf(edit.path()));
        if (parent == null) {
            throw new NamespaceException(Reason.NOT_FOUND, "the parent directory is missing");
        }
        return parent;
    }

    private void ensureDirectory(PatchEdit edit) {
        Attributes parent = requireParent(edit);
        Attributes directory = child(parent, edit.path());
        if (directory == null) {
            directory = changes.applyOfPush(creation(parent, edit, FileType.DIRECTORY)).entry().attributes();
            entered.put(edit.path(), directory);
        }
        ensured.add(directory.inode());
    }

    /** Returns the step with which a Hadoop client creates an entry. The bits that its mode lacks are those of a umask. */
    private Mutation.Create creation(Attributes parent, PatchEdit edit, FileType type) {
        boolean omitsOwner = edit.uid() == null;
        int uid = Objects.requireNonNullElse(edit.uid(), hasPosixDefaults ? parent.uid() : 0);
        int gid = omitsOwner && hasPosixDefaults ? parent.gid() : edit.gid();
        return new Mutation.Create(mount, parent.inode(), nameOf(edit.path()),
                new NewInode(type, edit.mode(), uid, gid, edit.content().size(), 0, null, null).inheritingGroup()
                        .omitting(new NewInode.Omitted(omitsOwner, omitsOwner,
                                (type == FileType.DIRECTORY ? 0777 : 0666) & ~edit.mode())));
    }

    private long addFiles(Attributes parent, List<PatchEdit> edits) {
        // The fast path writes each row once, but knows neither identities nor pins.
        List<MutationResult> created = CallContext.current().identity() == null && hasPosixDefaults && edits.stream()
                .allMatch(edit -> !edit.content().isPinned()
                        && edit.content().extents().size() <= Contents.LISTED_EXTENTS)
                                ? SiblingBatch.tryCreate(changes, edits.stream().map(edit -> new NewFile(
                                        creation(parent, edit, FileType.FILE),
                                        ContentRecord.withExtentsOf(edit.content()),
                                        List.of())).toList())
                                : null;
        if (created != null) {
            return created.getLast().entry().inode();
        }
        long inode = 0;
        for (PatchEdit edit : edits) {
            beforeMutation();
            Mutation.Create create = creation(parent, edit, FileType.FILE);
            if (m.reads.dentry(parent.inode(), create.name()) != null) {
                changes.applyOfPush(new Mutation.Unlink(mount, parent.inode(), create.name()));
            }
            inode = changes.applyOfPush(create).entry().inode();
            changes.apply(new Mutation.WriteContent(mount, inode, new ContentChange.Replace(edit.content())));
        }
        return inode;
    }

    /** Lists a directory, and makes the commit fail if an entry is added to it or removed from it meanwhile. */
    private DentryListing list(Attributes directory) {
        if (permissions != null) {
            permissions.require(directory, Permissions.READ);
        }
        TreeMerges.check(changes, Keys.directory(m.mount, directory.inode()));
        return DentryListing.whole(() -> m.reads, directory.inode());
    }

    private void requireEmpty(String path) {
        Attributes directory = directory(path);
        if (directory != null && list(directory).next() != null) {
            throw new NamespaceException(Reason.ALREADY_EXISTS, "another client has written the directory");
        }
    }

    private void prune(String path) {
        Attributes top = directory(path);
        Deque<Attributes> kept = new ArrayDeque<>(top == null ? List.of() : List.of(top));
        List<Found> stale = new ArrayList<>();
        boolean removesDirectory = false;
        while (!kept.isEmpty()) {
            DentryListing entries = list(kept.pop());
            for (Found entry = entries.next(); entry != null; entry = entries.next()) {
                if (ensured.contains(entry.inode())) {
                    kept.push(m.reads.attributes(entry));
                } else {
                    removesDirectory |= entry.isDirectory();
                    stale.add(entry);
                }
                if (stale.size() == MAX_SIBLINGS) {
                    remove(stale);
                    stale.clear();
                }
            }
        }
        remove(stale);
        if (removesDirectory) {
            forgetBelow(path);
        }
    }

    /** Drops the cached paths that a removal below a path may have ended. */
    private void forgetBelow(String path) {
        entered.keySet().removeIf(each -> each.startsWith(path) && each.length() > path.length());
    }

    private void remove(List<Found> entries) {
        if (m.reads.remote() != null) {
            RowPrefetch rows = m.prefetch().removals();
            entries.forEach(entry -> rows.name(entry.parent(), entry.name()));
            rows.run();
        }
        for (Found entry : entries) {
            EntryKey at = new EntryKey(entry.parent(), entry.name());
            if (permissions == null) {
                beforeMutation();
                EntryRemover.toTrash(changes, mount).remove(at, false);
            } else {
                EntryRemover.removeAsIdentity(changes, mount, at, this::beforeMutation);
            }
        }
    }
}
