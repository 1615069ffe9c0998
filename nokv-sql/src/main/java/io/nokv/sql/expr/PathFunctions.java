package io.nokv.sql.expr;

import org.jspecify.annotations.Nullable;

/** The reads of the namespace that scalar functions need. A version may be {@link Frame#STATEMENT_VERSION}. */
public interface PathFunctions {
    /** Returns a path of the inode at the version, or null if it has none. */
    @Nullable
    String pathOf(String mount, long inode, long version);

    /** Returns the inode of the path at the version, or null. A path that names no mount is resolved in {@code mount}. */
    @Nullable
    Long inodeOf(String mount, String path, long version);

    /** Returns a content column of an inode at the version as text, or null if it has no value. The name of a source column is followed by the entry's path. */
    @Nullable
    String contentOf(String mount, long inode, String column, long version);

    /** Returns the mount that the path names, or else the session's. */
    String mountOf(String path);

    /** Returns the number of mounts that the user can see. */
    int mountCount();
}
