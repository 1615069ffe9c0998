package io.nokv.load.posix;

/** A call refused by the operating system. */
public final class PosixException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Operation not permitted. */
    public static final int EPERM = 1;
    /** No such file or directory. */
    public static final int ENOENT = 2;
    /** Permission denied. */
    public static final int EACCES = 13;
    /** Not a directory. */
    public static final int ENOTDIR = 20;
    /** Invalid argument; from readlink: no longer a symlink. */
    public static final int EINVAL = 22;
    /** Too many symbolic links; from an open that follows none: a symlink now. */
    public static final int ELOOP = 40;
    /** The path exceeds the system's limit. */
    public static final int ENAMETOOLONG = 36;
    /** No such extended attribute. */
    public static final int ENODATA = 61;
    /** The file system has no extended attributes. */
    public static final int ENOTSUP = 95;
    /** The call has not returned. */
    public static final int ETIMEDOUT = 110;
    /** Stale file handle. */
    public static final int ESTALE = 116;

    private final int errno;

    PosixException(String call, String path, int errno, String reason) {
        super(path + ": " + reason + " (" + call + ")");
        this.errno = errno;
    }

    /** Returns the failure of a call that was given up, or not made, because the file system at {@code path} hangs. */
    public static PosixException hung(String path) {
        return new PosixException("timeout", path, ETIMEDOUT, "the file system does not respond");
    }

    public int errno() {
        return errno;
    }

    /** Returns whether this process cannot access the file at all, in contrast to a failure that may pass. */
    public boolean isDenied() {
        return errno == EACCES || errno == EPERM || errno == ENAMETOOLONG;
    }

    /** Whether the name is no longer there, or no longer what it was a moment ago. */
    public boolean vanished() {
        return errno == ENOENT || errno == ENOTDIR || errno == ELOOP || errno == EINVAL;
    }
}
