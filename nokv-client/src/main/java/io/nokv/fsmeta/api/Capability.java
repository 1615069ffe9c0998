package io.nokv.fsmeta.api;

import io.nokv.base.format.StorageFormat;
import java.util.List;

/**
 * A group of calls or options that the servers of some releases lack. Servers announce the names of these constants, so
 * never rename one. A capability that stores new rows also needs its {@link io.nokv.base.format.FormatFeature}.
 */
public enum Capability {
    PATH_CALLS(3, "a call by path", "Apply", "Stat", "ListPath"),
    CONTENTS(3, "storing the content of files", "WriteContent", "GetContent", "BatchGetContent", "BeginUploads",
            "RenewUploads", "AbortUploads", "ListReleasedBlobs", "AcknowledgeBlobs"),
    ONLINE_CHECKS(3, "checking a running database", "CheckDatabase"),
    ROW_BACKUPS(3, "a backup of rows", "CopyCluster"),

    BACKUP_HOLDS(4, "a hold on the blobs of a backup", "BeginHold", "FinishHold", "ListHolds", "DropHold"),
    BLOB_STORES(4, "managing a blob store", "SetMountStorage", "GetBlobOwnership", "SetBlobOwnership", "GetBlobStates"),
    SOURCES(4, "following a source", "ChangeSource", "ListSources"),
    JOURNALS(4, "a journal", "SetJournal", "DropJournal", "GetJournal", "ReadChanges", "CreateConsumer", "DropConsumer",
            "ListConsumers", "ClaimChanges", "ReleaseChanges"),
    SNAPSHOT_RETENTION(4, "managing the retention of snapshots", "SetSnapshotSchedule", "ListSnapshotSchedules",
            "NarrowSnapshot", "ConfigureSnapshots", "EstimateSnapshotSpace"),

    DRAFTS(5, "a draft", "CreateDraft", "MergeDraft", "ListDrafts", "DropDraft"),
    VERSIONS(5, "versioning a directory", "CreateFixedSnapshot", "ResolveVersion", "DiffTrees", "Rollback"),
    SNAPSHOT_BLOB_SIZES(5, "measuring blobs", "MeasureSnapshotBlobs"),
    REFRESHES(5, "refreshing the facts of a file"),
    TABLE_RESTORES(5, "restoring tables", "RestoreTables"),

    ATTACHED_DRAFTS(6, "attaching a draft", "AttachDraft"),
    SOURCE_IDENTITIES(6, "finding entries by their identity", "FindIdentities"),
    OWNED_OBJECTS(6, "listing the objects of a mount", "ListOwnedObjects"),
    MOUNT_RESTORES(6, "restoring this object", "RestoreMount"),
    IMPLIED_DIRECTORIES(6, "checking whether a directory is implied"),
    RETAINED_BLOB_SIZES(6, "measuring the retained blobs", "MeasureRetainedBlobs"),

    PUSHES(7, "a push", "StagePatch", "ReadPatch", "PublishPatch"),
    HISTORY_MARKS(7, "a history mark", "MarkHistory", "CheckHistory"),
    RESTORE_DESCRIPTIONS(7, "describing the target of a restore"),
    SESSION_DIRECTORIES(7, "a session with a directory"),

    BLOB_TRANSFERS(8, "a transfer of blobs through the server", "ReadBlobs", "WriteBlobs", "ProbeBlobStore"),
    BLOB_MOVES(8, "listing or moving blobs", "ListBlobs", "MoveBlobs"),
    DIRECTORY_LEASES(8, "a directory lease", "LeaseDirectory", "RenewDirectoryLeases"),
    FINALIZED_UPGRADES(8, "nokv upgrade", "GetStorageFormat", "FinalizeUpgrade"),
    MOUNT_OPTIONS(8, "an option of a mount", "SetMountOption"),
    WRITE_LIMITS(8, "finding the limits of a file", "GetWriteLimits"),
    ATTACHMENTS(8, "finding what is attached to a directory", "GetAttachments"),
    RECORDED_SCANS(8, "recording a scan", "RecordScan", "ListImports", "ListKeptAttributes"),
    CHILD_VERSIONS(9, "publishing a child of a version"),
    LABEL_EVENTS(9, "watching for labels"),
    ;

    private final int release;
    private final String description;
    @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list.
    private final List<String> calls;

    /**
     * Declares a capability.
     *
     * @param release the minor version of the first release that has it
     * @param calls the RPCs that it adds
     */
    Capability(int release, String description, String... calls) {
        this.release = release;
        this.description = description;
        this.calls = List.of(calls);
    }

    /** Returns the message for a server that lacks this capability. */
    public String requirement() {
        return description + " requires a server of release " + StorageFormat.releaseOf(release) + " or later";
    }

    int release() {
        return release;
    }

    List<String> calls() {
        return calls;
    }
}
