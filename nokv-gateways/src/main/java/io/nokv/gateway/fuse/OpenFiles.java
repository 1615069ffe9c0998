package io.nokv.gateway.fuse;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Session;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The handles of open files. A file with a handle is open in the mount's session, so its inode and blobs outlive its last name. The first open and the
 * last release run under the file's lock: the kernel sends a release late, and it must not close what a newer handle uses. Thread-safe.
 */
final class OpenFiles {
    /** A new file with its first handle. */
    record Created(Attributes attributes, long handle) {}

    private static final Logger LOG = System.getLogger(OpenFiles.class.getName());
    /** The errors that allow reading a file, although it cannot be opened on the server. */
    private static final Set<Reason> READ_ONLY = Set.of(Reason.READ_ONLY, Reason.NO_SPACE, Reason.MOUNT_RETIRED,
            Reason.NOT_PERMITTED);

    private final String mount;
    private final Inodes inodes;
    private final MountSession session;
    private final FileData data;
    private final Syncs syncs;
    private final DelayedCloses closes;
    /** False for a user with directory grants, who cannot distinguish a removed file from one that has left those directories. */
    private final boolean closesEarly;
    /** The losses after which all files have been opened again. Used only by {@link #confirm}. */
    private int confirmedLosses;
    /** The open files that were created with {@link FileState#mayCloseEarly}, until they are opened again. */
    private final Set<Node> written = ConcurrentHashMap.newKeySet();
    private final AtomicLong handles = new AtomicLong();

    OpenFiles(String mount, Inodes inodes, MountSession session, FileData data, Syncs syncs, DelayedCloses closes) {
        this.closes = closes;
        this.closesEarly = inodes.seesWholeMount();
        this.mount = mount;
        this.inodes = inodes;
        this.session = session;
        this.data = data;
        this.syncs = syncs;
    }

    /** Creates and opens an empty file in one transaction, and counts one lookup of it. */
    Created create(Mutation.Create create, boolean reads) {
        int losses = syncs.losses();
        return session.call(current -> {
            long id = current.id();
            Attributes attributes = inodes.transact(List.of(create, new Mutation.Open(mount, Mutation.resultOf(0), id),
                    new Mutation.WriteContent(mount, Mutation.resultOf(0), FileData.EMPTY))).getLast().entry()
                    .attributes();
            Attributes known = inodes.remember(new Entry(create.parent(), create.name(), attributes));
            Node node = inodes.get(attributes.inode());
            node.mayBeCapable(false);
            node.changedHere(attributes);
            FileState file = node.file();
            file.lock.writeLock().lock();
            try {
                file.session = id;
                file.sessionLosses = losses;
                file.mayCloseEarly = closesEarly && !reads && !node.isOpen();
                if (file.mayCloseEarly) {
                    written.add(node);
                }
                file.extentsVersion = attributes.version();
                file.cachedVersion.set(attributes.version());
                return new Created(known, addHandle(node, current, reads));
            } finally {
                file.lock.writeLock().unlock();
            }
        });
    }

    /**
     * Opens a file, reads its current attributes, and returns the handle.
     *
     * @throws Errno.Refusal ESTALE if another client has removed the file. The kernel then looks the name up again
     */
    long open(Node node, boolean reads, boolean writes) {
        FileState file = node.file();
        file.lock.writeLock().lock();
        try {
            try {
                refresh(node);
            } catch (NamespaceException e) {
                if (writes || !READ_ONLY.contains(e.reason())) {
                    throw e;
                }
                inodes.attributes(node.inode());
            }
            if (node.isStale()) {
                syncs.sync(); // The next lookup sees the removal only if it is durable.
                throw new Errno.Refusal(Errno.ESTALE);
            }
            data.dropStaleWrites(node);
            data.flushIfDisplaced(node);
            return addHandle(node, session.current(), reads);
        } finally {
            closeIfUnused(node);
            file.lock.writeLock().unlock();
        }
    }

    private void refresh(Node node) {
        FileState file = node.file();
        DelayedCloses.Binding open = file.session == 0 ? closes.cancel(node.inode()) : null;
        if (open != null) {
            file.session = open.session();
            file.sessionLosses = open.losses();
        }
        if (!bind(node)) {
            inodes.attributes(node.inode());
        }
    }

    private long addHandle(Node node, Session current, boolean reads) {
        long handle = handles.incrementAndGet();
        FileState.Handle state = new FileState.Handle(current.restoreId(), reads);
        state.syncError.set(node.file().unreportedError);
        node.file().handles.put(handle, state);
        return handle;
    }

    /** Opens the file on the server unless it is open there or has no handle. Returns the session, in which the open is durable. */
    long requireBound(Node node) {
        FileState file = node.file();
        file.lock.writeLock().lock();
        try {
            if (node.isOpen()) {
                syncs.sync();
                if (bind(node)) {
                    syncs.sync();
                }
            }
            return file.session;
        } finally {
            file.lock.writeLock().unlock();
        }
    }

    /** Opens the file on the server, again after an expired session or a crash. Returns false if it was open there. */
    private boolean bind(Node node) {
        FileState file = node.file();
        int losses = syncs.losses();
        file.mayCloseEarly = false;
        if (file.pending != null && file.pending.commit != null && file.pending.commit.closes()) {
            data.flush(node); // A retry of that commit must not overtake the open.
        }
        if (session.isReadOnly() || (file.session == session.current().id() && file.sessionLosses == losses)) {
            return false;
        }
        try {
            long id = session.call(current -> {
                node.saw(inodes.apply(new Mutation.Open(mount, node.inode(), current.id())).entry().attributes());
                return current.id();
            });
            if (id != file.session && !file.owners.isEmpty()) {
                dropLostLocks(node);
            }
            file.session = id;
            file.sessionLosses = losses;
            file.isClosedEarly = false;
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            node.remove();
        }
        return true;
    }

    /** Fails the handles that held locks in an ended session. The flush is fenced by that session, so it drops their writes. */
    private void dropLostLocks(Node node) {
        FileState file = node.file();
        data.flushOrDrop(node);
        for (FileState.Holder holder : file.owners.values()) {
            FileState.Handle handle = file.handles.get(holder.handle());
            if (handle != null) {
                handle.error = Errno.EIO;
            }
        }
        file.owners.clear();
    }

    /** Removes a handle. The caller has flushed its writes. */
    void release(Node node, long handle) {
        FileState file = node.file();
        file.lock.writeLock().lock();
        try {
            file.handles.remove(handle);
            closeIfUnused(node);
        } finally {
            file.lock.writeLock().unlock();
        }
    }

    private void closeIfUnused(Node node) {
        FileState file = node.file();
        long id = file.session;
        if (node.isOpen()) {
            return;
        }
        file.reader.close();
        file.prefetched.set(null);
        written.remove(node);
        if (id == 0) {
            return;
        }
        boolean isUrgent = !file.owners.isEmpty() || node.mayBeUnlinked();
        file.session = 0;
        file.owners.clear();
        closes.add(node.entry(), new DelayedCloses.Binding(id, file.sessionLosses));
        if (isUrgent) {
            closes.expedite(node.inode());
        }
    }

    /** Removes the name of a file. */
    void unlink(long parent, FileName name) {
        beforeUnlink(parent, name);
        MutationResult gone = closes.unlink(new Mutation.Unlink(mount, parent, name));
        unlinked(gone.entry().inode(), gone.inodeRemoved());
    }

    /** Keeps the file with this name open on the server, because this mount is about to remove it. A program may then read it through /proc. */
    void beforeUnlink(long parent, FileName name) {
        for (Node node : written) {
            Entry entry = node.entry();
            if (entry.parent() == parent && name.equals(entry.name())) {
                reopen(node);
            }
        }
    }

    /** Opens a file again whose handle has outlived its early close. It skips a file that is in use, which may be waiting for the blob store. */
    private void reopen(Node node) {
        FileState file = node.file();
        if (!file.isClosedEarly || !file.lock.writeLock().tryLock()) {
            return;
        }
        try {
            if (node.isOpen() && file.session == 0) {
                bind(node);
                written.remove(node);
            }
        } catch (Errno.Refusal | NamespaceException e) {
            LOG.log(Level.DEBUG, "cannot open inode " + node.inode() + " again; will retry", e);
        } finally {
            file.lock.writeLock().unlock();
        }
    }

    /** Records that this mount has removed a name of an inode. */
    void unlinked(long inode, boolean inodeRemoved) {
        inodes.unlinked(inode, inodeRemoved);
        closes.expedite(inode);
    }

    /** Repeats the opens and closes that a crash of the server has undone. Each watch calls it regularly. */
    synchronized void confirm() {
        written.forEach(this::reopen);
        closes.confirm();
        int losses = syncs.losses();
        if (losses == confirmedLosses) {
            return;
        }
        boolean isComplete = true;
        for (Node node : inodes.open()) {
            FileState file = node.file();
            if (!file.lock.writeLock().tryLock()) {
                isComplete = false;
                continue;
            }
            try {
                // A file with locks was opened durably.
                if (file.session != 0 && file.owners.isEmpty()) {
                    bind(node);
                }
            } catch (Errno.Refusal | NamespaceException e) {
                LOG.log(Level.DEBUG, "cannot open inode " + node.inode() + " again; the next write-back retries", e);
            } finally {
                file.lock.writeLock().unlock();
            }
        }
        confirmedLosses = isComplete ? losses : confirmedLosses;
    }

    /** Commits writes that have extended a file at least {@code delay} ago, so that other clients can follow it. The caller holds the file's write lock. */
    void publishGrowth(Node node, Duration delay) {
        if (node.hasUnpublishedGrowth(delay)) {
            node.publishingGrowth();
            node.file().mayCloseEarly = false; // More bytes are likely to follow.
            writeBack(node);
        }
    }

    /** Commits the pending writes of a file, and reopens it if its session has ended. The caller holds the file's write lock. */
    void writeBack(Node node) {
        try {
            data.flush(node);
            if (node.isOpen() && node.file().session != 0) {
                bind(node);
            }
        } catch (Errno.Refusal | NamespaceException e) {
            LOG.log(Level.DEBUG, "cannot write back inode " + node.inode() + "; will retry", e);
        }
    }
}
