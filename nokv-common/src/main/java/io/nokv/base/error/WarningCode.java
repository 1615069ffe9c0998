package io.nokv.base.error;

import java.util.Locale;

/** The kinds of warnings that commands print. Scripts match their names, so never rename one. The manual lists the comments. */
public enum WarningCode {
    /** A variable or an option selects another database or mount than the project, the login or the folder does. */
    DATABASE_CHOICE,
    /** The server has returned a warning for the SQL statement of the command. */
    SERVER_NOTICE,
    /** The command has done its work, but could not make an additional check. */
    INCOMPLETE_CHECK,
    /** The command has left a user, a snapshot or a cache entry that you should remove or update. */
    UNFINISHED_CLEANUP,
    /** Git would record a file that must stay out of it, or omit one that it needs. */
    GIT_SETUP,
    /** More users can read a secret, a blob store or a file than you may intend. */
    EXPOSED_DATA,
    /** The blob store lacks bytes of some files, or has damaged ones. */
    MISSING_BLOBS,
    /** A version refers to bytes that NoKV does not store, so it cannot keep them. */
    UNKEPT_BYTES,
    /** No label keeps a version, so it can expire. */
    UNKEPT_VERSION,
    /** A path names another directory than it did, which lacks the grants, quota and attributes of the earlier one. */
    REPLACED_DIRECTORY,
    /** Custom attributes may belong to another file after a rename, or were not kept. */
    MOVED_ATTRIBUTES,
    /** A merge has undone a change, or has kept two copies of an entry. */
    MERGE_RESULT,
    /** A dry run has found that the push would be rejected. */
    STALE_FOLDER,
    /** A push or a pull includes files that are rarely meant, such as a Git repository, or that can run code. */
    UNEXPECTED_FILES,
    /** A restore, a rollback or an export has omitted or changed objects, or a purge deletes them. */
    OMITTED_OBJECTS,
    /** A backup does not protect its blobs, or old backups or holds could not be removed. */
    BACKUP_PROTECTION,
    /** The verification of a backup is incomplete, or its result could not be recorded. */
    DAMAGED_BACKUP,
    /** The times of some backups are unreliable, because a clock was wrong. */
    MISTIMED_BACKUP,
    /** An exclusion of an import probably matches nothing, or not what you meant. */
    EXCLUSION,
    /** A part of the source has disappeared or cannot be read, so the index may differ from it. */
    UNREAD_SOURCE,
    /** A time, a group, an ACL or a source fact could not be stored as the source has it. */
    ALTERED_ATTRIBUTES,
    /** A scan has suspended or resumed grants, or has replaced a directory that has grants, a quota or snapshots. */
    GRANT_STATE,
    /** The times of a file may not show whether it is in use. */
    UNRELIABLE_TIMES,
    /** A check of {@code nokv doctor} has the severity warning. */
    DOCTOR;

    /** Returns the name that users see, such as {@code missing-blobs}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
