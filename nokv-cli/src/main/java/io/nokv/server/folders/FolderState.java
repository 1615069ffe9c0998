package io.nokv.server.folders;

import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.TreeRef;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UTFDataFormatException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The file in which a folder records its base for one dataset, and the lock that keeps other commands out of the folder. A command stores the base that
 * it intends before it changes either side, so that the next command can find out how far it got. Not thread-safe.
 */
public final class FolderState implements AutoCloseable {
    /** The name of the state's directory in a folder. */
    public static final String DIRECTORY = ".nokv";
    private static final String FORMAT = "nokv folder 1";
    private static final int CHECKSUM_BUFFER_BYTES = 64 << 10;

    /** The tree that the folder last pushed or pulled; empty if there is none. */
    NavigableMap<String, Item> base = new TreeMap<>();
    /** The digests of files by their stamps. */
    final Map<String, String> digests = new HashMap<>();
    /** Marks the drafts of this folder. */
    String id = FileTree.fingerprint(UUID.randomUUID().toString());
    private @Nullable NavigableMap<String, Item> intended;
    /** The label of an unfinished push; empty for a pull. */
    private String intendedLabel = "";
    /** The draft of an unfinished push, and the base version that it has until it is merged. */
    private long intendedDraft;
    private long intendedDraftVersion;
    private long databaseId;
    private final Set<String> mountPoints = new TreeSet<>();
    private final Path directory;
    private final Path file;
    private final @Nullable FileChannel lock;

    private FolderState(Path directory, Path file, @Nullable FileChannel lock) {
        this.directory = directory;
        this.file = file;
        this.lock = lock;
    }

    /** Locks and reads the state. For a dry run, it neither locks nor creates anything. */
    public static FolderState open(Path directory, Dataset dataset, boolean isDryRun, Transfers.Listener listener)
            throws IOException {
        Path file = directory.resolve("base-" + FileTree.fingerprint(dataset.identity()));
        long database = dataset.databaseId();
        if (!isDryRun) {
            createPrivate(directory);
        }
        FolderState state = new FolderState(directory, file, isDryRun
                ? null
                : FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE,
                        LinkOption.NOFOLLOW_LINKS));
        try {
            if (state.lock != null && state.lock.tryLock() == null) {
                throw new IOException("another push or pull is using " + directory + "; wait until it has finished");
            }
            if (!Files.notExists(file)) {
                state.read();
            }
            if (database != 0 && state.databaseId != 0 && database != state.databaseId) {
                // A pull would otherwise delete the files that the backup lacks, and this folder may have their last copy.
                listener.notice(
                        "ignoring the base of this folder, because the database has been restored from a backup");
                state.setBase(new TreeMap<>());
            }
            state.databaseId = database == 0 ? state.databaseId : database;
            return state;
        } catch (IOException | RuntimeException e) {
            state.close();
            throw e;
        }
    }

    /** Creates a directory that only this user can read, unless it exists. Fails for a symlink. */
    static void createPrivate(Path directory) throws IOException {
        if (Files.isSymbolicLink(directory)) {
            throw new IOException(directory + " is a symlink; remove it");
        }
        Files.createDirectories(directory.toAbsolutePath().getParent());
        Files.createDirectories(directory,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    /** Advances the base by what an interrupted command has completed. */
    void recover(Dataset dataset, FileTree folder, Transfers transfers) throws IOException {
        NavigableMap<String, Item> next = intended;
        if (next == null) {
            return;
        }
        if (intendedLabel.isEmpty()) {
            folder.hash(digests, (path, item) -> item.hasSizeOf(next.get(path)), transfers);
            for (String path : RelativePaths.differing(base, next)) {
                Item found = folder.items.get(path);
                // A pull deletes an entry before it creates one of another type.
                if (Item.areSame(found, next.get(path))
                        || (found == null && Item.isDirectory(base.get(path)) != Item.isDirectory(next.get(path)))) {
                    base.compute(path, (_, _) -> found);
                }
            }
            intended = null;
        } else if (wasPublished(next, dataset, folder, transfers)) {
            setBase(next);
        }
        if (lock != null) {
            save();
        }
    }

    /** Returns whether an interrupted push has published its tree. Its label shows that, or, as the label may be retired, the base of its draft. */
    private boolean wasPublished(Map<String, Item> next, Dataset dataset, FileTree folder, Transfers transfers)
            throws IOException {
        SnapshotInfo snapshot = dataset.labelled(intendedLabel);
        if (snapshot == null) {
            return Staging.drafts(dataset, id).stream().map(DraftInfo::base)
                    .anyMatch(merged -> merged.directory() == intendedDraft && merged.version() > intendedDraftVersion);
        }
        StoredTree published = dataset.list(snapshot.readVersion());
        published.exclude(folder.skipped);
        published.hash(digests, (path, item) -> item.hasSizeOf(next.get(path)), transfers);
        return RelativePaths.differing(published.items, next).isEmpty();
    }

    /** Fails if entries of the base are missing from a directory that has lost its file system. */
    void requireMounted(FileTree folder) throws IOException {
        for (String path : mountPoints) {
            if (isUnmounted(path, folder)) {
                throw new IOException("the file system at ./" + path
                        + " is no longer mounted; mount it, or pass --force if it is gone for good");
            }
        }
    }

    private boolean isUnmounted(String path, FileTree folder) {
        return !folder.mountPoints.contains(path) && !folder.items.keySet()
                .containsAll((path.isEmpty() ? base : RelativePaths.below(base, path)).keySet());
    }

    /** Records the base that a pull is about to reach. */
    void intendPull(SortedMap<String, Item> next) {
        intended = new TreeMap<>(next);
        intendedLabel = "";
    }

    /** Records the base that a push reaches when it merges the draft with the base {@code draftBase}. */
    void intendPush(SortedMap<String, Item> next, String label, TreeRef draftBase) {
        intended = new TreeMap<>(next);
        intendedLabel = label;
        intendedDraft = draftBase.directory();
        intendedDraftVersion = draftBase.version();
    }

    void setBase(SortedMap<String, Item> next) {
        base = new TreeMap<>(next);
        intended = null;
    }

    /** Stores the state with the digests of these trees. */
    void save(FileTree folder, StoredTree stored) throws IOException {
        mountPoints.removeIf(path -> !isUnmounted(path, folder));
        mountPoints.addAll(folder.mountPoints);
        digests.clear();
        folder.cacheDigests(digests);
        stored.cacheDigests(digests);
        save();
    }

    private void save() throws IOException {
        Path partial = directory.resolve("base.tmp");
        Files.deleteIfExists(partial);
        try (CheckedOutputStream checked = new CheckedOutputStream(
                Files.newOutputStream(partial, StandardOpenOption.CREATE_NEW), new CRC32());
                DataOutputStream out = new DataOutputStream(new BufferedOutputStream(checked))) {
            out.writeUTF(FORMAT);
            out.writeUTF(id);
            out.writeLong(databaseId);
            write(out, base);
            out.writeBoolean(intended != null);
            if (intended != null) {
                out.writeUTF(intendedLabel);
                out.writeLong(intendedDraft);
                out.writeLong(intendedDraftVersion);
                write(out, intended);
            }
            out.writeInt(digests.size());
            for (Map.Entry<String, String> digest : digests.entrySet()) {
                out.writeUTF(digest.getKey());
                out.writeUTF(digest.getValue());
            }
            out.writeInt(mountPoints.size());
            for (String path : mountPoints) {
                out.writeUTF(path);
            }
            out.flush();
            out.writeLong(checked.getChecksum().getValue());
        }
        sync(partial);
        Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        sync(directory);
    }

    static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }

    private static void write(DataOutputStream out, Map<String, Item> items) throws IOException {
        out.writeInt(items.size());
        for (Map.Entry<String, Item> entry : items.entrySet()) {
            out.writeUTF(entry.getKey());
            out.writeUTF(entry.getValue().type().name());
            out.writeLong(entry.getValue().size());
            out.writeBoolean(entry.getValue().isExecutable());
            out.writeUTF(entry.getValue().digest());
        }
    }

    private void read() throws IOException {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            if (!hasValidChecksum() || !in.readUTF().equals(FORMAT)) {
                throw unusable(null);
            }
            id = in.readUTF();
            databaseId = in.readLong();
            base = readItems(in);
            if (in.readBoolean()) {
                intendedLabel = in.readUTF();
                intendedDraft = in.readLong();
                intendedDraftVersion = in.readLong();
                intended = readItems(in);
            }
            for (int left = in.readInt(); left > 0; left--) {
                digests.put(in.readUTF(), in.readUTF());
            }
            for (int left = in.readInt(); left > 0; left--) {
                mountPoints.add(in.readUTF());
            }
        } catch (EOFException | UTFDataFormatException | IllegalArgumentException e) {
            throw unusable(e);
        }
    }

    private boolean hasValidChecksum() throws IOException {
        try (CheckedInputStream checked = new CheckedInputStream(Files.newInputStream(file), new CRC32())) {
            byte[] buffer = new byte[CHECKSUM_BUFFER_BYTES];
            DataInputStream in = new DataInputStream(checked);
            for (long left = Files.size(file) - Long.BYTES; left > 0; left -= buffer.length) {
                in.readFully(buffer, 0, (int) Math.min(left, buffer.length));
            }
            return checked.getChecksum().getValue() == in.readLong();
        }
    }

    private IOException unusable(@Nullable Exception cause) {
        return new IOException(
                file + " is damaged, or was written by a later release; delete it to continue without a base", cause);
    }

    private static NavigableMap<String, Item> readItems(DataInputStream in) throws IOException {
        NavigableMap<String, Item> items = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            items.put(in.readUTF(),
                    new Item(FileType.valueOf(in.readUTF()), in.readLong(), in.readBoolean(), in.readUTF()));
        }
        return items;
    }

    @Override
    public void close() throws IOException {
        if (lock != null) {
            lock.close();
        }
    }
}
