package io.nokv.fsmeta.exec.content;

import io.nokv.fsmeta.api.BackupHold;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.RetainedBytes;
import io.nokv.fsmeta.api.RetainedBytes.Cause;
import io.nokv.fsmeta.exec.mount.Anchors;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.ContentKey;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.ExtentRecord;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.blob.BlobHoldersRecord;
import io.nokv.fsmeta.record.blob.BlobRecord;
import io.nokv.fsmeta.record.blob.DropRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import java.util.function.ToLongFunction;
import java.util.stream.Gatherers;

/** One measurement of the blobs that no file uses, but that history, snapshots or backups still keep. */
public final class RetainedBlobs {
    /** The dropped references, and the pinned blobs of each cause, after which the result is a lower bound. */
    private static final int MAX_ROWS = 100_000;
    private static final int BATCH = 128;

    private record Loss(long references, long size, long version) {
        Loss plus(Loss other) {
            return new Loss(references + other.references, Math.max(size, other.size),
                    Math.max(version, other.version));
        }
    }

    private final View view;
    private final long mount;
    private final Map<BlobId, Loss> losses = new TreeMap<>();
    private final Map<Cause, RetainedBytes> totals = new EnumMap<>(Cause.class);
    private int dropped;

    private RetainedBlobs(View view, long mount) {
        this.view = view;
        this.mount = mount;
    }

    /** Returns the bytes by cause. {@code retainedFrom} is the oldest version of the retention period. */
    public static List<RetainedBytes> measure(View view, long mount, long retainedFrom, long nowMillis,
            List<BackupHold> holds) {
        RetainedBlobs blobs = new RetainedBlobs(view, mount);
        Anchors.all(view, mount).forEach(blobs::readDrops);
        blobs.addHistory(version -> nowMillis + (Math.max(0, version - retainedFrom) >> TxnRunner.LOGICAL_BITS));
        blobs.addPinned(Cause.SNAPSHOTS, 0, HeldRanges.FIRST_MARKER, _ -> 0);
        blobs.addPinned(Cause.BACKUPS, HeldRanges.FIRST_MARKER, Long.MAX_VALUE, blob -> holds.stream()
                .filter(hold -> HeldRanges.covers(hold, blob.firstUse(), blob.lastUse()))
                .mapToLong(BackupHold::expiresAtMillis).max().orElse(nowMillis));
        return List.copyOf(blobs.totals.values());
    }

    private void readDrops(long anchor) {
        try (View.Rows rows = view.scan(Keys.kindPrefix(mount, anchor, RowKind.DROP),
                Keys.kindEnd(mount, anchor, RowKind.DROP), false)) {
            while (dropped < MAX_ROWS && rows.next()) {
                long version = rows.version();
                switch (NamespaceReads.decoded(rows.key(), rows.value(), DropRecord::decode)) {
                    case DropRecord.OfBlobs drop -> drop.references().forEach(
                            (blob, count) -> lose(blob, new Loss(count, drop.sizes().getOrDefault(blob, 0L), version)));
                    case DropRecord.OfRange range ->
                        readRange(range, range.droppedAt() == 0 ? version : range.droppedAt());
                }
            }
        }
    }

    private void readRange(DropRecord.OfRange range, long version) {
        try (View.Rows rows = StoredContent.scan(view, mount, range.inode(), range.list(), range.from(), range.to())) {
            while (dropped < MAX_ROWS && rows.next()) {
                Extent extent = NamespaceReads.decoded(rows.key(), rows.value(), ExtentRecord::decode);
                lose(extent.blob(), new Loss(1, BlobReferences.blobSize(extent), version));
            }
        }
    }

    private void lose(BlobId blob, Loss loss) {
        losses.merge(blob, loss, Loss::plus);
        dropped++;
    }

    /** Adds the blobs whose references have all been dropped. */
    private void addHistory(LongUnaryOperator expiry) {
        losses.keySet().stream().gather(Gatherers.windowFixed(BATCH))
                .forEach(batch -> BlobReferences.read(view, mount, batch).forEach((blob, record) -> {
                    Loss loss = Objects.requireNonNull(losses.get(blob));
                    if (record.references() == loss.references) {
                        add(Cause.HISTORY, loss.size, expiry.applyAsLong(loss.version));
                    }
                }));
        if (dropped >= MAX_ROWS) {
            add(Cause.HISTORY, 0, expiry.applyAsLong(view.version()));
        }
    }

    private void addPinned(Cause cause, long fromPin, long toPin, ToLongFunction<BlobRecord> expiry) {
        List<ContentKey.Pinned> pinned = new ArrayList<>();
        try (View.Rows rows = view.scan(ContentKeys.pinned(mount, fromPin), ContentKeys.pinned(mount, toPin), false)) {
            while (pinned.size() < MAX_ROWS && rows.next()) {
                pinned.add((ContentKey.Pinned) RowKey.parse(rows.key()));
            }
        }
        pinned.stream().gather(Gatherers.windowFixed(BATCH)).forEach(batch -> {
            List<BlobId> blobs = batch.stream().map(ContentKey.Pinned::blob).toList();
            Map<BlobId, BlobRecord> records = BlobReferences.read(view, mount, blobs);
            Map<BlobId, BlobHoldersRecord> holders = BlobReferences.read(view, blobs,
                    blob -> ContentKeys.blobHolders(mount, blob), BlobHoldersRecord::decode);
            for (ContentKey.Pinned row : batch) {
                BlobRecord record = records.get(row.blob());
                BlobHoldersRecord held = holders.get(row.blob());
                // A blob that was referred to again leaves its earlier row behind.
                if (record != null && record.references() == 0 && (held == null || held.waitsFor() == row.version())) {
                    add(cause, held == null ? 0 : held.size(), expiry.applyAsLong(record));
                }
            }
        });
        if (pinned.size() >= MAX_ROWS) {
            add(cause, 0, 0);
        }
    }

    /** @param bytes 0 if they are unknown */
    private void add(Cause cause, long bytes, long untilMillis) {
        totals.merge(cause, new RetainedBytes(cause, bytes, untilMillis, bytes == 0),
                (a, b) -> new RetainedBytes(cause, HeldBlobSizes.sum(a.bytes(), b.bytes()),
                        Math.max(a.untilMillis(), b.untilMillis()), a.isLowerBound() || b.isLowerBound()));
    }
}
