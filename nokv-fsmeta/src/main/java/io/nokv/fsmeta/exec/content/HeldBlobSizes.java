package io.nokv.fsmeta.exec.content;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.SnapshotRetention;
import io.nokv.fsmeta.exec.read.SettingsRows;
import io.nokv.fsmeta.record.BlobHoldersRecord;
import io.nokv.fsmeta.record.BlobRecord;
import io.nokv.fsmeta.record.ContentKey;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.HorizonRecord;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The measurement of the blobs that no file uses any more, by the snapshots and drafts that hold them. */
public final class HeldBlobSizes {
    private static final int PAGE_ROWS = 1_000;

    private HeldBlobSizes() {}

    /** Returns the bytes for each snapshot of a mount, and then for each draft. It reads page by page, and so keeps no history. */
    public static List<SnapshotRetention.Space> measure(TxnRunner runner, Horizons horizons, long mount,
            List<DraftInfo> drafts) {
        View first = runner.latest();
        // Each value says whether the holder pins only its own tree.
        Map<RowKey.Snapshot, Boolean> snapshots = new LinkedHashMap<>();
        SettingsRows.snapshots(first, mount).forEach((key, record) -> snapshots.put(key, record.fixed() != null));
        drafts.forEach(
                draft -> snapshots.putIfAbsent(new RowKey.Snapshot(mount, draft.inode(), draft.baseVersion()), true));
        Map<Long, Long> trees = horizons.find(first, mount).orElse(HorizonRecord.FIRST).trees();
        Map<Long, Long> ofTrees = new HashMap<>();
        NavigableMap<Long, Long> ofVersions = new TreeMap<>();
        snapshots.keySet().forEach(snapshot -> ofVersions.put(snapshot.version(), 0L));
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
            add(view, mount, page, ofVersions, ofTrees);
        }
        return snapshots.entrySet().stream().map(one -> {
            long version = one.getKey().version();
            boolean isTree = one.getValue()
                    && trees.getOrDefault(version, HorizonRecord.WHOLE_MOUNT) != HorizonRecord.WHOLE_MOUNT;
            return new SnapshotRetention.Space(one.getKey().root(), version,
                    (isTree ? ofTrees : ofVersions).getOrDefault(version, 0L));
        }).toList();
    }

    private static void add(View view, long mount, List<ContentKey.Pinned> page, NavigableMap<Long, Long> ofVersions,
            Map<Long, Long> ofTrees) {
        List<BlobId> blobs = page.stream().map(ContentKey.Pinned::blob).toList();
        Map<BlobId, BlobRecord> records = BlobReferences.read(view, mount, blobs);
        Map<BlobId, BlobHoldersRecord> allHolders = BlobReferences.readHolders(view, mount, blobs);
        for (ContentKey.Pinned row : page) {
            BlobRecord record = records.get(row.blob());
            BlobHoldersRecord holders = allHolders.getOrDefault(row.blob(), BlobHoldersRecord.NONE);
            // A blob that was referred to again leaves its earlier row behind.
            if (record != null && record.references() == 0 && holders.waitsFor() == row.version()) {
                ofVersions.subMap(record.firstUse(), Math.max(record.firstUse(), record.lastUse()))
                        .replaceAll((_, bytes) -> sum(bytes, holders.size()));
                holders.trees().forEach(version -> ofTrees.merge(version, holders.size(), HeldBlobSizes::sum));
            }
        }
    }

    /** Adds without overflow, because clients state the sizes. */
    private static long sum(long bytes, long more) {
        return bytes + Math.min(more, Long.MAX_VALUE - bytes);
    }
}
