package io.nokv.load.directory;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.EntryField;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.TreePaths;
import io.nokv.load.tree.TreeSource;
import io.nokv.load.tree.TreeWriter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads a local tree depth first, with the names of each directory in byte order, and passes its entries to a {@link TreeWriter}. */
final class DirectorySource implements TreeSource {
    private static final String UNESCAPED = "/-._~";
    private static final byte[] SELF = {'.'};

    /** A directory on the way to the current entry. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Level(byte[] path, Iterator<byte[]> names) {}

    /** The first name of a hard-linked file, and the number of its names that may still come. */
    private static final class FirstName {
        private final byte[] path;
        private long remaining;

        FirstName(byte[] path, long remaining) {
            this.path = path;
            this.remaining = remaining;
        }
    }

    private final ImportOptions options;
    private final Tally tally;
    private final Posix posix;
    private final Deque<Level> levels = new ArrayDeque<>();
    private final Map<ImportOptions.FileId, FirstName> firstNames = new HashMap<>();
    /** The directory of the deepest level, or null. Its ancestors are closed, so a deep tree needs no more descriptors than a flat one. */
    private Posix.@Nullable Directory opened;
    private long device;
    private volatile boolean isEmpty;

    DirectorySource(ImportOptions options, Tally tally, Posix posix) {
        this.options = options;
        this.tally = tally;
        this.posix = posix;
    }

    /**
     * Passes all entries to the writer.
     *
     * @throws PosixException if the top directory cannot be read
     */
    void read(TreeWriter writer) {
        try {
            readTop(writer);
            while (!levels.isEmpty()) {
                Level level = levels.element();
                if (level.names.hasNext()) {
                    read(level, level.names.next(), writer);
                } else {
                    closeDirectory();
                    levels.pop();
                }
            }
        } finally {
            closeDirectory();
        }
    }

    private void readTop(TreeWriter writer) {
        byte[] path = new byte[0];
        Posix.Directory top = open(path);
        FileStatus status = top.status();
        device = status.device();
        tally.bytes(status.size());
        PathEntry entry = entry(path, status, top, SELF);
        enter(path);
        isEmpty = !levels.element().names.hasNext();
        writer.accept(entry);
    }

    private void read(Level level, byte[] name, TreeWriter writer) {
        byte[] path = TreePaths.join(level.path, name);
        FileStatus status;
        PathEntry entry;
        try {
            Posix.Directory directory = open(level.path);
            status = directory.status(name);
            if (status.type() == FileType.DIRECTORY && options.excluded().contains(ImportOptions.FileId.of(status))) {
                tally.excluded();
                writer.skip(path);
                return;
            }
            entry = entry(path, status, directory, name);
        } catch (PosixException e) {
            tally.note(e);
            writer.skip(path);
            return;
        }
        if (entry.isDirectory()) {
            entry.isPartial = (options.oneFileSystem() && status.device() != device) || !tryEnter(path);
        } else if (status.linkCount() > 1) {
            entry.linkTo = firstName(path, status);
        }
        tally.entry(status, entry.linkTo != null);
        writer.accept(entry);
    }

    private boolean tryEnter(byte[] path) {
        closeDirectory();
        try {
            enter(path);
            return true;
        } catch (PosixException e) {
            closeDirectory();
            tally.note(e);
            return false;
        }
    }

    private void enter(byte[] path) {
        tally.at(localPath(path));
        levels.push(new Level(path, open(path).names().iterator()));
    }

    private Posix.Directory open(byte[] path) {
        if (opened == null) {
            opened = posix.openDirectory(localPath(path), path.length == 0);
        }
        return opened;
    }

    private void closeDirectory() {
        if (opened != null) {
            opened.close();
            opened = null;
        }
    }

    /** Returns the path of an earlier name of the same file, or null if this name is the first. */
    private byte @Nullable [] firstName(byte[] path, FileStatus status) {
        ImportOptions.FileId file = ImportOptions.FileId.of(status);
        FirstName first = firstNames.get(file);
        if (first == null) {
            firstNames.put(file, new FirstName(path, status.linkCount() - 1));
            return null;
        }
        if (--first.remaining == 0) {
            firstNames.remove(file);
        }
        return first.path;
    }

    private PathEntry entry(byte[] path, FileStatus status, Posix.Directory directory, byte[] name) {
        PathEntry entry = new PathEntry();
        entry.path = path;
        entry.type = status.type();
        entry.target = status.type() == FileType.SYMLINK ? directory.readLink(name) : null;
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
        if (options.xattrs()) {
            readXattrs(entry, directory, name);
        }
        if (options.locations() && status.type() == FileType.FILE) {
            setLocation(entry);
        }
        return entry;
    }

    /** If the extended attributes cannot be read or stored, the failure is reported and the stored attributes are kept. */
    private void readXattrs(PathEntry entry, Posix.Directory directory, byte[] name) {
        List<Xattr> found;
        try {
            found = directory.xattrs(name);
        } catch (PosixException e) {
            tally.failed(String.valueOf(e.getMessage()));
            return;
        }
        long bytes = found.stream().mapToLong(xattr -> xattr.name().length() + xattr.value().length).sum();
        if (found.size() > NamespaceLimits.MAX_XATTRS || bytes > NamespaceLimits.MAX_XATTRS_BYTES) {
            tally.failed("skipped the extended attributes of " + shown(entry) + ": it has " + found.size()
                    + " attributes of " + bytes + " bytes, and the limits are " + NamespaceLimits.MAX_XATTRS
                    + " attributes and " + NamespaceLimits.MAX_XATTRS_BYTES + " bytes");
            return;
        }
        entry.xattrs = found;
        entry.hasAllXattrs = true;
    }

    private void setLocation(PathEntry entry) {
        String location = uri(entry);
        if (location.length() > Content.MAX_LOCATION_BYTES) {
            tally.failed("the location of " + shown(entry) + " exceeds " + Content.MAX_LOCATION_BYTES
                    + " bytes and is not recorded");
        } else {
            entry.content = Content.ofLocation(0, location);
        }
    }

    private String uri(PathEntry entry) {
        StringBuilder out = new StringBuilder();
        for (byte b : localPath(entry.path)) {
            if (b > 0 && (Character.isLetterOrDigit(b) || UNESCAPED.indexOf(b) >= 0)) {
                out.append((char) b);
            } else {
                out.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
            }
        }
        return "file://" + out.toString().replaceAll("/(\\.?/)+", "/");
    }

    /** Returns a path as the operating system takes it. */
    private byte[] localPath(byte[] path) {
        byte[] top = options.source();
        return top.length > 0 && top[top.length - 1] == '/' ? Bytes.concat(top, path) : TreePaths.join(top, path);
    }

    private String shown(PathEntry entry) {
        return NameEscapes.escape(localPath(entry.path));
    }

    /** The only possible conflict is a stored directory, because a stored file is always replaced. */
    @Override
    public void conflict(PathEntry entry, String cause) {
        tally.failed(shown(entry) + " is a " + entry.type
                + " in the source but a DIRECTORY in the namespace; pass --delete to replace it");
    }

    @Override
    public boolean comparesCtime() {
        return true;
    }

    @Override
    public boolean replacesFilesByDirectories() {
        return true;
    }

    /** Keeps a location that refers to the file itself, even without {@link ImportOptions#locations}. */
    @Override
    public void adjustContent(PathEntry entry, Content stored) {
        if (stored.kind() == Content.Kind.LOCATION && stored.location().equals(uri(entry))) {
            entry.content = stored.size() == entry.get(EntryField.SIZE, 0)
                    ? null
                    : Content.ofLocation(0, stored.location());
        }
    }

    /** An empty source may be a mount point whose file system is not mounted, so the trash keeps the stored entries. */
    @Override
    public Deletion deletion() {
        return isEmpty ? Deletion.TRASH_ALL : Deletion.PERMANENT;
    }

    /** As in rsync, nothing more is deleted after a failure. */
    @Override
    public boolean confirmDeletion() {
        return tally.confirmDeletion();
    }

    @Override
    public void deletionFailed(NamespaceException failure) {
        tally.failed("an entry was not deleted, because it was changed concurrently: " + failure.getMessage());
    }
}
