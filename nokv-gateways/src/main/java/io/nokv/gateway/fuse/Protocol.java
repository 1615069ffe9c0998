package io.nokv.gateway.fuse;

/** The numbers of {@code linux/fuse.h} that are used here, version 7.38. */
final class Protocol {
    static final int MAJOR = 7;
    static final int MINOR = 38;

    // Requests.
    static final int LOOKUP = 1;
    static final int FORGET = 2;
    static final int GETATTR = 3;
    static final int SETATTR = 4;
    static final int READLINK = 5;
    static final int SYMLINK = 6;
    static final int MKNOD = 8;
    static final int MKDIR = 9;
    static final int UNLINK = 10;
    static final int RMDIR = 11;
    static final int RENAME = 12;
    static final int LINK = 13;
    static final int OPEN = 14;
    static final int READ = 15;
    static final int WRITE = 16;
    static final int STATFS = 17;
    static final int RELEASE = 18;
    static final int FSYNC = 20;
    static final int SETXATTR = 21;
    static final int GETXATTR = 22;
    static final int LISTXATTR = 23;
    static final int REMOVEXATTR = 24;
    static final int FLUSH = 25;
    static final int INIT = 26;
    static final int OPENDIR = 27;
    static final int READDIR = 28;
    static final int RELEASEDIR = 29;
    static final int FSYNCDIR = 30;
    static final int GETLK = 31;
    static final int SETLK = 32;
    static final int SETLKW = 33;
    static final int CREATE = 35;
    static final int INTERRUPT = 36;
    static final int DESTROY = 38;
    static final int BATCH_FORGET = 42;
    static final int READDIRPLUS = 44;
    static final int RENAME2 = 45;
    static final int COPY_FILE_RANGE = 47;
    static final int SYNCFS = 50;

    // What INIT agrees on.
    static final int ASYNC_READ = 1;
    static final int POSIX_LOCKS = 1 << 1;
    static final int EXPORT_SUPPORT = 1 << 4;
    static final int BIG_WRITES = 1 << 5;
    static final int FLOCK_LOCKS = 1 << 10;
    static final int DO_READDIRPLUS = 1 << 13;
    static final int READDIRPLUS_AUTO = 1 << 14;
    static final int ASYNC_DIO = 1 << 15;
    static final int PARALLEL_DIROPS = 1 << 18;
    static final int DONT_MASK = 1 << 6;
    static final int POSIX_ACL = 1 << 20;
    static final int MAX_PAGES = 1 << 22;
    static final int CACHE_SYMLINKS = 1 << 23;
    static final int HANDLE_KILLPRIV_V2 = 1 << 28;
    static final int SETXATTR_EXT = 1 << 29;
    /** A second word of flags follows. */
    static final int INIT_EXT = 1 << 30;
    static final int ALL_FEATURES = -1;
    /** In the second word, from Linux 6.6. */
    static final int DIRECT_IO_ALLOW_MMAP = 1 << 4;

    // Which values SETATTR has.
    static final int SET_MODE = 1;
    static final int SET_UID = 1 << 1;
    static final int SET_GID = 1 << 2;
    static final int SET_SIZE = 1 << 3;
    static final int SET_ATIME = 1 << 4;
    static final int SET_MTIME = 1 << 5;
    static final int SET_HANDLE = 1 << 6;
    static final int SET_ATIME_NOW = 1 << 7;
    static final int SET_MTIME_NOW = 1 << 8;
    static final int SET_CTIME = 1 << 10;
    static final int SET_KILL_SUIDGID = 1 << 11;

    static final int SETXATTR_KILL_SGID = 1;
    static final int WRITE_CACHE = 1;
    static final int WRITE_KILL_SUIDGID = 1 << 2;
    static final int OPEN_DIRECT_IO = 1;
    static final int OPEN_KEEP_CACHE = 1 << 1;
    static final int OPEN_CACHE_DIR = 1 << 3;

    // Messages that nobody asked for.
    static final int NOTIFY_INVAL_INODE = 2;
    static final int NOTIFY_INVAL_ENTRY = 3;
    static final int NOTIFY_STORE = 4;
    /** From version 7.45. */
    static final int NOTIFY_PRUNE = 9;
    static final int EXPIRE_ONLY = 1;
    static final int EXPIRE_ONLY_MINOR = 38;

    private Protocol() {}

    /** Returns whether the kernel waits for a reply to this kind of request. */
    static boolean hasReply(int opcode) {
        return opcode != FORGET && opcode != BATCH_FORGET && opcode != INTERRUPT;
    }

    /** Returns whether a request can wait for the blob store, or for the lock of a file that does. */
    static boolean mayUseBlobs(int opcode) {
        return switch (opcode) {
            case READ, WRITE, FLUSH, FSYNC, RELEASE, SETATTR, LINK, RENAME, RENAME2, GETLK, SETXATTR, COPY_FILE_RANGE ->
                true;
            default -> false;
        };
    }

    /** Returns the label of a request in metrics and logs. */
    static String name(int opcode) {
        return switch (opcode) {
            case LOOKUP -> "lookup";
            case GETATTR -> "getattr";
            case SETATTR -> "setattr";
            case READLINK -> "readlink";
            case SYMLINK -> "symlink";
            case MKNOD -> "mknod";
            case MKDIR -> "mkdir";
            case UNLINK -> "unlink";
            case RMDIR -> "rmdir";
            case RENAME, RENAME2 -> "rename";
            case LINK -> "link";
            case OPEN -> "open";
            case READ -> "read";
            case WRITE -> "write";
            case STATFS -> "statfs";
            case RELEASE -> "release";
            case FSYNC -> "fsync";
            case SETXATTR -> "setxattr";
            case GETXATTR -> "getxattr";
            case LISTXATTR -> "listxattr";
            case REMOVEXATTR -> "removexattr";
            case FLUSH -> "flush";
            case OPENDIR -> "opendir";
            case READDIR, READDIRPLUS -> "readdir";
            case RELEASEDIR -> "releasedir";
            case GETLK -> "getlk";
            case SETLK, SETLKW -> "setlk";
            case CREATE -> "create";
            default -> "other";
        };
    }
}
