package io.nokv.load.purge;

import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.SourceHealth.AccessTimes;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.posix.FileSystems;
import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The comparison of indexed files with the source. It caches no status, and changes nothing. Used by one thread. */
public final class PurgeCheck implements AutoCloseable {
    /** A file as the index had it. Its path is absolute and escaped. */
    public record Candidate(String path, long inode, long size, long mtimeNs, long ctimeNs) {}

    /**
     * The reason why a file must stay.
     *
     * @param isError whether the file could not be checked
     * @param isMissingTree whether even the first name of the path does not exist
     */
    public record Objection(String reason, boolean isError, boolean isMissingTree) {
        Objection(String reason, boolean isError) {
            this(reason, isError, false);
        }
    }

    private final Posix posix = Posix.open();
    private final FilesInUse inUse = new FilesInUse(posix);
    private final Instant cutoff;
    private final boolean allowsNoatime;
    private final Consumer<String> warnings;
    private final Set<Long> unknownDevices = new HashSet<>();
    private boolean hasReachedDirectory;
    /** The description of a symlink in the checked paths. A symlink from before the cutoff takes precedence. */
    private @Nullable String symlink;
    private boolean isSymlinkOld;

    public PurgeCheck(Instant cutoff, boolean allowsNoatime, Consumer<String> warnings) {
        this.warnings = warnings;
        this.cutoff = cutoff;
        this.allowsNoatime = allowsNoatime;
    }

    /** Returns null if the file is unchanged, and has not been read or written since the cutoff. */
    public @Nullable Objection check(Candidate file) {
        byte[] path = NameEscapes.unescape(file.path);
        int slash = -1;
        for (int i = 0; i < path.length; i++) {
            if (path[i] == 0 || path[0] != '/') {
                return new Objection("the path is relative or contains a NUL", true);
            }
            slash = path[i] == '/' ? i : slash;
        }
        if (slash == path.length - 1 || path.length >= Posix.MAX_PATH_BYTES) {
            return new Objection("the path names no file or is too long", true);
        }
        byte[] parent = Arrays.copyOf(path, Math.max(1, slash));
        try (Posix.Directory directory = posix.openDirectory(parent, true)) {
            byte[] real = directory.realPath();
            if (!Arrays.equals(real, parent)) {
                noteSymlink(parent);
                return new Objection(
                        "the path has a symlink or is not canonical; its directory is " + NameEscapes.escape(real),
                        false);
            }
            hasReachedDirectory = true;
            AccessTimes times = allowsNoatime ? AccessTimes.MAINTAINED : FileSystems.accessTimes(parent);
            if (times == AccessTimes.NOT_MAINTAINED) {
                return new Objection("its file system has noatime, or is FUSE or CephFS, so reads can go unrecorded;"
                        + " pass --allow-noatime to list files that may be in use", true);
            } else if (times == AccessTimes.UNKNOWN && unknownDevices.add(directory.status().device())) {
                warnings.accept("the file system of " + NameEscapes.escape(parent)
                        + " has an unknown type, and may not record reads; check that reading a file changes its access time");
            }
            FileStatus status = directory.freshStatus(Arrays.copyOfRange(path, slash + 1, path.length));
            String difference = difference(file, status);
            if (difference != null) {
                return new Objection(difference, false);
            } else if (inUse.contains(path, status)) {
                return new Objection("a process has it open or mapped", false);
            } else if (!allowsNoatime && status.type() == FileType.FILE && posix.hasNoatimeFlag(path)) {
                return new Objection(
                        "it has the flag of chattr +A, so reads go unrecorded; pass --allow-noatime to list it", true);
            }
            warnIfNew(file, status);
            return null;
        } catch (PosixException e) {
            return e.vanished()
                    ? new Objection("it no longer exists", false, !exists(firstName(path)))
                    : new Objection(String.valueOf(e.getMessage()), true);
        }
    }

    /**
     * Returns the description of a symlink that seems to lead to a whole source, or null. No file behind a symlink
     * passes the check, so its list would never purge anything. Such a symlink is older than the cutoff, or the list
     * has no path without a symlink.
     */
    public @Nullable String sourceSymlink() {
        return isSymlinkOld || !hasReachedDirectory ? symlink : null;
    }

    /** Records the first symlink in the path of a directory. */
    private void noteSymlink(byte[] directory) {
        for (int end = 1; end <= directory.length && !isSymlinkOld; end++) {
            if (end < directory.length && directory[end] != '/') {
                continue;
            }
            byte[] path = Arrays.copyOf(directory, end);
            FileStatus status = posix.status(path, false);
            if (status.type() == FileType.SYMLINK) {
                try (Posix.Directory target = posix.openDirectory(path, true)) {
                    symlink = NameEscapes.escape(path) + " is a symlink to " + NameEscapes.escape(target.realPath());
                }
                isSymlinkOld = Instant.ofEpochSecond(0, status.ctimeNs()).isBefore(cutoff);
                return;
            }
        }
    }

    /** Returns the path up to its first name. */
    private static byte[] firstName(byte[] path) {
        int end = 1;
        while (end < path.length && path[end] != '/') {
            end++;
        }
        return Arrays.copyOf(path, end);
    }

    private boolean exists(byte[] path) {
        try {
            posix.status(path, true);
            return true;
        } catch (PosixException e) {
            return !e.vanished();
        }
    }

    /** Warns about a recent copy with old times. It is still listed, because all files of a migrated file system are such copies. */
    private void warnIfNew(Candidate file, FileStatus status) {
        if (!Instant.ofEpochSecond(0, status.birthNs()).isBefore(cutoff)) {
            warnings.accept(file.path + " was created after the cutoff with older times, as by tar or cp -a;"
                    + " to keep such files, also test source_birth_time in the query");
        }
    }

    /** A new file that reuses the inode number has another ctime, which no program can set. */
    private @Nullable String difference(Candidate file, FileStatus now) {
        if (now.type() == FileType.DIRECTORY) {
            return "it is a directory";
        } else if (now.inode() != file.inode) {
            return "it was replaced";
        } else if (now.size() != file.size || now.mtimeNs() != file.mtimeNs || now.ctimeNs() != file.ctimeNs) {
            return "its size, mtime or ctime has changed";
        }
        Instant written = Instant.ofEpochSecond(0, now.mtimeNs());
        if (!written.isBefore(cutoff)) {
            return "it was written at " + written;
        }
        Instant accessed = Instant.ofEpochSecond(0, now.atimeNs());
        return accessed.isBefore(cutoff) ? null : "it was accessed at " + accessed;
    }

    @Override
    public void close() {
        posix.close();
    }
}
