package io.nokv.content;

import io.nokv.content.store.BlobStore;
import io.nokv.content.store.DirectoryStore;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Stat;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a mount's files, whatever the kind of their content. The store's failures are {@link IOException}s, such as {@link MissingBytesException},
 * and the database's failures are {@link NamespaceException}s. Thread-safe.
 */
public final class MountContents implements AutoCloseable {
    /** The content of a new or emptied file. A snapshot restore recreates a deleted file only if it has content. */
    public static final Content EMPTY = Content.ofExtents(0, List.of());
    /** The prefix of a checksum that holds the ETag of an S3 object. */
    public static final String ETAG_PREFIX = "etag:";

    private static final int VERIFIED_CHUNK_BYTES = 1 << 20;
    private static final Duration RELEASE_POLL = Duration.ofSeconds(5);
    private static final Duration RELEASE_GRACE = Duration.ofHours(1);
    private static final int SPARE_UPLOAD_ARRAYS = 32;

    /** A step of background work. */
    public interface Task {
        void run() throws IOException;
    }

    /** The state that the results of {@link #using} share. */
    private record Shared(ContentOptions options, Stores stores, Background background, Leases leases,
            ReleaseConsumer releases, CompactionQueue compactions, BlobTraffic traffic, PieceArrays uploadArrays) {}

    private final Namespace namespace;
    private final String mount;
    private final Shared shared;
    private final @Nullable DiskCache cache;

    private MountContents(Namespace namespace, String mount, Shared shared, @Nullable DiskCache cache) {
        this.cache = cache;
        this.namespace = namespace;
        this.mount = mount;
        this.shared = shared;
    }

    /**
     * Reads the settings of a mount. It does not contact the store yet.
     *
     * @param namespace must commit durably, because a lease has to be durable before its blob is written. The caller closes it
     */
    public static MountContents open(Namespace namespace, String mount, ContentOptions options) throws IOException {
        Stores stores = new Stores(namespace, mount, options);
        Background background = new Background();
        return new MountContents(namespace, mount,
                new Shared(options, stores, background, new Leases(namespace.contents(), mount),
                        new ReleaseConsumer(namespace.contents(), mount, stores, RELEASE_GRACE),
                        new CompactionQueue(background), new BlobTraffic(), new PieceArrays(SPARE_UPLOAD_ARRAYS)),
                null);
    }

    /** Returns a view that reads and changes files through another client of the same database. Closing a view closes all. */
    public MountContents using(Namespace client) {
        return new MountContents(client, mount, shared, cache);
    }

    /** Returns a view that reads blobs through a cache, or through none. The caller closes the cache. */
    public MountContents cachingIn(@Nullable DiskCache diskCache) {
        return new MountContents(namespace, mount, shared, diskCache);
    }

    /** Opens a file at a version, such as that of a snapshot; 0 selects the latest. */
    public ContentReader read(long inode, long version) throws IOException {
        return open(inode, 0, Long.MAX_VALUE, page(inode, 0, Long.MAX_VALUE, version));
    }

    /** Opens a file at the version of a {@code stat}. That needs no further call if it has the part CONTENT. */
    public ContentReader read(Stat file) throws IOException {
        ContentPage page = file.content();
        long inode = file.entry().inode();
        return page == null
                ? read(inode, file.version())
                : open(inode, 0, Long.MAX_VALUE, page, file.entry().attributes());
    }

    /** Opens the bytes between two offsets of a file, and fetches the first of them. The stream ends early if the file does. */
    public ContentReader read(long inode, long from, long to, long version) throws IOException {
        return read(inode, from, to, page(inode, from, to, version));
    }

    /** Opens a range like {@link #read(long, long, long, long)}, given a page of the content that starts at or before {@code from}. */
    public ContentReader read(long inode, long from, long to, ContentPage first) throws IOException {
        ContentReader reader = open(inode, from, to, first);
        reader.fill(Math.min(to - from, 1 << 20));
        return reader;
    }

    public byte[] readAll(long inode, long version) throws IOException {
        try (ContentReader reader = read(inode, 0, Long.MAX_VALUE, version)) {
            return reader.readAllBytes();
        }
    }

    ContentPage page(long inode, long from, long to, long version) {
        if (to < from) {
            throw new IllegalArgumentException("the range from " + from + " to " + to + " ends before it starts");
        }
        return namespace.contents().read(mount, inode, from, Math.max(to - from, 1), Content.MAX_EXTENTS, version);
    }

    ContentReader open(long inode, long from, long to, ContentPage first) throws IOException {
        return open(inode, from, to, first, null);
    }

    private ContentReader open(long inode, long from, long to, ContentPage first, @Nullable Attributes attributes)
            throws IOException {
        return new ContentReader(Sources.of(this, inode, from, to, first, attributes), shared.background.transfers(),
                first, from,
                to);
    }

    /** Opens a stream to the end of a file. */
    public FileAppender append(long inode) {
        return append(namespace.getAttr(mount, inode, 0));
    }

    /** Opens a stream to the end of a file that the caller has just created or read. */
    public FileAppender append(Attributes file) {
        return new FileAppender(this, file);
    }

    /** Returns the size up to which a gateway stores a new file inline, or 0. The setting is cached for a few seconds. */
    public int inlineBytes() {
        return shared.stores.storage().inlineBytes();
    }

    /** Reads the mount's cached settings again, so that the next upload uses the latest blob store. */
    public void refreshSettings() {
        shared.stores.refresh();
    }

    /** Begins the content of a whole file. {@code near} is the file or directory that will use it, or 0. */
    public StagedContent stage(long near) {
        return new StagedContent(new BlobWriter(this, near));
    }

    /**
     * Begins the content of one of many files whose blobs share a sync.
     *
     * @param isSyncedLater receives a directory of the blob store before a blob is written into it. If it returns true, the caller must sync that
     *        file system after {@link StagedContent#finish}, and before it commits the content
     */
    public StagedContent stage(long near, Predicate<Path> isSyncedLater) {
        return new StagedContent(new BlobWriter(this, near, isSyncedLater));
    }

    /** Begins writes at any offsets of a file. Call {@link #requireExtents} before committing them. */
    public PendingWrites pendingWrites(long inode) {
        return new PendingWrites(this, inode);
    }

    /** Returns the steps of a transaction that give a file a content with any number of extents. {@code inode} may be a {@link Mutation#resultOf}. */
    public static List<Mutation.WriteContent> replace(String mount, long inode, Content content) {
        return ContentChange.replacing(content).stream().map(change -> new Mutation.WriteContent(mount, inode, change))
                .toList();
    }

    /**
     * Copies a file's bytes into blobs unless it has extents. A partial write needs this.
     *
     * @return attributes at whose version the file has extents
     */
    public Attributes requireExtents(long inode) throws IOException {
        return new Conversion(this).convert(inode);
    }

    /** Rewrites the bytes that a file has in mostly overwritten blobs or in many small ones. Returns whether there were any. */
    public boolean compact(long inode) throws IOException {
        return new Compaction(this, inode).run();
    }

    /** Runs {@link #compact} in the background. */
    public void compactLater(long inode) {
        shared.compactions.add(this, inode);
    }

    /** Verifies that the store belongs to the mount, deletes the blobs of the release queue, and returns their number. */
    public int collect() throws IOException {
        return shared.releases.drain();
    }

    /** Runs {@link #collect} every few seconds. Call it at most once. */
    public void startCollecting() throws IOException {
        repeat("delete the released blobs", RELEASE_POLL, shared.releases::poll);
    }

    /**
     * Returns those of the blobs that the store does not have.
     *
     * @throws IOException if the store cannot be reached, or is not marked as this mount's
     */
    public List<BlobId> missingBlobs(List<BlobId> blobs) throws IOException {
        BlobStore store = shared.stores.require();
        shared.stores.requireOwned(store);
        List<Transfer<Long>> sizes = blobs.stream().map(blob -> new Transfer<>(() -> store.size(blob))).toList();
        sizes.forEach(shared.background.transfers()::execute);
        List<BlobId> missing = new ArrayList<>();
        try {
            for (int i = 0; i < blobs.size(); i++) {
                if (sizes.get(i).await() < 0) {
                    missing.add(blobs.get(i));
                }
            }
        } finally {
            sizes.forEach(size -> size.cancel(false));
        }
        return missing;
    }

    /**
     * Reads the blobs of some extents completely, and returns whether all that have checksums match them.
     *
     * @throws IOException if the store cannot be reached
     */
    public boolean areIntact(Collection<Extent> extents) throws IOException {
        BlobStore store = shared.stores.require();
        List<Transfer<Boolean>> reads = extents.stream().map(extent -> new Transfer<>(() -> {
            try {
                WholeBlob.read(store, extent.blob(), extent.checksumOffset(), VERIFIED_CHUNK_BYTES, data -> {});
                return true;
            } catch (MissingBytesException e) {
                return false;
            }
        })).toList();
        reads.forEach(shared.background.transfers()::execute);
        try {
            for (Transfer<Boolean> read : reads) {
                if (!read.await()) {
                    return false;
                }
            }
            return true;
        } finally {
            reads.forEach(read -> read.cancel(false));
        }
    }

    /** Marks the store as this mount's, and creates its directory if it is one. Fails if it belongs to another mount, unless {@code replace} is set. */
    public void claimStore(boolean replace) throws IOException {
        shared.stores.claim(replace);
    }

    /**
     * Gives the directory of the store the mode 0700, so that only its owner can read or write blobs.
     *
     * @throws IOException if the store is not a directory, or is not marked as this mount's
     */
    public void makeStorePrivate() throws IOException {
        BlobStore store = shared.stores.require();
        if (!(store instanceof DirectoryStore directory)) {
            throw new IOException(
                    "cannot make the blob store " + store
                            + " private: it is not a directory; use a policy of its bucket");
        }
        shared.stores.requireOwned(store);
        directory.makePrivate();
    }

    /** Runs a task at an interval until this is closed. A failure is logged as "cannot " followed by {@code action}. */
    public void repeat(String action, Duration interval, Task task) {
        shared.background.repeat(action, interval, task);
    }

    /** Returns the file system of the blob store, or null unless the store is a directory that this client uses directly. */
    public @Nullable FileStore fileStore() throws IOException {
        return shared.stores.served() == null && shared.stores.find() instanceof DirectoryStore store
                ? Files.getFileStore(store.root())
                : null;
    }

    /** Returns the space of the blob store's disk, which the server measures if it carries the bytes. */
    public BlobTransfers.Space space() throws IOException {
        ServedBlobs served = shared.stores.served();
        if (served != null) {
            return shared.stores.storage().blobStore().startsWith("s3://")
                    ? BlobTransfers.Space.UNKNOWN
                    : served.space();
        }
        FileStore disk = fileStore();
        return disk == null
                ? BlobTransfers.Space.UNKNOWN
                : new BlobTransfers.Space(disk.getTotalSpace(), disk.getUsableSpace());
    }

    /** Returns whether this client reads and writes blobs through the server. It may wait a few seconds for the probe of a bucket. */
    public boolean usesServer() throws IOException {
        return shared.stores.usesServer();
    }

    /**
     * Returns the blob store for direct access.
     *
     * @throws IOException if the mount has none, or if it may be a copy of the server's directory
     */
    public BlobStore directStore() throws IOException {
        return shared.stores.require();
    }

    public Namespace namespace() {
        return namespace;
    }

    public String mount() {
        return mount;
    }

    public BlobTraffic traffic() {
        return shared.traffic;
    }

    @Nullable
    DiskCache cache() {
        return cache;
    }

    PieceArrays uploadArrays() {
        return shared.uploadArrays;
    }

    ContentOptions options() {
        return shared.options;
    }

    Stores stores() {
        return shared.stores;
    }

    Leases leases() {
        return shared.leases;
    }

    Background background() {
        return shared.background;
    }

    /** Stops the background work. Close all streams first. */
    @Override
    public void close() {
        shared.leases.close();
        shared.background.close();
        shared.stores.close();
    }
}
