package io.nokv.gateway.fuse;

import io.nokv.fsmeta.api.NamespaceException;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The invalidation of the pages and attributes that the kernel has cached of a file. Thread-safe.
 *
 * <p>The kernel ignores attributes that it requested before an invalidation, and then reads up to its old size. Each version is therefore invalidated
 * only once, by whichever comes first of the watch, an open and a lock.
 *
 * <p>A reply must not reveal that a file has grown while programs read it. The kernel would adopt the size before it drops the old last page, whose rest
 * is zeros. Decision 0119 has the details.
 */
final class KernelCache {
    /** The source of a file's current bytes. */
    interface Reader {
        byte[] read(Node node, long offset, int length) throws IOException;
    }

    private static final Logger LOG = System.getLogger(KernelCache.class.getName());

    private static final long STALL_MILLIS = 1_000;

    private final KernelMount kernel;
    /** The versions to which files are being advanced in the background. */
    private final Map<Node, Long> advancing = new ConcurrentHashMap<>();

    KernelCache(KernelMount kernel) {
        this.kernel = kernel;
    }

    /** Returns when the kernel caches nothing older than {@code version}. It waits for reads and writes. */
    private void advance(Node node, long version) {
        FileState file = node.file();
        synchronized (file.cacheLock) {
            if (version > file.cachedVersion.get()) {
                invalidate(node);
            }
        }
    }

    /** Drops what is older than {@code version}. If a read of the file hangs, that continues in the background, so it does not delay other files. */
    void advanceUnlessStalled(Node node, long version) {
        if (!node.isOpen()) {
            advance(node, version);
        } else if (advancing.put(node, version) == null) {
            CompletableFuture<Void> done = CompletableFuture.runAsync(() -> {
                long wanted;
                do {
                    wanted = advancing.getOrDefault(node, version);
                    advance(node, wanted);
                } while (!advancing.remove(node, wanted));
            }, kernel::runLater);
            Waits.atMost(done, STALL_MILLIS);
        }
    }

    private void invalidate(Node node) {
        // New pages are read at the cached version, which can be older than that of an event.
        long version = node.known().version();
        kernel.forgetInode(node.inode(), true);
        node.file().cachedVersion.accumulateAndGet(version, Math::max);
    }

    /** Advances to the cached attributes, and passes the size of a grown file to the kernel. The caller must not hold the file's lock. */
    void refresh(Node node, Reader reader) {
        synchronized (node.file().cacheLock) {
            long size = node.hasGrownUnderReaders() ? node.grownSize() : 0;
            if (size == 0) {
                advance(node, node.known().version());
                return;
            }
            invalidate(node);
            try {
                byte[] last = reader.read(node, size - 1, 1);
                if (last.length == 1 && node.grownSize() >= size) {
                    kernel.extend(node.inode(), size, last[0]);
                    invalidate(node); // A local write may have changed that byte meanwhile.
                }
            } catch (IOException | NamespaceException e) {
                // The reply reveals the size instead, and a program that reads the byte gets the error.
                LOG.log(Level.DEBUG, "cannot read the last byte of inode " + node.inode(), e);
            }
            node.extendedTo(size);
        }
    }

    /** Drops caches that hold bytes which the file does not have. It does not wait for the pages, but the next open or lock does. */
    void discard(Node node) {
        node.file().cachedVersion.set(0);
        kernel.forgetInode(node.inode(), false);
        kernel.runLater(() -> advance(node, node.known().version()));
    }
}
