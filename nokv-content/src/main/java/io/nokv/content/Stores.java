package io.nokv.content;

import io.nokv.content.s3.S3Clients;
import io.nokv.content.s3.S3Settings;
import io.nokv.content.s3.S3SettingsException;
import io.nokv.content.store.BlobStore;
import io.nokv.content.store.DirectoryStore;
import io.nokv.content.store.S3Store;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.BlobTransfers.Match;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Namespace;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The settings of a mount, and the blob store and the S3 client that they select. A running client follows a change of the settings. Thread-safe. */
final class Stores implements AutoCloseable {
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private record Settings(MountStorage storage, boolean isServed, long readAtNanos) {
        Settings(Mount mount, long readAtNanos) {
            this(mount.storage(), mount.has(MountOption.SERVE_BLOBS), readAtNanos);
        }
    }

    /** @param route null if the database is in this process */
    private record Selected(MountStorage storage, boolean isServed, BlobStore store, @Nullable BlobRoute route) {}

    private final Namespace namespace;
    private final String mount;
    private final S3Settings s3;
    /** Null if the database is in this process, like {@link #served}. */
    private final @Nullable BlobTransfers server;
    private final @Nullable ServedBlobs served;
    /** The access of each client that has read through the server, so that its concurrent reads share calls. */
    private final Map<BlobTransfers, ServedBlobs> readers = new ConcurrentHashMap<>();
    private final boolean prefersServer;
    /** The store within {@link ContentOptions#blobDirectory}. */
    private final @Nullable DirectoryStore given;
    private final LegacyFiles legacy;
    /** Lets concurrent first writes share one check of the owner. */
    private final Object claimLock = new Object();
    private final Map<S3Settings, S3Clients> clients = new HashMap<>();
    private volatile Settings settings;
    private @Nullable Selected selected;
    /** The last bucket for which only the server has credentials. Searching for them again would delay each transfer. */
    private volatile @Nullable MountStorage withoutCredentials;
    /** The last store whose owner a write has verified. */
    private volatile @Nullable BlobStore writable;

    Stores(Namespace namespace, String mount, ContentOptions options) throws IOException {
        Mount described = namespace.mount(mount);
        this.namespace = namespace;
        this.mount = mount;
        this.s3 = options.s3();
        this.settings = new Settings(described, System.nanoTime());
        this.server = namespace.contents().transfers();
        this.served = server == null ? null : new ServedBlobs(server, mount);
        this.prefersServer = options.prefersServer();
        Path directory = options.blobDirectory();
        if (directory == null) {
            given = null;
            legacy = new LegacyFiles(List.of(), List.of());
            return;
        }
        String identity = directoryName();
        Path path = directory.toAbsolutePath().normalize();
        given = new DirectoryStore(BlobDirectory.storeIn(path, identity));
        legacy = BlobDirectory.filesIn(path, identity);
        if (described.storage().blobStore().isEmpty()) {
            given.create();
        } else {
            requireSameAsGiven(described.storage().blobStore());
        }
    }

    /** Returns the name of the mount's part of a given directory. A mount that shares the blobs of another uses that mount's part. */
    private String directoryName() throws IOException {
        String name = owner();
        if (!name.matches("\\w[\\w.-]*")) {
            throw new IOException(
                    "the blobs of mount " + mount + " have the owner " + name + ", which names no directory");
        }
        return name;
    }

    /** Returns the text that marks a store as this mount's. */
    String owner() {
        return namespace.contents().ownership(mount).owner();
    }

    LegacyFiles legacy() {
        return legacy;
    }

    /** Returns the store of {@link ContentOptions#blobDirectory}, or null. */
    @Nullable
    DirectoryStore given() {
        return given;
    }

    /** Returns settings that are at most a few seconds old. */
    MountStorage storage() {
        Settings known = settings;
        return System.nanoTime() - known.readAtNanos < MAX_AGE_NANOS ? known.storage : refresh();
    }

    /** Returns the latest settings. */
    MountStorage refresh() {
        long now = System.nanoTime();
        Settings latest = new Settings(namespace.mount(mount), now);
        settings = latest;
        return latest.storage;
    }

    /** Returns the store for direct access, or null if neither the mount nor the options name one. Fails if it may be a copy of the server's. */
    @Nullable
    BlobStore find() throws IOException {
        Selected recorded = recorded();
        if (recorded != null && recorded.route != null) {
            recorded.route.requireProof();
        }
        return recorded == null ? given : recorded.store;
    }

    /** Returns the access through the server, or null if the bytes of files use {@link #find}. */
    @Nullable
    ServedBlobs served() throws IOException {
        if (prefersServer && served != null) {
            return served;
        }
        MountStorage storage = storage();
        if (settings.isServed && storage.equals(withoutCredentials)) {
            return served;
        }
        Selected recorded;
        try {
            recorded = recorded();
        } catch (IOException e) {
            if (!(e.getCause() instanceof S3SettingsException) || server == null || !settings.isServed
                    || server.probe(mount, "", name -> false) != Match.ONLY_SERVER) {
                throw e;
            }
            withoutCredentials = storage;
            return served;
        }
        return recorded != null && recorded.route != null && recorded.route.usesServer() ? served : null;
    }

    /** Works like {@link #served}, but with the login of a client. The server checks each read, and a private file is readable only by its creator. */
    @Nullable
    ServedBlobs servedTo(Namespace client) throws IOException {
        ServedBlobs own = served();
        BlobTransfers transfers = own == null ? null : client.contents().transfers();
        return transfers == null || transfers.equals(server)
                ? own
                : readers.computeIfAbsent(transfers, key -> new ServedBlobs(key, mount));
    }

    /** Returns whether {@link #served} selects the server, after a short wait for the probe of a bucket. */
    boolean usesServer() throws IOException {
        if (served() == null) {
            return false;
        }
        Selected recorded = prefersServer || storage().equals(withoutCredentials) ? null : recorded();
        if (recorded != null && recorded.route != null) {
            recorded.route.awaitProbe();
        }
        return served() != null;
    }

    /** Returns the access through the server that replaces a forbidden direct one, or throws that failure. */
    ServedBlobs servedAfter(IOException failure) throws IOException {
        Selected recorded = settings.isServed ? recorded() : null;
        if (served == null || recorded == null || recorded.route == null || !recorded.route.switchesAfter(failure)) {
            throw failure;
        }
        return served;
    }

    private @Nullable Selected recorded() throws IOException {
        MountStorage storage = storage();
        if (storage.blobStore().isEmpty() && given == null) {
            storage = refresh();
        }
        return storage.blobStore().isEmpty() ? null : select(storage, settings.isServed);
    }

    BlobStore require() throws IOException {
        BlobStore store = find();
        if (store == null) {
            throw new IOException(noStore());
        }
        return store;
    }

    String noStore() {
        return "mount " + mount + " has no blob store; an administrator can set one with nokv mount set-storage";
    }

    private synchronized Selected select(MountStorage storage, boolean isServed) throws IOException {
        if (selected == null || !selected.storage.equals(storage) || selected.isServed != isServed) {
            String url = storage.blobStore();
            requireSameAsGiven(url);
            BlobStore store = url.startsWith("s3://")
                    ? new S3Store(client(storage), url)
                    : new DirectoryStore(directory(url));
            selected = new Selected(storage, isServed, store, server == null
                    ? null
                    : new BlobRoute(server, mount, store, isServed,
                            url.contains(DirectoryProof.PROJECT_SUFFIX) && DirectoryProof.isOfProject(url, owner())));
        }
        return selected;
    }

    private static Path directory(String url) {
        return url.startsWith("file:") ? FileLocation.path(url) : Path.of(url);
    }

    private void requireSameAsGiven(String url) throws IOException {
        if (given != null && (url.startsWith("s3://") || !Files.exists(given.root()) || !Files.exists(directory(url))
                || !Files.isSameFile(given.root(), directory(url)))) {
            throw new IOException("mount " + mount + " keeps its blobs in " + url + ", not in " + given
                    + "; omit the blob directory");
        }
    }

    /** Returns the store for a new blob. A recorded store without an owner becomes this mount's. */
    BlobStore forWriting() throws IOException {
        BlobStore store = require();
        synchronized (claimLock) {
            if (!store.equals(given) && !store.equals(writable)) {
                if (store.owner() == null) {
                    store.claim(owner(), false);
                }
                requireOwned(store);
                writable = store;
            }
        }
        return store;
    }

    /** Makes the store this mount's. Creates the directory of a store that is one. */
    void claim(boolean replace) throws IOException {
        BlobStore store = require();
        if (store instanceof DirectoryStore directory) {
            directory.create();
        }
        if (replace || store.owner() == null) {
            store.claim(owner(), replace);
        }
        requireOwned(store);
    }

    /** Throws unless the store is marked as this mount's. The path of a given directory names its mount, so it needs no marker. */
    void requireOwned(BlobStore store) throws IOException {
        String found = store.owner();
        if (found == null && !store.equals(given)) {
            throw new IOException("cannot verify that the blob store " + store + " belongs to mount " + mount
                    + ": it has no owner; if it is the right store, run nokv blobs claim");
        }
        if (found != null && !found.equals(owner())) {
            throw new IOException("the blob store " + store + " belongs to " + found + ", not to " + owner()
                    + "; give mount " + mount
                    + " a store of its own, or take this one over with nokv blobs claim --force");
        }
    }

    synchronized S3Clients client(MountStorage storage) throws IOException {
        S3Settings wanted = s3;
        if (wanted.endpoint() == null && !storage.s3Endpoint().isEmpty()) {
            wanted = wanted.withEndpoint(URI.create(storage.s3Endpoint()));
        }
        if (wanted.region() == null && !storage.s3Region().isEmpty()) {
            wanted = wanted.withRegion(storage.s3Region());
        }
        try {
            return clients.computeIfAbsent(wanted, S3Clients::open);
        } catch (S3SettingsException e) {
            throw new IOException("cannot reach the S3 storage of mount " + mount + ": " + e.getMessage(), e);
        }
    }

    @Override
    public synchronized void close() {
        clients.values().forEach(S3Clients::close);
        clients.clear();
    }
}
