package io.nokv.sql.exec;

import io.nokv.fsmeta.api.NamespaceView;
import java.util.Collection;

/** The rows of an inode that an operator reads beyond its directory entry. Where they are on other machines, it fetches them for many inodes at once. */
public enum InodeRows {
    NONE,
    /** The attributes, the target of a symlink, and the extended attributes. */
    ATTRIBUTES,
    /** Also the contents. */
    CONTENTS;

    /** Returns whether some rows that a view shows may be on other machines. */
    public static boolean mayBeRemote(NamespaceView view) {
        return view.hasRegions() || view.hasExternalStore();
    }

    public void prefetch(NamespaceView view, String mount, Collection<Long> inodes) {
        if (this != NONE) {
            view.prefetchInodes(mount, inodes, this == CONTENTS);
        }
    }
}
