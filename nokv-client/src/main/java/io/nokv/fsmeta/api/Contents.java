package io.nokv.fsmeta.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The reads of file contents, the upload leases and the release queue of a namespace. {@link Mutation.WriteContent} changes contents. Thread-safe.
 *
 * <p>A blob belongs to one mount. It is released when no file refers to it at the latest version, within the retention window, in a snapshot of the mount,
 * or under a {@link BackupHold}.
 * Reading extents at any other version can fail with VERSION_TOO_OLD.
 */
public interface Contents {
    /** The number of extents that a batch or a listing returns for each file. */
    int LISTED_EXTENTS = 32;

    /**
     * Returns the content of a regular file, with its extents clipped to a range.
     *
     * @param length 0 for the rest of the file
     * @param limit the number of extents, 1 to {@link Content#MAX_EXTENTS}
     * @throws NamespaceException NOT_FOUND, IS_A_DIRECTORY, PERMISSION_DENIED, VERSION_TOO_OLD
     */
    ContentPage read(String mount, long inode, long offset, long length, int limit, long version);

    /**
     * Returns the contents of the first of {@code inodes}, and of as many more as fit into about 1 MiB. An element is null if the inode is missing, is not
     * a regular file, or may not be read.
     */
    List<@Nullable ContentPage> readAll(String mount, List<Long> inodes, long version);

    /** Returns a page of {@link Namespace#readDirPlus} with the contents of its files. */
    ContentDirPage readDirPlus(String mount, long directory, @Nullable FileName after, int limit, long version);

    /**
     * Generates 1 to {@link Uploads#MAX_BLOBS} blob ids. The first reference to a blob ends its lease.
     *
     * @param near the file or directory that will use the blobs, or 0. It only selects the region of their rows
     * @param leaseMillis 0 for {@link Uploads#DEFAULT_LEASE_MILLIS}
     */
    Uploads beginUploads(String mount, long near, int count, long leaseMillis);

    /**
     * Begins uploads under the ids that another mount or database has generated, to load an export. This mount will release these blobs, so their former
     * owner must not use them any more. Only for administrators.
     */
    Uploads adoptBlobs(String mount, List<BlobId> blobs, long leaseMillis);

    /**
     * Extends the leases of the blobs that no file has used yet, and returns the time until which they last at least.
     *
     * @throws NamespaceException BLOB_NOT_FOUND if one has expired; then none is extended
     */
    long renewUploads(String mount, List<BlobId> blobs, long leaseMillis);

    /** Returns the transfers of blobs through the server, or null if the database is in this process. */
    default @Nullable BlobTransfers transfers() {
        return null;
    }

    /** Releases the blobs that no file has used yet, and ignores the others. */
    void abortUploads(String mount, List<BlobId> blobs);

    /** Returns at most {@code limit} (1 to {@link Namespace#MAX_PAGE}) blobs of the release queue, in the order of their ids. */
    List<BlobId> released(String mount, @Nullable BlobId after, int limit);

    /**
     * Holds the blobs of the retained history and of all snapshots, for a backup that starts within ten minutes. Returns the existing hold if the id
     * is in use, and extends a finished one so that it lasts for at least {@code ttlMillis} from now.
     * Only for administrators, like all calls on holds.
     */
    BackupHold beginHold(String id, String destination, long ttlMillis);

    /**
     * Records the name of a hold's backup, and ends its range at the backup's version.
     *
     * @throws NamespaceException NOT_FOUND if the hold has expired or was dropped
     */
    BackupHold finishHold(String id, String backup, long version);

    /** Returns the holds that have not expired, the oldest first. */
    List<BackupHold> holds();

    /** Deletes a hold, if it exists. */
    void dropHold(String id);

    /** Removes blobs from the release queue, after their bytes have been deleted. Ignores blobs that are not in it. */
    void acknowledge(String mount, List<BlobId> blobs);

    /** Returns the latest state of each of at most {@link Namespace#MAX_PAGE} blobs. */
    List<BlobState> blobStates(String mount, List<BlobId> blobs);

    /** Measures the bytes that wait for their release. Causes that keep nothing are omitted. */
    List<RetainedBytes> measureRetained(String mount);

    /** Replaces the blob store and the location prefixes of a mount, which may be retired. It moves no bytes. Only for administrators. */
    Mount setStorage(String mount, MountStorage storage);

    /** Turns an option of a mount on or off. The mount may be retired. Only for administrators. */
    Mount setOption(String mount, MountOption option, boolean enabled);

    /** Returns the owner of the mount's blobs, and whether the mount may release them. */
    BlobOwnership ownership(String mount);

    /** Confirms that no other database uses the blobs of a restored mount, which opens its release queue. Only for administrators. */
    BlobOwnership confirmOwnership(String mount);

    /**
     * Lets a mount that has had no upload share the blobs of {@code owner}, so that it can {@linkplain #adoptBlobs adopt} them while other mounts use
     * them. The ownership is unconfirmed unless this database already has that owner. Only for administrators.
     */
    BlobOwnership shareBlobs(String mount, String owner);

    /** Returns a page of the mount's blobs at the latest version. The first token is empty. Only for administrators. */
    BlobPage listBlobs(String mount, String token);

    /**
     * Records a phase of a move for the mount and for those that share its store. The caller copies the bytes. Only for administrators.
     *
     * @param phase NONE only reads the state
     * @param sequence that of the state which the caller has read
     * @throws NamespaceException INVALID_ARGUMENT if the state has changed since, or the phase cannot follow it
     */
    BlobMove moveBlobs(String mount, BlobMove.Phase phase, long sequence, BlobMove.Store target);
}
