package io.nokv.gateway.fuse;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.gateway.GatewayMetrics;

/** The numbers of Linux for what went wrong. */
final class Errno {
    static final int EPERM = 1;
    static final int ENOENT = 2;
    static final int EINTR = 4;
    static final int EIO = 5;
    static final int EBADF = 9;
    static final int EAGAIN = 11;
    static final int EACCES = 13;
    static final int EBUSY = 16;
    static final int EEXIST = 17;
    static final int EXDEV = 18;
    static final int ENODEV = 19;
    static final int ENOTDIR = 20;
    static final int EISDIR = 21;
    static final int EINVAL = 22;
    static final int ENOSPC = 28;
    static final int EROFS = 30;
    static final int EMLINK = 31;
    static final int ERANGE = 34;
    static final int EDEADLK = 35;
    static final int ENAMETOOLONG = 36;
    static final int ENOLCK = 37;
    static final int ENOSYS = 38;
    static final int ENOTEMPTY = 39;
    static final int ELOOP = 40;
    static final int ENODATA = 61;
    static final int EOPNOTSUPP = 95;
    static final int ECONNABORTED = 103;
    static final int ENOTCONN = 107;
    static final int ESTALE = 116;
    static final int EDQUOT = 122;

    private Errno() {}

    /** What a request is refused with. */
    static final class Refusal extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final int errno;

        Refusal(int errno) {
            super("errno " + errno, null, false, false);
            this.errno = errno;
        }
    }

    /** Returns the label of an errno in metrics. Errors that programs provoke in normal operation share one. */
    static String outcome(int errno) {
        return switch (errno) {
            case 0 -> GatewayMetrics.OK;
            case EIO -> "EIO";
            case EINTR -> "EINTR";
            case EACCES -> "EACCES";
            case ENOSPC -> "ENOSPC";
            case EDQUOT -> "EDQUOT";
            case EROFS -> "EROFS";
            case ESTALE -> "ESTALE";
            default -> "rejected";
        };
    }

    static int of(NamespaceException e) {
        return switch (e.reason()) {
            case NOT_FOUND, SNAPSHOT_NOT_FOUND -> ENOENT;
            case ALREADY_EXISTS -> EEXIST;
            case NOT_A_DIRECTORY -> ENOTDIR;
            case IS_A_DIRECTORY -> EISDIR;
            case NOT_EMPTY -> ENOTEMPTY;
            case NAME_TOO_LONG, PATH_TOO_LONG -> ENAMETOOLONG;
            case INVALID_NAME, INTO_ITSELF, INVALID_ARGUMENT -> EINVAL;
            case CROSS_MOUNT -> EXDEV;
            case TOO_MANY_LINKS -> EMLINK;
            case TOO_MANY_SYMLINKS -> ELOOP;
            case QUOTA_EXCEEDED -> EDQUOT;
            // A mount disappears only for a user who has lost all privileges in it. readdir(3) takes ENOENT for the end of a listing.
            case MOUNT_NOT_FOUND, NOT_PERMITTED, NOT_AUTHENTICATED, PERMISSION_DENIED -> EACCES;
            case OPERATION_NOT_PERMITTED -> EPERM;
            case XATTR_NOT_FOUND -> ENODATA;
            case MOUNT_RETIRED, READ_ONLY -> EROFS;
            case NO_SPACE, TOO_LARGE -> ENOSPC;
            case UNSUPPORTED -> EOPNOTSUPP;
            case CANCELLED -> EINTR;
            default -> EIO;
        };
    }

    /** Returns the errno of a request about an open file, for which a missing inode means a stale handle. */
    static int ofOpenFile(Exception e) {
        return e instanceof NamespaceException rejected && rejected.reason() == Reason.NOT_FOUND ? ESTALE : of(e);
    }

    /** Returns the errno of any failure. An error of a local file maps to ENOSPC if the disk is full, and otherwise to EIO. */
    static int of(Exception e) {
        return switch (e) {
            case Refusal refusal -> refusal.errno;
            case NamespaceException rejected -> of(rejected);
            default -> String.valueOf(e.getMessage()).contains("No space left") ? ENOSPC : EIO;
        };
    }
}
