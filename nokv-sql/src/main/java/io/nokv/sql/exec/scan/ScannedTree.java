package io.nokv.sql.exec.scan;

import io.nokv.fsmeta.api.DirectoryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.sql.exec.bounds.KeyRanges;
import java.util.List;

/**
 * The tree that a walk would read.
 *
 * @param base the text with which its paths start
 * @param root the directory that has this path
 * @param isTable whether it stands for the table {@code files}, whose walk also starts at each directory that is granted to the user
 */
public record ScannedTree(NamespaceView view, String mount, String base, long root, boolean isTable) {
    /** Returns the tree of a whole mount. */
    public static ScannedTree of(NamespaceView view, String mount) {
        return new ScannedTree(view, mount, "", Namespace.ROOT_INODE, true);
    }

    /** Returns whether the paths with a prefix are all entries below one directory of this tree, and the user has a privilege in the mount. */
    public boolean coversDirectory(String prefix) {
        return prefix.endsWith("/") && prefix.startsWith(base + "/") && hasPrivilege();
    }

    public boolean hasPrivilege() {
        try {
            view.grantedDirectories(mount);
            return true;
        } catch (NamespaceException e) {
            if (e.reason() != Reason.MOUNT_NOT_FOUND) {
                throw e;
            }
            return false;
        }
    }

    /** Returns whether this node lacks some regions of the mount, so that reading a row can take a round trip. */
    public boolean hasRemoteRegions() {
        try {
            return view.hasRegions() && view.hasRemoteRegions(mount);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.MOUNT_NOT_FOUND) {
                throw e;
            }
            return false;
        }
    }

    /** Returns whether grants or file modes can hide entries from the user. */
    public boolean isRestricted() {
        return view.grantedDirectories(mount) != null;
    }

    /** Returns the directory of a prefix that {@link #coversDirectory}, or 0 if there is none. Like a walk, it follows no symlinks. */
    public long directoryOf(String prefix) {
        List<FileName> names = KeyRanges.namesShownAs(prefix, base.length(), prefix.length() - 1);
        return names == null
                ? 0
                : names.isEmpty()
                        ? root
                        : view.resolveDirectories(mount, List.of(new DirectoryPath(root, names)), true, null).getFirst()
                                .inode();
    }
}
