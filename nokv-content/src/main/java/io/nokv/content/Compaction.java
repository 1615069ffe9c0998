package io.nokv.content;

import io.nokv.content.store.BlobStore;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * One pass that moves a file's bytes out of blobs that are mostly overwritten, and merges many small blobs. It skips ranges that another client writes
 * meanwhile. Used once.
 */
final class Compaction {
    /** Less garbage than this is not worth a new blob. */
    private static final long MIN_GARBAGE_BYTES = 64 << 10;
    /** Small blobs are merged when this many have a similar size, so a byte is copied only a few times. */
    private static final int MERGED_BLOBS = 16;
    private static final long SMALL_BLOB_BYTES = 1 << 20;
    private static final long MAX_BATCH_BYTES = 64 << 20;
    private static final int PIECE_BYTES = 4 << 20;
    private static final int MAX_BATCH_EXTENTS = 1_000;

    /** The bytes of a blob that the file uses. {@code size} is 0 if the blob has no checksums. */
    private record Use(long liveBytes, long size) {}

    private final MountContents contents;
    private final long inode;
    /** Lists of extents between which the file has no other extent. */
    private final List<List<Extent>> batch = new ArrayList<>();
    private boolean hasChanged;

    Compaction(MountContents contents, long inode) {
        this.contents = contents;
        this.inode = inode;
    }

    /** Returns whether the file has new extents. */
    boolean run() throws IOException {
        ContentPage first = contents.page(inode, 0, Long.MAX_VALUE, 0);
        if (first.content().extents().isEmpty()) {
            return false;
        }
        BlobStore store = contents.stores().served() == null ? contents.stores().require() : null;
        Set<BlobId> victims = victims(store, first);
        if (victims.isEmpty()) {
            return false;
        }
        ExtentPages pages = new ExtentPages(contents, inode, 0, Long.MAX_VALUE, first);
        // The disk cache would only keep blobs that are about to be released.
        ByteSource reads = new ExtentSource(contents, inode, pages.duplicate(), null);
        boolean continuesRun = false;
        long bytes = 0;
        int count = 0;
        for (Extent extent = pages.atOrAfter(0); extent != null; extent = pages.atOrAfter(extent.end())) {
            if (!victims.contains(extent.blob())) {
                continuesRun = false;
                continue;
            }
            if (!continuesRun || batch.isEmpty()) {
                batch.add(new ArrayList<>());
            }
            batch.get(batch.size() - 1).add(extent);
            continuesRun = true;
            bytes += extent.length();
            if (++count >= MAX_BATCH_EXTENTS || bytes >= MAX_BATCH_BYTES) {
                rewrite(reads);
                bytes = 0;
                count = 0;
            }
        }
        rewrite(reads);
        return hasChanged;
    }

    private Set<BlobId> victims(@Nullable BlobStore store, ContentPage first) throws IOException {
        Map<BlobId, Use> uses = new HashMap<>();
        ExtentPages pages = new ExtentPages(contents, inode, 0, Long.MAX_VALUE, first);
        for (Extent extent = pages.atOrAfter(0); extent != null; extent = pages.atOrAfter(extent.end())) {
            uses.merge(extent.blob(), new Use(extent.length(), extent.checksumOffset()),
                    (a, b) -> new Use(a.liveBytes + b.liveBytes, Math.max(a.size, b.size)));
        }
        Set<BlobId> sparse = new HashSet<>();
        Map<Integer, List<BlobId>> smallByMagnitude = new HashMap<>();
        long garbage = 0;
        for (Map.Entry<BlobId, Use> blob : uses.entrySet()) {
            long live = blob.getValue().liveBytes;
            long size = blob.getValue().size > 0 || store == null ? blob.getValue().size : store.size(blob.getKey());
            if (size - live >= live) {
                sparse.add(blob.getKey());
                garbage += size - live;
            }
            if (live < Math.min(SMALL_BLOB_BYTES, contents.options().blobBytes() / MERGED_BLOBS)) {
                int hexDigits = Long.toHexString(live).length();
                smallByMagnitude.computeIfAbsent(hexDigits, key -> new ArrayList<>()).add(blob.getKey());
            }
        }
        Set<BlobId> victims = garbage >= MIN_GARBAGE_BYTES ? sparse : new HashSet<>();
        smallByMagnitude.values().stream().filter(similar -> similar.size() >= MERGED_BLOBS).forEach(victims::addAll);
        return victims;
    }

    private void rewrite(ByteSource reads) throws IOException {
        if (batch.isEmpty()) {
            return;
        }
        try (BlobWriter writer = new BlobWriter(contents, inode)) {
            for (List<Extent> run : batch) {
                copy(reads, run.get(0).offset(), run.get(run.size() - 1).end(), writer);
            }
            if (commit(writer.flush())) {
                writer.committed();
            }
        }
        batch.clear();
    }

    /** Copies a range of the file, without its holes. */
    private static void copy(ByteSource reads, long from, long to, BlobWriter writer) throws IOException {
        for (long at = from; at < to;) {
            ByteSource.Piece piece = reads.plan(at, at + Math.min(to - at, PIECE_BYTES));
            Callable<ByteBuffer> read = piece.bytes();
            if (read != null) {
                ByteBuffer bytes = new Transfer<>(read).await();
                writer.write(at, bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
            }
            at = piece.to();
        }
    }

    /** Replaces the runs of the batch, and returns whether all were unchanged. */
    private boolean commit(List<Extent> written) {
        List<Change> steps = new ArrayList<>();
        for (List<Extent> run : batch) {
            long from = run.get(0).offset();
            long to = run.get(run.size() - 1).end();
            List<Extent> replacement = written.stream().filter(extent -> extent.offset() >= from && extent.end() <= to)
                    .toList();
            steps.add(Change.of(new Mutation.WriteContent(contents.mount(), inode,
                    new ContentChange.Compact(run, replacement))).allowingFailure());
        }
        boolean isComplete = true;
        for (MutationResult result : contents.namespace().transact(steps, null)) {
            MutationResult.Refusal refusal = result.refusal();
            if (refusal != null && refusal.reason() != Reason.CONTENT_CHANGED) {
                throw new NamespaceException(refusal.reason(), refusal.message());
            }
            hasChanged |= refusal == null;
            isComplete &= refusal == null;
        }
        return isComplete;
    }
}
