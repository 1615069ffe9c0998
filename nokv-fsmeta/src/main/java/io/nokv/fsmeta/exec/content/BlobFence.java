package io.nokv.fsmeta.exec.content;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobMove;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.txn.Txn;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;

/** The checks that keep writers away from the source of a {@link BlobMove}. Thread-safe. */
public final class BlobFence {
    /** @param version that of the mount's row */
    private record Cached(long version, BlobMove move) {}

    private final Mounts mounts;
    private final Map<Long, Cached> cache = new ConcurrentHashMap<>();
    private volatile BiPredicate<BlobMove.Store, BlobId> isStoredIn = (_, _) -> false;

    public BlobFence(Mounts mounts) {
        this.mounts = mounts;
    }

    /** Sets the test of whether this server sees a blob in a store. */
    public void findBlobsWith(BiPredicate<BlobMove.Store, BlobId> test) {
        isStoredIn = test;
    }

    private BlobMove move(Txn txn, long mount) {
        Mounts.State state = mounts.cachedState(txn, mount, "number " + mount);
        if (state.record().storage().blobStore().isEmpty()) {
            return BlobMove.NONE;
        }
        Cached cached = cache.get(mount);
        if (cached == null || state.version() == 0 || cached.version != state.version()) {
            cached = new Cached(state.version(), BlobMoves.of(txn, mount, state.record().storage()));
            cache.put(mount, cached);
        }
        return cached.move;
    }

    /**
     * Rejects a new lease while the mount is fenced. Every client retries the error, and a FUSE mount keeps its writes meanwhile. The commit must depend on
     * the mount's settings.
     */
    void checkLease(Txn txn, long mount, String name) {
        if (move(txn, mount).phase().isFenced()) {
            throw new NamespaceException(Reason.OVERLOADED, "mount " + name
                    + " accepts no uploads while it switches to "
                    + "another blob store; try again shortly, or repeat nokv blobs move if that was interrupted");
        }
    }

    /** Rejects an upload that was written to the source. Its client has chosen the store before the switch, and has stalled until the fence was lifted. */
    void checkFirstUse(Txn txn, long mount, BlobId blob) {
        BlobMove move = move(txn, mount);
        if (move.phase().usesTarget() && isStoredIn.test(move.source(), blob) && !isShared(txn, mount, blob)) {
            throw new NamespaceException(Reason.BLOB_NOT_FOUND, "cannot use blob " + blob
                    + ": it was written to the mount's former blob store; upload the bytes under a new id");
        }
    }

    /** Returns whether the blob was adopted from another mount, with which it has been moved. */
    private static boolean isShared(Txn txn, long mount, BlobId blob) {
        return BlobOwners.read(txn, mount).sharers().stream()
                .anyMatch(other -> txn.get(ContentKeys.blob(other, blob)) != null);
    }
}
