package io.nokv.server.versioning;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.merge.Digest;
import io.nokv.fsmeta.merge.Item;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A private directory of files that are named by their SHA-256. It receives the files that pulls replace or remove.
 * Readers verify each entry, so it needs neither syncs nor locks, and can be shared, restored or deleted at any time.
 * Thread-safe.
 */
public final class FileCache {
    public static final FileCache NONE = new FileCache(null, 0, false);
    private static final String NAME = "nokv-cache";
    private static final Pattern ENTRY = Pattern.compile("[0-9a-f]{64}");
    /** The space that even the smallest file takes. */
    private static final long MIN_ENTRY_BYTES = 4_096;

    private record Cached(Path file, long bytes, long usedNs) {}

    private final @Nullable Path directory;
    private final long maxBytes;
    private final boolean keepsDownloads;
    private final AtomicLong addedBytes = new AtomicLong();
    private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();
    private volatile boolean isCreated;

    /**
     * Creates a cache in a subdirectory of {@code parent}.
     *
     * @param keepsDownloads whether it also receives a copy of each download, for a folder that is discarded after use
     */
    public FileCache(@Nullable Path parent, long maxBytes, boolean keepsDownloads) {
        this.directory = parent == null || maxBytes == 0 ? null : parent.resolve(NAME);
        this.maxBytes = maxBytes;
        this.keepsDownloads = keepsDownloads;
    }

    /** Returns the entry that should have the bytes of a file, or null. */
    @Nullable
    Path find(Item file) {
        Path entry = entry(file);
        return entry != null && Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS) ? entry : null;
    }

    private @Nullable Path entry(Item file) {
        Digest digest = file.digest();
        return directory == null || digest == null || file.size() == 0 ? null : directory.resolve(digest.hex());
    }

    /** Records the use of an intact entry, or deletes a damaged one. */
    void used(Path entry, boolean isIntact) {
        try {
            if (isIntact) {
                // This sets the ctime. The mtime stays, because the entry may be a hard link to a user's file.
                Files.setLastModifiedTime(entry, Files.getLastModifiedTime(entry));
            } else {
                Files.deleteIfExists(entry);
            }
        } catch (IOException e) {
            failure.set(e);
        }
    }

    /** Adds a file that is about to be deleted or replaced. On the same file system, that copies nothing. */
    void keepReplaced(Path file, Item item) {
        add(file, item, true);
    }

    void keepDownload(Path file, Item item) {
        if (keepsDownloads) {
            add(file, item, false);
        }
    }

    private void add(Path file, Item item, boolean mayLink) {
        Path entry = entry(item);
        long bytes = Math.max(MIN_ENTRY_BYTES, item.size());
        if (entry == null || failure.get() != null || Files.exists(entry, LinkOption.NOFOLLOW_LINKS)
                || addedBytes.getAndUpdate(sum -> sum + bytes > maxBytes ? sum : sum + bytes) + bytes > maxBytes) {
            return;
        }
        try {
            create(entry.resolveSibling("."));
            if (!mayLink || !link(entry, file)) {
                Files.copy(file, entry, LinkOption.NOFOLLOW_LINKS);
            }
        } catch (FileAlreadyExistsException _) {
            // Another thread or command has added the same bytes.
        } catch (IOException e) {
            failure.set(e);
        }
    }

    private synchronized void create(Path top) throws IOException {
        if (!isCreated) {
            TrackedPath.createUnversioned(top.normalize());
            isCreated = true;
        }
    }

    private static boolean link(Path entry, Path file) {
        try {
            Files.createLink(entry, file);
            return true;
        } catch (IOException | UnsupportedOperationException _) {
            return false;
        }
    }

    /** Deletes the least recently used entries above the limit, and reports a failure. The pull does not depend on either. */
    void trim(Transfers.Listener listener) {
        try {
            if (directory != null && addedBytes.getAndSet(0) > 0 && isCreated) {
                long room = maxBytes;
                for (Cached entry : newestFirst(directory)) {
                    room -= entry.bytes;
                    if (room < 0) {
                        Files.deleteIfExists(entry.file);
                    }
                }
            }
        } catch (IOException e) {
            failure.set(e);
        }
        IOException failed = failure.getAndSet(null);
        if (failed != null) {
            listener.warn(WarningCode.UNFINISHED_CLEANUP, "cannot update the cache in " + directory + ": " + failed);
        }
    }

    private static List<Cached> newestFirst(Path directory) throws IOException {
        List<Cached> entries = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory,
                file -> ENTRY.matcher(file.getFileName().toString()).matches())) {
            for (Path file : files) {
                try {
                    LocalTree.Status status = LocalTree.Status.of(file);
                    entries.add(new Cached(file, Math.max(MIN_ENTRY_BYTES, status.size()), status.ctimeNs()));
                } catch (NoSuchFileException _) {
                    // Another command has deleted it.
                }
            }
        }
        entries.sort(Comparator.comparingLong(Cached::usedNs).reversed());
        return entries;
    }
}
