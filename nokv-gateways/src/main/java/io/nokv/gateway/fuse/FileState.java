package io.nokv.gateway.fuse;

import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.Stat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/** The state of a file on this mount: its handles, pending writes and locks, and the version of the kernel's caches. */
final class FileState {
    /** One open(2). */
    static final class Handle {
        /** The {@link Session#restoreId} at the time of the open. The handle is stale after another restore. */
        final long restoreId;
        /** The errno with which writes through this handle were lost, or 0. Every later write, fsync and close reports it. */
        volatile int error;
        /** The errno with which writes through any handle were lost, or 0. The next fsync reports it. */
        final AtomicInteger syncError = new AtomicInteger();
        final boolean reads;
        volatile boolean hasWritten;
        /** Whether the writes through this handle bypass the kernel's pages. */
        volatile boolean isDirect;

        Handle(long restoreId, boolean reads) {
            this.reads = reads;
            this.restoreId = restoreId;
        }
    }

    /** The owner of locks: a process or an open file description for fcntl(2), and a handle for flock(2). */
    record Owner(FileLock.Kind kind, long id) {}

    /** The handle through which an owner has last locked, and its process id. */
    record Holder(long handle, int process) {}

    /** Shared by reads. Exclusive for writes, flushes, and the server calls that open and close the file. */
    final ReadWriteLock lock = new ReentrantReadWriteLock();
    final Map<Long, Handle> handles = new ConcurrentHashMap<>();
    /** Guarded by {@link #lock}. */
    @Nullable
    WriteBatch pending;
    /** The errno of lost writes that no call has reported yet, or 0. A new handle inherits it, as in Linux. */
    volatile int unreportedError;
    final CachedReader reader = new CachedReader();
    /** The read of the content references that an open has started, until the first read of the file takes it. */
    final AtomicReference<@Nullable CompletableFuture<Stat>> prefetched = new AtomicReference<>();
    /** A version at which the content consisted of extents. Guarded by {@link #lock}. */
    long extentsVersion = -1;

    /** The session in which the file is open on the server, or 0. */
    volatile long session;
    /** The value of {@link Syncs#losses} when it was opened there. Guarded by {@link #lock}. */
    int sessionLosses;
    /** Whether the file is new, and has only had the write-only handle that created it. The commit of its last bytes then closes it on the server. */
    volatile boolean mayCloseEarly;
    /** Whether that commit has been sent, and the file has not been opened again. If it is removed meanwhile, nobody can read it, so changes stay local. */
    volatile boolean isClosedEarly;
    /** The owners that may hold locks. */
    final Map<Owner, Holder> owners = new ConcurrentHashMap<>();
    /** The inodes that the locks of this file also protect; see {@link SharedMemoryFiles}. */
    volatile List<Long> companions = List.of();
    /** Orders the release of an owner's locks with new requests by the same owner. */
    final Object ownersLock = new Object();

    /** The kernel's pages and attributes include all changes up to this version. */
    final AtomicLong cachedVersion = new AtomicLong();
    /** Whether the kernel may have pages of the file. It is set before their bytes are read. */
    volatile boolean mayHavePages;
    /** Held during an invalidation, which waits for reads and writes. A thread that holds {@link #lock} must therefore not take it. */
    final Object cacheLock = new Object();

    /** @throws Errno.Refusal EBADF if the handle is not open */
    Handle handle(long number) {
        Handle handle = handles.get(number);
        if (handle == null) {
            throw new Errno.Refusal(Errno.EBADF);
        }
        return handle;
    }
}
