package io.nokv.gateway.fuse;

import io.nokv.content.ContentReader;
import io.nokv.content.MountContents;
import io.nokv.content.PendingWrites;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.client.RetryPolicy;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The reads, writes and attribute changes of files. Writes collect in a {@link WriteBatch}. A flush makes their bytes durable, and commits their extents with
 * the size and mtime. Thread-safe.
 */
final class FileData {
    /** The content of a new or emptied file. A restore recreates a deleted file only if it has content. */
    static final ContentChange EMPTY = new ContentChange.Replace(MountContents.EMPTY);

    private static final Logger LOG = System.getLogger(FileData.class.getName());

    private final String mount;
    private final MountContents contents;
    private final Inodes inodes;
    private final KernelCache cache;
    private final MountSession session;
    private final FileCommits commits;
    /** The files with pending writes, by inode. */
    private final Map<Long, Node> dirty = new ConcurrentHashMap<>();
    private final AtomicLong dropped = new AtomicLong();

    FileData(String mount, MountContents contents, Inodes inodes, KernelCache cache,
            MountSession session, LongSupplier clockNanos) {
        this.commits = new FileCommits(contents, inodes, session, clockNanos);
        this.mount = mount;
        this.contents = contents;
        this.inodes = inodes;
        this.cache = cache;
        this.session = session;
    }

    /** Fails with ESTALE if the database has been restored since a handle was opened. */
    private void requireCurrent(FileState.Handle handle) {
        if (handle.restoreId != session.current().restoreId()) {
            throw new Errno.Refusal(Errno.ESTALE);
        }
    }

    private void requireNoError(FileState file, FileState.Handle handle) {
        requireCurrent(handle);
        report(file, handle.error);
    }

    /** Fails with the errno of lost writes, unless it is 0. */
    private static void report(FileState file, int errno) {
        if (errno != 0) {
            file.unreportedError = 0;
            throw new Errno.Refusal(errno);
        }
    }

    /** Starts to read the content references of a file whose pages the kernel lacks. That call then overlaps with the one that opens the file. */
    void prefetch(Node node, Executor executor) {
        Attributes known = node.known();
        boolean isFirst = !node.wasOpened();
        FileState file = node.file();
        if (known.size() > 0 && (isFirst || file.cachedVersion.get() < known.version())) {
            file.prefetched.set(CompletableFuture.supplyAsync(() -> contents.namespace().stat(mount,
                    EntryPath.ofInode(node.inode()), Set.of(Stat.Part.CONTENT), 0), executor));
        }
    }

    /** Opens a reader. Prefetched references are used only if the file has not changed since they were read. */
    private ContentReader open(FileState file, Attributes attributes) throws IOException {
        CompletableFuture<Stat> prefetched = file.prefetched.getAndSet(null);
        Stat stat = prefetched == null ? null : prefetched.exceptionally(_ -> null).join();
        if (stat != null && stat.entry().attributes().version() == attributes.version()) {
            return contents.read(stat);
        }
        ContentReader latest = contents.read(attributes.inode(), 0);
        if (latest.version() >= attributes.version()) {
            return latest;
        }
        latest.close(); // An open has seen a change that is not durable yet.
        return contents.read(attributes.inode(), attributes.version());
    }

    /** Puts {@code length} bytes into a buffer, or fewer at the end of the file. */
    void read(Node node, long handle, long offset, int length, ByteBuffer out) throws IOException {
        requireCurrent(node.file().handle(handle));
        flushIfDisplaced(node);
        out.position(out.position() + fill(node, handle, offset, out.slice(out.position(), length)));
    }

    /** Reads like {@link #read}, without a handle. */
    byte[] readCurrent(Node node, long offset, int length) throws IOException {
        byte[] bytes = new byte[length];
        return Arrays.copyOf(bytes, fill(node, ReadStreams.NO_HANDLE, offset, ByteBuffer.wrap(bytes)));
    }

    /** Reads into a buffer from its index 0, and returns the number of bytes. */
    private int fill(Node node, long handle, long offset, ByteBuffer bytes) throws IOException {
        FileState file = node.file();
        file.mayHavePages = true;
        file.lock.readLock().lock();
        try {
            file.reader.read(attributes -> open(file, attributes), node.known(), handle, offset, bytes);
            WriteBatch pending = file.pending;
            if (pending != null) {
                // The file has zeros between the stored size and a pending write beyond it.
                bytes.put(new byte[Math.clamp(pending.writes.end() - offset - bytes.position(), 0, bytes.remaining())]);
                pending.writes.overlay(bytes, offset);
            }
            return bytes.position();
        } finally {
            file.lock.readLock().unlock();
        }
    }

    /** @param appends whether the bytes belong at the end of the file. The kernel's offset misses what other clients have appended */
    void write(Node node, long handleNumber, ByteBuffer bytes, long offset, boolean appends, PendingReply reply)
            throws IOException {
        FileState file = node.file();
        FileState.Handle handle = file.handle(handleNumber);
        limitMemory();
        file.lock.writeLock().lock();
        try {
            if (file.pending != null && (file.pending.commit != null || file.pending.writes.isFull()
                    || file.pending.onlyAppends != appends)) {
                flush(node);
            }
            requireNoError(file, handle);
            WriteBatch pending = file.pending;
            if (pending == null && node.known().size() > 0) {
                requireExtents(node);
            }
            handle.hasWritten = true; // The release of a killed writer must wait for these bytes.
            beginChange(node, reply);
            if (pending == null) {
                pending = new WriteBatch(contents.pendingWrites(node.inode()), handle.restoreId, node.known().size(),
                        appends);
                file.pending = pending;
                dirty.put(node.inode(), node);
            }
            long at = appends ? Math.max(pending.baseSize, pending.writes.end()) : offset;
            int length = bytes.remaining();
            pending.writes.write(bytes, at);
            node.written(at + length);
            if (at != offset) {
                cache.discard(node);
            }
        } finally {
            file.lock.writeLock().unlock();
        }
    }

    /** Marks the point from which a request changes the file. The caller holds the file's write lock. */
    void beginChange(Node node, PendingReply reply) {
        reply.enter(PendingReply.Stage.KILLABLE);
        reply.ifAbandoned(() -> cache.discard(node));
    }

    /** Commits the pending writes of a file, and returns the references of a range for {@link #paste}. */
    SharedRange share(Node node, long handle, long offset, long length) {
        requireCurrent(node.file().handle(handle));
        flush(node);
        return SharedRange.read(contents, node, offset, length);
    }

    /** Commits a range of a file at an offset of this one, after the pending writes. */
    void paste(Node node, long handleNumber, long offset, SharedRange range, PendingReply reply) throws IOException {
        FileState file = node.file();
        FileState.Handle handle = file.handle(handleNumber);
        file.lock.writeLock().lock();
        try {
            flush(node);
            long current = session.current().id();
            requireNoError(file, handle);
            requireExtents(node);
            beginChange(node, reply);
            boolean overwrites = offset < node.known().size();
            long fence = file.owners.isEmpty() ? current : file.session;
            List<Operation> steps = new ArrayList<>(List.of(new Mutation.Open(mount, node.inode(), fence)));
            steps.addAll(range.writeTo(mount, node.inode(), offset, Node.now()));
            node.saw(commits.change(node, steps, true, null));
            node.extendedTo(offset + range.length());
            file.session = fence;
            file.isClosedEarly = false;
            if (overwrites) {
                contents.compactLater(node.inode());
            }
        } catch (NamespaceException e) {
            // The kernel then copies with ordinary writes, which recover from a released blob, an ended session or a file that became inline.
            throw e.reason() == Reason.BLOB_NOT_FOUND || e.reason() == Reason.SESSION_NOT_FOUND
                    || e.reason() == Reason.INVALID_ARGUMENT || inodes.discards(node, e)
                            ? new Errno.Refusal(Errno.EOPNOTSUPP)
                            : e;
        } finally {
            file.lock.writeLock().unlock();
        }
    }

    /** Commits the writes of any files while there are too many. The caller must hold no file's lock. */
    private void limitMemory() {
        if (PendingWrites.exceedMemory()) {
            WriteBack.runWhile(PendingWrites::exceedMemory, dirty.values(), this::flush);
        }
    }

    private void requireExtents(Node node) throws IOException {
        FileState file = node.file();
        if (file.extentsVersion != node.known().version()) {
            try {
                Attributes converted = inodes.requireExtents(contents, node.inode());
                node.saw(converted);
                file.extentsVersion = converted.version();
            } catch (NamespaceException e) {
                if (!inodes.discards(node, e)) {
                    throw e;
                }
            }
        }
    }

    /**
     * Commits the pending writes. If the database rejects them they are dropped, as Linux drops pages that it cannot write back, and each handle gets the
     * error.
     *
     * @throws Errno.Refusal EIO if the database or the blob store is unavailable. The writes then stay pending
     */
    void flush(Node node) {
        FileState file = node.file();
        file.lock.writeLock().lock();
        try {
            if (file.pending != null) {
                commit(node, file.pending, null);
            }
        } catch (IOException | NamespaceException | Errno.Refusal e) {
            if (inodes.discards(node, e)) {
                node.changeLocally(new Mutation.SetAttr(mount, node.inode(), null, null, null, null, null, null, null));
                endBatch(node, null);
                return;
            }
            int errno = Errno.ofOpenFile(e);
            if (e instanceof NamespaceException rejected
                    ? RetryPolicy.isTemporary(rejected.reason())
                    : errno == Errno.EIO) {
                LOG.log(Level.WARNING, "cannot commit the writes of inode " + node.inode() + " yet: " + e);
                throw new Errno.Refusal(Errno.EIO);
            }
            drop(node, errno, e instanceof Errno.Refusal ? "the database has been restored" : e.toString());
        } finally {
            file.lock.writeLock().unlock();
        }
    }

    /** Commits pending appends that would hide the bytes of another client from a reader. */
    void flushIfDisplaced(Node node) {
        FileState file = node.file();
        boolean isDisplaced;
        file.lock.readLock().lock();
        try {
            isDisplaced = file.pending != null && file.pending.isDisplaced(node.committed().size());
        } finally {
            file.lock.readLock().unlock();
        }
        if (isDisplaced) {
            flush(node);
        }
    }

    /** Returns the files that pending writes have extended at least {@code delay} ago. */
    List<Node> grownFiles(Duration delay) {
        return dirty.values().stream().filter(node -> node.hasUnpublishedGrowth(delay)).toList();
    }

    long dirtyFiles() {
        return dirty.size();
    }

    long droppedBatches() {
        return dropped.get();
    }

    boolean hasPendingWrites() {
        return !dirty.isEmpty();
    }

    /**
     * Commits the pending writes of a file that is about to be renamed or linked, so that other clients never find it incomplete under the new name.
     *
     * @throws Errno.Refusal if the writes stay pending or are dropped
     */
    void flushBeforeNewName(long inode) {
        Node node = dirty.get(inode);
        if (node != null) {
            flush(node);
            report(node.file(), node.file().unreportedError);
        }
    }

    /** Commits the pending writes or drops them, because a lock or a handle that they depend on is about to end. */
    void flushOrDrop(Node node) {
        FileState file = node.file();
        file.lock.writeLock().lock();
        try {
            flush(node);
        } catch (Errno.Refusal e) {
            drop(node, e.errno, "the file was closed or unlocked before they could be committed");
        } finally {
            file.lock.writeLock().unlock();
        }
    }

    /** Drops the writes from before a restore, which a new handle must not see. The caller holds the file's write lock. */
    void dropStaleWrites(Node node) {
        WriteBatch pending = node.file().pending;
        if (pending != null && pending.restoreId != session.current().restoreId()) {
            drop(node, Errno.ESTALE, "the database has been restored");
        }
    }

    private void drop(Node node, int errno, String reason) {
        FileState file = node.file();
        dropped.incrementAndGet();
        LOG.log(Level.WARNING, "dropped the pending writes of inode " + node.inode() + ": " + reason);
        file.handles.values().stream().filter(handle -> handle.hasWritten).forEach(handle -> handle.error = errno);
        file.handles.values().forEach(handle -> handle.syncError.set(errno));
        // Opening the file again is the remedy for a stale handle.
        file.unreportedError = errno == Errno.ESTALE ? 0 : errno;
        endBatch(node, null);
        cache.discard(node);
    }

    /** @param committed the attributes after the commit; null if there was none */
    private void endBatch(Node node, @Nullable Attributes committed) {
        FileState file = node.file();
        WriteBatch batch = file.pending;
        file.pending = null;
        dirty.remove(node.inode());
        node.flushed(committed);
        if (batch != null) {
            batch.writes.close();
        }
    }

    private void commit(Node node, WriteBatch batch, Mutation.@Nullable SetAttr attributes) throws IOException {
        if (batch.writes.end() == 0) {
            endBatch(node, null); // The only write was empty.
            return;
        }
        Attributes committed = commits.commit(node, batch, attributes);
        boolean hasMoved = batch.onlyAppends && committed.size() != batch.writes.end();
        batch.writes.committed();
        endBatch(node, committed);
        if (hasMoved) {
            cache.discard(node);
        }
        if (batch.baseSize > 0 || hasMoved) {
            contents.compactLater(node.inode());
        }
    }

    /** Makes the bytes of a file durable and visible to other clients, as fsync(2) does. */
    void sync(Node node, long handleNumber, PendingReply reply) {
        flush(node);
        reply.enter(PendingReply.Stage.UNINTERRUPTIBLE); // An abandoned request must not consume an error.
        FileState.Handle handle = node.file().handle(handleNumber);
        requireNoError(node.file(), handle);
        report(node.file(), handle.syncError.getAndSet(0));
    }

    /** Handles close(2). */
    void close(Node node, long handleNumber, PendingReply reply) {
        FileState.Handle handle = node.file().handle(handleNumber);
        if (handle.hasWritten) {
            flush(node);
            reply.enter(PendingReply.Stage.KILLABLE); // Leaves the error of a killed program to the next descriptor.
            requireNoError(node.file(), handle);
        } else if (handle.error != 0) {
            throw new Errno.Refusal(handle.error);
        }
    }

    /** Fails with ESTALE unless a handle belongs to the database as it is now. Unlike {@link #requireCurrent}, it contacts the server. */
    void verifyCurrent(FileState.Handle handle) {
        session.renew();
        requireCurrent(handle);
    }

    /** Changes attributes after the pending writes, and returns the result. A new size truncates or extends the content. */
    Attributes set(Node node, Mutation.SetAttr change, PendingReply reply) throws IOException {
        if (node.isUnchangedBy(change)) {
            Attributes current = inodes.leasedAttributes(node.inode());
            if (node.isUnchangedBy(change)) {
                return current;
            }
        }
        try {
            Attributes changed = commitAttributes(node, change, reply);
            node.changedHere(changed);
            return changed;
        } catch (NamespaceException e) {
            if (!inodes.discards(node, e)) {
                throw e;
            }
            return node.changeLocally(change);
        }
    }

    /** Commits attributes together with the pending writes. Returns false if they must be committed separately, which shows whose error it is. */
    private boolean commitWithWrites(Node node, Mutation.SetAttr change) throws IOException {
        WriteBatch batch = node.file().pending;
        if (batch == null || batch.firstAttempt != null || batch.writes.end() == 0 || change.size() != null) {
            return false;
        }
        try {
            commit(node, batch, change);
            return true;
        } catch (NamespaceException e) {
            if (RetryPolicy.isTemporary(e.reason())) {
                throw e;
            }
        } catch (IOException | Errno.Refusal e) {
            if (Errno.of(e) == Errno.EIO) {
                throw e;
            }
        }
        return false;
    }

    private Attributes commitAttributes(Node node, Mutation.SetAttr change, PendingReply reply) throws IOException {
        if (node.known().type() != FileType.FILE || (!node.wasOpened() && change.size() == null)) {
            reply.enter(PendingReply.Stage.CHANGING);
            return node.saw(inodes.apply(change).entry().attributes());
        }
        FileState file = node.file();
        file.lock.writeLock().lock();
        try {
            beginChange(node, reply);
            if (commitWithWrites(node, change)) {
                return node.known();
            }
            flush(node);
            List<Operation> steps = new ArrayList<>();
            Long size = change.size();
            if (size != null && size == 0) {
                steps.add(new Mutation.WriteContent(mount, node.inode(), EMPTY));
            } else if (size != null) {
                requireExtents(node);
                steps.add(new Mutation.WriteContent(mount, node.inode(), new ContentChange.Truncate(size)));
            }
            steps.add(change);
            boolean cuts = size != null && size > 0 && size < node.known().size();
            Attributes changed = node.saw(commits.change(node, steps, size != null, null));
            if (size != null) {
                node.extendedTo(size);
            }
            if (cuts) {
                contents.compactLater(node.inode());
            }
            return changed;
        } finally {
            file.lock.writeLock().unlock();
        }
    }

    /**
     * Removes the capabilities of a file whose contents change.
     *
     * @param modeBits whether the set-user-ID and set-group-ID bits are removed too; not when root writes
     */
    void dropPrivileges(Node node, boolean modeBits, PendingReply reply) throws IOException {
        int mode = node.known().mode();
        if (modeBits && Node.withoutPrivileges(mode) != mode) {
            set(node, new Mutation.SetAttr(mount, node.inode(), Node.withoutPrivileges(mode), null, null, null, null,
                    null, null), reply);
        }
        if (node.mayBeCapable()) {
            node.mayBeCapable(false);
            try {
                node.saw(inodes.apply(new Mutation.RemoveXattr(mount, node.inode(), Inodes.CAPABILITY)).entry()
                        .attributes());
            } catch (NamespaceException e) {
                if (e.reason() != Reason.XATTR_NOT_FOUND && e.reason() != Reason.NOT_FOUND) {
                    throw e;
                }
            }
        }
    }
}
