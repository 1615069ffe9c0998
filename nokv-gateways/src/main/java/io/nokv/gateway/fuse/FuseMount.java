package io.nokv.gateway.fuse;

import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.client.AsynchronousCommits;
import io.nokv.fsmeta.client.RetryPolicy;
import io.nokv.fsmeta.client.lease.LeasedDirectories;
import io.nokv.gateway.GatewayMetric;
import io.nokv.gateway.GatewayMetrics;
import io.nokv.gateway.RetryingNamespace;
import io.nokv.gateway.ServedSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;

/** A directory of a namespace, mounted as a file system. Thread-safe. */
public final class FuseMount implements AutoCloseable {
    /**
     * The settings of a file system.
     *
     * @param nameCache how long the kernel may use a name without looking it up again
     * @param isReadOnly whether the kernel rejects changes even if the user may make them
     * @param leasesDirectories whether the mount leases directories if the server grants that
     */
    public record Options(Duration nameCache, boolean isReadOnly, GatewayMetrics metrics, boolean leasesDirectories) {
        /** Creates options with directory leases. */
        public Options(Duration nameCache, boolean isReadOnly, GatewayMetrics metrics) {
            this(nameCache, isReadOnly, metrics, true);
        }
    }

    private static final int LEASE_HEAP_DIVISOR = 8;

    /** The interval at which the writes to files that stay open are committed. */
    private static final Duration WRITE_BACK = Duration.ofSeconds(30);

    private final KernelMount kernel;
    /** The parts, in the order in which they are closed. */
    private final Deque<Runnable> parts;
    private final boolean isReadOnly;

    private FuseMount(KernelMount kernel, Deque<Runnable> parts, boolean isReadOnly) {
        this.isReadOnly = isReadOnly;
        this.kernel = kernel;
        this.parts = parts;
    }

    /**
     * Mounts a directory of a namespace without a cache of names.
     *
     * @deprecated pass the client and the {@link RetryPolicy#stop} of its policy
     */
    @Deprecated
    public static FuseMount mount(RetryingNamespace server, String mount, long root, MountContents contents,
            Path mountPoint) throws IOException {
        return mount(server.namespace(), server::stopRetrying, mount, root, contents, mountPoint, Duration.ZERO);
    }

    /**
     * Mounts a directory of a namespace. The caller closes {@code contents} after the result.
     *
     * @param durable the client that {@code contents} uses too
     * @param stopRetries ends its retries, so that an outage does not delay the unmount
     * @param root the inode of the directory
     * @param mountPoint an existing local directory
     * @param nameCache how long the kernel may use a name without looking it up again. Unless it is zero, a call can act on a file that another client has
     *        just renamed
     */
    public static FuseMount mount(Namespace durable, Runnable stopRetries, String mount, long root,
            MountContents contents, Path mountPoint, Duration nameCache) throws IOException {
        return mount(durable, stopRetries, mount, root, contents, mountPoint,
                new Options(nameCache, false, GatewayMetrics.NONE));
    }

    /** Works like {@link #mount(Namespace, Runnable, String, long, MountContents, Path, Duration)}, with all options. */
    public static FuseMount mount(Namespace durable, Runnable stopRetries, String mount, long root,
            MountContents contents, Path mountPoint, Options options) throws IOException {
        return mount(durable, stopRetries, mount, root, contents, mountPoint, options, System::nanoTime,
                Protocol.ALL_FEATURES);
    }

    static FuseMount mount(Namespace durable, Runnable stopRetries, String mount, long root, MountContents contents,
            Path mountPoint, Options options, LongSupplier clockNanos, int allowedFeatures) throws IOException {
        Namespace asynchronous = AsynchronousCommits.forOpenFiles(durable);
        Deque<Runnable> parts = new ArrayDeque<>();
        try {
            KernelNames names = new KernelNames();
            LeasedDirectories leases = new LeasedDirectories(durable, mount, names,
                    options.leasesDirectories ? Runtime.getRuntime().maxMemory() / LEASE_HEAP_DIVISOR : 0);
            Inodes inodes = new Inodes(durable, asynchronous, leases, mount, root);
            MountSession session = new MountSession(asynchronous, mount, root, inodes::doubt);
            parts.push(session::close);
            Syncs syncs = new Syncs(asynchronous, mount);
            DelayedCloses closes = new DelayedCloses(asynchronous, mount, inodes, syncs, clockNanos);
            parts.push(closes::close);
            boolean isReadOnly = options.isReadOnly || session.isReadOnly();
            KernelMount kernel = KernelMount.on(mountPoint, "nokv:" + mount, root, isReadOnly,
                    () -> durable.mount(mount).has(MountOption.POSIX_DEFAULTS));
            Runnable startWriteBack;
            try {
                names.attach(kernel);
                parts.push(leases::close);
                KernelCache cache = new KernelCache(kernel);
                FileData data = new FileData(mount, contents, inodes, cache, session, clockNanos);
                OpenFiles files = new OpenFiles(mount, inodes, session, data, syncs, closes);
                FileLocks locks = new FileLocks(durable, mount, inodes, files, data, cache);
                parts.push(
                        CacheWatch.start(durable, mount, inodes, cache, kernel, syncs, session, files, closes)::close);
                parts.push(stopRetries);
                WriteBack writeBack = new WriteBack();
                parts.push(() -> writeBack.run(List.copyOf(inodes.open()), data::flushOrDrop));
                startWriteBack = () -> writeBack.start(inodes.open(), files::writeBack);
                contents.repeat("write back the open files", WRITE_BACK, startWriteBack::run);
                GatewayMetrics metrics = options.metrics;
                metrics.observe(GatewayMetric.INODES, inodes::count);
                metrics.observe(GatewayMetric.LEASED_BYTES, leases::bytes);
                metrics.observe(GatewayMetric.DIRTY_FILES, data::dirtyFiles);
                metrics.observe(GatewayMetric.DROPPED_WRITES,
                        data::droppedBatches);
                kernel.serve(new NamespaceFiles(durable, mount, contents, inodes,
                        new FileRequests(inodes, files, data, locks, kernel, cache), data, kernel, leases, names,
                        options.nameCache),
                        metrics, allowedFeatures);
            } finally {
                parts.push(kernel::close);
            }
            parts.push(startWriteBack); // The unmount waits for the requests in flight.
            return new FuseMount(kernel, parts, isReadOnly);
        } catch (IOException | RuntimeException e) {
            parts.forEach(Runnable::run);
            throw e;
        }
    }

    /**
     * Mounts a snapshot read-only. It never writes to the server. The caller closes {@code contents} after the result.
     *
     * @param stopRetries ends the retries of {@code namespace}, so that an outage does not delay the unmount
     */
    public static FuseMount mount(Namespace namespace, Runnable stopRetries, ServedSnapshot snapshot,
            MountContents contents, Path mountPoint) throws IOException {
        return mount(namespace, stopRetries, snapshot, contents, mountPoint, GatewayMetrics.NONE);
    }

    /** Mounts a snapshot, and reports its requests to {@code metrics}. */
    public static FuseMount mount(Namespace namespace, Runnable stopRetries, ServedSnapshot snapshot,
            MountContents contents, Path mountPoint, GatewayMetrics metrics) throws IOException {
        SnapshotLease lease = new SnapshotLease(namespace, snapshot);
        SnapshotFiles files = new SnapshotFiles(namespace, snapshot, contents, lease);
        KernelMount kernel = KernelMount.on(mountPoint, "nokv:" + snapshot.mount() + "@" + snapshot.version(),
                snapshot.root().inode(), true, () -> namespace.mount(snapshot.mount()).has(MountOption.POSIX_DEFAULTS));
        kernel.serve(files, metrics, Protocol.ALL_FEATURES);
        lease.start(() -> files.invalidate(kernel));
        return new FuseMount(kernel, new ArrayDeque<>(List.of(lease::close, stopRetries, kernel::close)), true);
    }

    /** Unmounts the file system that a killed process has left on a mount point. Any other file system stays. */
    public static void detachIfAbandoned(Path mountPoint) throws IOException {
        KernelMount.detachIfAbandoned(mountPoint);
    }

    /** Moves this process into a session of its own, so that the signals of its terminal no longer reach it. */
    public static void leaveSession() throws IOException {
        long result = Linux.call("setsid");
        if (result < 0) {
            throw new IOException("cannot start a session for the mount: errno " + -result);
        }
    }

    /** Returns whether the file system is read-only, because it is a snapshot or the user may not write the mount. */
    public boolean isReadOnly() {
        return isReadOnly;
    }

    /** Waits until the file system is unmounted. */
    public void awaitUnmount() throws InterruptedException {
        kernel.awaitEnd();
    }

    @Override
    public synchronized void close() {
        while (!parts.isEmpty()) {
            parts.pop().run();
        }
    }
}
