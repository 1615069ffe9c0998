package io.nokv.server.blobs;

import io.nokv.base.memory.MemoryPool;
import io.nokv.base.net.Watchdog;
import io.nokv.content.HostedBlobs;
import io.nokv.content.s3.S3Settings;
import io.nokv.content.store.BlobStore;
import io.nokv.content.store.DirectoryStore;
import io.nokv.content.store.StoreFullException;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.BlobService;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The blob stores, threads and memory with which a server carries blobs. Thread-safe. */
public final class BlobServer implements AutoCloseable {
    /** Requests to stores run on platform threads, because a virtual thread that syncs a file would block the carrier of metadata calls. */
    private static final int STORE_THREADS = 32;
    private static final long IDLE_SECONDS = 30;
    /** The limit on the size of the engine's disk reserve. */
    private static final long MAX_RESERVE_BYTES = 3L << 29;
    /** The space for metadata above that reserve. */
    private static final long MARGIN_BYTES = 32 << 20;

    final Namespace namespace;
    final TransferMemory memory;
    /** The blobs that are being stored. */
    final Set<BlobId> writing = ConcurrentHashMap.newKeySet();
    /** The size of those blobs. */
    final AtomicLong writingBytes = new AtomicLong();
    private final AccessControl access;
    private final Map<String, HostedBlobs> mounts = new HashMap<>();
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(STORE_THREADS, STORE_THREADS, IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(), Thread.ofPlatform().daemon().name("nokv-blobs-", 0).factory());

    /** Creates the server. It takes the credentials of buckets from its environment, like a client. */
    public BlobServer(Namespace namespace, AccessControl access, MemoryPool pool) {
        this.namespace = namespace;
        this.access = access;
        this.memory = new TransferMemory(pool);
        threads.allowCoreThreadTimeOut(true);
    }

    /** Returns the transfers of a user in the form of {@link Principals}. */
    public BlobService as(String user) {
        return new UserTransfers(this, Principals.name(user), access.blobRights(user));
    }

    /** Returns settings with which a request fails before the client's watchdog expires. The client retries it. */
    static S3Settings s3Settings() {
        return S3Settings.DEFAULT.withRetryMillis(Watchdog.timeoutMillis() / 4);
    }

    synchronized HostedBlobs mount(String name) throws IOException {
        if (threads.isShutdown()) {
            throw closed();
        }
        HostedBlobs blobs = mounts.get(name);
        if (blobs == null) {
            blobs = new HostedBlobs(namespace, name, s3Settings());
            mounts.put(name, blobs);
        }
        return blobs;
    }

    /** Runs requests to a store concurrently. It waits for all of them even after a failure, because they use reserved memory. */
    <T> List<T> run(List<Callable<T>> requests) throws IOException, InterruptedException {
        List<T> results = new ArrayList<>();
        try {
            for (Future<T> done : threads.invokeAll(requests)) {
                results.add(done.get());
            }
        } catch (RejectedExecutionException _) {
            throw closed();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException failure -> throw failure;
                case RuntimeException failure -> throw failure;
                case null, default -> throw new IllegalStateException(e);
            }
        }
        return results;
    }

    /** Throws unless a directory's disk keeps its reserve after the writes in flight. */
    void requireSpace(BlobStore store) throws StoreFullException {
        BlobTransfers.Space space = space(store);
        // Some network file systems report no size.
        if (space.totalBytes() > 0 && space.freeBytes() == 0) {
            throw new StoreFullException(store + " above its disk reserve", null);
        }
    }

    /** Returns the space above the reserve of a directory's disk, after the writes in flight. The database is usually on the same disk. */
    BlobTransfers.Space space(BlobStore store) {
        if (!(store instanceof DirectoryStore directory)) {
            return BlobTransfers.Space.UNKNOWN;
        }
        File disk = directory.root().toFile();
        long total = disk.getTotalSpace();
        long reserve = Math.min(MAX_RESERVE_BYTES, total / 5) + MARGIN_BYTES;
        return new BlobTransfers.Space(total, Math.max(0, disk.getUsableSpace() - writingBytes.get() - reserve));
    }

    private static NamespaceException closed() {
        return new NamespaceException(Reason.CLOSED, "the server is shutting down");
    }

    @Override
    public synchronized void close() {
        threads.shutdown();
        mounts.values().forEach(HostedBlobs::close);
    }
}
