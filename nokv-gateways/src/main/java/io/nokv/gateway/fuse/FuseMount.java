package io.nokv.gateway.fuse;

import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.client.AsynchronousCommits;
import io.nokv.fsmeta.client.lease.LeasedDirectories;
import io.nokv.gateway.GatewayMetric;
import io.nokv.gateway.GatewayMetrics;
import io.nokv.gateway.ServedSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A directory of a namespace, mounted as a file system. Thread-safe. */
public final class FuseMount implements AutoCloseable {
    /**
     * The settings of a file system.
     *
     * @param nameCache how long the kernel may use a name without looking it up again
     * @param isReadOnly whether the kernel rejects changes even if the user may make them
     * @param leasesDirectories whether the mount leases directories if the server grants that
     * @param allowsOthers whether other local users have access. They always have if root mounts
     */
    public record Options(Duration nameCache, boolean isReadOnly, GatewayMetrics metrics, boolean leasesDirectories,
            boolean allowsOthers) {
        /** Creates options with directory leases. */
        public Options(Duration nameCache, boolean isReadOnly, GatewayMetrics metrics) {
            this(nameCache, isReadOnly, metrics, true);
        }

        /** Creates options that let no further local users in. */
        public Options(Duration nameCache, boolean isReadOnly, GatewayMetrics metrics, boolean leasesDirectories) {
            this(nameCache, isReadOnly, metrics, leasesDirectories, false);
        }
    }

    /**
     * The directories on which a user has privileges, below a directory that is hidden from the user. This type is not a stable API.
     *
     * @param root the path of the hidden directory
     * @param directories paths relative to {@code root}, each with at least one name
     */
    public record Grants(List<FileName> root, List<List<FileName>> directories) {}

    /**
     * The dependencies on the clock and the kernel.
     *
     * @param allowedFeatures the flags of INIT that may be used
     * @param growthDelay how long writes that extend an open file stay pending. A fast writer fills its batch earlier, so it gets no further commits
     */
    record Environment(LongSupplier clockNanos, int allowedFeatures, Duration growthDelay, ShownOwners.Source owners) {
        static final Environment SYSTEM = new Environment(System::nanoTime, Protocol.ALL_FEATURES,
                Duration.ofSeconds(1), ShownOwners::ofThisProcess);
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
        return mount(durable, stopRetries, mount, root, null, contents, mountPoint, options, Environment.SYSTEM);
    }

    /** Mounts a directory that is hidden from the user. The file system has the granted directories at their paths, and read-only ancestors. */
    public static FuseMount mount(Namespace durable, Runnable stopRetries, String mount, Grants grants,
            MountContents contents, Path mountPoint, Options options) throws IOException {
        return mount(durable, stopRetries, mount, GrantedTree.ROOT, grants, contents, mountPoint, options,
                Environment.SYSTEM);
    }

    /** @param grants null unless {@code root} is that of a {@link GrantedTree} */
    static FuseMount mount(Namespace durable, Runnable stopRetries, String mount, long root, @Nullable Grants grants,
            MountContents contents, Path mountPoint, Options options, Environment environment) throws IOException {
        LongSupplier clockNanos = environment.clockNanos;
        Namespace asynchronous = AsynchronousCommits.forOpenFiles(durable);
        Deque<Runnable> parts = new ArrayDeque<>();
        try {
            KernelNames names = new KernelNames();
            LeasedDirectories leases = new LeasedDirectories(durable, mount, names,
                    options.leasesDirectories ? Runtime.getRuntime().maxMemory() / LEASE_HEAP_DIVISOR : 0);
            Inodes inodes = new Inodes(durable, asynchronous, leases, mount);
            if (grants == null) {
                inodes.remember(new Entry(root, null, durable.getAttr(mount, root, 0)));
            }
            MountSession session = new MountSession(asynchronous, mount, grants == null ? root : Namespace.ROOT_INODE,
                    inodes::doubt);
            parts.push(session::close);
            Syncs syncs = new Syncs(asynchronous, mount);
            DelayedCloses closes = new DelayedCloses(asynchronous, mount, inodes, syncs, clockNanos);
            parts.push(closes::close);
            boolean isReadOnly = options.isReadOnly || session.isReadOnly();
            KernelMount kernel = KernelMount.on(mountPoint, "nokv:" + mount, root, isReadOnly, options.allowsOthers,
                    environment.owners.of(durable, mount));
            Runnable startWriteBack;
            try {
                names.attach(kernel);
                parts.push(leases::close);
                KernelCache cache = new KernelCache(kernel);
                FileData data = new FileData(mount, contents, inodes, cache, session, clockNanos);
                OpenFiles files = new OpenFiles(mount, inodes, session, data, syncs, closes);
                FileLocks locks = new FileLocks(durable, mount, inodes, files, data, cache);
                Map<Long, CacheWatch> watches = new ConcurrentHashMap<>();
                parts.push(() -> watches.values().forEach(CacheWatch::close));
                LongConsumer addRoot = directory -> watches.computeIfAbsent(directory, _ -> {
                    inodes.addRoot(directory);
                    return CacheWatch.start(durable, mount, directory, inodes, cache, kernel, syncs, session, files,
                            closes);
                });
                if (grants == null) {
                    addRoot.accept(root);
                }
                parts.push(stopRetries);
                WriteBack writeBack = new WriteBack();
                parts.push(() -> writeBack.run(List.copyOf(inodes.open()), data::flushOrDrop));
                startWriteBack = () -> writeBack.start(inodes.open(), files::writeBack);
                contents.repeat("write back the open files", WRITE_BACK, startWriteBack::run);
                Duration delay = environment.growthDelay;
                contents.repeat("commit the growing files", delay.dividedBy(2),
                        () -> writeBack.start(data.grownFiles(delay), node -> files.publishGrowth(node, delay)));
                GatewayMetrics metrics = options.metrics;
                metrics.observe(GatewayMetric.INODES, inodes::count);
                metrics.observe(GatewayMetric.LEASED_BYTES, leases::bytes);
                metrics.observe(GatewayMetric.DIRTY_FILES, data::dirtyFiles);
                metrics.observe(GatewayMetric.DROPPED_WRITES,
                        data::droppedBatches);
                Capacity capacity = new Capacity(durable, mount, contents);
                NamespaceFiles stored = new NamespaceFiles(durable, mount, capacity, inodes,
                        new FileRequests(inodes, files, data, locks, kernel, cache), data, kernel, leases, names,
                        options.nameCache);
                kernel.serve(
                        grants == null ? stored : new GrantedTree(durable, mount, grants, stored, capacity, addRoot),
                        metrics, environment.allowedFeatures);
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
        return mount(namespace, stopRetries, snapshot, contents, mountPoint, metrics, false);
    }

    /** Mounts a snapshot, with {@link Options#allowsOthers}. */
    public static FuseMount mount(Namespace namespace, Runnable stopRetries, ServedSnapshot snapshot,
            MountContents contents, Path mountPoint, GatewayMetrics metrics, boolean allowsOthers) throws IOException {
        SnapshotLease lease = new SnapshotLease(namespace, snapshot);
        SnapshotFiles files = new SnapshotFiles(namespace, snapshot, contents, lease);
        KernelMount kernel = KernelMount.on(mountPoint, "nokv:" + snapshot.mount() + "@" + snapshot.version(),
                snapshot.root().inode(), true, allowsOthers,
                Environment.SYSTEM.owners.of(namespace, snapshot.mount()));
        kernel.serve(files, metrics, Protocol.ALL_FEATURES);
        lease.start(() -> files.invalidate(kernel));
        return new FuseMount(kernel, new ArrayDeque<>(List.of(lease::close, stopRetries, kernel::close)), true);
    }

    /** Unmounts the file system that a killed process has left on a mount point. Any other file system stays. */
    public static void detachIfAbandoned(Path mountPoint) throws IOException {
        FuseDevice.detachIfAbandoned(mountPoint);
    }

    /** Returns whether a NoKV file system is mounted on an existing directory. */
    public static boolean isMountedOn(Path directory) throws IOException {
        return FuseDevice.isMountedOn(directory.toRealPath().toString());
    }

    /**
     * Returns whether a mount point has the form {@code /dev/fd/N}, which names a descriptor that another program has mounted.
     *
     * @throws IOException if it has that form, but is not a mounted descriptor of {@code /dev/fuse}
     */
    public static boolean isMountedDescriptor(Path mountPoint) throws IOException {
        if (!FuseDevice.isInherited(mountPoint)) {
            return false;
        }
        var _ = FuseDevice.inherited(mountPoint);
        return true;
    }

    /** Moves this process into a session of its own, so that the signals of its terminal no longer reach it. It also releases the standard input. */
    public static void leaveSession() throws IOException {
        long result = Linux.call("setsid");
        if (result < 0) {
            throw new IOException("cannot start a session for the mount: errno " + -result);
        }
        long empty = Linux.call("open", "/dev/null", 0);
        if (empty > 0) {
            Linux.call("dup2", empty, 0);
            Linux.call("close", empty);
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
