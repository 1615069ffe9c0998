package io.nokv.fsmeta.exec.draft;

import io.nokv.base.format.FormatFeature;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Lineage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.PatchBatch;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Uploads;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.change.ContentChecks;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.content.UploadLeases;
import io.nokv.fsmeta.exec.quota.QuotaScopes;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.request.Transactions;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.history.PatchRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The rows of staged patches. Their keys start with the user, so no call can read another user's patch. The rows and the leases of their uploads expire,
 * so an abandoned patch needs no cleanup. Thread-safe.
 */
public record PatchTable(TxnRunner runner, Transactions transactions, CommitLabels labels, UploadLeases uploads) {
    /** The limit on the uploads of discarded patches that one call releases. Further ones expire. */
    private static final int MAX_DISCARDED_BLOBS = 100_000;
    /** The batch number of the row with the blobs of the preceding attempt, which the current one may still reuse. */
    private static final int SUPERSEDED = -1;
    /** The limit on the blobs in that row, which keeps it as small as a batch. Further ones expire. */
    private static final int MAX_SUPERSEDED_BLOBS = 30_000;

    /** Implements {@link Drafts#stagePatch}, and returns the head of the patch. */
    public PatchRecord stage(String mount, Patch patch, int batch, List<PatchEdit> edits) {
        validate(batch, edits);
        if (patch.isJob() || edits.stream().anyMatch(edit -> edit.kind().isOfJob())) {
            runner.require(FormatFeature.JOB_PATCHES);
        }
        Lineage lineage = patch.lineage();
        if (lineage != null && (lineage.isBranch() || !patch.hasLabel())) {
            runner.require(FormatFeature.BRANCH_VERSIONS);
        }
        byte[] row = PatchRecord.encodeEdits(edits);
        List<BlobId> blobs = edits.stream().flatMap(edit -> edit.content().extents().stream()).map(Extent::blob)
                .distinct().toList();
        Set<BlobId> discarded = new HashSet<>();
        PatchRecord result = transactions.run(changes -> {
            discarded.clear();
            MountChanges m = changes.on(mount);
            m.reads.requireDirectory(patch.directory());
            PatchRecord head = head(m.reads, patch.id());
            if (head != null && isOf(head, patch) && (head.isPublished() || batch < head.batches())) {
                return head;
            }
            Usage staged = Usage.NONE;
            if (batch == 0) {
                if (patch.hasLabel()) {
                    labels.check(m.reads, patch.directory(), patch.label());
                }
                supersede(m, patch.id(), head == null ? 0 : head.batches(), discarded);
                deleteBatches(m, CallContext.current().actorId(), patch.id(), head == null ? 0 : head.batches());
            } else if (head == null || !isOf(head, patch) || batch != head.batches()) {
                throw gone(patch);
            } else {
                staged = head.staged();
            }
            PatchRecord next = new PatchRecord(patch.directory(), patch.attempt(), batch + 1, plus(staged, edits), 0);
            requireRoom(m, patch.id(), next, discarded);
            uploads.renew(m.txn, m.mount, blobs, Patch.LIFETIME_MILLIS);
            m.txn.addsData();
            m.txn.putExpiring(key(m.reads, batch + 1L, patch.id()), row, Patch.LIFETIME_MILLIS);
            m.txn.putExpiring(key(m.reads, 0, patch.id()), next.encode(), Patch.LIFETIME_MILLIS);
            return next;
        }).value();
        blobs.forEach(discarded::remove);
        discarded.stream().gather(Gatherers.windowFixed(Uploads.MAX_BLOBS)).forEach(some -> uploads.abort(mount, some));
        return result;
    }

    private static void validate(int batch, List<PatchEdit> edits) {
        long bytes = edits.stream().mapToLong(PatchEdit::encodedBytes).sum();
        if (batch < 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "a patch cannot have a batch " + batch);
        } else if (bytes > Patch.MAX_BATCH_BYTES) {
            throw new NamespaceException(Reason.TOO_LARGE, "a batch of " + bytes + " bytes exceeds the limit of "
                    + Patch.MAX_BATCH_BYTES + "; split it into several");
        }
        for (PatchEdit edit : edits) {
            if (!JobWriter.isOfTop(edit)) {
                PatchWriter.names(edit.path());
            }
            if (edit.kind() == PatchEdit.Kind.RENAME) {
                PatchWriter.names(edit.target());
            } else if (edit.kind() == PatchEdit.Kind.SET_XATTR || edit.kind() == PatchEdit.Kind.REMOVE_XATTR) {
                XattrName.ofEscaped(edit.target());
            }
            ContentChecks.check(new ContentChange.Replace(edit.content()));
        }
    }

    private static Usage plus(Usage before, List<PatchEdit> edits) {
        Usage sum = before;
        for (PatchEdit edit : edits) {
            sum = switch (edit.kind()) {
                case PUT_FILE, ADD_FILE, MAKE_DIRECTORY, MAKE_SYMLINK -> plus(sum, new Usage(edit.content().size(), 1));
                case REMOVE, RENAME, ADD_EXTENTS, SET_MODE, SET_XATTR, REMOVE_XATTR, SET_OWNER, ENSURE_DIRECTORY, PRUNE,
                        REQUIRE_EMPTY ->
                    sum;
            };
        }
        return sum;
    }

    private static Usage plus(Usage a, Usage b) {
        return new Usage(Usage.saturatedSum(a.bytes(), b.bytes()), a.inodes() + b.inodes());
    }

    /**
     * Keeps the entries that one user has staged under a quota within its limits. The user's other patches give way, so that an abandoned one blocks no
     * push. The usage of the quota does not count here, because the patch may replace those files.
     *
     * @param discarded receives the blobs of the patches that give way
     */
    private static void requireRoom(MountChanges m, long id, PatchRecord head, Set<BlobId> discarded) {
        long user = CallContext.current().actorId();
        for (long scope : limitedScopes(m, head.directory())) {
            Usage limits = m.quotas().limits(scope);
            if (!limits.max(head.staged()).equals(limits)) {
                throw new NamespaceException(Reason.QUOTA_EXCEEDED, "the " + head.staged().bytes() + " bytes and "
                        + head.staged().inodes() + " inodes of the patch exceed the quota "
                        + m.knownPaths().quota(scope)
                        + " in mount " + m.reads.mountName);
            }
            Map<Long, PatchRecord> others = new TreeMap<>();
            PrefixScan.forEach(m.txn, Keys.patchParts(m.mount, user, 0), (key, value) -> others
                    .put(((RowKey.PatchPart) RowKey.parse(key)).id(),
                            NamespaceReads.decoded(key, value, PatchRecord::decode)));
            others.remove(id);
            others.values().removeIf(other -> other.isPublished()
                    || (m.reads.directory(other.directory()) != null
                            && !limitedScopes(m, other.directory()).contains(scope)));
            Usage total = head.staged();
            for (Map.Entry<Long, PatchRecord> other : others.entrySet()) {
                Usage with = plus(total, other.getValue().staged());
                if (limits.max(with).equals(limits)) {
                    total = with;
                } else {
                    takeSuperseded(m, other.getKey(), discarded);
                    addBlobs(m.reads, other.getKey(), other.getValue().batches(), discarded);
                    deleteBatches(m, user, other.getKey(), other.getValue().batches());
                    m.txn.delete(key(m.reads, 0, other.getKey()));
                }
            }
        }
    }

    /**
    * Records the blobs of an attempt that a new one replaces. Those of the attempt before it are discarded unless it has reused them, because no client can
    * read their ids any more. A patch thus holds the uploads of two attempts, each of which fits the quotas.
    */
    private static void supersede(MountChanges m, long id, int batches, Set<BlobId> discarded) {
        takeSuperseded(m, id, discarded);
        Set<BlobId> reusable = new LinkedHashSet<>();
        for (int batch = 0; batch < batches; batch++) {
            for (BlobId blob : blobs(m.reads, id, batch)) {
                discarded.remove(blob);
                if (reusable.size() < MAX_SUPERSEDED_BLOBS) {
                    reusable.add(blob);
                }
            }
        }
        List<Extent> extents = new ArrayList<>();
        reusable.forEach(blob -> extents.add(new Extent(extents.size(), 1, blob, 0)));
        if (!extents.isEmpty()) {
            m.txn.putExpiring(batchKey(m.reads, id, SUPERSEDED),
                    PatchRecord.encodeEdits(PatchEdit.file("", 0, 0, Content.ofExtents(extents.size(), extents))),
                    Patch.LIFETIME_MILLIS);
        }
    }

    private static void takeSuperseded(MountChanges m, long id, Set<BlobId> discarded) {
        List<BlobId> blobs = blobs(m.reads, id, SUPERSEDED);
        if (!blobs.isEmpty()) {
            discarded.addAll(blobs);
            m.txn.delete(batchKey(m.reads, id, SUPERSEDED));
        }
    }

    private static void addBlobs(NamespaceReads reads, long id, int batches, Set<BlobId> blobs) {
        for (int batch = 0; batch < batches && blobs.size() < MAX_DISCARDED_BLOBS; batch++) {
            blobs.addAll(blobs(reads, id, batch));
        }
    }

    private static List<BlobId> blobs(NamespaceReads reads, long id, int batch) {
        return Objects.requireNonNullElse(edits(reads, id, batch), List.<PatchEdit>of()).stream()
                .flatMap(edit -> edit.content().extents().stream()).map(Extent::blob).toList();
    }

    /** Returns the quotas with limits that a new entry of the caller in a directory counts towards. */
    private static List<Long> limitedScopes(MountChanges m, long directory) {
        Identity who = CallContext.current().identity();
        Attributes top = m.reads.getAttr(directory);
        return LongStream.concat(Arrays.stream(QuotaScopes.around(m.reads, m.quotas(), directory)),
                LongStream.of(Namespace.ROOT_INODE, QuotaScope.ofUser(who == null ? top.uid() : who.uid()),
                        QuotaScope.ofGroup(
                                who == null || (top.mode() & Permissions.SETGID) != 0 ? top.gid() : who.gid())))
                .distinct().filter(scope -> !m.quotas().limits(scope).equals(Usage.UNLIMITED)).boxed().toList();
    }

    private static void deleteBatches(MountChanges m, long user, long id, int batches) {
        for (long part = 1; part <= batches; part++) {
            m.txn.delete(Keys.patchPart(m.mount, user, part, id));
        }
    }

    /** Implements {@link Drafts#readPatch}. */
    public static PatchBatch read(NamespaceReads reads, long directory, long id, int batch) {
        PatchRecord head = head(reads, id);
        if (head == null || head.directory() != directory) {
            return PatchBatch.NONE;
        }
        return new PatchBatch(head.attempt(), head.batches(),
                head.isPublished() && head.branch() == 0 ? reads.view.versionOf(key(reads, 0, id)) : head.branch(),
                batch == SUPERSEDED ? List.of() : Objects.requireNonNullElse(edits(reads, id, batch), List.of()));
    }

    /** Returns the edits of a batch, or null if it has expired. */
    static @Nullable List<PatchEdit> edits(NamespaceReads reads, long id, int batch) {
        byte[] key = batchKey(reads, id, batch);
        byte[] row = reads.view.get(key);
        return row == null ? null : NamespaceReads.decoded(key, row, PatchRecord::decodeEdits);
    }

    /** Replaces the rows of a patch by the record of its publication. {@code branch} is 0 if the version is that of the commit. */
    static void markPublished(MountChanges m, Patch patch, int batches, long branch) {
        deleteBatches(m, CallContext.current().actorId(), patch.id(), batches);
        m.txn.putExpiring(key(m.reads, 0, patch.id()),
                new PatchRecord(patch.directory(), patch.attempt(), 0, Usage.NONE, branch).encode(),
                Patch.LIFETIME_MILLIS);
    }

    static NamespaceException gone(Patch patch) {
        return new NamespaceException(Reason.NOT_FOUND, "the patch for directory " + patch.directory()
                + " has expired, or a newer one of the same user has replaced it; push again");
    }

    private static boolean isOf(PatchRecord head, Patch patch) {
        return head.attempt() == patch.attempt() && head.directory() == patch.directory();
    }

    private static @Nullable PatchRecord head(NamespaceReads reads, long id) {
        byte[] key = key(reads, 0, id);
        byte[] row = reads.view.get(key);
        return row == null ? null : NamespaceReads.decoded(key, row, PatchRecord::decode);
    }

    private static byte[] batchKey(NamespaceReads reads, long id, int batch) {
        return key(reads, Integer.toUnsignedLong(batch) + 1, id);
    }

    private static byte[] key(NamespaceReads reads, long part, long id) {
        return Keys.patchPart(reads.mount, CallContext.current().actorId(), part, id);
    }
}
