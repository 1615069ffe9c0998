package io.nokv.gateway.fuse;

import io.nokv.content.MissingBytesException;
import io.nokv.fsmeta.api.Creator;
import io.nokv.gateway.GatewayMetric;
import io.nokv.gateway.GatewayMetrics;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** A mount of type fuse: brings each request of the kernel to a file system, on many threads, and the answer back. */
final class KernelMount implements AutoCloseable {
    /** Answers requests. Called by many threads. */
    interface FileSystem {
        /** False when there is no answer to this kind of request. Throws what {@link Errno} knows numbers for. */
        boolean answer(Request request) throws IOException;

        /** Returns the flags of INIT that enable listings with attributes. Those save lookups only if the kernel may cache names. */
        default int listingFlags() {
            return 0;
        }

        /** Returns the limit on the kernel's background requests such as read-ahead. */
        default int threads() {
            return THREADS;
        }

        /** Asks the kernel to forget inodes if they use too much memory. Called regularly, by one thread at a time. */
        default void limitInodes(KernelMount kernel) {}
    }

    private static final Logger LOG = System.getLogger(KernelMount.class.getName());
    private static final int THREADS = 32;
    private static final int NO_REPLY = -1;
    private static final long CHECK_MILLIS = 200;
    private static final int PAGE_BYTES = 4_096;
    private static final int MOST_PAGES = 64;
    private static final int BUFFER_BYTES = MOST_PAGES * PAGE_BYTES + PAGE_BYTES;
    private static final int NOTICE_BYTES = 512;
    /** Without FUSE_EXPLICIT_INVAL_DATA, the kernel drops a file's pages when a lookup changes its size. It would otherwise extend them with zeros. */
    static final int WANTED = Protocol.ASYNC_READ | Protocol.EXPORT_SUPPORT | Protocol.BIG_WRITES
            | Protocol.ASYNC_DIO | Protocol.PARALLEL_DIROPS
            | Protocol.MAX_PAGES | Protocol.CACHE_SYMLINKS | Protocol.HANDLE_KILLPRIV_V2
            | Protocol.SETXATTR_EXT | Protocol.POSIX_ACL | Protocol.DONT_MASK | Protocol.INIT_EXT;
    private static final int LOCKS = Protocol.POSIX_LOCKS | Protocol.FLOCK_LOCKS;

    private final FuseDevice mounted;
    private final int device;
    private final long root;
    private final ShownOwners owners;
    /** On a read-only mount, the kernel keeps the locks itself. */
    private final boolean isReadOnly;
    private final ConnectionWatchdog watchdog;
    private final PendingReplies replies = new PendingReplies();
    /** Each request has a thread of its own, so it may wait for the blob store or for later requests. */
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private final AtomicInteger idleThreads = new AtomicInteger();
    /** Platform threads, because an invalidation blocks in the kernel. */
    private final ExecutorService deferred = Executors
            .newCachedThreadPool(Thread.ofPlatform().daemon().name("fuse-deferred-", 0).factory());
    private final ScheduledExecutorService checks = Executors.newScheduledThreadPool(2,
            Thread.ofPlatform().daemon().name("fuse-check-", 0).factory());

    /** Somebody has unmounted it. */
    private volatile boolean unmounted;
    private boolean closed;
    /** Whether requests fail, because this process has stopped serving a file system that only its parent can unmount. */
    private volatile boolean isRejecting;
    /**
     * Whether the kernel has installed attributes of the root. The root starts with the mode 0, and an invalidation makes the kernel discard the reply to a
     * concurrent GETATTR, so that access would fail with EACCES. Until this is set, the root's attributes are therefore neither cached nor invalidated.
     */
    private volatile boolean hasRootAttributes;
    /** The latest calling thread that has received the root's attributes before {@link #hasRootAttributes} was set, or 0. */
    private volatile int rootReader;
    /** Once the device is closed, its descriptor may belong to another file. */
    private volatile boolean deviceClosed;
    /** The flags that may be agreed on, and after INIT those that have been. */
    private volatile int features;
    private volatile boolean canExpireNames;

    private KernelMount(FuseDevice mounted, long root, boolean isReadOnly, ShownOwners owners) {
        this.mounted = mounted;
        this.device = mounted.descriptor();
        this.root = root;
        this.isReadOnly = isReadOnly;
        this.owners = owners;
        this.watchdog = ConnectionWatchdog.start(mounted);
    }

    /**
     * Mounts on an existing directory, or adopts {@code /dev/fd/N}. Nothing there can be reached before {@link #serve}.
     *
     * @param allowsOthers whether other local users have access to the file system of a user other than root
     */
    static KernelMount on(Path directory, String source, long root, boolean isReadOnly, boolean allowsOthers,
            ShownOwners owners) throws IOException {
        return new KernelMount(FuseDevice.open(directory, source, isReadOnly, allowsOthers), root, isReadOnly, owners);
    }

    /** @param allowedFeatures the flags of INIT that may be used if the kernel offers them */
    void serve(FileSystem files, GatewayMetrics metrics, int allowedFeatures) {
        features = allowedFeatures;
        metrics.observe(GatewayMetric.REQUESTS_IN_FLIGHT, replies::count);
        metrics.observe(GatewayMetric.STALLED_REQUESTS,
                replies::stalledCount);
        addThread(files, metrics);
        repeat(() -> replies.abandonSignalled(
                reply -> send(out -> out.putInt(4, -Errno.EINTR).putLong(8, reply.unique))));
        repeat(() -> files.limitInodes(this));
    }

    private void repeat(Runnable check) {
        var _ = checks.scheduleWithFixedDelay(() -> {
            try {
                check.run();
            } catch (RuntimeException e) {
                LOG.log(Level.WARNING, "a periodic check of the mount failed; will retry", e);
            }
        }, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void addThread(FileSystem files, GatewayMetrics metrics) {
        Thread thread = Thread.ofPlatform().daemon().name("fuse-request")
                .unstarted(() -> answerRequests(files, metrics));
        idleThreads.incrementAndGet();
        threads.add(thread);
        thread.start();
    }

    /** Waits until the file system is unmounted and all requests have ended. */
    void awaitEnd() throws InterruptedException {
        while (!threads.isEmpty()) {
            for (Thread thread : threads) {
                thread.join();
            }
        }
    }

    private void answerRequests(FileSystem files, GatewayMetrics metrics) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment errno = Linux.errnoPlace(arena);
            MemorySegment memory = arena.allocate(BUFFER_BYTES, Long.BYTES);
            Request request = new Request(memory.asByteBuffer(), root, owners, isReadOnly);
            int maxIdle = 2 * files.threads();
            while (true) {
                int length = Linux.read(device, memory, errno);
                if (length == -Errno.ENODEV || length == -Errno.ECONNABORTED) {
                    unmounted = true;
                    return;
                } else if (length < 0) {
                    continue; // a request that was taken back meanwhile, or a signal
                }
                if (idleThreads.decrementAndGet() == 0) {
                    addThread(files, metrics);
                }
                request.received(length);
                PendingReply reply = request.reply();
                try {
                    int result = answer(files, request);
                    if (result != NO_REPLY) {
                        int bytes = request.finish(result);
                        boolean isAwaited = reply.claim();
                        if (isAwaited) {
                            Linux.write(device, memory, bytes, errno);
                        }
                        metrics.request(Protocol.name(reply.opcode), Errno.outcome(isAwaited ? result : Errno.EINTR),
                                reply.elapsedNanos());
                    }
                } finally {
                    replies.end(reply);
                }
                if (idleThreads.get() >= maxIdle) {
                    return;
                }
                idleThreads.incrementAndGet();
            }
        } finally {
            threads.remove(Thread.currentThread());
        }
    }

    /** Returns the errno of the reply, 0 for success, or NO_REPLY. */
    private int answer(FileSystem files, Request request) {
        try {
            replies.begin(request.reply());
            if (request.opcode() == Protocol.INIT) {
                agree(request, files);
                return 0;
            }
            if (isRejecting) {
                return Protocol.hasReply(request.opcode()) ? Errno.ENOTCONN : NO_REPLY;
            } else if (isReadOnly && request.isChange()) {
                return Errno.EROFS; // The parent may have mounted the descriptor for writing.
            } else if (!hasRootAttributes) {
                return answerBeforeRootAttributes(files, request);
            }
            return files.answer(request) ? 0 : NO_REPLY;
        } catch (IOException | RuntimeException e) {
            return errno(request.opcode(), e);
        }
    }

    private int answerBeforeRootAttributes(FileSystem files, Request request) throws IOException {
        int thread = request.reply().thread;
        // The kernel has checked the permissions of the root, or a thread has finished the call that received its attributes.
        if (request.opcode() == Protocol.LOOKUP || request.opcode() == Protocol.OPENDIR
                || (thread != 0 && thread == rootReader)) {
            hasRootAttributes = true;
            return files.answer(request) ? 0 : NO_REPLY;
        } else if (!files.answer(request)) {
            return NO_REPLY;
        } else if (request.opcode() == Protocol.GETATTR || request.opcode() == Protocol.SETATTR) {
            request.forbidCaching();
            rootReader = thread;
        }
        return 0;
    }

    private static int errno(int opcode, Exception e) {
        int errno = Errno.of(e);
        // The program receives only the errno, so the log has the cause.
        if (e instanceof MissingBytesException
                || (errno == Errno.EPERM
                        && (opcode == Protocol.SETXATTR
                                || String.valueOf(e.getMessage()).contains(Creator.PRIVACY_REMEDY)))) {
            LOG.log(Level.WARNING, e.getMessage());
        } else if (errno == Errno.EIO && !(e instanceof Errno.Refusal)) {
            LOG.log(Level.WARNING, "request " + Protocol.name(opcode) + " failed", e);
        }
        return errno;
    }

    /** Runs a task that may wait for requests. It is skipped after the unmount. */
    void runLater(Runnable task) {
        try {
            deferred.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.log(Level.DEBUG, "skipped a task after the unmount", e);
        }
    }

    private void agree(Request request, FileSystem files) {
        int major = request.nextInt();
        int minor = request.nextInt();
        int readAhead = request.nextInt();
        int offered = request.nextInt();
        if (major != Protocol.MAJOR || minor < 31) {
            throw new IllegalStateException("the kernel speaks FUSE " + major + "." + minor + ", 7.31 is needed");
        }
        int agreed = features & offered & (WANTED | (isReadOnly ? 0 : LOCKS) | files.listingFlags());
        features = agreed;
        int extended = has(Protocol.INIT_EXT) ? request.nextInt() & Protocol.DIRECT_IO_ALLOW_MMAP : 0;
        canExpireNames = minor >= Protocol.EXPIRE_ONLY_MINOR;
        ByteBuffer out = request.answer();
        out.putInt(Protocol.MAJOR).putInt(Protocol.MINOR).putInt(readAhead).putInt(agreed);
        out.putShort((short) files.threads()).putShort((short) files.threads()).putInt(MOST_PAGES * PAGE_BYTES)
                .putInt(1);
        out.putShort((short) MOST_PAGES).putShort((short) 0).putInt(extended).put(new byte[28]);
    }

    /** Returns whether INIT has agreed on a flag. The layout of some requests depends on that. */
    boolean has(int feature) {
        return (features & feature) != 0;
    }

    /** Returns whether {@link #forgetName} can leave the entry in place. */
    boolean canExpireNames() {
        return canExpireNames;
    }

    // ---- what the kernel keeps ------------------------------------------------------------------------------------

    /** Waits for the replies to the requests in flight; see {@link PendingReply#await}. */
    void awaitAnswers() {
        replies.awaitAll();
    }

    /** The kernel forgets the attributes of an inode, and with {@code contents} its pages. */
    void forgetInode(long inode, boolean contents) {
        if (inode == root && !hasRootAttributes) {
            return;
        }
        notify(Protocol.NOTIFY_INVAL_INODE,
                out -> out.putLong(Request.kernelNumber(inode, root)).putLong(contents ? 0 : -1)
                        .putLong(0));
    }

    /** Drops the pages that overlap a range. It waits for their reads. */
    void forgetPages(long inode, long offset, long length) {
        notify(Protocol.NOTIFY_INVAL_INODE, out -> out.putLong(inode).putLong(offset).putLong(length));
    }

    /** Raises the kernel's size of a file to at least {@code size}. The kernel accepts that only together with the last byte. */
    void extend(long inode, long size, byte lastByte) {
        notify(Protocol.NOTIFY_STORE, out -> out.putLong(inode).putLong(size - 1).putInt(1).putInt(0).put(lastByte));
    }

    /**
     * Makes the kernel look a name up again.
     *
     * @param evicts whether the kernel also drops the entry, which frees its inode. A kernel that predates FUSE 7.38 always does
     */
    void forgetName(long parent, byte[] name, boolean evicts) {
        notify(Protocol.NOTIFY_INVAL_ENTRY, out -> out.putLong(Request.kernelNumber(parent, root)).putInt(name.length)
                .putInt(evicts ? 0 : Protocol.EXPIRE_ONLY).put(name).put((byte) 0));
    }

    /** Asks the kernel to forget an inode unless it is in use. Returns false if the kernel predates FUSE 7.45. */
    boolean prune(long inode) {
        return notify(Protocol.NOTIFY_PRUNE, out -> out.putInt(1).putInt(0).putLong(0).putLong(inode));
    }

    private boolean notify(int code, Consumer<ByteBuffer> body) {
        return send(out -> {
            out.putInt(4, code);
            body.accept(out);
        });
    }

    /** Returns false if the kernel rejects the message, for example because it has forgotten the inode. */
    private boolean send(Consumer<ByteBuffer> body) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment memory = arena.allocate(NOTICE_BYTES, Long.BYTES);
            ByteBuffer out = memory.asByteBuffer().order(ByteOrder.nativeOrder()).position(Request.ANSWER_HEADER_BYTES);
            body.accept(out);
            out.putInt(0, out.position());
            return !deviceClosed && Linux.write(device, memory, out.position(), Linux.errnoPlace(arena)) >= 0;
        }
    }

    /** Unmounts; whoever has files open then finds them closed. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        isRejecting = !unmounted && mounted.mounter() == FuseDevice.Mounter.PARENT;
        if (isRejecting) {
            replies.awaitAll();
        } else if (!unmounted) {
            mounted.unmount();
        }
        checks.shutdown();
        // Of a mount that was detached while in use there is no end yet: the kernel sees it with the end of the process.
        if (!isRejecting && haveThreadsEnded()) {
            deviceClosed = true;
            Linux.call("close", device);
            watchdog.close();
        }
        deferred.shutdown();
    }

    private boolean haveThreadsEnded() {
        try {
            while (!threads.isEmpty()) {
                for (Thread thread : threads) {
                    thread.join(5_000);
                    if (thread.isAlive()) {
                        return false;
                    }
                }
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
