package io.nokv.fsmeta.api;

import io.nokv.base.error.FailureCode;

/**
 * Why the namespace refused or failed: the one enum behind gRPC statuses, {@code ErrorInfo} reasons and SQLSTATEs.
 * Names are a promise to clients. The manual is generated from the comments of the constants.
 */
public enum Reason {
    // What POSIX would answer.
    /** The name, inode or other object does not exist. */
    NOT_FOUND,
    /** The name, mount, quota, index or unique key exists. */
    ALREADY_EXISTS,
    /** The entry is not a directory (ENOTDIR). */
    NOT_A_DIRECTORY,
    /** The entry is a directory (EISDIR). */
    IS_A_DIRECTORY,
    /** The directory has entries. */
    NOT_EMPTY,
    /** The name is not valid. */
    INVALID_NAME,
    /** The name has more than 255 bytes. */
    NAME_TOO_LONG,
    /** The path has more than 4,096 bytes or 256 components. */
    PATH_TOO_LONG,
    /** A directory would move below itself. */
    INTO_ITSELF,
    /** A rename, path or inode number crosses mounts. */
    CROSS_MOUNT,
    /** A file would have more than 65,000 names, or a directory more than 2^31 - 3 subdirectories. */
    TOO_MANY_LINKS,
    /** Resolving the path followed more than 40 symlinks. */
    TOO_MANY_SYMLINKS,
    /** The change would exceed a quota. */
    QUOTA_EXCEEDED,
    /** The user lacks a privilege, or the table, column or trash directory is read-only. */
    NOT_PERMITTED,
    /** The mode or ACL denies access (EACCES). */
    PERMISSION_DENIED,
    /** Linux's rules forbid the operation, such as {@code chown} without root (EPERM). */
    OPERATION_NOT_PERMITTED,
    /** The extended attribute does not exist. */
    XATTR_NOT_FOUND,

    // Who asks.
    /** The user, password, token or access key was rejected. */
    NOT_AUTHENTICATED,

    // Mounts, snapshots, sessions, versions, watches.
    /** The mount is missing or hidden from the user. */
    MOUNT_NOT_FOUND,
    /** The mount is retired, which makes it permanently read-only. */
    MOUNT_RETIRED,
    /** This code is reserved, and does not occur. */
    MOUNT_CONFLICT,
    /** The snapshot does not exist. */
    SNAPSHOT_NOT_FOUND,
    /** The gRPC session has ended or never existed. */
    SESSION_NOT_FOUND,
    /** The index is missing or still being built. */
    INDEX_NOT_FOUND,
    /** The blob has been released for deletion, or belongs to another mount, or the lease of its upload has expired. */
    BLOB_NOT_FOUND,
    /**
     * Another client has written to the range that you tried to compact. In Python, it also means that the object at a file's location has
     * changed.
     */
    CONTENT_CHANGED,
    /** The version is no longer retained. */
    VERSION_TOO_OLD,
    /** The version is in the future. */
    VERSION_IN_FUTURE,
    /** The cursor of a watch is too old or too new, or the journal no longer has the requested changes. */
    WATCH_EXPIRED,
    /** The watch has too many unread events. */
    WATCH_OVERFLOW,
    /** A crash has undone asynchronous commits. */
    CHANGES_LOST,
    /** A subtree authority reserves the tree for one writer, and the caller is not that writer. */
    FENCED,

    // Requests.
    /** An argument is invalid. */
    INVALID_ARGUMENT,
    /** The request or response exceeds a limit. */
    TOO_LARGE,
    /** The port is a replica port, or the disk has failed. */
    READ_ONLY,
    /** The request ID was already used for a different change. */
    REQUEST_ID_REUSED,

    // Concurrency and state of the database.
    /** The transaction conflicted with another one, and had no effect. Run it again from its start. */
    CONFLICT,
    /** The server cannot take the request now. For example, it has too many requests, or a region has no leader or no majority. */
    OVERLOADED,
    /** The deadline passed. The request has not committed, unless it is idempotent, and therefore safe to send again. */
    TIMEOUT,
    /** The client cancelled, or a statement exceeded its time limit. */
    CANCELLED,
    /** The change may have committed. Over gRPC, retry with the same request ID. */
    UNKNOWN_OUTCOME,
    /** The disk is full or nearly full. */
    NO_SPACE,
    /** Another process has locked the database or backup destination. */
    LOCKED,
    /** Stored data is damaged. Run {@code nokv fsck}, and check the server log. */
    CORRUPTION,
    /** An I/O operation or connection failed. */
    IO_ERROR,
    /** The server is shutting down. */
    CLOSED,
    /** The operation is not available in this release, in this deployment mode, or to a caller with this POSIX identity. */
    UNSUPPORTED,
    /** NoKV has a bug. Search the server log for the incident number in the message. */
    INTERNAL,

    // Conditional changes.
    /** A condition does not hold, or a claimed change is already finished. */
    CONDITION_FAILED;

    /** Returns whether the same call may succeed later. */
    public boolean isTemporary() {
        return this == OVERLOADED || this == CONFLICT || this == TIMEOUT || this == UNKNOWN_OUTCOME || this == IO_ERROR
                || this == CLOSED;
    }

    /** Whether the same request can succeed later without a change by the caller. */
    public boolean retryable() {
        return switch (this) {
            case CONFLICT, OVERLOADED, TIMEOUT, UNKNOWN_OUTCOME, NO_SPACE, LOCKED -> true;
            case NOT_FOUND, ALREADY_EXISTS, NOT_A_DIRECTORY, IS_A_DIRECTORY,
                    NOT_EMPTY, INVALID_NAME, NAME_TOO_LONG,
                    PATH_TOO_LONG, INTO_ITSELF, CROSS_MOUNT, TOO_MANY_LINKS, TOO_MANY_SYMLINKS, QUOTA_EXCEEDED,
                    NOT_PERMITTED, PERMISSION_DENIED,
                    OPERATION_NOT_PERMITTED, XATTR_NOT_FOUND, MOUNT_NOT_FOUND, MOUNT_RETIRED, MOUNT_CONFLICT,
                    SNAPSHOT_NOT_FOUND, SESSION_NOT_FOUND, INDEX_NOT_FOUND, BLOB_NOT_FOUND, CONTENT_CHANGED,
                    VERSION_TOO_OLD,
                    VERSION_IN_FUTURE, WATCH_EXPIRED, WATCH_OVERFLOW, CHANGES_LOST, FENCED, CONDITION_FAILED,
                    INVALID_ARGUMENT, TOO_LARGE,
                    READ_ONLY,
                    REQUEST_ID_REUSED, NOT_AUTHENTICATED, CANCELLED, CORRUPTION, IO_ERROR, CLOSED, UNSUPPORTED,
                    INTERNAL ->
                false;
        };
    }

    /** Whether the database failed: the request was not refused for what it asks, or for how much is asked at once. */
    public boolean isFailure() {
        return switch (this) {
            case IO_ERROR, NO_SPACE, LOCKED, CORRUPTION, INTERNAL, READ_ONLY, CLOSED -> true;
            case NOT_FOUND, PERMISSION_DENIED, OPERATION_NOT_PERMITTED, ALREADY_EXISTS, NOT_A_DIRECTORY, IS_A_DIRECTORY,
                    NOT_EMPTY, INVALID_NAME, NAME_TOO_LONG,
                    PATH_TOO_LONG, INTO_ITSELF, CROSS_MOUNT, TOO_MANY_LINKS, TOO_MANY_SYMLINKS, QUOTA_EXCEEDED,
                    NOT_PERMITTED, XATTR_NOT_FOUND, NOT_AUTHENTICATED, MOUNT_NOT_FOUND, MOUNT_RETIRED, MOUNT_CONFLICT,
                    SNAPSHOT_NOT_FOUND, SESSION_NOT_FOUND, INDEX_NOT_FOUND, BLOB_NOT_FOUND, CONTENT_CHANGED,
                    VERSION_TOO_OLD,
                    VERSION_IN_FUTURE, WATCH_EXPIRED, WATCH_OVERFLOW, CHANGES_LOST, FENCED, CONDITION_FAILED,
                    INVALID_ARGUMENT, TOO_LARGE,
                    REQUEST_ID_REUSED,
                    CONFLICT, OVERLOADED, TIMEOUT, CANCELLED, UNKNOWN_OUTCOME, UNSUPPORTED ->
                false;
        };
    }

    /**
     * Returns whether this rejection of a retry also rules out the earlier attempts under the same request id. The other reasons can arise before the
     * id is looked up, or prevent the rejection from being stored.
     */
    public boolean isConclusive() {
        return switch (this) {
            case CONFLICT, OVERLOADED, TIMEOUT, CANCELLED, UNKNOWN_OUTCOME, NO_SPACE, LOCKED, CORRUPTION, IO_ERROR,
                    CLOSED, READ_ONLY, UNSUPPORTED, INTERNAL, NOT_PERMITTED, NOT_AUTHENTICATED, MOUNT_NOT_FOUND ->
                false;
            case NOT_FOUND, PERMISSION_DENIED, OPERATION_NOT_PERMITTED, ALREADY_EXISTS, NOT_A_DIRECTORY, IS_A_DIRECTORY,
                    NOT_EMPTY, INVALID_NAME, NAME_TOO_LONG, PATH_TOO_LONG, INTO_ITSELF, CROSS_MOUNT, TOO_MANY_LINKS,
                    TOO_MANY_SYMLINKS, QUOTA_EXCEEDED, XATTR_NOT_FOUND, MOUNT_RETIRED, MOUNT_CONFLICT,
                    SNAPSHOT_NOT_FOUND, SESSION_NOT_FOUND, INDEX_NOT_FOUND, BLOB_NOT_FOUND, CONTENT_CHANGED,
                    VERSION_TOO_OLD, VERSION_IN_FUTURE,
                    WATCH_EXPIRED, WATCH_OVERFLOW, CHANGES_LOST, FENCED, CONDITION_FAILED, INVALID_ARGUMENT, TOO_LARGE,
                    REQUEST_ID_REUSED ->
                true;
        };
    }

    /** The reason a failure of the layers below shows as. */
    public static Reason of(FailureCode code) {
        return switch (code) {
            case INVALID_ARGUMENT -> INVALID_ARGUMENT;
            case IO_ERROR -> IO_ERROR;
            case NO_SPACE -> NO_SPACE;
            case CORRUPTION -> CORRUPTION;
            case FILE_NOT_FOUND, FILE_EXISTS -> IO_ERROR;
            case LOCKED -> LOCKED;
            case CLOSED -> CLOSED;
            case READ_ONLY -> READ_ONLY;
            case OVERLOADED -> OVERLOADED;
            case TIMEOUT -> TIMEOUT;
            case CANCELLED -> CANCELLED;
            case UNKNOWN_OUTCOME -> UNKNOWN_OUTCOME;
            case VERSION_TOO_OLD -> VERSION_TOO_OLD;
            case UNSUPPORTED_VERSION -> UNSUPPORTED;
            case INTERNAL -> INTERNAL;
            case TOO_LARGE -> TOO_LARGE;
        };
    }
}
