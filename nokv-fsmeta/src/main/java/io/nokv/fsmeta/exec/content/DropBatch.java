package io.nokv.fsmeta.exec.content;

import io.nokv.base.codec.CounterRecord;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.ContentKey;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.ExtentRecord;
import io.nokv.fsmeta.record.MarkerRecord;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.blob.BlobRecord;
import io.nokv.fsmeta.record.blob.DropRecord;
import io.nokv.fsmeta.record.blob.HorizonRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One transaction of the collector, which subtracts dropped references or revisits pinned blobs. It is safe beside another collector. Used once. */
final class DropBatch {
    private static final System.Logger LOG = System.getLogger(DropBatch.class.getName());
    /** The number of blobs or rows after which a transaction takes no more. */
    private static final int MAX_SIZE = 1_000;

    /** The references that a blob loses, and the latest version among their drops. */
    private record Loss(long references, long version) {
        Loss plus(Loss other) {
            return new Loss(references + other.references, Math.max(version, other.version));
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Due(byte[] key, DropRecord record, long version) {}

    private final Txn txn;
    private final long mount;
    private final HorizonRecord kept;
    private final HeldRanges held;
    private final BlobHolders holders;
    private final SharedBlobs shared;
    private final List<BlobHolders.Dropped> dropped = new ArrayList<>();
    private final Map<BlobId, Loss> losses = new TreeMap<>();
    private int work;

    /**
     * @param kept the row at the transaction's version. Later rows pin no further version below its horizon
     * @param held the ranges at that version. Later ones start at or above that horizon
     */
    DropBatch(Txn txn, long mount, HorizonRecord kept, HeldRanges held, BlobHolders holders) {
        this.holders = holders;
        this.txn = txn;
        this.mount = mount;
        this.kept = kept;
        this.held = held;
        this.shared = new SharedBlobs(txn, mount);
    }

    /** Returns whether an anchor has a drop that was committed at or below {@code version}. */
    static boolean hasDue(View view, long mount, long anchor, long version) {
        return !due(view, mount, anchor, version, 1).isEmpty();
    }

    private static List<Due> due(View view, long mount, long anchor, long version, int limit) {
        List<Due> due = new ArrayList<>();
        int weight = 0;
        // The key has the version that the transaction read, which is below that of its commit.
        try (View.Rows rows = view.scan(ContentKeys.drops(mount, anchor, 0),
                ContentKeys.drops(mount, anchor, version + 1),
                false)) {
            while (weight < limit && rows.next()) {
                DropRecord record = NamespaceReads.decoded(rows.key(), rows.value(), DropRecord::decode);
                long droppedAt = record instanceof DropRecord.OfRange range && range.droppedAt() != 0
                        ? range.droppedAt()
                        : rows.version();
                if (droppedAt <= version) {
                    due.add(new Due(rows.key(), record, droppedAt));
                    weight += record instanceof DropRecord.OfBlobs blobs ? blobs.references().size() : 1;
                }
            }
        }
        return due;
    }

    /** Subtracts the drops of an anchor that the horizon has passed. Returns whether there were any. */
    boolean subtract(long anchor) {
        List<Due> drops = due(txn, mount, anchor, kept.horizon(), MAX_SIZE);
        for (int i = 0; i < drops.size() && work < MAX_SIZE; i++) {
            Due drop = drops.get(i);
            txn.delete(drop.key);
            switch (drop.record) {
                case DropRecord.OfBlobs blobs ->
                    blobs.references().forEach((blob, count) -> lose(new BlobHolders.Dropped(blob, blobs.inode(),
                            blobs.branch(), drop.version, blobs.sizes().getOrDefault(blob, 0L)), count));
                case DropRecord.OfRange range -> deleteRows(range, drop);
            }
        }
        Map<BlobId, BlobRecord> records = BlobReferences.read(txn, mount, losses.keySet());
        holders.load(records, dropped);
        losses.forEach((blob, loss) -> subtract(blob, records.get(blob), loss));
        return !drops.isEmpty();
    }

    private void lose(BlobHolders.Dropped drop, long references) {
        dropped.add(drop);
        losses.merge(drop.blob(), new Loss(references, drop.version()), Loss::plus);
        work++;
    }

    private void deleteRows(DropRecord.OfRange range, Due drop) {
        List<Extent> extents = new ArrayList<>();
        try (View.Rows rows = StoredContent.scan(txn, mount, range.inode(), range.list(), range.from(), range.to())) {
            while (extents.size() < MAX_SIZE && rows.next()) {
                extents.add(NamespaceReads.decoded(rows.key(), rows.value(), ExtentRecord::decode));
            }
        }
        for (Extent extent : extents) {
            txn.delete(ContentKeys.extent(mount, range.inode(), range.list(), extent.end()));
            lose(new BlobHolders.Dropped(extent.blob(), range.inode(), 0, drop.version,
                    BlobReferences.blobSize(extent)),
                    1);
        }
        if (extents.size() == MAX_SIZE && extents.getLast().end() < range.to()) {
            txn.put(drop.key, new DropRecord.OfRange(range.inode(), range.list(), extents.getLast().end(), range.to(),
                    drop.version).encode());
        }
    }

    private void subtract(BlobId blob, @Nullable BlobRecord record, Loss loss) {
        if (record == null || record.references() < loss.references) {
            LOG.log(System.Logger.Level.WARNING,
                    "cannot release blob {0} of mount number {1}: its reference count would become negative; "
                            + "run nokv fsck",
                    blob, mount);
        } else if (record.references() > loss.references) {
            // The bound keeps two collectors from each subtracting a part of the last references.
            txn.add(ContentKeys.blob(mount, blob),
                    List.of(CounterRecord.Delta.addBounded(BlobRecord.REFERENCES, -loss.references, 1, Long.MAX_VALUE),
                            CounterRecord.Delta.max(BlobRecord.LAST_USE, loss.version)));
            holders.keep(blob, 0);
        } else {
            settle(blob,
                    new BlobRecord(0, record.firstUse(), Math.max(record.lastUse(), loss.version), 0, record.origin()));
        }
    }

    /** Releases a blob without references, or has it wait for a pinned or held version within its lifetime, or for a pinned tree. */
    private void settle(BlobId blob, BlobRecord record) {
        long pinned = kept.lastPinned(record.firstUse(), record.lastUse());
        if (pinned == 0) {
            pinned = holders.lastPin(blob);
        }
        if (pinned == 0) {
            pinned = held.markerFor(record.firstUse(), record.lastUse());
        }
        if (pinned == 0) {
            shared.release(blob);
            holders.delete(blob);
        } else {
            holders.keep(blob, pinned);
            txn.put(ContentKeys.blob(mount, blob), record.encode());
            txn.put(ContentKeys.pinned(mount, pinned, blob), MarkerRecord.encode(RowKind.PINNED_BLOB));
        }
    }

    /** Revisits the blobs that wait for a version which is no longer pinned or held. Returns whether there were any. */
    boolean unpin() {
        List<ContentKey.Pinned> due = new ArrayList<>();
        byte[] end = ContentKeys.pinned(mount, Long.MAX_VALUE);
        byte[] from = ContentKeys.pinned(mount, 0);
        while (from != null) {
            try (View.Rows rows = txn.scan(from, end, false)) {
                from = null;
                while (from == null && due.size() < MAX_SIZE && rows.next()) {
                    ContentKey.Pinned row = (ContentKey.Pinned) RowKey.parse(rows.key());
                    if (isActive(row.version())) {
                        from = ContentKeys.pinned(mount, row.version() + 1);
                    } else {
                        due.add(row);
                    }
                }
            }
        }
        due.forEach(row -> txn.delete(row.encode()));
        Map<BlobId, BlobRecord> records = BlobReferences.read(txn, mount,
                due.stream().map(ContentKey.Pinned::blob).toList());
        holders.load(records, List.of());
        records.forEach((blob, record) -> {
            // A blob that has been referred to again is settled by its next drop.
            if (record.references() == 0 && !record.isUpload()) {
                settle(blob, record);
            }
        });
        return !due.isEmpty();
    }

    private boolean isActive(long pin) {
        if (HeldRanges.isMarker(pin)) {
            return held.has(pin);
        }
        return HorizonRecord.isTreePin(pin) ? kept.trees().containsKey(HorizonRecord.versionOf(pin)) : kept.keeps(pin);
    }
}
