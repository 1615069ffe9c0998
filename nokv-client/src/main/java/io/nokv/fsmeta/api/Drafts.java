package io.nokv.fsmeta.api;

import java.util.List;
import java.util.function.LongConsumer;

/** The calls for drafts. A draft is a clone that remembers its origin, so that its changes can be merged into that directory. Thread-safe. */
public interface Drafts {
    /** The limit on the paths of {@link #createPartial}, with one more byte for each. */
    int MAX_SELECTED_BYTES = 1 << 20;

    /**
     * Creates a draft as {@link Namespace#cloneSubtree} creates a clone, and fails as that call does.
     *
     * @throws NamespaceException INVALID_ARGUMENT if the draft would be inside its origin; UNSUPPORTED while a node of the cluster runs an earlier
     *         release
     */
    DraftInfo create(String mount, long origin, long version, long toParent, FileName toName, LongConsumer progress);

    /**
     * Creates a draft that has only some entries of its origin, and the directories above them. A merge leaves the origin's other entries alone. For
     * such a draft, an unchanged origin is one that has not changed since {@code version}.
     *
     * @param paths relative to the origin. A directory is copied without its entries, and a missing path is ignored
     * @throws NamespaceException as {@link #create}; CONDITION_FAILED if the origin has changed since {@code version}; TOO_LARGE above
     *         {@link #MAX_SELECTED_BYTES}; UNSUPPORTED before format 6
     */
    DraftInfo createPartial(String mount, long origin, long version, long toParent, FileName toName,
            List<byte[]> paths, LongConsumer progress);

    /**
     * Makes an existing directory a draft whose base is the origin's current tree. Its next merge makes the origin equal to it. The directory itself gets
     * the mode, owner and extended attributes of the origin.
     *
     * @throws NamespaceException NOT_FOUND; NOT_A_DIRECTORY; INVALID_ARGUMENT if one directory contains the other; UNSUPPORTED before format 6
     */
    DraftInfo attach(String mount, long origin, long draft);

    /** Returns the drafts of a mount by inode, including those in the trash. */
    List<DraftInfo> list(String mount);

    /** Returns the draft that has this directory, or fails with NOT_FOUND. */
    default DraftInfo get(String mount, long draft) {
        return list(mount).stream().filter(one -> one.inode() == draft).findFirst()
                .orElseThrow(() -> DraftInfo.notFound(mount, draft));
    }

    /**
     * Applies the changes that a draft has had since its base version to its origin, in one transaction. The draft's files do not change. A call
     * whose outcome is unknown can be repeated.
     *
     * @param progress receives the number of changes so far. An exception from it cancels the merge
     * @return a result that is not {@linkplain MergeResult#merged merged} if there are conflicts and no winner
     * @throws NamespaceException NOT_FOUND if the draft or its origin was removed; INVALID_ARGUMENT for a version before the base version;
     *         QUOTA_EXCEEDED; TOO_LARGE; CONFLICT if concurrent writers kept changing the same paths
     */
    MergeResult merge(String mount, long draft, MergeOptions options, LongConsumer progress);

    /**
     * Ends a draft and releases its base version.
     *
     * @param keepFiles whether the directory stays as an ordinary one, instead of moving to the trash
     * @throws NamespaceException NOT_FOUND
     */
    DraftInfo drop(String mount, long draft, boolean keepFiles);

    /**
     * Stores one batch of a patch, and extends the leases of its uploads to {@link Patch#LIFETIME_MILLIS}. Repeating the call changes nothing.
     *
     * @param batch counts from 0. Batch 0 starts the attempt, and checks its label
     * @throws NamespaceException NOT_FOUND if the earlier batches are gone; ALREADY_EXISTS for a used label; BLOB_NOT_FOUND; TOO_LARGE; QUOTA_EXCEEDED
     *         if the staged entries alone exceed a quota
     */
    void stagePatch(String mount, Patch patch, int batch, List<PatchEdit> edits);

    /** Returns the state and one batch of the caller's patch. */
    PatchBatch readPatch(String mount, long directory, long id, int batch);

    /**
     * Applies a patch and creates its label in one transaction, and returns the version of the label. Repeating the call returns the same version.
     *
     * @param progress receives the number of edits so far. An exception from it cancels the call
     * @throws NamespaceException CONDITION_FAILED if the directory has changed since the base version, or if a patch with a {@link Lineage} would
     *         discard what no label holds; SNAPSHOT_NOT_FOUND for a missing parent; NOT_FOUND if the patch is gone; or the error of an edit
     */
    long publishPatch(String mount, Patch patch, LongConsumer progress);

    /**
     * Merges versions of a tracked dataset. It needs only read access, and changes neither the dataset nor its labels.
     *
     * @param progress runs regularly. An exception from it cancels the call
     * @throws NamespaceException SNAPSHOT_NOT_FOUND if a version is not of the dataset; UNSUPPORTED before format 10
     */
    VersionMerge.Result mergeVersions(String mount, VersionMerge merge, LongConsumer progress);

    /** Returns those of some labels that a fixed snapshot of a path had, and that were retired from format 10 on. */
    List<String> retiredLabels(String mount, EntryPath path, List<String> labels);

    /** Returns the outermost directories in which the caller's grants allow a new dataset. */
    List<EntryPath> writableDirectories(String mount);

    /** Stores a mark after all commits so far. It needs only read access. */
    HistoryMark markHistory(String mount);

    /** Returns whether this database has the commits before a mark. */
    boolean hasHistory(String mount, HistoryMark mark);
}
