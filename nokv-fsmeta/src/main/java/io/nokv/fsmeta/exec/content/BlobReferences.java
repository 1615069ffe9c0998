package io.nokv.fsmeta.exec.content;

import io.nokv.base.codec.CounterRecord;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobUse;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.mount.Anchors;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.support.ExpiryClock;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.blob.BlobRecord;
import io.nokv.fsmeta.record.blob.DropRecord;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** The writer's side of reference counting: it increments the counters of blobs, and records removed references as drop rows. Thread-safe. */
public final class BlobReferences {
    /** The blobs of one drop row. */
    public static final int MAX_DROPPED_BLOBS = 1_000;

    private final Ports ports;
    private final ExpiryClock expiry;
    private final BlobFence fence;

    public BlobReferences(Ports ports, ExpiryClock expiry, BlobFence fence) {
        this.fence = fence;
        this.ports = ports;
        this.expiry = expiry;
    }

    long newUniqueNumber() {
        return ports.entropy().nextLong();
    }

    /** Returns the length of the data of an extent's blob. For a blob without checksums it is a lower bound. */
    static long blobSize(Extent extent) {
        return Math.max(extent.checksumOffset(), extent.blobOffset() + extent.length());
    }

    /**
     * Applies the net change of a file's references by blob, and records the ranges that it has dropped.
     *
     * @param sizes the sizes of the blobs that lose references
     */
    void update(Txn txn, Anchors.Use anchors, long mount, long inode, Map<BlobId, Long> net, Map<BlobId, Long> sizes,
            List<DropRecord> droppedRanges) {
        List<BlobId> gained = net.entrySet().stream().filter(e -> e.getValue() > 0).map(Map.Entry::getKey).toList();
        Map<BlobId, BlobRecord> records = read(txn, mount, gained);
        long nowMillis = UploadLeases.nowMillis(expiry, txn);
        for (BlobId blob : gained) {
            addReferences(txn, mount, blob, require(records, blob, nowMillis), net.getOrDefault(blob, 0L), inode,
                    txn.version() + 1);
        }
        List<DropRecord> drops = new ArrayList<>(droppedRanges);
        net.entrySet().stream().filter(e -> e.getValue() < 0).gather(Gatherers.windowFixed(MAX_DROPPED_BLOBS))
                .forEach(some -> {
                    Map<BlobId, Long> lost = new TreeMap<>();
                    some.forEach(e -> lost.put(e.getKey(), -e.getValue()));
                    drops.add(new DropRecord.OfBlobs(lost, inode, sizes));
                });
        for (DropRecord drop : drops) {
            long anchor = anchors.of(mount, ContentKeys.content(mount, inode));
            txn.put(ContentKeys.drop(mount, anchor, txn.version(), newUniqueNumber()), drop.encode());
        }
    }

    /**
     * Keeps the blobs of an overlay for as long as its version is pinned. Each gets one reference, which the same commit drops.
     *
     * @param files has one extent of each blob, with the inode of its file
     */
    public void holdFor(Txn txn, long mount, long branch, Map<Extent, Long> files) {
        Map<BlobId, BlobRecord> records = read(txn, mount, files.keySet().stream().map(Extent::blob).toList());
        long nowMillis = UploadLeases.nowMillis(expiry, txn);
        Map<BlobId, Long> references = new TreeMap<>();
        Map<BlobId, Long> sizes = new TreeMap<>();
        files.forEach((extent, inode) -> {
            addReferences(txn, mount, extent.blob(), require(records, extent.blob(), nowMillis), 1, inode, branch);
            references.put(extent.blob(), 1L);
            sizes.put(extent.blob(), blobSize(extent));
        });
        txn.put(ContentKeys.drop(mount, Keys.MOUNT_GROUP, txn.version(), newUniqueNumber()),
                new DropRecord.OfBlobs(references, 0, sizes, branch).encode());
    }

    /** @param firstUse a lower bound on the first version that has the references */
    private void addReferences(Txn txn, long mount, BlobId blob, BlobRecord record, long count, long inode,
            long firstUse) {
        List<CounterRecord.Delta> deltas = new ArrayList<>();
        deltas.add(CounterRecord.Delta.add(BlobRecord.REFERENCES, count));
        if (record.isUpload()) {
            fence.checkFirstUse(txn, mount, blob);
        }
        if (record.isUpload() || record.firstUse() > firstUse) {
            deltas.add(CounterRecord.Delta.set(BlobRecord.FIRST_USE, firstUse));
        }
        if (record.origin() != null) {
            deltas.add(
                    CounterRecord.Delta.set(record.isUpload() ? BlobRecord.FIRST_FILE : BlobRecord.LAST_FILE, inode));
        }
        // The delta fails if the collector deletes the row first. Each concurrent first use has read below the commits of all the others.
        txn.add(ContentKeys.blob(mount, blob), deltas);
    }

    /** Implements {@link NamespaceView#blobUses}. A first use above the view's version is that of the view's own transaction. */
    public static Map<BlobId, BlobUse> uses(NamespaceReads reads, Collection<BlobId> blobs) {
        Map<BlobId, BlobUse> uses = new TreeMap<>();
        read(reads.view, reads.mount, blobs).forEach((blob, record) -> uses.put(blob, new BlobUse(
                record.isUpload() || record.firstUse() > reads.view.version(), record.firstUse(), record.origin())));
        return uses;
    }

    /** Returns the version of the latest change of a blob's references, and the start of the retention window. */
    public static List<Long> versionsWith(NamespaceReads reads, BlobId blob, long retainedFrom) {
        return Stream.of(reads.view.versionOf(ContentKeys.blob(reads.mount, blob)), retainedFrom)
                .filter(version -> version > 0 && version >= retainedFrom).toList();
    }

    /** Reads the rows of blobs in one batch. Those without a row are left out. */
    static Map<BlobId, BlobRecord> read(View view, long mount, Collection<BlobId> blobs) {
        return read(view, blobs, blob -> ContentKeys.blob(mount, blob), BlobRecord::decode);
    }

    static <T> Map<BlobId, T> read(View view, Collection<BlobId> blobs, Function<BlobId, byte[]> key,
            Function<byte[], T> decoder) {
        List<byte[]> keys = blobs.stream().map(key).toList();
        List<byte[]> rows = keys.isEmpty() ? List.of() : view.multiGet(keys);
        Map<BlobId, T> records = new TreeMap<>();
        int i = 0;
        for (BlobId blob : blobs) {
            if (rows.get(i) != null) {
                records.put(blob, NamespaceReads.decoded(keys.get(i), rows.get(i), decoder));
            }
            i++;
        }
        return records;
    }

    /** Returns the row of a blob that can be referred to. */
    static BlobRecord require(Map<BlobId, BlobRecord> records, BlobId blob, long nowMillis) {
        BlobRecord record = records.get(blob);
        if (record == null || record.isExpired(nowMillis)) {
            throw notFound(blob);
        }
        return record;
    }

    public static NamespaceException notFound(BlobId blob) {
        return new NamespaceException(Reason.BLOB_NOT_FOUND,
                "cannot use blob " + blob
                        + ": it has been released, its upload lease has expired, or it belongs to another mount; "
                        + "upload the bytes under a new id");
    }

    /** Fetches the rows of the blobs of {@code extents}, if they are on other nodes. */
    public static void prefetch(NamespaceReads reads, Stream<Extent> extents) {
        RemoteReads remote = reads.remote();
        List<byte[]> keys = remote == null
                ? List.of()
                : extents.map(Extent::blob).distinct().map(blob -> ContentKeys.blob(reads.mount, blob)).toList();
        if (remote != null && !keys.isEmpty()) {
            remote.prefetch(keys);
        }
    }

}
