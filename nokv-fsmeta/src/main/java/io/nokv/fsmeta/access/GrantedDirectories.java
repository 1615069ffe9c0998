package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.InodeXattr;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.record.Inodes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

/** The set of directories at or below some roots, at one version. Membership is found by walking up. Safe for one thread at a time. */
final class GrantedDirectories {
    private static final int MAX_CACHED = 100_000;

    private final NamespaceView view;
    private final String mount;
    private final LongPredicate isRoot;
    private final LongPredicate isOpen;
    private final boolean withTrash;
    private final Map<Long, Boolean> cache = new HashMap<>();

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
        // Earlier releases let users write the origin of a removed tree, so the way up can be a cycle.
        Set<Long> way = new HashSet<>();
        Boolean member = null;
        long at = directory;
        boolean exists = false;
        while (member == null) {
            member = isRoot.test(at) ? Boolean.TRUE : cache.get(at);
            if (member == null) {
                long parent = way.add(at) ? parent(at, exists) : 0;
                // The directory from which a tree was removed may be gone.
                exists = parent != Namespace.TRASH_INODE;
                at = exists ? parent : withTrash ? removedFrom(at) : 0;
                member = (at != 0 && isOpen.test(at)) ? null : Boolean.FALSE;
            }
        }
        if (cache.size() > MAX_CACHED) {
            cache.clear();
        }
        for (long passed : way) {
            cache.put(passed, member);
        }
        return member;
    }

    /** Returns the parent of a directory, or 0 if it has none. */
    private long parent(long directory, boolean exists) {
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

    void invalidate() {
        cache.clear();
    }
}
