package io.nokv.fsmeta.access;

import io.nokv.base.tree.Ancestors;
import io.nokv.base.tree.Memo;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.InodeXattr;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.exec.read.CachedAncestors;
import io.nokv.fsmeta.record.Inodes;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** The set of directories at or below some roots, at one version. Membership is found by walking up. Safe for one thread at a time. */
final class GrantedDirectories {
    private final NamespaceView view;
    private final String mount;
    private final LongPredicate isRoot;
    private final LongPredicate isOpen;
    private final boolean withTrash;
    /** Null until the first test, and after a change. */
    private @Nullable LongPredicate members;
    private Memo<Boolean> memo = Memo.none();
    /** The directory of the current walk that may not exist. The others are known to, so their parents may come from the server's cache. */
    private long unverified;
    /** The directories of the latest path, whose parents need no read. */
    private @Nullable CachedAncestors onPath;

    /**
     * @param isOpen whether the entries of a member are members too
     * @param withTrash whether a removed tree counts as being in the directory from which it was removed
     */
    GrantedDirectories(NamespaceView view, String mount, LongPredicate isRoot, LongPredicate isOpen,
            boolean withTrash) {
        this.view = view;
        this.mount = mount;
        this.isRoot = isRoot;
        this.isOpen = isOpen;
        this.withTrash = withTrash;
    }

    boolean contains(long directory) {
        unverified = directory;
        return members().test(directory);
    }

    /** Works like {@link #contains} for a directory that is known to exist, whose parent may come from the server's cache. */
    boolean containsExisting(long directory) {
        unverified = 0;
        return members().test(directory);
    }

    /** Returns whether the test of a directory needs no read. */
    boolean isKnown(long directory) {
        return isRoot.test(directory) || (members != null && memo.get(directory) != null);
    }

    /** Records a subdirectory of an open member, so that its test needs no read. */
    void add(long directory) {
        members();
        memo.put(directory, true);
    }

    private LongPredicate members() {
        if (members == null) {
            memo = Memo.ofBooleans();
            // Earlier releases let users write the origin of a removed tree, so the way up can be a cycle.
            members = Ancestors.endingAtCycles(this::openParent).atOrBelow(isRoot, memo);
        }
        return members;
    }

    /** Returns the directory from which another one inherits its membership, or 0 if there is none. */
    private long openParent(long directory) {
        long parent = parent(directory, directory != unverified);
        if (parent == Namespace.TRASH_INODE) {
            parent = withTrash ? removedFrom(directory) : 0;
            // The directory from which a tree was removed may be gone.
            unverified = parent;
        }
        return parent != 0 && isOpen.test(parent) ? parent : Ancestors.NONE;
    }

    /** Returns the parent of a directory, or 0 if it has none. */
    private long parent(long directory, boolean exists) {
        long known = onPath == null ? 0 : onPath.parentOf(directory);
        if (known != 0) {
            return known;
        }
        if (exists) {
            return view.parentOfExisting(mount, directory);
        }
        List<Long> parents = Inodes.mayBeDirectory(directory) ? view.parentsOf(mount, directory) : List.of();
        return parents.isEmpty() ? 0 : parents.getFirst();
    }

    private long removedFrom(long directory) {
        try (Rows<InodeXattr> xattrs = view.scanXattrs(mount, directory, directory + 1)) {
            for (InodeXattr next = xattrs.next(); next != null; next = xattrs.next()) {
                if (next.xattr().name().equals(Namespace.REMOVED_FROM_INODE)) {
                    return Namespace.removedFrom(next.xattr().value());
                }
            }
        }
        return 0;
    }

    void approaching(@Nullable CachedAncestors ancestors) {
        onPath = ancestors;
    }

    void invalidate() {
        members = null;
    }
}
