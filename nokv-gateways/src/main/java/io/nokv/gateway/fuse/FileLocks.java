package io.nokv.gateway.fuse;

import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.LockResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The locks of fcntl(2) and flock(2), which the server holds for all mounts. As with NFS, writes are committed before a lock changes, and the kernel's
 * caches are revalidated when one is granted. Thread-safe.
 */
final class FileLocks {
    private static final int UNLOCK = 2;
    private static final int IS_FLOCK = 1;

    /** The longest time after which a waiting program notices that it was interrupted. */
    private static final long WAIT_MILLIS = 500;

    /** The fields of {@code fuse_lk_in}. */
    private record Wanted(Node node, FileState.Owner owner, FileState.Holder holder, FileLock.Type type, long start,
            long end) {
        FileLock in(long session) {
            return new FileLock(node.inode(), session, owner.id(), owner.kind(), type, start, end, 0);
        }
    }

    private final Namespace namespace;
    private final String mount;
    private final Inodes inodes;
    private final OpenFiles files;
    private final FileData data;
    private final KernelCache cache;
    private final SharedMemoryFiles sharedMemory;

    /** The requests that wait for a lock and were not interrupted. */
    private final Set<Long> waiting = ConcurrentHashMap.newKeySet();

    FileLocks(Namespace namespace, String mount, Inodes inodes, OpenFiles files, FileData data, KernelCache cache) {
        this.namespace = namespace;
        this.mount = mount;
        this.inodes = inodes;
        this.files = files;
        this.data = data;
        this.cache = cache;
        this.sharedMemory = new SharedMemoryFiles(namespace, mount, inodes, data, cache);
    }

    private Wanted parse(Request r) {
        long handle = r.nextLong();
        long owner = r.nextLong();
        long start = r.nextLong();
        long end = r.nextLong();
        FileLock.Type type = FileLock.Type.values()[r.nextInt()];
        FileState.Holder holder = new FileState.Holder(handle, r.nextInt());
        Node node = inodes.get(r.inode());
        // The kernel reuses the owner number of an flock before its release arrives here. Handles are never reused.
        return (r.nextInt() & IS_FLOCK) != 0
                ? new Wanted(node, new FileState.Owner(FileLock.Kind.FLOCK, handle), holder, type, 0,
                        FileLock.TO_THE_END)
                : new Wanted(node, new FileState.Owner(FileLock.Kind.POSIX, owner), holder, type, start, end);
    }

    void get(Request r) {
        Wanted wanted = parse(r);
        long session = files.requireBound(wanted.node);
        claimIfShared(wanted, session, r.reply());
        FileLock other = session == 0 && wanted.node.isRemoved() ? null : namespace.getLock(mount, wanted.in(session));
        ByteBuffer out = r.answer();
        if (other == null) {
            out.putLong(0).putLong(0).putInt(UNLOCK).putInt(0);
        } else {
            FileState.Holder holder = other.session() == session
                    ? wanted.node.file().owners.get(new FileState.Owner(other.kind(), other.owner()))
                    : null;
            out.putLong(other.start()).putLong(other.end()).putInt(other.type().ordinal())
                    .putInt(holder == null ? 0 : holder.process());
        }
    }

    void set(Request r, boolean waits) {
        long request = r.unique();
        Wanted wanted = parse(r);
        waiting.add(request);
        r.reply().detach();
        try {
            set(wanted, waits, r.reply());
        } finally {
            waiting.remove(request);
        }
    }

    private void set(Wanted wanted, boolean waits, PendingReply reply) {
        Node node = wanted.node;
        reply.enter(PendingReply.Stage.KILLABLE);
        data.flush(node);
        if (wanted.type == FileLock.Type.NONE) {
            reply.enter(PendingReply.Stage.UNINTERRUPTIBLE);
            unlock(wanted.in(node.file().session));
            return;
        }
        long session = files.requireBound(node);
        if (session == 0 && node.isRemoved() && inodes.seesWholeMount()) {
            return; // No other descriptor of the file exists.
        }
        claimIfShared(wanted, session, reply);
        // A lock that was granted after the end of its owner would never be released.
        reply.enter(PendingReply.Stage.UNINTERRUPTIBLE);
        // Recorded before the request for a release that is in flight, and after it for a close during the wait.
        record(wanted);
        LockResult.Outcome outcome;
        do {
            outcome = namespace.setLock(mount, wanted.in(session), waits ? WAIT_MILLIS : 0).outcome();
        } while (outcome == LockResult.Outcome.HELD && waits && waiting.contains(reply.unique));
        switch (outcome) {
            case HELD -> throw new Errno.Refusal(waits ? Errno.EINTR : Errno.EAGAIN);
            case DEADLOCK -> throw new Errno.Refusal(Errno.EDEADLK);
            case GRANTED -> {
                record(wanted);
                reply.enter(PendingReply.Stage.KILLABLE);
                inodes.attributes(node.inode());
                cache.refresh(node, data::readCurrent);
            }
        }
    }

    private void claimIfShared(Wanted wanted, long session, PendingReply reply) {
        if (wanted.owner.kind() == FileLock.Kind.POSIX && SharedMemoryFiles.needsClaim(wanted.node)) {
            reply.detach();
            sharedMemory.claim(wanted.node, session);
        }
    }

    private static void record(Wanted wanted) {
        FileState file = wanted.node.file();
        synchronized (file.ownersLock) {
            file.owners.put(wanted.owner, wanted.holder);
        }
    }

    void interrupt(long request) {
        waiting.remove(request);
    }

    /** Runs the close of a descriptor, and releases the fcntl(2) locks that its process had before. If that is killed meanwhile, another may reuse its id. */
    void closing(Node node, long process, Runnable close) {
        FileState.Owner owner = new FileState.Owner(FileLock.Kind.POSIX, process);
        FileState.Holder holder = node.file().owners.get(owner);
        try {
            close.run();
        } finally {
            if (holder != null) {
                release(node, owner, holder);
            }
        }
    }

    /** Releases the locks that belong to an open file description: those of flock(2) and of F_OFD_SETLK. */
    void released(Node node, long handle) {
        sharedMemory.beforeRelease(node);
        node.file().owners.forEach((owner, holder) -> {
            if (holder.handle() == handle) {
                release(node, owner, holder);
            }
        });
    }

    private void release(Node node, FileState.Owner owner, FileState.Holder holder) {
        FileState file = node.file();
        data.flushOrDrop(node);
        synchronized (file.ownersLock) {
            if (file.owners.remove(owner, holder)) {
                unlock(new FileLock(node.inode(), file.session, owner.id(), owner.kind(), FileLock.Type.NONE, 0,
                        FileLock.TO_THE_END, 0));
            }
        }
    }

    /** Ignores that the lock has already ended with its session. */
    private void unlock(FileLock lock) {
        try {
            if (lock.session() != 0) {
                namespace.setLock(mount, lock, 0);
            }
        } catch (NamespaceException e) {
            if (e.reason() != Reason.SESSION_NOT_FOUND && e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
        }
    }
}
