package io.nokv.server.versioning;

import io.nokv.content.MountContents;
import io.nokv.content.StagedContent;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.merge.Digest;
import io.nokv.fsmeta.merge.Item;
import io.nokv.load.posix.SharedSyncs;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The uploads of a {@link PushPlan}, and the staging of its edits. It stages small batches, so that an interruption loses few uploads. */
final class PatchUpload implements AutoCloseable {
    /** Files up to this size are stored with their metadata, whatever the mount's setting. */
    private static final int MIN_INLINE_BYTES = 1_024;
    /** The limit on the larger inline files of a push together, because one transaction publishes them all. */
    private static final long MAX_LARGER_INLINE_BYTES = 256 << 20;
    /** Files up to this size are read into memory, so that their digests are known before their upload. */
    private static final int MAX_BUFFERED_BYTES = 256 << 10;
    private static final int SAMPLE_BYTES = 4_096;
    /** The limits on the work that an interruption loses. */
    private static final int MAX_BATCH_UPLOADS = 1_000;
    private static final long MAX_BATCH_UPLOAD_BYTES = 16 << 20;

    /** The edits that are not staged yet, and the uploads that they refer to. */
    private static final class Batch {
        final List<PatchEdit> edits = new ArrayList<>();
        final List<StagedContent> uploads = new ArrayList<>();
        long editBytes;
        long uploadBytes;
    }

    /**
     * The attributes with which a file is stored.
     *
     * @param checksum empty for that of the file's digest
     */
    private record Metadata(int mode, long mtimeNs, String checksum, boolean changesOnlyMode) {}

    private final Dataset dataset;
    private final Patch patch;
    private final PushPlan plan;
    private final Transfers transfers;
    private final SharedSyncs syncs;
    /** The metadata of the files with predecessors. It is read first, because an upload can outlast the listed version. */
    private final Map<String, Metadata> inherited = new ConcurrentHashMap<>();
    /** Guards {@link #stagedBatches}, and keeps the edits of one file together. */
    private final Object stagingLock = new Object();
    /** The digests of the uploads, and the files that equal one of them. */
    private final Set<Digest> claimed = ConcurrentHashMap.newKeySet();
    private final Queue<String> duplicates = new ConcurrentLinkedQueue<>();
    private final AtomicLong largerInlineBytes = new AtomicLong();
    final LongAdder sentFiles = new LongAdder();
    final LongAdder sentBytes = new LongAdder();
    private int stagedBatches;
    private Batch batch = new Batch();

    PatchUpload(Dataset dataset, Patch patch, PushPlan plan, Transfers transfers, int uploads) {
        this.dataset = dataset;
        this.patch = patch;
        this.plan = plan;
        this.transfers = transfers;
        this.syncs = transfers.syncs.apply(uploads);
    }

    /** Stages the edits that need no upload first. The server thereby checks the label and the user's grant before the first upload. */
    void run(KnownContents known, List<String> uploads) throws IOException {
        transfers.forEach(plan.writes.stream().filter(path -> plan.predecessor(path) != null).toList(),
                path -> inherited.put(path, readInherited(path)));
        for (PatchEdit edit : plan.structure) {
            add(List.of(edit), null);
        }
        known.forEach(plan.writes.stream().filter(known::has).toList(), transfers,
                path -> add(edits(path, known.content(path)), null));
        stage(takeBatch());
        hashSimilar(uploads);
        try {
            transfers.forEach("uploading", plan.folder, uploads, path -> upload(path, known));
        } catch (IOException e) {
            // The next push reuses the files that are complete.
            stage(takeBatch());
            throw e;
        }
        stage(takeBatch());
        if (!duplicates.isEmpty()) {
            Set<Digest> wanted = duplicates.stream().map(this::digest).collect(Collectors.toSet());
            Map<Digest, Content> staged = KnownContents.readStaged(dataset, patch.directory(), patch.id(),
                    wanted::contains);
            for (String path : duplicates) {
                Content content = staged.get(digest(path));
                if (content == null) {
                    throw new IOException("another push has replaced the patch of this one; push again");
                }
                add(edits(path, content), null);
            }
        }
        stage(takeBatch());
    }

    private Digest digest(String path) {
        return Objects.requireNonNull(plan.folder.item(path).digest());
    }

    /** Hashes the large local files that may equal another upload, because they have its size and its first bytes. */
    private void hashSimilar(List<String> uploads) throws IOException {
        Map<Long, List<String>> bySize = uploads.stream()
                .filter(path -> plan.folder.item(path).size() > MAX_BUFFERED_BYTES
                        && !(plan.folder instanceof BucketTree))
                .collect(Collectors.groupingBy(path -> plan.folder.item(path).size()));
        Map<Digest, String> samples = new ConcurrentHashMap<>();
        Set<String> similar = ConcurrentHashMap.newKeySet();
        transfers.forEach(bySize.values().stream().filter(same -> same.size() > 1).flatMap(List::stream).toList(),
                path -> {
                    try (InputStream in = plan.folder.open(path)) {
                        byte[] sample = in.readNBytes(SAMPLE_BYTES);
                        String other = samples.putIfAbsent(Digest.ofBytes(sample, sample.length), path);
                        if (other != null) {
                            similar.addAll(List.of(path, other));
                        }
                    }
                });
        if (!similar.isEmpty()) {
            plan.folder.hash((path, _) -> similar.contains(path), transfers);
        }
    }

    private void upload(String path, KnownContents known) throws IOException {
        long size = plan.folder.item(path).size();
        ByteArrayOutputStream bytes = size <= MAX_BUFFERED_BYTES ? new ByteArrayOutputStream((int) size) : null;
        if (bytes != null) {
            plan.folder.copy(path, bytes, transfers.listener::advance);
        }
        if (bytes != null && takesInline(size)) {
            add(edits(path, size == 0 ? MountContents.EMPTY : Content.inline(bytes.toByteArray())), null);
            sentBytes.add(size);
        } else if (!plan.folder.item(path).lacksDigest() && !claimed.add(digest(path))) {
            transfers.listener.advance(bytes == null ? size : 0);
            duplicates.add(path);
            return;
        } else {
            StagedContent blobs = dataset.contents().stage(patch.directory(), syncs::covers);
            List<PatchEdit> edits;
            try {
                edits = edits(path, write(path, bytes, known, blobs));
            } catch (IOException | RuntimeException e) {
                blobs.close();
                throw e;
            }
            sentBytes.add(blobs.size());
            add(edits, blobs);
        }
        sentFiles.increment();
    }

    private boolean takesInline(long size) {
        return size <= MIN_INLINE_BYTES || (size <= dataset.contents().inlineBytes()
                && largerInlineBytes.addAndGet(size) <= MAX_LARGER_INLINE_BYTES);
    }

    /** @param bytes the file's bytes, or null if they have not been read */
    private Content write(String path, @Nullable ByteArrayOutputStream bytes, KnownContents known, StagedContent blobs)
            throws IOException {
        ChangedBlocks.Earlier earlier = bytes == null ? known.earlier(path) : null;
        if (bytes != null) {
            bytes.writeTo(blobs);
        } else if (earlier == null) {
            plan.folder.copy(path, blobs, transfers.listener::advance);
        } else {
            ChangedBlocks changed = new ChangedBlocks(earlier, blobs);
            plan.folder.copy(path, changed, transfers.listener::advance);
            return changed.finish();
        }
        return blobs.finish();
    }

    private List<PatchEdit> edits(String path, Content content) {
        Item item = plan.folder.item(path);
        Content checked = content.withChecksum(Objects.requireNonNull(item.digest()).checksum());
        Metadata kept = inherited.remove(path);
        if (kept == null) {
            return PatchEdit.file(path, item.mode(), item.mtimeNs(), checked);
        } else if (kept.changesOnlyMode) {
            return List.of(PatchEdit.setMode(path, kept.mode));
        }
        return PatchEdit.file(path, kept.mode, kept.mtimeNs,
                kept.checksum.isEmpty() ? checked : content.withChecksum(kept.checksum));
    }

    /** Reads a file's predecessor. If their sizes are equal, the comparison has already hashed the file. */
    private Metadata readInherited(String path) {
        Item item = plan.folder.item(path);
        String old = Objects.requireNonNull(plan.predecessor(path));
        Attributes was = plan.stored.stat(old).entry().attributes();
        int mode = item.applyTo(was.mode());
        if (!item.hasBytesOf(plan.stored.item(old))) {
            return new Metadata(mode, item.mtimeNs(), "", false);
        }
        boolean changesOnlyMode = was.linkCount() == 1 && !plan.stored.item(old).needsRewrite();
        return new Metadata(mode, was.mtimeNs(), changesOnlyMode ? "" : plan.stored.content(old).checksum(),
                changesOnlyMode);
    }

    /** Adds the edits of one entry. The thread that fills a batch stages it, while the others fill the next one. */
    private void add(List<PatchEdit> ofEntry, @Nullable StagedContent upload) throws IOException {
        List<PatchEdit> edits = dataset.relativeToTop(ofEntry);
        Batch full;
        synchronized (this) {
            batch.edits.addAll(edits);
            edits.forEach(edit -> batch.editBytes += edit.encodedBytes());
            if (upload != null) {
                batch.uploads.add(upload);
                batch.uploadBytes += upload.size();
            }
            if (batch.editBytes < Patch.MAX_BATCH_BYTES * 3L / 4 && batch.uploads.size() < MAX_BATCH_UPLOADS
                    && batch.uploadBytes < MAX_BATCH_UPLOAD_BYTES) {
                return;
            }
            full = takeBatch();
        }
        stage(full);
    }

    private synchronized Batch takeBatch() {
        Batch taken = batch;
        batch = new Batch();
        return taken;
    }

    private void stage(Batch taken) throws IOException {
        // A patch must not refer to an aborted upload, and a failed call may have been stored. Unused leases expire.
        try {
            if (!taken.uploads.isEmpty()) {
                syncs.sync();
            }
            synchronized (stagingLock) {
                for (int from = 0; from < taken.edits.size() || stagedBatches == 0;) {
                    int to = from;
                    for (long room = Patch.MAX_BATCH_BYTES; to < taken.edits.size()
                            && (to == from || taken.edits.get(to).encodedBytes() <= room); to++) {
                        room -= taken.edits.get(to).encodedBytes();
                    }
                    dataset.namespace().drafts().stagePatch(dataset.mount(), patch, stagedBatches++,
                            taken.edits.subList(from, to));
                    from = to;
                }
            }
        } finally {
            taken.uploads.forEach(StagedContent::committed);
            taken.uploads.forEach(StagedContent::close);
        }
    }

    /** Aborts the uploads that were not staged. */
    @Override
    public void close() {
        try (syncs) {
            takeBatch().uploads.forEach(StagedContent::close);
        }
    }
}
