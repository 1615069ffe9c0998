package io.nokv.fsmeta.exec.content;

import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.record.BlobHoldersRecord;
import io.nokv.fsmeta.record.BlobRecord;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.HorizonRecord;
import io.nokv.fsmeta.txn.Txn;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * The {@link BlobHoldersRecord}s that one transaction of the collector reads and writes. Used once.
 *
 * <p>A fixed snapshot does not walk its tree. Every reference that it needs is dropped by the same file at some later version. The collector checks at
 * that drop whether the file was in the tree, and records the result beside the blob until its last reference is dropped too.
 */
final class BlobHolders {
    /** The loss of a reference. {@code inode} is 0 if a release before 0.5.0 wrote the drop. */
    record Dropped(BlobId blob, long inode, long version, long size) {}

    private final Txn txn;
    private final Mounts.Registered mount;
    private final HorizonRecord kept;
    private final Horizons horizons;
    private final BooleanSupplier hasRows;
    private Map<BlobId, BlobHoldersRecord> stored = Map.of();
    private final Map<BlobId, Long> sizes = new HashMap<>();
    private final Map<BlobId, NavigableSet<Long>> trees = new HashMap<>();

    /** @param hasRows returns whether format 5 is active, which it is if a tree is pinned */
    BlobHolders(Txn txn, Mounts.Registered mount, HorizonRecord kept, Horizons horizons, BooleanSupplier hasRows) {
        this.txn = txn;
        this.mount = mount;
        this.kept = kept;
        this.horizons = horizons;
        this.hasRows = hasRows;
    }

    /** Reads the rows of the blobs, and adds the pinned trees that need the dropped references. */
    void load(Map<BlobId, BlobRecord> blobs, List<Dropped> drops) {
        stored = BlobReferences.readHolders(txn, mount.mount(), blobs.keySet());
        stored.forEach((blob, record) -> {
            sizes.put(blob, record.size());
            record.trees().stream().filter(kept.trees()::containsKey).forEach(treesOf(blob)::add);
        });
        drops.forEach(drop -> sizes.merge(drop.blob, drop.size, Math::max));
        kept.trees().forEach((version, root) -> {
            if (root != HorizonRecord.WHOLE_MOUNT) {
                needed(version, root, drops.stream().filter(drop -> {
                    BlobRecord blob = blobs.get(drop.blob);
                    return blob != null && blob.firstUse() <= version && version < drop.version;
                }).toList()).forEach(blob -> treesOf(blob).add(version));
            }
        });
    }

    private NavigableSet<Long> treesOf(BlobId blob) {
        return trees.computeIfAbsent(blob, _ -> new TreeSet<>());
    }

    /** Returns the blobs of those drops that a tree needs. If that cannot be determined, it needs them all. */
    private Set<BlobId> needed(long version, long root, List<Dropped> drops) {
        Map<Long, Set<BlobId>> byFile = new TreeMap<>();
        drops.forEach(drop -> byFile.computeIfAbsent(drop.inode, _ -> new HashSet<>()).add(drop.blob));
        Set<BlobId> needed = new HashSet<>(Objects.requireNonNullElse(byFile.remove(0L), Set.of()));
        try {
            if (!byFile.isEmpty()) {
                needed.addAll(horizons.tree(mount.mount(), mount.name(), version, root).needed(byFile));
            }
        } catch (NokvException e) {
            // The hold of a backup keeps the blobs of a retired snapshot, but not its rows.
            if (NamespaceException.of(e).reason() != Reason.VERSION_TOO_OLD) {
                throw e;
            }
            byFile.values().forEach(needed::addAll);
        }
        return needed;
    }

    /** Returns the pin of the newest tree that needs a blob, or 0. */
    long lastPin(BlobId blob) {
        return treesOf(blob).isEmpty() ? 0 : HorizonRecord.treePin(treesOf(blob).last());
    }

    /** Writes the row of a blob that is not released. {@code waitsFor} is 0 if the blob still has references. */
    void keep(BlobId blob, long waitsFor) {
        BlobHoldersRecord record = new BlobHoldersRecord(sizes.getOrDefault(blob, 0L), waitsFor,
                List.copyOf(treesOf(blob)));
        if (record.trees().isEmpty() && (waitsFor == 0 || HeldRanges.isMarker(waitsFor))) {
            delete(blob);
        } else if (!record.equals(stored.get(blob)) && (!kept.trees().isEmpty() || hasRows.getAsBoolean())) {
            txn.put(ContentKeys.blobHolders(mount.mount(), blob), record.encode());
        }
    }

    void delete(BlobId blob) {
        if (stored.containsKey(blob)) {
            txn.delete(ContentKeys.blobHolders(mount.mount(), blob));
        }
    }
}
