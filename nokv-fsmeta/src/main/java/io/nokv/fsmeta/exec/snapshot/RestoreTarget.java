package io.nokv.fsmeta.exec.snapshot;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Inodes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The place that gets an earlier state, as one pass of a restore finds it.
 *
 * @param now the tree to compare: the directory at the place, or the source in the trash, or a tree without entries
 * @param vacancy the name that the source or its copy must get first; null if a directory is restored where it is
 * @param isFormerPath whether the source had this path, so that the entries of an index may keep their real paths
 */
record RestoreTarget(TreeSide now, @Nullable EntryKey vacancy, boolean isFormerPath) {
    static RestoreTarget find(Mounts mounts, RestoreRequest request, NamespaceReads now, TreeSide then) {
        long directory = request.directory();
        FileName name = request.name();
        now.requireDirectory(directory);
        if (request.isInPlace() && !request.isByPath()) {
            return new RestoreTarget(new TreeSide(now, directory), null, true);
        }
        if (now.rootOf(directory) != Namespace.ROOT_INODE) {
            throw new NamespaceException(Reason.NOT_FOUND, "the target of the restore, directory " + directory
                    + " of mount " + now.mountName + ", has been removed; restore its former path instead");
        }
        boolean isDirectory = then.hasDirectory(then.top());
        if (name == null) {
            if (!isDirectory) {
                throw new NamespaceException(Reason.NOT_A_DIRECTORY, "cannot restore directory " + directory
                        + " of mount " + now.mountName + " to inode " + then.top() + ", which is not a directory");
            }
            return new RestoreTarget(new TreeSide(now, directory), null,
                    directory == then.top() || Arrays.equals(now.pathOf(directory), then.reads.pathOf(then.top())));
        }
        NamespaceReads.Found there = now.dentry(directory, name);
        if (there == null && directory == Namespace.ROOT_INODE && name.equals(NamespaceReads.TRASH_NAME)) {
            throw new NamespaceException(Reason.NOT_PERMITTED, "cannot restore the trash of mount " + now.mountName);
        }
        var was = then.reads.entryOf(then.top());
        boolean isFormerPath = name.equals(was.name())
                && Arrays.equals(now.pathOf(directory), then.reads.pathOf(was.parent()));
        if (isDirectory && there != null && there.isDirectory()) {
            return new RestoreTarget(new TreeSide(now, there.inode()), null, isFormerPath);
        }
        boolean returns = isDirectory && now.directory(then.top()) != null
                && isInReach(mounts, request, now, now.parentOf(then.top()));
        return new RestoreTarget(returns ? new TreeSide(now, then.top()) : TreeSide.empty(now),
                new EntryKey(directory, name), isFormerPath);
    }

    /** Returns whether a directory is in the trash, and the restore may take its entries. */
    static boolean isInReach(Mounts mounts, RestoreRequest request, NamespaceReads reads, long directory) {
        return directory != 0 && reads.rootOf(directory) == Inodes.TRASH
                && (request.origin() == 0 || new TreeOrigin(mounts, reads, request.origin()).has(directory));
    }

    /** Returns whether a name belongs to the target. */
    boolean has(EntryKey name) {
        return isDisplaced(name) || now.hasDirectory(name.parent());
    }

    /** Returns whether a name is the vacancy itself, or is below a directory that has the vacancy's name. */
    boolean isDisplaced(EntryKey name) {
        if (vacancy == null) {
            return false;
        }
        NamespaceReads.Found there = now.reads.dentry(vacancy.parent(), vacancy.name());
        return name.equals(vacancy) || (there != null && there.isDirectory()
                && now.reads.ancestors().nearestOrRoot(name.parent(), at -> at == there.inode()) == there.inode());
    }
}
