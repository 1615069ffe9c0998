package io.nokv.fsmeta.api;

import java.util.List;

/**
 * The calls that control how much history snapshots keep. A snapshot keeps either only its own version, or all later versions of every mount too, as the
 * snapshots of releases before 0.4.0 do. Thread-safe.
 */
public interface SnapshotRetention {
    /**
     * The space that a snapshot holds, or a draft, whose root is its directory and whose version is its base.
     * {@link #measureBlobs} gives {@code bytes} another meaning.
     *
     * @param bytes the stored size of the replaced and deleted rows that it keeps, in all mounts and on one replica. A row that several snapshots keep is
     *        divided equally among them. File contents are not included
     */
    record Space(long rootInode, long readVersion, long bytes) {}

    /** Returns whether the database is set to make new snapshots keep all later versions. It is after an upgrade. */
    boolean keepsHistory();

    /** Changes that setting, but no existing snapshot. Only for superusers. */
    void setKeepsHistory(boolean keeps);

    /**
     * Makes a snapshot keep only its own version. That cannot be undone. Idempotent. Only for superusers.
     *
     * @throws NamespaceException SNAPSHOT_NOT_FOUND; UNSUPPORTED while a node of the cluster runs an earlier release
     */
    SnapshotInfo narrow(String mount, long rootInode, long readVersion);

    /** Estimates the space of a mount's snapshots and drafts from a sample of the store. Only for superusers. */
    List<Space> estimateSpace(String mount);

    /**
     * Returns the size of the blobs that each snapshot or draft holds and that no file uses any more. A blob counts in full for every holder.
     * A user who sees only a part of the mount gets only fixed snapshots. The call reads a row for each such blob.
     */
    List<Space> measureBlobs(String mount);
}
