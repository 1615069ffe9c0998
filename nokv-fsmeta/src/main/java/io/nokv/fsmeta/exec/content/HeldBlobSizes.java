package io.nokv.fsmeta.exec.content;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.SnapshotRetention;
import io.nokv.fsmeta.exec.read.SettingsRows;
import io.nokv.fsmeta.record.ContentKey;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.blob.BlobHoldersRecord;
import io.nokv.fsmeta.record.blob.BlobRecord;
import io.nokv.fsmeta.record.blob.HorizonRecord;
import io.nokv.fsmeta.record.blob.PinRange;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;

/** The measurement of the blobs that no file uses any more, by the snapshots and drafts that hold them. */
public final class HeldBlobSizes {
    private static final int PAGE_ROWS = 1_000;

    private final long mount;
    private final TreeIndex index;
    private final NavigableSet<Long> versions = new TreeSet<>();
    private final RangeSums ofVersions = new RangeSums();
    private final Map<Long, RangeSums> ofRoots = new HashMap<>();

    private HeldBlobSizes(long mount, TreeIndex index, Set<RowKey.Snapshot> snapshots) {
        this.mount = mount;
        this.index = index;
        snapshots.forEach(snapshot -> versions.add(snapshot.version()));
    }

    /** Returns the bytes for each snapshot of a mount, and then for each draft. It reads page by page, and so keeps no history. */
    public static List<SnapshotRetention.Space> measure(TxnRunner runner, Horizons horizons, long mount,
            List<DraftInfo> drafts) {
        View first = runner.latest();
        // Each value says whether the holder pins only its own tree.
        Map<RowKey.Snapshot, Boolean> snapshots = new LinkedHashMap<>();
        SettingsRows.snapshots(first, mount).forEach((key, record) -> snapshots.put(key, record.holdsOnlyItsTree()));
        drafts.forEach(
                draft -> snapshots.putIfAbsent(new RowKey.Snapshot(mount, draft.inode(), draft.baseVersion()), true));
        HorizonRecord kept = horizons.find(first, mount).orElse(HorizonRecord.FIRST);
        HeldBlobSizes sizes = new HeldBlobSizes(mount, new TreeIndex(kept), snapshots.keySet());
        byte[] from = ContentKeys.pinned(mount, 0);
        byte[] end = ContentKeys.pinned(mount, HeldRanges.FIRST_MARKER);
        for (boolean hasMore = !snapshots.isEmpty(); hasMore;) {
            View view = runner.latest();
            List<ContentKey.Pinned> page = new ArrayList<>();
            try (View.Rows rows = view.scan(from, end, false)) {
                while (page.size() < PAGE_ROWS && rows.next()) {
                    page.add((ContentKey.Pinned) RowKey.parse(rows.key()));
                    from = Bytes.concat(rows.key(), new byte[1]);
                }
            }
            hasMore = page.size() == PAGE_ROWS;
            sizes.add(view, page);
        }
        LongUnaryOperator ofVersions = sizes.ofVersions.totals();
        Map<Long, LongUnaryOperator> ofRoots = new HashMap<>();
        sizes.ofRoots.forEach((root, sums) -> ofRoots.put(root, sums.totals()));
        return snapshots.entrySet().stream().map(one -> {
            long version = one.getKey().version();
            long root = kept.trees().getOrDefault(version, HorizonRecord.WHOLE_MOUNT);
            long bytes = one.getValue() && root != HorizonRecord.WHOLE_MOUNT
                    ? sum(ofRoots.getOrDefault(root, _ -> 0).applyAsLong(version),
                            ofRoots.getOrDefault(PinRange.ANY_ROOT, _ -> 0).applyAsLong(version))
                    : ofVersions.applyAsLong(version);
            return new SnapshotRetention.Space(one.getKey().root(), version, bytes);
        }).toList();
    }

    private void add(View view, List<ContentKey.Pinned> page) {
        List<BlobId> blobs = page.stream().map(ContentKey.Pinned::blob).toList();
        Map<BlobId, BlobRecord> records = BlobReferences.read(view, mount, blobs);
        Map<BlobId, BlobHoldersRecord> allHolders = BlobHolders.read(view, mount, blobs, index);
        for (ContentKey.Pinned row : page) {
            BlobRecord record = records.get(row.blob());
            BlobHoldersRecord holders = allHolders.getOrDefault(row.blob(), BlobHoldersRecord.NONE);
            // A blob that was referred to again leaves its earlier row behind.
            if (record != null && record.references() == 0 && holders.waitsFor() == row.version()) {
                NavigableSet<Long> during = versions.subSet(record.firstUse(), true,
                        Math.max(record.firstUse(), record.lastUse()), false);
                if (!during.isEmpty()) {
                    ofVersions.add(during.first(), during.last(), holders.size());
                }
                holders.trees().forEach(range -> ofRoots.computeIfAbsent(range.root(), _ -> new RangeSums())
                        .add(range.first(), range.last(), holders.size()));
            }
        }
    }

    /** Adds without overflow, because clients state the sizes. */
    static long sum(long bytes, long more) {
        return bytes + Math.min(more, Long.MAX_VALUE - bytes);
    }
}
