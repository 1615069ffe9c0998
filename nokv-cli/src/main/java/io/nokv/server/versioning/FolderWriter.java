package io.nokv.server.versioning;

import io.nokv.base.error.WarningCode;
import io.nokv.content.ContentReader;
import io.nokv.content.MissingBytesException;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.merge.Digest;
import io.nokv.fsmeta.merge.Item;
import io.nokv.fsmeta.merge.RelativePaths;
import io.nokv.load.posix.SharedSyncs;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The writes of a pull. Files are collected in a {@link DownloadDirectory}, and renamed into place after all of them have been verified. */
final class FolderWriter {
    /** The result of {@link #fetch} for a file that needed no download. */
    private static final long LOCAL = -1;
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
    private final Path downloads;
    private final FolderState state;
    private final FileCache cache;
    private final long startNs = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());

    FolderWriter(LocalTree folder, StoredTree stored, FolderState state, FileCache cache, Path downloads,
            Transfers transfers, SharedSyncs syncs) throws IOException {
        this.state = state;
        this.cache = cache;
        this.syncs = syncs;
        this.folder = folder;
        this.stored = stored;
        this.transfers = transfers;
        this.downloads = downloads;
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

    /** Reads a stored entry, and gives its item the mode and the mtime for a copy. Returns null for a cached listing. */
    private @Nullable Stat load(String path, Stat.Part... parts) {
        Stat stat = stored.isCached() ? null : stored.stat(path, parts);
        Item item = stat == null
                ? stored.item(path)
                : stored.withStoredAttributes(path, stored.item(path), stat, transfers.listener);
        // As after a Git checkout, make must see that a tracked file is new.
        stored.items.put(path, state.isTracked() ? item.withAttributes(item.mode(), startNs) : item);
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
     * Prepares files, and returns the number of bytes of each download. Of several files with the same bytes, it downloads only the first.
     *
     * @param localByDigest files of the folder
     */
    List<Long> fetchAll(List<String> files, Map<Digest, String> localByDigest) throws IOException {
        transfers.listener.phase("downloading", files.stream().mapToLong(path -> stored.item(path).size()).sum());
        Map<Digest, String> firstByDigest = new HashMap<>();
        Map<Boolean, List<String>> byIsFirst = files.stream().collect(Collectors.partitioningBy(path -> {
            Digest digest = stored.item(path).digest();
            return digest == null || firstByDigest.putIfAbsent(digest, path) == null;
        }));
        List<Long> downloaded = Collections.synchronizedList(new ArrayList<>());
        for (boolean isFirst : List.of(true, false)) {
            stored.forEachLoaded(Objects.requireNonNull(byIsFirst.get(isFirst)), transfers, path -> {
                Digest digest = stored.item(path).digest();
                long bytes = fetch(path, localByDigest.get(digest), isFirst ? null : firstByDigest.get(digest));
                if (bytes != LOCAL) {
                    downloaded.add(bytes);
                }
            });
        }
        return downloaded;
    }

    /**
     * Prepares a file, and returns the number of downloaded bytes, or {@link #LOCAL}.
     *
     * @param equal a file of the folder with the same bytes, or null
     * @param prepared a file with the same bytes that has been prepared, or null
     */
    private long fetch(String path, @Nullable String equal, @Nullable String prepared) throws IOException {
        Stat stat = load(path, Stat.Part.XATTRS, Stat.Part.CONTENT);
        Path file = download(path);
        boolean isSyncedLater = syncs.covers(downloads);
        boolean isLeftOver = leftovers.contains(file) && LocalTree.hasBytesOf(file, stored.item(path));
        long downloaded = LOCAL;
        if (isLeftOver) {
            transfers.listener.advance(stored.item(path).size());
        } else {
            if (leftovers.contains(file)) {
                Files.deleteIfExists(file);
            }
            try {
                downloaded = write(path, stat, equal, prepared);
            } catch (MissingBytesException e) {
                throw StoredTree.damage(path + ": " + e.getMessage(), e);
            }
        }
        if (downloaded != LOCAL || isLeftOver) {
            cache.keepDownload(file, stored.item(path));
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
        return downloaded;
    }

    /** Writes a download from the cheapest source whose bytes match: the folder, another download, the cache, the file that it replaces, or the store. */
    private long write(String path, @Nullable Stat stat, @Nullable String equal, @Nullable String prepared)
            throws IOException {
        if (equal != null) {
            try (OutputStream out = create(path, download(path))) {
                folder.copy(equal, out, transfers.listener::advance);
            }
            return LOCAL;
        }
        // Inline bytes have arrived with the metadata.
        boolean isInline = stat != null && stat.content() != null
                && stat.content().content().kind() == Content.Kind.INLINE;
        if (prepared != null && !isInline
                && tryWrite(path, () -> Files.newInputStream(download(prepared), LinkOption.NOFOLLOW_LINKS))) {
            return LOCAL;
        }
        Path cached = cache.find(stored.item(path));
        if (cached != null) {
            boolean isIntact = tryWrite(path, () -> Files.newInputStream(cached, LinkOption.NOFOLLOW_LINKS));
            cache.used(cached, isIntact);
            if (isIntact) {
                return LOCAL;
            }
        }
        if (stat == null) {
            // The cache has no entry for an empty file.
            if (!tryWrite(path, InputStream::nullInputStream)) {
                throw new IOException("the cache lacks " + path);
            }
            return LOCAL;
        }
        List<ChangedRanges.Shared> shared = sharedRanges(path);
        if (!shared.isEmpty()) {
            try (ContentReader remote = stored.open(stat);
                    ChangedRanges ranges = new ChangedRanges(shared, remote, folder.top.resolve(path))) {
                if (tryWrite(path, () -> ranges)) {
                    return ranges.downloadedBytes();
                }
            }
        }
        try (OutputStream out = create(path, download(path))) {
            stored.copy(path, stored.open(stat), out, transfers.listener::advance);
        }
        return stored.item(path).size();
    }

    /** A source of a file's bytes. */
    private interface Source {
        InputStream open() throws IOException;
    }

    /** Returns false if a source fails or has other bytes. A failure of the destination recurs with the next source. */
    private boolean tryWrite(String path, Source source) throws IOException {
        try (OutputStream out = create(path, download(path))) {
            stored.copy(path, source.open(), out, transfers.listener::advance);
            return true;
        } catch (IOException _) {
            Files.deleteIfExists(download(path));
            return false;
        }
    }

    /** Returns the ranges of a large stored file that the local file at its path has, if that is unchanged since the base. */
    private List<ChangedRanges.Shared> sharedRanges(String path) {
        Item old = folder.items.get(path);
        Digest digest = old == null || old.size() < BlockDigests.MIN_FILE_BYTES ? null : old.digest();
        Content earlier = digest == null || stored.item(path).lacksDigest() || state.record.baseVersion == 0
                ? null
                : stored.contentAt(path, state.record.baseVersion);
        return earlier == null || !Objects.equals(digest, Digest.ofChecksum(earlier.checksum()))
                ? List.of()
                : ChangedRanges.between(earlier, stored.content(path));
    }

    /** Creates a download with the group and the ACL that the kernel would give it at its final path. */
    private OutputStream create(String path, Path download) throws IOException {
        Path directory = folder.sourceOfRights(path);
        if (directory == null) {
            return createFile(download, mode(path));
        }
        requireDirectory(folder.top.relativize(directory).toString());
        Path empty = directory.resolve(DownloadDirectory.NAME + "." + download.getFileName());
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
                transfers.listener.warn(WarningCode.ALTERED_ATTRIBUTES,
                        "cannot keep the group of " + path + ", so that group loses its rights");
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
        stored.forEachLoaded(paths.stream().filter(path -> Item.isDirectory(stored.items.get(path))).toList(),
                transfers, path -> load(path, Stat.Part.XATTRS));
        // After a power cut, a file that lost its bytes would count as a local change, and be pushed.
        syncs.sync();
        transfers.listener.phase("updating " + folder.top, 0);
        for (String path : paths.descendingSet()) {
            Item old = folder.items.get(path);
            Item item = stored.items.get(path);
            if (old != null && (item == null || Item.isDirectory(old) || Item.isDirectory(item))) {
                Path target = checked(path);
                cache.keepReplaced(target, old);
                Files.delete(target);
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
        DownloadDirectory.delete(downloads);
        DownloadDirectory.deleteAll(folder);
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
            cache.keepReplaced(target, folder.items.getOrDefault(path, Item.SPECIAL));
            Files.move(file, target, StandardCopyOption.ATOMIC_MOVE);
        }
        LocalTree.Status status = LocalTree.Status.of(target);
        // A write after the rename would have replaced the old mtime.
        Item placed = status
                .item(item.type(), item.target(),
                        status.mtimeNs() == item.mtimeNs() && LocalTree.isSettled(status.mtimeNs()))
                .withDigest(item.digest());
        if (!folder.hasExecutableBits && item.isFile()) {
            placed = placed.withAttributes(item.applyTo(placed.mode()), placed.mtimeNs());
        }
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
