package io.nokv.load.tree;

/** The numeric fields that a {@link PathEntry} can give. Times are nanoseconds since 1970. */
public enum EntryField {
    SIZE,
    /** An estimate of the size. A new file gets it, but it never changes a stored file. */
    ROUNDED_SIZE,
    MODE,
    UID,
    GID,
    RDEV,
    ATIME,
    MTIME,
    CTIME,
    /** The number of the file in the source. An entry with a nonzero number and no {@link PathEntry#linkTo} is a file of its own. */
    INODE,
    LINK_COUNT,
    LIMIT_BYTES,
    LIMIT_INODES,
    /** The number that the new inode takes in a restored mount. */
    KEPT_INODE,
    ALLOCATED_BYTES,
    /** The inode number in the file system, which is stored. With {@link #SOURCE_BIRTH}, it identifies the file after a move. */
    SOURCE_INODE,
    SOURCE_BIRTH,
    /** 1 if a file system is mounted on the directory, and 0 if none is. */
    MOUNT_POINT,
    /** 1 if the file has an access ACL whose entries the source does not give. */
    UNKNOWN_ACL,
    SOURCE_CTIME,
    /** The number of a file's hard links in the file system, which is stored. {@link #LINK_COUNT} may count fewer names. */
    SOURCE_LINK_COUNT,
    /** The hash of a directory's file handle. */
    SOURCE_HANDLE,
    /** 1 if the entry belongs in the identity map. */
    MAPPED
}
