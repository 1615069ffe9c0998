package io.nokv.load.directory;

import static java.util.Objects.requireNonNull;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.EntryDigest;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.posix.FileSystems;
import io.nokv.load.posix.OwnerNames;
import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.EntryField;
import io.nokv.load.tree.FileIdentity;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.TreePaths;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Turns the files of a local tree into entries.
 *
 * @param failures receives the path and the reason why an attribute or a location is left out
 * @param postponement null if every ACL and handle is read at once
 */
record LocalEntries(ImportOptions options, BiConsumer<byte[], String> failures, @Nullable Postponement postponement) {
    private static final String UNESCAPED = "/-._~";
    private static final String UNREADABLE_ACL = "only the owner gets access, because the ACL cannot be read: ";
    private static final XattrName CEPH_RECURSIVE_BYTES = XattrName.of("ceph.dir.rbytes");

    /**
     * The rule that files with an earlier ctime are probably stored already, so that {@code threads} read their ACLs and handles only on demand.
     *
     * @param source the number of the source for the digests of directories, or 0 for no digests
     */
    record Postponement(long beforeNs, ScanThreads threads, long source) {}

    LocalEntries(ImportOptions options, BiConsumer<byte[], String> failures) {
        this(options, failures, null);
    }

    /** Reads a name that no rule excludes by its path alone. Returns null for an excluded directory. */
    PathReader.@Nullable Found read(Posix.Directory parent, byte[] path, byte[] name, long parentDevice) {
        return read(parent, path, name, parentDevice, status(parent, name));
    }

    FileStatus status(Posix.Directory parent, byte[] name) {
        return parent.status(name, !options.oneFileSystem());
    }

    /** Returns whether directories get digests. Those cover neither extended attributes nor locations. */
    boolean hasDigests() {
        return postponement != null && postponement.source != 0 && !options.xattrs() && !options.locations();
    }

    /** Returns whether the status of a file shows every change since the last scan, so that a digest can stand for the file. */
    boolean isSettled(FileStatus file) {
        return hasDigests() && file.type() != FileType.DIRECTORY && file.linkCount() == 1
                && file.ctimeNs() < requireNonNull(postponement).beforeNs && file.size() <= Tally.ORDINARY_BYTES;
    }

    /** Returns the {@link EntryDigest} of a settled file. */
    long digest(byte[] name, FileStatus file) {
        return EntryDigest.ofFile(name, file.type(), file.mode(), file.uid(), file.gid(), file.size(), file.rdev(),
                file.atimeNs(), file.mtimeNs(), file.ctimeNs(),
                new SourceFacts(allocatedBytes(file), OwnerNames.USERS.of(file.uid()), OwnerNames.GROUPS.of(file.gid()),
                        file.inode(), file.birthNs(), false, file.ctimeNs(),
                        SourceFacts.ScanState.READ, 0, false, requireNonNull(postponement).source, false));
    }

    private static long allocatedBytes(FileStatus file) {
        return file.allocatedBytes() >= 0 && file.allocatedBytes() <= SourceFacts.MAX_ALLOCATED_BYTES
                ? file.allocatedBytes()
                : SourceFacts.UNKNOWN;
    }

    /** Returns the entry of a settled file. It does not access the source. */
    PathEntry ofSettled(byte[] path, FileStatus file, byte @Nullable [] target) {
        PathEntry entry = ofStatus(path, file);
        entry.target = target;
        if (target == null) {
            postpone(entry, file, file.device());
        }
        return entry;
    }

    private void postpone(PathEntry entry, FileStatus status, long parentDevice) {
        ScanThreads threads = requireNonNull(postponement).threads;
        entry.postponedReads = () -> threads.submit(posix -> readPostponed(posix, entry, status, parentDevice));
    }

    /** Works like the method above, for a name whose status is known. */
    PathReader.@Nullable Found read(Posix.Directory parent, byte[] path, byte[] name, long parentDevice,
            FileStatus status) {
        if (status.type() == FileType.DIRECTORY && options.excludes(path, status)) {
            return null;
        }
        PathEntry entry = withoutAcl(path, status, parent, name, parentDevice);
        if (postponement != null && status.ctimeNs() < postponement.beforeNs && !options.xattrs()
                && (entry.isDirectory() || (status.type() != FileType.SYMLINK && status.linkCount() == 1))) {
            postpone(entry, status, parentDevice);
        } else {
            readAclAndHandle(entry, status, parent, name, parentDevice);
        }
        return new PathReader.Found(BytePaths.of(path), entry, status);
    }

    private void readAclAndHandle(PathEntry entry, FileStatus status, Posix.Directory parent, byte[] name,
            long parentDevice) {
        readAcl(entry, status, parent, name);
        if (entry.isDirectory() && status.device() == parentDevice) {
            entry.set(EntryField.SOURCE_HANDLE, parent.handleHash(name));
        }
    }

    /** If the file has changed since its status was read, the ACL may not belong to the mode. Only the owner then has access until the next scan. */
    private void readPostponed(Posix posix, PathEntry entry, FileStatus status, long parentDevice) {
        String path = BytePaths.of(entry.path);
        byte[] above = BytePaths.bytes(BytePaths.parent(path));
        byte[] name = BytePaths.name(path).bytes();
        try (Posix.Directory parent = posix.openDirectory(localPath(above), above.length == 0)) {
            readAclAndHandle(entry, status, parent, name, parentDevice);
            FileStatus now = parent.status(name, !options.oneFileSystem());
            if (now.inode() == status.inode() && now.ctimeNs() == status.ctimeNs()) {
                return;
            }
        } catch (PosixException e) {
            if (!e.vanished()) {
                failures.accept(entry.path, UNREADABLE_ACL + e.getMessage());
            }
        }
        entry.clear(EntryField.SOURCE_HANDLE);
        entry.set(EntryField.MODE, status.mode() & ~077);
    }

    /** Implements {@link io.nokv.load.tree.TreeSource#isParentOfTop}. */
    boolean isParentOfTop(Posix posix, Attributes stored) {
        return FileIdentity.isSame(stored, posix.status(localPath(BytePaths.bytes("..")), true));
    }

    /** Returns whether the entries below a file are read. */
    boolean enters(FileStatus file, long parentDevice) {
        return file.type() == FileType.DIRECTORY && (!options.oneFileSystem() || file.device() == parentDevice);
    }

    PathEntry entry(byte[] path, FileStatus status, Posix.Directory directory, byte[] name, long parentDevice) {
        PathEntry entry = withoutAcl(path, status, directory, name, parentDevice);
        readAcl(entry, status, directory, name);
        return entry;
    }

    private static PathEntry ofStatus(byte[] path, FileStatus status) {
        PathEntry entry = new PathEntry();
        entry.path = path;
        entry.type = status.type();
        entry.set(EntryField.SIZE, status.size());
        entry.set(EntryField.MODE, status.mode());
        entry.set(EntryField.UID, Integer.toUnsignedLong(status.uid()));
        entry.set(EntryField.GID, Integer.toUnsignedLong(status.gid()));
        entry.set(EntryField.RDEV, status.rdev());
        entry.set(EntryField.ATIME, status.atimeNs());
        entry.set(EntryField.MTIME, status.mtimeNs());
        entry.set(EntryField.CTIME, status.ctimeNs());
        entry.set(EntryField.INODE, status.inode());
        entry.set(EntryField.LINK_COUNT, status.linkCount());
        entry.set(EntryField.SOURCE_LINK_COUNT, status.linkCount());
        entry.set(EntryField.SOURCE_INODE, status.inode());
        entry.set(EntryField.SOURCE_BIRTH, status.birthNs());
        entry.set(EntryField.SOURCE_CTIME, status.ctimeNs());
        if (allocatedBytes(status) != SourceFacts.UNKNOWN) {
            entry.set(EntryField.ALLOCATED_BYTES, status.allocatedBytes());
        }
        entry.ownerName = OwnerNames.USERS.of(status.uid());
        entry.groupName = OwnerNames.GROUPS.of(status.gid());
        return entry;
    }

    private PathEntry withoutAcl(byte[] path, FileStatus status, Posix.Directory directory, byte[] name,
            long parentDevice) {
        PathEntry entry = ofStatus(path, status);
        entry.target = status.type() == FileType.SYMLINK ? directory.readLink(name) : null;
        if (entry.isDirectory()) {
            entry.set(EntryField.SIZE, ownSize(status, wanted -> directory.findXattr(name, wanted) != null));
            entry.set(EntryField.MOUNT_POINT, status.isMountPoint(parentDevice) ? 1 : 0);
        }
        if (options.xattrs()) {
            readXattrs(entry, directory, name);
        }

        if (options.locations() && status.type() == FileType.FILE) {
            setLocation(entry);
        }
        return entry;
    }

    /** Returns the size to store. CephFS reports the sum of all files below a directory as its size, which totals would count again at each level. */
    static long ownSize(FileStatus status, Predicate<XattrName> hasXattr) {
        try {
            return status.type() == FileType.DIRECTORY && status.size() > status.allocatedBytes()
                    && hasXattr.test(CEPH_RECURSIVE_BYTES) ? 0 : status.size();
        } catch (PosixException _) {
            // The listing of the directory reports the failure.
            return status.size();
        }
    }

    /** If the extended attributes cannot be read or stored, the failure is reported and the stored attributes are kept. */
    private void readXattrs(PathEntry entry, Posix.Directory directory, byte[] name) {
        List<Xattr> found;
        try {
            found = directory.xattrs(name);
        } catch (PosixException e) {
            failures.accept(entry.path, String.valueOf(e.getMessage()));
            return;
        }
        long bytes = found.stream().mapToLong(xattr -> xattr.name().length() + xattr.value().length).sum();
        if (found.size() > NamespaceLimits.MAX_XATTRS || bytes > NamespaceLimits.MAX_XATTRS_BYTES) {
            failures.accept(entry.path,
                    "skipped the extended attributes of " + shown(entry.path) + ": it has " + found.size()
                            + " attributes of " + bytes + " bytes, and the limits are " + NamespaceLimits.MAX_XATTRS
                            + " attributes and " + NamespaceLimits.MAX_XATTRS_BYTES + " bytes");
            return;
        }
        entry.xattrs = found;
        entry.hasAllXattrs = true;
    }

    /** Reads the access ACL, because the mode alone would give the mask's rights to the whole group, and would drop the entries that deny access. */
    private void readAcl(PathEntry entry, FileStatus status, Posix.Directory directory, byte[] name) {
        if (entry.hasAllXattrs || status.type() == FileType.SYMLINK) {
            return;
        }
        try {
            Xattr acl = directory.findXattr(name, PosixAcl.ACCESS);
            entry.xattrs = acl == null ? List.of() : List.of(acl);
            entry.hasOnlyAcl = true;
        } catch (PosixException e) {
            if (e.errno() == PosixException.ENOENT) {
                throw e;
            }
            entry.set(EntryField.MODE, status.mode() & ~077);
            failures.accept(entry.path,
                    UNREADABLE_ACL + e.getMessage());
        }
    }

    private void setLocation(PathEntry entry) {
        String location = uri(entry.path);
        if (location.length() > Content.MAX_LOCATION_BYTES) {
            failures.accept(entry.path,
                    "the location of " + shown(entry.path) + " exceeds " + Content.MAX_LOCATION_BYTES
                            + " bytes and is not recorded");
        } else {
            entry.content = Content.ofLocation(0, location).withMtimePin(entry.get(EntryField.MTIME, 0));
        }
    }

    /** Returns the location of the file at a path. */
    String uri(byte[] path) {
        StringBuilder out = new StringBuilder();
        for (byte b : localPath(path)) {
            if (b > 0 && (Character.isLetterOrDigit(b) || UNESCAPED.indexOf(b) >= 0)) {
                out.append((char) b);
            } else {
                out.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
            }
        }
        return "file://" + out.toString().replaceAll("/(\\.?/)+", "/");
    }

    /** Returns a path as the operating system takes it. */
    byte[] localPath(byte[] path) {
        byte[] top = options.source();
        return top.length > 0 && top[top.length - 1] == '/' ? Bytes.concat(top, path) : TreePaths.join(top, path);
    }

    /** Implements {@link io.nokv.load.tree.TreeSource#hasStableInodes}. It reads a directory, because the call would follow a symlink. */
    boolean hasStableInodes(PathEntry entry) {
        return FileSystems.hasStableInodes(
                localPath(entry.isDirectory()
                        ? entry.path
                        : BytePaths.bytes(BytePaths.parent(BytePaths.of(entry.path)))));
    }

    String shown(byte[] path) {
        return NameEscapes.escape(localPath(path));
    }

    /** Keeps a location that refers to the file itself and pins its new mtime, even without {@link ImportOptions#locations}. */
    void adjustContent(PathEntry entry, Content stored) {
        if (stored.kind() == Content.Kind.LOCATION && stored.location().equals(uri(entry.path))) {
            entry.content = (stored.size() == entry.get(EntryField.SIZE, 0)
                    ? stored
                    : Content.ofLocation(0, stored.location())).withMtimePin(entry.get(EntryField.MTIME, 0));
        }
    }
}
