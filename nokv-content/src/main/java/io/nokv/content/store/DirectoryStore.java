package io.nokv.content.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.BlobId;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A blob store in a directory. Only {@link #create} creates that directory, because a missing one may be a volume that is not mounted. */
public final class DirectoryStore implements BlobStore {
    /** The JDK copies each transfer through a native buffer of its size, and caches that buffer for the thread. */
    private static final int TRANSFER_BYTES = 256 << 10;
    private static final int SETGID = 02000;

    private final Path root;
    private final Set<Path> durableShards = ConcurrentHashMap.newKeySet();
    /** Set if root writes to the store of another user. */
    private volatile @Nullable StoreAccount account;

    public DirectoryStore(Path root) {
        this.root = root;
    }

    public Path root() {
        return root;
    }

    /** Creates the directory and its parents durably, unless they exist. */
    public void create() throws IOException {
        createDurably(root);
    }

    /** Closes the directory to all users but its owner. They then cannot reach the blobs, whatever the modes of the blobs. */
    public void makePrivate() throws IOException {
        requireRoot();
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwx------"));
        force(root);
    }

    /** Closes a directory that is about to receive the bytes of all users. The setgid bit shows that its group is meant to share it. */
    public void restrict() throws IOException {
        int mode = (int) Files.getAttribute(root, "unix:mode") & 07777;
        int restricted = mode & ((mode & SETGID) == 0 ? ~0077 : ~0007);
        if (restricted != mode) {
            Files.setAttribute(root, "unix:mode", restricted);
        }
    }

    private static void createDurably(Path directory) throws IOException {
        Path parent = directory.getParent();
        if (parent != null && !Files.isDirectory(directory)) {
            createDurably(parent);
            Files.createDirectories(directory);
            force(parent);
        }
    }

    private static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }

    private Path file(BlobId blob) {
        return root.resolve(BlobStore.name(blob));
    }

    private Path shard(BlobId blob) {
        return root.resolve(blob.toString().substring(0, 2));
    }

    /** Returns the path of a new blob, in a directory that survives a crash. */
    private Path prepare(BlobId blob) throws IOException {
        Path shard = shard(blob);
        if (!durableShards.contains(shard)) {
            requireRoot();
            StoreAccount found = StoreAccount.of(root);
            account = found;
            if (found != null) {
                found.createShard(shard);
            }
            // Another process may have created the shard without having synced it yet.
            Files.createDirectories(shard);
            force(root);
            durableShards.add(shard);
        }
        return file(blob);
    }

    private void requireRoot() throws IOException {
        if (!Files.isDirectory(root)) {
            throw new IOException("the blob store " + root
                    + " is not a directory on this machine; mount its volume, record its new path with nokv mount set-storage, or create an empty one with nokv blobs claim");
        }
    }

    @Override
    public void read(BlobId blob, long offset, byte[] into) throws IOException {
        try (FileChannel channel = FileChannel.open(file(blob))) {
            read(channel, offset, into);
        }
    }

    /** Fills an array with the bytes of a file from {@code offset}. Throws {@link EOFException} if the file ends first. */
    public static void read(SeekableByteChannel channel, long offset, byte[] into) throws IOException {
        channel.position(offset);
        for (int done = 0; done < into.length;) {
            int count = channel.read(ByteBuffer.wrap(into, done, Math.min(into.length - done, TRANSFER_BYTES)));
            if (count < 0) {
                throw new EOFException("the file has only " + channel.size() + " bytes");
            }
            done += count;
        }
    }

    @Override
    public int maxReadBytes() {
        return 1 << 20;
    }

    @Override
    public void write(BlobId blob, byte[] bytes, int length) throws IOException {
        write(blob, bytes, length, directory -> false);
    }

    @Override
    public void write(BlobId blob, byte[] bytes, int length, Predicate<Path> isSyncedLater) throws IOException {
        try {
            Path file = prepare(blob);
            Path shard = shard(blob);
            boolean syncs = !isSyncedLater.test(shard);
            write(file, bytes, length, syncs);
            if (syncs) {
                force(shard);
            }
        } catch (IOException e) {
            if (!meansFull(e)) {
                throw e;
            }
            // The partial blob has taken the last free bytes.
            Files.deleteIfExists(file(blob));
            throw new StoreFullException(this, e);
        }
    }

    private static boolean meansFull(IOException failure) {
        // Java reports an errno only as text.
        return String.valueOf(failure.getMessage()).matches("(?is).*(no space left|quota exceeded).*");
    }

    private void write(Path file, byte[] bytes, int length, boolean syncs) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            adopt(file);
            append(channel, bytes, length);
            if (syncs) {
                channel.force(false);
            }
        }
    }

    private void adopt(Path file) throws IOException {
        StoreAccount user = account;
        if (user != null) {
            user.adopt(file);
        }
    }

    private static void append(FileChannel channel, byte[] bytes, int length) throws IOException {
        for (int done = 0; done < length;) {
            done += channel.write(ByteBuffer.wrap(bytes, done, Math.min(length - done, TRANSFER_BYTES)));
        }
    }

    /**
     * Stores a copy of a blob durably. The blob appears only when it is complete, so other processes can read or install it meanwhile.
     *
     * @param replace whether to replace an existing blob, which otherwise stays
     * @param source passes the chunks of the blob to its argument
     */
    public void install(BlobId blob, boolean replace, Consumer<Consumer<byte[]>> source) throws IOException {
        Path draft = shard(blob).resolve(blob + "." + UUID.randomUUID() + ".tmp");
        try {
            Path file = prepare(blob);
            try (FileChannel channel = FileChannel.open(draft, StandardOpenOption.CREATE_NEW,
                    StandardOpenOption.WRITE)) {
                adopt(draft);
                source.accept(chunk -> {
                    try {
                        append(channel, chunk, chunk.length);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
                channel.force(false);
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
            publish(draft, file, replace);
        } catch (IOException e) {
            throw meansFull(e) ? new StoreFullException(this, e) : e;
        } finally {
            Files.deleteIfExists(draft);
        }
        force(shard(blob));
    }

    /** Completes and syncs a blob that has a prefix of these bytes, because an earlier write may have been interrupted. */
    public void rewrite(BlobId blob, byte[] bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(prepare(blob), StandardOpenOption.WRITE)) {
            append(channel, bytes, bytes.length);
            channel.force(false);
        }
        force(shard(blob));
    }

    /** Makes a durable blob without checksums from a file that no longer changes: a hard link if possible, and otherwise a copy. */
    public void link(BlobId blob, Path existing) throws IOException {
        Path file = prepare(blob);
        try {
            Files.createLink(file, existing.toRealPath());
        } catch (FileSystemException | UnsupportedOperationException e) {
            Files.copy(existing, file);
        }
        force(file);
        force(shard(blob));
    }

    @Override
    public long size(BlobId blob) throws IOException {
        try {
            return Files.size(file(blob));
        } catch (NoSuchFileException e) {
            return -1;
        }
    }

    @Override
    public void delete(List<BlobId> blobs) throws IOException {
        Set<Path> shards = new HashSet<>();
        for (BlobId blob : blobs) {
            if (Files.deleteIfExists(file(blob))) {
                shards.add(shard(blob));
            }
        }
        for (Path shard : shards) {
            force(shard);
        }
    }

    @Override
    public void list(Visitor visitor) throws IOException {
        requireRoot();
        try (DirectoryStream<Path> shards = Files.newDirectoryStream(root, "[0-9a-f][0-9a-f]")) {
            for (Path shard : shards) {
                try (DirectoryStream<Path> files = Files.newDirectoryStream(shard)) {
                    for (Path file : files) {
                        BlobId blob = BlobStore.parse(shard.getFileName() + "/" + file.getFileName());
                        long bytes = blob == null ? -1 : size(blob);
                        if (blob != null && bytes >= 0) {
                            visitor.visit(blob, bytes);
                        }
                    }
                }
            }
        }
    }

    @Override
    public @Nullable String owner() throws IOException {
        try (InputStream in = Files.newInputStream(root.resolve(OWNER))) {
            return new String(in.readNBytes(MAX_OWNER_BYTES), UTF_8).strip();
        } catch (NoSuchFileException e) {
            requireRoot();
            return null;
        }
    }

    @Override
    public void claim(String owner, boolean replace) throws IOException {
        requireRoot();
        account = StoreAccount.of(root);
        byte[] text = (owner + "\n").getBytes(UTF_8);
        // Other processes never see a partial file.
        Path draft = root.resolve(OWNER + "." + UUID.randomUUID());
        try {
            write(draft, text, text.length, true);
            publish(draft, root.resolve(OWNER), replace);
        } finally {
            Files.deleteIfExists(draft);
        }
        force(root);
    }

    /** Gives a complete file its name. Unless {@code replace} is set, an existing file of that name stays. */
    private static void publish(Path draft, Path target, boolean replace) throws IOException {
        if (replace) {
            Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE);
            return;
        }
        try {
            publishNew(draft, target);
        } catch (FileAlreadyExistsException e) {
            // Another process was faster.
        }
    }

    private static void publishNew(Path draft, Path target) throws IOException {
        try {
            Files.createLink(target, draft);
        } catch (FileSystemException | UnsupportedOperationException e) {
            Files.move(draft, target); // For file systems without hard links. It also fails if the target exists.
        }
    }

    @Override
    public String toString() {
        return root.toString();
    }
}
