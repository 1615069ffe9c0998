package io.nokv.server.blobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.vfs.VfsIo;
import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.content.s3.S3Clients;
import io.nokv.content.s3.S3Settings;
import io.nokv.content.s3.S3SettingsException;
import io.nokv.content.store.BlobFormat;
import io.nokv.content.store.BlobStore;
import io.nokv.content.store.DirectoryStore;
import io.nokv.content.store.S3Store;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobMove.Store;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.server.s3.S3Connection;
import io.nokv.server.s3.S3Upload;
import io.nokv.sqlline.ControlCharacters;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Direct access to the whole blobs of a store. Its failures are {@link NokvException}s. Thread-safe. */
public final class OpenStore implements AutoCloseable {
    /** NoKV's own clients write no larger blobs. Others are streamed. */
    private static final long MAX_BUFFERED_BYTES = ContentOptions.MAX_BLOB_BYTES
            + BlobFormat.checksumBytes(ContentOptions.MAX_BLOB_BYTES);
    /** Follows the owner in the mark of a deleted source. The lines of the target's address come next. */
    private static final String MOVED = ", which has moved to ";
    private static final String MOVE_NOTE = "move-target";
    private static final int MAX_FORWARDS = 100;
    private static final int DELETE_BATCH = 1_000;

    private interface Action {
        void run() throws IOException;
    }

    private final Store address;
    private final S3Settings settings;
    private final @Nullable S3Clients clients;
    private final BlobStore store;

    /** @param s3 the credentials. Its endpoint and region apply only if the address has none */
    public OpenStore(Store address, S3Settings s3) {
        this.address = address;
        try {
            S3Settings regional = address.region().isEmpty() ? s3 : s3.withRegion(address.region());
            settings = address.endpoint().isEmpty() ? regional : regional.withEndpoint(URI.create(address.endpoint()));
            clients = address.isBucket() ? S3Clients.open(settings) : null;
        } catch (S3SettingsException e) {
            throw failure(e);
        }
        store = clients == null ? new DirectoryStore(directory(address.url())) : new S3Store(clients, address.url());
    }

    private OpenStore(Store address, BlobStore store) {
        this.address = address;
        this.settings = S3Settings.DEFAULT;
        this.clients = null;
        this.store = store;
    }

    /** Opens the store of a mount for reading its blobs through the server, as an administrator. */
    public static OpenStore throughServer(Namespace namespace, String mount, BlobTransfers server) {
        return new OpenStore(Store.of(namespace.mount(mount).storage()), new ServerStore(server, mount));
    }

    /** Opens the recorded store of a mount, and verifies that it is the mount's, and no copy of the server's directory. */
    public static OpenStore of(Namespace namespace, String mount, S3Settings s3) {
        return of(namespace, mount, s3, false);
    }

    /** Works like {@link #of}, but creates and marks a store that has been lost. */
    public static OpenStore forRepair(Namespace namespace, String mount, S3Settings s3) {
        return of(namespace, mount, s3, true);
    }

    private static OpenStore of(Namespace namespace, String mount, S3Settings s3, boolean claims) {
        Store address = Store.of(namespace.mount(mount).storage());
        if (address.url().isEmpty()) {
            throw NokvException
                    .invalid("mount " + mount + " records no blob store; set it with nokv mount set-storage");
        }
        OpenStore opened = new OpenStore(address, s3);
        try {
            if (!address.isBucket()) {
                opened.run(() -> {
                    try (MountContents contents = MountContents.open(namespace, mount, ContentOptions.DEFAULT)) {
                        contents.directStore();
                    }
                });
            }
            String owner = namespace.contents().ownership(mount).owner();
            if (claims && (opened.isAbsentDirectory() || opened.mark() == null)) {
                opened.claim(owner);
            }
            String mark = opened.mark();
            // The first writer marks a store.
            if (mark != null && !mark.equals(owner)) {
                throw opened.foreign(mark, owner);
            }
            return opened;
        } catch (RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    /** Returns the path of a store that is not a bucket. */
    public static Path directory(String url) {
        return url.startsWith("file:")
                ? Path.of(URI.create("file://" + URI.create(URI.create(url).toASCIIString()).getRawPath()))
                : Path.of(url);
    }

    /** Returns whether a store is a directory of this machine that has a blob. */
    public static boolean isInDirectory(Store address, BlobId blob) {
        return !address.isBucket() && Files.exists(directory(address.url()).resolve(BlobStore.name(blob)));
    }

    /**
     * Returns the store to which a deleted source forwards, or else the same address.
     *
     * @param s3 null to read only the marks of directories
     */
    public static Store forwarded(Store address, String owner, @Nullable S3Settings s3) {
        Store at = address;
        for (int i = 0; i < MAX_FORWARDS && !at.url().isEmpty(); i++) {
            if (at.isBucket() ? s3 == null : !Files.isReadable(directory(at.url()).resolve(BlobStore.OWNER))) {
                break;
            }
            try (OpenStore opened = new OpenStore(at, Objects.requireNonNullElse(s3, S3Settings.DEFAULT))) {
                String mark = opened.mark();
                if (mark == null || !isForward(mark, owner)) {
                    break;
                }
                String[] lines = (mark.substring((owner + MOVED).length()) + "\n\n").split("\n", -1);
                at = new Store(lines[0], lines[1], lines[2]);
            }
        }
        return at;
    }

    static boolean isForward(String mark, String owner) {
        return mark.startsWith(owner + MOVED);
    }

    /** Replaces the mark by the address of the blobs' new store. */
    void forward(String owner, Store target) {
        String mark = owner + MOVED + String.join("\n", target.url(), target.endpoint(), target.region());
        if (mark.getBytes(UTF_8).length >= BlobStore.MAX_OWNER_BYTES) {
            throw NokvException.invalid("the address " + target.url() + " is too long to be recorded in " + store);
        }
        run(() -> store.claim(mark, true));
    }

    /** Notes that this directory is the source of a move. After the switch, the server can no longer distinguish it from a copy at the same path. */
    void noteMove(Store target) {
        if (store instanceof DirectoryStore directory) {
            VfsIo.replace(new RealVfs(directory.root()), "", MOVE_NOTE, target.url().getBytes(UTF_8));
        }
    }

    void requireMoveNote(Store target) {
        if (store instanceof DirectoryStore directory) {
            Path note = directory.root().resolve(MOVE_NOTE);
            run(() -> {
                if (!Files.exists(note) || !Files.readString(note).equals(target.url())) {
                    throw new IOException(
                            "it is not the directory that was moved; run the command on the machine of the move");
                }
            });
        }
    }

    public Store address() {
        return address;
    }

    @Nullable
    String mark() {
        try {
            return store.owner();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    public boolean isAbsentDirectory() {
        return store instanceof DirectoryStore directory && Files.notExists(directory.root());
    }

    /** Creates a missing directory, which only its owner can access. */
    void create() {
        if (store instanceof DirectoryStore directory && !Files.isDirectory(directory.root())) {
            new RealVfs(directory.root()).makeDirectories("");
        }
    }

    /** Creates and marks the store. Fails if it has another owner. */
    public void claim(String owner) {
        create();
        String before = mark();
        if (before == null || isForward(before, owner)) {
            if (store instanceof DirectoryStore directory) {
                run(directory::restrict);
            }
            run(() -> store.claim(owner, before != null));
        }
        requireOwner(owner);
    }

    public void requireOwner(String owner) {
        String mark = mark();
        if (!owner.equals(mark)) {
            throw foreign(mark, owner);
        }
    }

    private NokvException foreign(@Nullable String mark, String owner) {
        return NokvException.invalid("the blob store " + store + (mark == null
                ? " has no owner; if it is the right store, run nokv blobs claim"
                : " belongs to " + ControlCharacters.escape(mark) + ", not to " + owner));
    }

    /** Returns null if the blob does not exist. */
    public @Nullable BlobBytes find(BlobId blob) {
        try {
            long size = store.size(blob);
            return size < 0 ? null : new Stored(this, blob, size);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Returns a blob whose checksums start at {@code dataBytes}. Its read verifies them. */
    BlobBytes sealed(BlobId blob, long dataBytes) {
        return new SealedBytes(store, blob, dataBytes, this::failure);
    }

    /** Returns whether the first {@code size} bytes of a blob end with checksums, and pass the test of {@link io.nokv.content.WholeBlob}. */
    public boolean isIntact(BlobId blob, long size) {
        try {
            sealed(blob, SealedBytes.dataBytesOf(size)).read(_ -> {});
            return true;
        } catch (NokvException e) {
            if (e.code() != FailureCode.CORRUPTION && e.code() != FailureCode.FILE_NOT_FOUND) {
                throw e;
            }
            return false;
        }
    }

    private record Stored(OpenStore in, BlobId blob, long size) implements BlobBytes {
        @Override
        public void read(Consumer<byte[]> next) {
            in.run(() -> {
                for (long at = 0; at < size; at += CHUNK_BYTES) {
                    byte[] chunk = new byte[(int) Math.min(CHUNK_BYTES, size - at)];
                    in.store.read(blob, at, chunk);
                    next.accept(chunk);
                }
            });
        }
    }

    /**
     * Stores a blob durably, and reads it back. A different one is replaced only after {@code bytes} has been read. Several processes
     * can store the same blob at once.
     *
     * @return false if an equal one was there
     */
    public boolean put(BlobId blob, BlobBytes bytes) {
        BlobBytes existing = find(blob);
        if (existing != null && existing.size() == bytes.size() && existing.checksum() == bytes.checksum()) {
            run(() -> sync(blob));
            return false;
        }
        CRC32C checksum = new CRC32C();
        Consumer<byte[]> summed = checksum::update;
        run(() -> {
            if (store instanceof DirectoryStore directory) {
                directory.install(blob, existing != null, next -> bytes.read(summed.andThen(next)));
            } else if (bytes.size() <= MAX_BUFFERED_BYTES) {
                byte[] whole = new byte[(int) bytes.size()];
                bytes.read(summed.andThen(ByteBuffer.wrap(whole)::put));
                store.write(blob, whole, whole.length);
            } else {
                upload(blob, bytes, summed);
            }
        });
        if (new Stored(this, blob, bytes.size()).checksum() != checksum.getValue()) {
            throw new NokvException(FailureCode.IO_ERROR,
                    "the blob store " + store + " does not return the bytes that were written to blob " + blob);
        }
        return true;
    }

    /** Syncs a blob whose writer may have been killed before its own sync. */
    private void sync(BlobId blob) throws IOException {
        if (store instanceof DirectoryStore directory) {
            Path file = directory.root().resolve(BlobStore.name(blob));
            for (Path path : List.of(file, file.resolveSibling("."))) {
                try (FileChannel channel = FileChannel.open(path)) {
                    channel.force(true);
                }
            }
        }
    }

    private void upload(BlobId blob, BlobBytes bytes, Consumer<byte[]> summed) {
        try (S3Connection connection = new S3Connection(settings, _ -> {})) {
            S3Upload upload = connection.upload(store + BlobStore.name(blob));
            try {
                bytes.read(summed.andThen(chunk -> upload.write(chunk, 0, chunk.length)));
                upload.commit();
            } finally {
                upload.abort();
            }
        }
    }

    /** Lists the store in batches, deletes the blobs that {@code select} returns, and returns their number. */
    long delete(UnaryOperator<List<BlobId>> select) {
        List<BlobId> batch = new ArrayList<>();
        long[] deleted = {0};
        Action flush = () -> {
            List<BlobId> selected = select.apply(batch);
            store.delete(selected);
            deleted[0] += selected.size();
            batch.clear();
        };
        run(() -> store.list((blob, _) -> {
            batch.add(blob);
            if (batch.size() == DELETE_BATCH) {
                flush.run();
            }
        }));
        run(flush);
        return deleted[0];
    }

    void requireEmpty() {
        run(() -> store.list((blob, _) -> {
            throw new IOException("it already contains blobs, such as " + blob + "; choose an empty one");
        }));
    }

    private void run(Action action) {
        try {
            action.run();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private NokvException failure(Exception cause) {
        return new NokvException(
                cause instanceof NoSuchFileException ? FailureCode.FILE_NOT_FOUND : FailureCode.IO_ERROR,
                "cannot use the blob store " + address.url() + ": "
                        + (cause instanceof FileSystemException ? cause.toString() : cause.getMessage()),
                cause);
    }

    @Override
    public void close() {
        if (clients != null) {
            clients.close();
        }
    }
}
