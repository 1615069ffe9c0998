package io.nokv.fsmeta.api;

/**
 * A draft: a clone whose changes can be merged into the directory that it was cloned from.
 *
 * @param inode of the draft's directory
 * @param origin the inode of the directory that receives the changes
 * @param baseVersion the version of the draft that its changes are relative to: that of its creation, or the last one that was merged. It stays
 *        readable
 */
public record DraftInfo(String mount, long inode, long origin, long baseVersion, long createdAtMillis) {
    /** Returns the tree to compare the draft with, for {@link Namespace#diffTrees}. */
    public TreeRef base() {
        return at(baseVersion);
    }

    /** Returns the draft's tree at a version, or at the latest one for 0. */
    public TreeRef at(long version) {
        return new TreeRef(mount, inode, version);
    }

    /** Returns the error for a directory that is not a draft. */
    public static NamespaceException notFound(String mount, long directory) {
        return new NamespaceException(Reason.NOT_FOUND, "directory " + directory + " of mount " + mount
                + " is not a draft; list the drafts to find its path");
    }
}
