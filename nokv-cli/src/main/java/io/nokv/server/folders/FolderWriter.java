package io.nokv.server.folders;

import java.nio.file.FileSystemException;
import io.nokv.content.MissingBytesException;
import io.nokv.fsmeta.api.Stat;
import io.nokv.load.posix.SharedSyncs;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The writes of a pull. Files are downloaded into a temporary directory of the folder, and renamed into place after all of them have been verified. */
final class FolderWriter {
    static final String DOWNLOADS = FolderState.PREFIX + ".downloads";
    /** The bytes after which a download starts a shared sync, so that the disk writes while the other downloads go on. */
    private static final long MAX_UNSYNCED_BYTES = 64 << 20;
    private static final Map<Integer, FileAttribute<Set<PosixFilePermission>>> PERMISSIONS = new ConcurrentHashMap<>();

    private final LocalTree folder;
    private final StoredTree stored;
    private final Transfers transfers;
    private final SharedSyncs syncs;
    private final AtomicLong fetchedBytes = new AtomicLong();
    /** The downloads of interrupted pulls. */
    private final Set<Path> leftovers = new HashSet<>();
    final Path downloads;

    FolderWriter(LocalTree folder, StoredTree stored, Transfers transfers, SharedSyncs syncs) throws IOException {
        this.syncs = syncs;
        this.folder = folder;
        this.stored = stored;
        this.transfers = transfers;
        this.downloads = folder.top.resolve(DOWNLOADS);
        createPrivate(downloads);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(downloads)) {
            files.forEach(leftovers::add);
        }
    }

    /** Creates a directory that only this user can read, unless it exists. Fails for a symlink. */
    static void createPrivate(Path directory) throws IOException {
        if (Files.isSymbolicLink(directory)) {
            throw new IOException(directory + " is a symlink; remove it");
        }
        Files.createDirectories(directory.toAbsolutePath().getParent());
        Files.createDirectories(directory, permissions(0700));
    }

    /** Deletes the directories that pulls have left in a folder. A data loader would take each for a class. */
    static void deleteOwnDirectories(Path top) throws IOException {
        deleteDownloads(top.resolve(DOWNLOADS));
        LegacyState.deleteDirectory(top.resolve(LegacyState.DIRECTORY));
    }

    static void deleteDownloads(Path directory) throws IOException {
        if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            try (DirectoryStream<Path> unused = Files.newDirectoryStream(directory)) {
                for (Path file : unused) {
                    Files.delete(file);
                }
            }
            Files.delete(directory);
        }
    }

    /** Reads a stored entry, and gives its item the mode and the mtime for a copy. */
    private Stat load(String path, Stat.Part... parts) {
        Stat stat = stored.stat(path, parts);
        int mode = stat.entry().attributes().mode();
        stored.items.put(path, stored.item(path).withAttributes(
                (mode & 0077) != 0 && StoredTree.hasAcl(stat.xattrs())
                        ? stored.restrictToOwner(path, mode, transfers.listener)
                        : mode,
                stat.entry().attributes().mtimeNs()));
        return stat;
    }

    /** Returns the mode of a new entry before the umask. A file keeps the permissions of the one that it replaces. */
    private int mode(String path) {
        Item old = folder.items.get(path);
        Item item = stored.item(path);
        if (old != null && old.isFile() && item.isFile()) {
            return item.applyTo(old.mode()) | 0400;
        }
        return item.mode() | (item.isFile() ? 0400 : 0700);
    }

    static FileAttribute<Set<PosixFilePermission>> permissions(int mode) {
        return PERMISSIONS.computeIfAbsent(mode & 0777,
                _ -> PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(IntStream.range(0, 9)
                        .mapToObj(bit -> (mode & (0400 >> bit)) == 0 ? "-" : "rwx".substring(bit % 3, bit % 3 + 1))
                        .collect(Collectors.joining()))));
    }

    private Path download(String path) {
        return downloads.resolve(FileTree.fingerprint(path + " " + mode(path)));
    }

    /**
     * Prepares a file, and returns whether it had to be downloaded.
     *
     * @param equal a file of the folder with the same bytes, or null
     */
    boolean fetch(String path, @Nullable String equal) throws IOException {
        Stat stat = load(path, Stat.Part.XATTRS, Stat.Part.CONTENT);
        Path file = download(path);
        boolean isSyncedLater = syncs.covers(downloads);
        boolean isLeftOver = leftovers.contains(file) && LocalTree.hasBytesOf(file, stored.item(path));
        if (isLeftOver) {
            transfers.listener.advance(stored.item(path).size());
        } else {
            if (leftovers.contains(file)) {
                Files.deleteIfExists(file);
            }
            try (OutputStream out = create(path, file)) {
                if (equal == null) {
                    stored.copy(path, stored.open(stat), out, transfers.listener::advance);
                } else {
                    folder.copy(equal, out, transfers.listener::advance);
                }
            } catch (MissingBytesException e) {
                throw StoredTree.damage(path + ": " + e.getMessage(), e);
            }
        }
        if (folder.items.getOrDefault(path, Item.SPECIAL).isFile()) {
            keepOwner(path, file);
        }
        Files.setLastModifiedTime(file, FileTime.from(stored.item(path).mtimeNs(), TimeUnit.NANOSECONDS));
        long size = stored.item(path).size();
        if (!isSyncedLater) {
            StateFile.sync(file);
        } else if (fetchedBytes.getAndAdd(size) % MAX_UNSYNCED_BYTES + size >= MAX_UNSYNCED_BYTES) {
            syncs.sync();
        }
        return !isLeftOver && equal == null;
    }

    /** Creates a download with the group and the ACL that the kernel would give it at its final path. */
    private OutputStream create(String path, Path download) throws IOException {
        Path directory = folder.sourceOfRights(path);
        if (directory == null) {
            return createFile(download, mode(path));
        }
        requireDirectory(folder.top.relativize(directory).toString());
        Path empty = directory.resolve(DOWNLOADS + "." + download.getFileName());
        Files.deleteIfExists(empty);
        OutputStream out = createFile(empty, mode(path));
        try {
            Files.move(empty, download, StandardCopyOption.ATOMIC_MOVE);
            return out;
        } catch (IOException e) {
            out.close();
            Files.deleteIfExists(empty);
            throw e;
        }
    }

    private static OutputStream createFile(Path file, int mode) throws IOException {
        return Channels.newOutputStream(Files.newByteChannel(file,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), permissions(mode)));
    }

    /** Gives a download the group and the owner of the file that it replaces, as far as the user may. Another group gets no rights of its own. */
    private void keepOwner(String path, Path download) throws IOException {
        Path old = folder.top.resolve(path);
        if (!copyId("unix:gid", old, download)) {
            int mode = LocalTree.Status.of(download).mode();
            int narrowed = mode & (~0070 | ((mode & 0007) << 3));
            if (narrowed != mode) {
                Files.setPosixFilePermissions(download, permissions(narrowed).value());
                transfers.listener
                        .notice("warning: cannot keep the group of " + path + ", so that group loses its rights");
            }
        }
        copyId("unix:uid", old, download);
    }

    /** Returns false if the file system rejects the change. */
    private static boolean copyId(String attribute, Path from, Path to) throws IOException {
        Object id = Files.getAttribute(from, attribute, LinkOption.NOFOLLOW_LINKS);
        try {
            if (!id.equals(Files.getAttribute(to, attribute))) {
                Files.setAttribute(to, attribute, id, LinkOption.NOFOLLOW_LINKS);
            }
            return true;
        } catch (FileSystemException _) {
            return false;
        }
    }

    /** Gives these paths their stored state, durably. */
    void apply(NavigableSet<String> paths) throws IOException {
        transfers.forEach(paths.stream().filter(path -> Item.isDirectory(stored.items.get(path))).toList(),
                path -> load(path, Stat.Part.XATTRS));
        // After a power cut, a file that lost its bytes would count as a local change, and be pushed.
        syncs.sync();
        transfers.listener.phase("updating " + folder.top, 0);
        for (String path : paths.descendingSet()) {
            Item old = folder.items.get(path);
            Item item = stored.items.get(path);
            if (old != null && (item == null || Item.isDirectory(old) || Item.isDirectory(item))) {
                Files.delete(checked(path));
                folder.items.remove(path);
            }
        }
        for (String path : paths) {
            if (Item.isDirectory(stored.items.get(path))) {
                place(path);
            }
        }
        transfers.forEach(
                paths.stream().filter(path -> stored.items.containsKey(path) && !Item.isDirectory(stored.item(path)))
                        .toList(),
                this::place);
        for (String directory : paths.stream().map(RelativePaths::parent).collect(Collectors.toSet())) {
            if ((directory.isEmpty() || Item.isDirectory(folder.items.get(directory)))
                    && !syncs.covers(folder.top.resolve(directory))) {
                StateFile.sync(folder.top.resolve(directory));
            }
        }
        syncs.sync();
        deleteOwnDirectories(folder.top);
    }

    private void place(String path) throws IOException {
        Item item = stored.item(path);
        Path target = checked(path);
        if (Item.isDirectory(item)) {
            Files.createDirectory(target, permissions(mode(path)));
        } else {
            Path file = download(path);
            if (!item.isFile()) {
                Files.deleteIfExists(file);
                Files.createSymbolicLink(file, Path.of(item.target()));
            }
            Files.move(file, target, StandardCopyOption.ATOMIC_MOVE);
        }
        LocalTree.Status status = LocalTree.Status.of(target);
        // A write after the rename would have replaced the old mtime.
        Item placed = status
                .item(item.type(), item.target(),
                        status.mtimeNs() == item.mtimeNs() && LocalTree.isSettled(status.mtimeNs()))
                .withDigest(item.digest());
        folder.items.put(path, placed);
        if (item.storage() == Item.Storage.PUSHED && Item.areSame(item, placed)) {
            stored.items.put(path, placed);
        }
    }

    /** Returns the local path of an entry, after checking that it leads through no symlink, and that the entry is still as it was listed. */
    private Path checked(String path) throws IOException {
        transfers.listener.advance(0);
        requireDirectory(RelativePaths.parent(path));
        Path target = folder.top.resolve(path);
        if (folder.items.containsKey(path)) {
            folder.requireAsListed(path);
        } else if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(target
                    + " was created during the pull, or the file system takes another name for it; move it away");
        }
        return target;
    }

    /** Fails unless a path leads to a directory through no symlink. */
    private void requireDirectory(String path) throws IOException {
        for (String directory : RelativePaths.withAncestors(path)) {
            if (!Files.isDirectory(folder.top.resolve(directory), LinkOption.NOFOLLOW_LINKS)) {
                throw folder.mismatch(directory);
            }
        }
    }
}
