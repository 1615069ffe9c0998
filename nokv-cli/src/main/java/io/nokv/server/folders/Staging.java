package io.nokv.server.folders;

import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The drafts of one folder's pushes. Each attempt has its own, and reuses the contents of those that interruptions have left. */
record Staging(Dataset dataset, EntryPath directory, String folderId) {
    static final String PREFIX = ".nokv-push-";

    /** Fails if the drafts would be inside the dataset. The server also detects that behind a symlink, but can name only inodes. */
    void requireOutsideDataset() {
        if (directory.startsWith(dataset.path())) {
            throw unusable(Reason.INVALID_ARGUMENT, "it is a part of the dataset");
        }
    }

    private NamespaceException unusable(Reason reason, @Nullable String cause) {
        return new NamespaceException(reason, "cannot prepare the push in " + directory + ": " + cause
                + ". A push needs write access to both " + dataset.path() + " and a directory outside it;"
                + " name one with --staging, or push to a subdirectory of a directory that you may write");
    }

    /** Returns the inodes of the folder's drafts. */
    List<Long> list() {
        return drafts(dataset, folderId).stream().map(DraftInfo::inode).toList();
    }

    static List<DraftInfo> drafts(Dataset dataset, String folderId) {
        return dataset.namespace().drafts().list(dataset.mount()).stream()
                .filter(draft -> isOwn(dataset, folderId, draft.inode())).toList();
    }

    private static boolean isOwn(Dataset dataset, String folderId, long draft) {
        try {
            FileName name = dataset.namespace().lookupInode(dataset.mount(), draft, 0).name();
            return name != null && name.escaped().startsWith(PREFIX + folderId);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return false;
        }
    }

    /** @param paths the entries that the draft needs, or null for all */
    DraftInfo create(long origin, long version, @Nullable List<byte[]> paths) {
        Namespace namespace = dataset.namespace();
        try {
            long parent = namespace.lookupPath(dataset.mount(), directory.bytes(), true, 0).inode();
            FileName name = FileName.of(PREFIX + folderId + "-" + UUID.randomUUID());
            return paths == null
                    ? namespace.drafts().create(dataset.mount(), origin, version, parent, name, _ -> {})
                    : namespace.drafts().createPartial(dataset.mount(), origin, version, parent, name, paths, _ -> {});
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_PERMITTED && e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            throw unusable(e.reason(),
                    e.reason() == Reason.NOT_FOUND ? "it is missing, or you have no access to it" : e.getMessage());
        }
    }

    /** Drops a draft. If the user may, it also deletes the draft from the trash, where it would count towards quotas. */
    void drop(long draft) {
        Namespace namespace = dataset.namespace();
        String mount = dataset.mount();
        try {
            namespace.drafts().drop(mount, draft, false);
            Entry holder = namespace.lookupInode(mount, namespace.lookupInode(mount, draft, 0).parent(), 0);
            if (holder.parent() == Namespace.TRASH_INODE) {
                namespace.apply(new Mutation.RemoveSubtree(mount, holder.parent(), holder.name()), null);
            }
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_PERMITTED && e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
        }
    }
}
