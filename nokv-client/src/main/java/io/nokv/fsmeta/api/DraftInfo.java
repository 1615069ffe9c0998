package io.nokv.fsmeta.api;

import java.util.Optional;

/**
 * A draft: a clone whose changes can be merged into the directory that it was cloned from.
 *
 * @param inode of the draft's directory
 * @param origin the inode of the directory that receives the changes
 * @param baseVersion the version of the draft that its changes are relative to: that of its creation, or the last one that was merged. It stays
 *        readable
 * @param baseDirectory the directory whose state at {@code baseVersion} is the base: the origin after {@link Drafts#attach}, and otherwise the draft
 */
public record DraftInfo(String mount, long inode, long origin, long baseVersion, long createdAtMillis,
        long baseDirectory) {
    /** The remedy for a draft or an origin whose directory was replaced. */
    public static final String ATTACH_HINT = "If a job has recreated the directory, nokv draft attach, ATTACH_DRAFT or attach_draft"
            + " attaches the draft again, and lists what a merge would delete";

    public DraftInfo(String mount, long inode, long origin, long baseVersion, long createdAtMillis) {
        this(mount, inode, origin, baseVersion, createdAtMillis, inode);
    }

    /** Returns the tree to compare the draft with, for {@link Namespace#diffTrees}. */
    public TreeRef base() {
        return new TreeRef(mount, baseDirectory, baseVersion);
    }

    /** Returns the draft's tree at a version, or at the latest one for 0. */
    public TreeRef at(long version) {
        return new TreeRef(mount, inode, version);
    }

    /** Returns a warning if a snapshot of the draft's directory, as for a review, would outlive the draft for good. */
    public Optional<String> snapshotWarning(Namespace namespace) {
        return namespace.snapshots(mount).stream().filter(one -> one.rootInode() == inode && one.expiresAtMillis() == 0)
                .findFirst()
                .map(one -> "the draft's snapshot at version " + one.readVersion()
                        + " keeps its rows and blobs until you retire it");
    }

    /** Returns the error for a directory that is not a draft. */
    public static NamespaceException notFound(String mount, long directory) {
        return new NamespaceException(Reason.NOT_FOUND, "directory " + directory + " of mount " + mount
                + " is not a draft; list the drafts to find its path. " + ATTACH_HINT);
    }
}
