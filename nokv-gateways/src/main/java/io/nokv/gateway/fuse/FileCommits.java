package io.nokv.gateway.fuse;

import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.RetryPolicy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The transactions that change an open file. The caller holds the file's write lock. Thread-safe. */
final class FileCommits {
    /** Each further attempt follows a concurrent change by another client, or the end of a lease or a session. */
    private static final int MAX_ATTEMPTS = 20;

    private final String mount;
    private final MountContents contents;
    private final Inodes inodes;
    private final MountSession session;
    private final LongSupplier clockNanos;

    FileCommits(MountContents contents, Inodes inodes, MountSession session, LongSupplier clockNanos) {
        this.mount = contents.mount();
        this.contents = contents;
        this.inodes = inodes;
        this.session = session;
        this.clockNanos = clockNanos;
    }

    /**
     * Commits a batch, and returns the new attributes.
     *
     * @param attributes a change that follows the writes in the same transaction. It must be null if the batch has been sent before
     */
    Attributes commit(Node node, WriteBatch batch, Mutation.@Nullable SetAttr attributes) throws IOException {
        boolean hasRenewed = false;
        for (int attempt = 1;; attempt++) {
            try {
                return send(node, batch, attributes);
            } catch (NamespaceException e) {
                WriteBatch.Commit rejected = batch.commit;
                if (rejected == null && e.reason() == Reason.BLOB_NOT_FOUND && attempt < MAX_ATTEMPTS) {
                    continue; // A server that carries the bytes has rejected an ended lease. The next attempt takes a new one.
                } else if (RetryPolicy.isTemporary(e.reason()) || rejected == null) {
                    throw e;
                }
                batch.commit = null;
                if (e.reason() == Reason.BLOB_NOT_FOUND && attempt < MAX_ATTEMPTS) {
                    // The lease has expired during an outage, a restore has undone it, or a move has fenced the mount.
                    batch.writes.unseal();
                    session.renew();
                    contents.refreshSettings();
                    continue;
                } else if (e.reason() == Reason.SESSION_NOT_FOUND && !hasRenewed) {
                    hasRenewed = true;
                    session.renew();
                    continue;
                } else if (batch.isLate || attempt >= MAX_ATTEMPTS) {
                    throw e;
                }
                batch.firstAttempt = null; // The rejection proves that no attempt has been applied.
                if (e.reason() == Reason.CONDITION_FAILED && rejected.isInline()) {
                    batch.needsBlobs = true;
                } else if (e.reason() == Reason.INVALID_ARGUMENT && !rejected.isInline()) {
                    // Another client has stored the file inline since the first of these writes.
                    node.saw(inodes.requireExtents(contents, node.inode()));
                } else if (attributes != null || rejected.attributes() == null) {
                    throw e;
                }
                // Otherwise the attributes of an earlier call may have caused the rejection, and the next attempt omits them.
            }
        }
    }

    /** Returns the step that stores the bytes, after uploading them unless they are the whole of a small file. */
    private ContentChange store(Attributes file, WriteBatch batch) throws IOException {
        long end = batch.writes.end();
        if (file.size() > 0 || batch.isDisplaced(0) || file.version() == 0 || batch.needsBlobs
                || end > contents.inlineBytes()) {
            return batch.seal();
        }
        byte[] bytes = new byte[(int) end];
        batch.writes.overlay(bytes, 0);
        return new ContentChange.Replace(Content.inline(bytes));
    }

    private WriteBatch.Commit prepare(Node node, WriteBatch batch, Mutation.@Nullable SetAttr attributes)
            throws IOException {
        FileState file = node.file();
        Session current = session.current();
        if (current.restoreId() != batch.restoreId) {
            throw new Errno.Refusal(Errno.ESTALE);
        }
        Attributes before = node.committed();
        ContentChange bytes = store(before, batch);
        boolean isInline = bytes instanceof ContentChange.Replace;
        long time = node.known().mtimeNs();
        List<Operation> steps = new ArrayList<>();
        // Fencing: the open or the close fails if the session has ended, and with it the locks. A restore ends all sessions.
        boolean closes = file.mayCloseEarly && file.session == current.id() && !batch.writes.isFull()
                && !node.mayBeUnlinked();
        if (!closes) {
            steps.add(new Mutation.Open(mount, node.inode(), file.owners.isEmpty() ? current.id() : file.session));
        }
        if (isInline) {
            steps.add(requireVersion(node, before.version()));
        } else {
            batch.needsBlobs = true;
        }
        steps.add(new Mutation.WriteContent(mount, node.inode(), bytes, time));
        steps.add(attributes != null
                ? attributes
                : new Mutation.SetAttr(mount, node.inode(), null, null, null, null, null, null, time));
        if (closes) {
            steps.add(new Mutation.Close(mount, node.inode(), current.id()));
            file.mayCloseEarly = false;
            file.isClosedEarly = true;
            file.sessionLosses = DelayedCloses.IN_DOUBT;
        }
        return new WriteBatch.Commit(NamespaceClient.newRequestId(), current, steps, isInline, attributes);
    }

    private Query requireVersion(Node node, long version) {
        return new Query.Require(mount, Condition.version(version).of(EntryPath.ofInode(node.inode())));
    }

    private Attributes send(Node node, WriteBatch batch, Mutation.@Nullable SetAttr attributes) throws IOException {
        FileState file = node.file();
        WriteBatch.FirstAttempt first = batch.firstAttempt;
        if (first != null && !batch.isLate
                && clockNanos.getAsLong() - first.nanos() >= RequestId.RETRY_WINDOW.toNanos()) {
            // The request id no longer prevents a second application, which would overwrite what other clients have written since the first.
            batch.isLate = true;
            batch.commit = null;
        }
        WriteBatch.Commit commit = batch.commit;
        CallContext context = commit == null ? CallContext.current() : CallContext.current().asRetry();
        if (commit == null) {
            commit = prepare(node, batch, attributes);
            batch.commit = commit;
        }
        List<Operation> steps = new ArrayList<>(commit.steps());
        RequestId id = commit.id();
        if (first == null) {
            batch.firstAttempt = new WriteBatch.FirstAttempt(clockNanos.getAsLong(), node.known().version());
        } else if (batch.isLate) {
            // The cached version is 0 after a crash of the server. No file has version 1 either.
            steps.addFirst(requireVersion(node, Math.max(1, first.version())));
        }
        Attributes committed = context.call(() -> change(node, steps, true, id));
        if (commit.isInline()) {
            file.extentsVersion = -1;
        }
        if (file.owners.isEmpty()) {
            file.session = commit.closes() ? 0 : commit.session().id();
        }
        file.isClosedEarly = commit.closes();
        return committed;
    }

    /** Commits changes that the kernel's caches already contain, and returns the new attributes. */
    Attributes change(Node node, List<Operation> changes, boolean changesBytes, @Nullable RequestId id) {
        List<Operation> steps = new ArrayList<>();
        steps.add(new Query.GetAttr(mount, node.inode()));
        steps.addAll(changes);
        List<MutationResult> results = inodes.transact(steps, id);
        long before = results.getFirst().entry().attributes().version();
        Attributes after = results.getLast().entry().attributes();
        FileState file = node.file();
        // The caches stay valid unless another client has changed the file since they were filled.
        file.cachedVersion.updateAndGet(cached -> cached >= before ? Math.max(cached, after.version()) : cached);
        if (changesBytes || file.extentsVersion == before) {
            file.extentsVersion = after.version();
        }
        return after;
    }
}
