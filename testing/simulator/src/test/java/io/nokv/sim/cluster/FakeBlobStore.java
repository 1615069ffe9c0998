package io.nokv.sim.cluster;

import static io.nokv.sim.store.StoreRulebook.rule;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A data plane that stores no bytes, only which blobs exist. It also records up to which version readers have seen each blob. */
final class FakeBlobStore {
    private final Set<BlobId> stored = new TreeSet<>();
    private final Set<BlobId> deleted = new TreeSet<>();
    private final Map<BlobId, Long> lastSeen = new TreeMap<>();
    private final long retentionMillis;

    FakeBlobStore(long retentionMillis) {
        this.retentionMillis = retentionMillis;
    }

    /** Stores an upload, unless it has been released while its writer was stalled. */
    void put(BlobId blob) {
        if (!deleted.contains(blob)) {
            stored.add(blob);
        }
    }

    boolean has(BlobId blob) {
        return stored.contains(blob);
    }

    void seen(BlobId blob, long version) {
        lastSeen.merge(blob, version, Math::max);
    }

    /** @param now a version that was read after the blob was listed as released */
    void delete(BlobId blob, long now) {
        long ageMillis = (now >>> TxnRunner.LOGICAL_BITS)
                - (lastSeen.getOrDefault(blob, 0L) >>> TxnRunner.LOGICAL_BITS);
        rule(ageMillis >= retentionMillis, "the lifetime of blobs",
                blob + " was in use " + ageMillis + " ms before its release");
        stored.remove(blob);
        deleted.add(blob);
    }

    Set<BlobId> stored() {
        return stored;
    }

    int deletions() {
        return deleted.size();
    }
}
