package io.nokv.fsmeta.exec.content;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobState;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.ContentKey;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.blob.BlobRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The released blobs of a mount that the data plane has not acknowledged. It also works for a retired mount. */
public final class ReleaseQueue {
    private ReleaseQueue() {}

    /** Returns a page of the queue. {@code reads} must show only durable commits, because the caller deletes the bytes. */
    public static List<BlobId> list(NamespaceReads reads, @Nullable BlobId after, int limit) {
        ContentReads.requireLimit(limit);
        if (!BlobOwners.isConfirmed(reads.view, BlobOwners.read(reads.view, reads.mount))) {
            return new ArrayList<>();
        }
        byte[] prefix = Keys.kindPrefix(reads.mount, Keys.MOUNT_GROUP, RowKind.RELEASED_BLOB);
        byte[] from = after == null ? prefix : Bytes.concat(ContentKeys.released(reads.mount, after), new byte[1]);
        List<BlobId> blobs = new ArrayList<>();
        try (View.Rows rows = reads.view.scan(from, Bytes.prefixEnd(prefix), false)) {
            while (blobs.size() < limit && rows.next()) {
                blobs.add(((ContentKey.Released) RowKey.parse(rows.key())).blob());
            }
        }
        return blobs;
    }

    /** Returns the state of each blob. A blob has a row from the start of its upload until its release. */
    public static List<BlobState> states(NamespaceReads reads, List<BlobId> blobs) {
        ContentReads.requireBatch(blobs.size());
        if (blobs.isEmpty()) {
            return new ArrayList<>();
        }
        List<byte[]> keys = blobs.stream().map(blob -> ContentKeys.blob(reads.mount, blob)).toList();
        List<byte[]> rows = new ArrayList<>(reads.view.multiGet(keys));
        // The mounts that share blobs also share the store, so a blob that one of them needs is no orphan.
        for (long other : BlobOwners.read(reads.view, reads.mount).sharers()) {
            List<byte[]> shared = reads.view
                    .multiGet(blobs.stream().map(blob -> ContentKeys.blob(other, blob)).toList());
            for (int i = 0; i < rows.size(); i++) {
                if (rows.get(i) == null) {
                    rows.set(i, shared.get(i));
                }
            }
        }
        List<byte[]> queued = reads.view
                .multiGet(blobs.stream().map(blob -> ContentKeys.released(reads.mount, blob)).toList());
        List<BlobState> states = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            if (rows.get(i) == null) {
                states.add(queued.get(i) == null ? BlobState.UNKNOWN : BlobState.RELEASED);
            } else {
                boolean isUpload = NamespaceReads.decoded(keys.get(i), rows.get(i), BlobRecord::decode).isUpload();
                states.add(isUpload ? BlobState.UPLOADING : BlobState.REFERENCED);
            }
        }
        return states;
    }

    /** Removes those of {@code blobs} that are in the queue, and returns their number. */
    public static int acknowledge(Txn txn, long mount, List<BlobId> blobs) {
        ContentReads.requireBatch(blobs.size());
        List<byte[]> keys = blobs.stream().map(blob -> ContentKeys.released(mount, blob)).toList();
        List<byte[]> rows = keys.isEmpty() ? List.of() : txn.multiGet(keys);
        int removed = 0;
        for (int i = 0; i < keys.size(); i++) {
            if (rows.get(i) != null) {
                txn.delete(keys.get(i));
                removed++;
            }
        }
        return removed;
    }
}
