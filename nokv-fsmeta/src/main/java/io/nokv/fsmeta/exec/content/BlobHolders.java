package io.nokv.fsmeta.exec.content;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.blob.BlobHoldersRecord;
import io.nokv.fsmeta.record.blob.BlobRecord;
import io.nokv.fsmeta.record.blob.HorizonRecord;
import io.nokv.fsmeta.record.blob.PinRange;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * The {@link BlobHoldersRecord}s that one transaction of the collector reads and writes. Used once.
 *
 * <p>Creating a snapshot does not walk its tree. Every reference that it needs is dropped by the same file at some later version. The collector checks at
 * that drop whether the file was in the tree, and records the result beside the blob until its last reference is dropped too.
 */
final class BlobHolders {
    /** The loss of a reference. {@code inode} and {@code branch} are those of {@link io.nokv.fsmeta.record.blob.DropRecord.OfBlobs}. */
    record Dropped(BlobId blob, long inode, long branch, long version, long size) {}

    /** The rows in one read. In format 5, each has a few bytes for every tree. */
    private static final int READ_ROWS = 128;

    private final TxnRunner runner;
    private final Txn txn;
    private final Mounts.Registered mount;
    private final HorizonRecord kept;
    private final SymlinkTargets symlinks;
    private final TreeIndex index;
    private Map<BlobId, BlobHoldersRecord> stored = Map.of();
    private final Map<BlobId, Long> sizes = new HashMap<>();
    private final Map<BlobId, List<PinRange>> trees = new HashMap<>();

    BlobHolders(TxnRunner runner, Txn txn, Mounts.Registered mount, HorizonRecord kept, SymlinkTargets symlinks) {
        this.kept = kept;
        this.symlinks = symlinks;
        this.runner = runner;
        this.txn = txn;
        this.mount = mount;
        this.index = new TreeIndex(kept);
    }

    /** Reads the rows of blobs, with compacted ranges. Blobs without a row are left out. */
    static Map<BlobId, BlobHoldersRecord> read(View view, long mount, Collection<BlobId> blobs, TreeIndex index) {
        Map<BlobId, BlobHoldersRecord> records = new TreeMap<>();
        blobs.stream().gather(Gatherers.windowFixed(READ_ROWS)).forEach(some -> records.putAll(
                BlobReferences.read(view, some, blob -> ContentKeys.blobHolders(mount, blob), row -> {
                    BlobHoldersRecord record = BlobHoldersRecord.decode(row);
                    return new BlobHoldersRecord(record.size(), record.waitsFor(), index.compact(record.trees()));
                })));
        return records;
    }

    /** Reads the rows of the blobs, and adds the pinned trees that need the dropped references. */
    void load(Map<BlobId, BlobRecord> blobs, List<Dropped> drops) {
        stored = read(txn, mount.mount(), blobs.keySet(), index);
        stored.forEach((blob, record) -> {
            sizes.put(blob, record.size());
            trees.put(blob, record.trees());
        });
        HolderSearch search = new HolderSearch(runner, mount, index, this::addTrees);
        Map<Long, LongPredicate> targets = new HashMap<>();
        for (Dropped drop : drops) {
            sizes.merge(drop.blob, drop.size, Math::max);
            BlobRecord blob = blobs.get(drop.blob);
            if (blob != null && drop.branch != 0) {
                addTrees(drop.blob, List.of(new PinRange(PinRange.ANY_ROOT, drop.branch, drop.branch)));
            } else if (blob != null && drop.inode == 0) {
                addTrees(drop.blob, List.of(new PinRange(PinRange.ANY_ROOT, blob.firstUse(), drop.version - 1)));
            } else if (blob != null) {
                search.add(new HolderSearch.Reference(drop.inode, drop.blob, blob.firstUse()), drop.version);
                addLinkingTrees(drop, blob.firstUse(), targets);
            }
        }
        search.run();
    }

    /**
     * Adds the trees whose symlinks reached the file while the blob was in use.
     *
     * @param targets the tests of the linked versions that this transaction has needed so far
     */
    private void addLinkingTrees(Dropped drop, long firstUse, Map<Long, LongPredicate> targets) {
        List<PinRange> linking = new ArrayList<>();
        for (long version : kept.linked().subSet(firstUse, Math.max(firstUse, drop.version))) {
            if (targets.computeIfAbsent(version,
                    _ -> Objects.requireNonNullElse(symlinks.heldBy(mount, kept, version), _ -> false))
                    .test(drop.inode)) {
                linking.add(new PinRange(PinRange.ANY_ROOT, version, version));
            }
        }
        if (!linking.isEmpty()) {
            addTrees(drop.blob, linking);
        }
    }

    private void addTrees(BlobId blob, List<PinRange> ranges) {
        trees.put(blob, index.compact(Stream.concat(treesOf(blob).stream(), ranges.stream()).toList()));
    }

    private List<PinRange> treesOf(BlobId blob) {
        return trees.getOrDefault(blob, List.of());
    }

    /** Returns the pin of the newest tree that needs a blob, or 0. */
    long lastPin(BlobId blob) {
        return treesOf(blob).isEmpty() ? 0 : HorizonRecord.treePin(TreeIndex.newest(treesOf(blob)));
    }

    /** Writes the row of a blob that is not released. {@code waitsFor} is 0 if the blob still has references. */
    void keep(BlobId blob, long waitsFor) {
        BlobHoldersRecord record = new BlobHoldersRecord(sizes.getOrDefault(blob, 0L), waitsFor, treesOf(blob));
        if (record.trees().isEmpty() && waitsFor == 0) {
            delete(blob);
        } else if (!record.equals(stored.get(blob))) {
            txn.put(ContentKeys.blobHolders(mount.mount(), blob), record.encode());
        }
    }

    void delete(BlobId blob) {
        if (stored.containsKey(blob)) {
            txn.delete(ContentKeys.blobHolders(mount.mount(), blob));
        }
    }
}
