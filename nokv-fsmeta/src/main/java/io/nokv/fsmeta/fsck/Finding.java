package io.nokv.fsmeta.fsck;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.FileName;

/**
 * Something that does not agree.
 *
 * @param inode the inode or directory concerned, 0 when it is the mount
 * @param name the entry concerned, or null
 * @param detail a sentence for people
 */
public record Finding(Kind kind, String mount, long inode, FileName name, String detail) {
    /** Returns the finding for a row that cannot be decoded. Rethrows a failure of the store itself, which ends the check. */
    static Finding ofDamage(String mount, byte[] key, NokvException e) {
        if (e.code() != FailureCode.CORRUPTION && e.code() != FailureCode.UNSUPPORTED_VERSION) {
            throw e;
        }
        return new Finding(Kind.DAMAGED_ROW, mount, 0, null, Bytes.show(key) + ": " + e.getMessage());
    }

    public enum Kind {
        /** A key or value that cannot be read. */
        DAMAGED_ROW,
        /** A row where no row of its kind belongs. */
        STRAY_ROW,
        /** An entry names an inode that is not there. */
        DENTRY_WITHOUT_INODE,
        /** An entry names an inode whose row says that it is somewhere or something else. */
        DENTRY_DISAGREES,
        /** An inode's row names an entry that is not there, or an inode has no name. */
        INODE_WITHOUT_DENTRY,
        /** A directory from which no way leads up to the root: detached, or in a cycle. */
        UNREACHABLE,
        /** A directory without its counters. */
        DIRECTORY_WITHOUT_STATE,
        /** The number of entries is not what the directory's counter says. */
        ENTRY_COUNT,
        /** The number of subdirectories is not what the directory's counter says. */
        SUBDIRECTORY_COUNT,
        /** The number of names of a hard-linked inode is not its link count. */
        LINK_COUNT,
        /** A hard-linked inode is charged in a directory that has no name of it. */
        HOME_WITHOUT_NAME,
        /** An extended attribute of an inode that is not there, or that says it has none. */
        XATTR,
        /** An index over extended attributes that does not have what they are. */
        INDEX,
        /** The content of a file, or the reference count of a blob, disagrees with the rows that refer to it. */
        CONTENT,
        /** What is charged in a directory is not what its counters say. */
        CHARGE,
        /** The usage of a scope is not the sum of what is below it, or more than its grant. */
        USAGE,
        /** The subtree totals are not the sums of the counters of the directories. */
        TOTALS,
        /** A quota without its directory, a usage or grant without its quota, or another number of quotas than the mount's row says. */
        QUOTA,
        /** A number in use that could be given out again. */
        NUMBER_ABOVE_FENCE,
        /** A permanent table whose catalog rows disagree, or whose restore is unfinished. */
        TABLE
    }
}
