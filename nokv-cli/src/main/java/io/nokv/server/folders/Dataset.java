package io.nokv.server.folders;

import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The directory of a mount that a folder is pushed to or pulled from. It need not exist. */
public record Dataset(MountContents contents, EntryPath path) {
    Namespace namespace() {
        return contents.namespace();
    }

    String mount() {
        return contents.mount();
    }

    /** Returns the inode of the directory, or 0 if there is none. */
    long find(long version) {
        return find(path, version);
    }

    long find(EntryPath directory, long version) {
        try {
            Entry entry = namespace().lookupPath(mount(), directory.bytes(), true, version);
            if (!entry.attributes().isDirectory()) {
                throw new NamespaceException(Reason.NOT_A_DIRECTORY, directory + " is not a directory");
            }
            return entry.inode();
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return 0;
        }
    }

    /** Returns the snapshot that a label means for this path, or null. */
    @Nullable
    SnapshotInfo labelled(String label) {
        try {
            return namespace().resolveVersion(mount(), label, path).snapshot();
        } catch (NamespaceException e) {
            if (e.reason() != Reason.SNAPSHOT_NOT_FOUND) {
                throw e;
            }
            return null;
        }
    }

    StoredTree list(long version) throws IOException {
        return StoredTree.list(contents, find(version), version);
    }

    /** Returns a text that identifies the dataset, whichever address its server has. */
    String identity() {
        return mount() + " " + namespace().mount(mount()).registeredAtMillis() + " " + path;
    }

    /** Returns the id that distinguishes the database from its restored copies, or 0 if the user sees no directory on the path. */
    long databaseId() {
        for (EntryPath at = path;; at = at.parent()) {
            long directory = find(at, 0);
            if (directory != 0 || at.name() == null) {
                try (Namespace.Watch watch = namespace().watch(mount(),
                        directory == 0 ? Namespace.ROOT_INODE : directory, 0, 1_000)) {
                    return watch.databaseId();
                } catch (NamespaceException e) {
                    if (e.reason() != Reason.NOT_FOUND && e.reason() != Reason.NOT_PERMITTED) {
                        throw e;
                    }
                    return 0;
                }
            }
        }
    }
}
