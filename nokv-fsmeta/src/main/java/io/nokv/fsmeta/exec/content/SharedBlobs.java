package io.nokv.fsmeta.exec.content;

import io.nokv.base.codec.CounterRecord;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.MarkerRecord;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.blob.BlobRecord;
import io.nokv.fsmeta.txn.Txn;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The adoptions and releases of one transaction. If several mounts share a blob, each has a row for it, and the last to delete its row releases it. */
final class SharedBlobs {
    private final Txn txn;
    private final long mount;
    private @Nullable List<Long> sharers;

    SharedBlobs(Txn txn, long mount) {
        this.txn = txn;
        this.mount = mount;
    }

    private List<Long> sharers() {
        if (sharers == null) {
            sharers = BlobOwners.read(txn, mount).sharers();
        }
        return sharers;
    }

    /** Moves a blob to the release queue, unless another mount has it. Deleting its row conflicts with every concurrent reference. */
    void release(BlobId blob) {
        txn.delete(ContentKeys.blob(mount, blob));
        for (long other : sharers()) {
            byte[] key = ContentKeys.blob(other, blob);
            if (txn.get(key) != null) {
                // Otherwise two mounts could each leave the release to the other.
                txn.check(key);
                return;
            }
        }
        txn.put(ContentKeys.released(mount, blob), MarkerRecord.encode(RowKind.RELEASED_BLOB));
    }

    /**
     * Makes the adoption of {@code blobs} conflict with their concurrent release in the other mounts.
     *
     * @throws NamespaceException BLOB_NOT_FOUND if one of them has been released
     */
    void adopt(List<BlobId> blobs) {
        Set<BlobId> missing = new TreeSet<>(blobs);
        boolean hasOriginal = false;
        for (long other : sharers()) {
            hasOriginal |= BlobOwners.read(txn, other).owner().isEmpty();
            for (BlobId blob : BlobReferences.read(txn, other, blobs).keySet()) {
                txn.add(ContentKeys.blob(other, blob), List.of(CounterRecord.Delta.max(BlobRecord.LEASE_END, 0)));
                missing.remove(blob);
            }
        }
        for (BlobId blob : missing) {
            // The original mount has a row for each of its blobs until it releases the blob.
            if (hasOriginal
                    || sharers().stream().anyMatch(other -> txn.get(ContentKeys.released(other, blob)) != null)) {
                throw BlobReferences.notFound(blob);
            }
        }
    }
}
