package io.nokv.fsmeta.exec.content;

import io.nokv.fsmeta.api.BlobMove;
import io.nokv.fsmeta.api.BlobOwnership;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.Restores;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.blob.BlobOwnerRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Reads and changes the {@link BlobOwnerRecord}s of the mounts. */
public final class BlobOwners {
    private static final int MAX_OWNER_BYTES = 255;

    private BlobOwners() {}

    static BlobOwnerRecord read(View view, long mount) {
        byte[] key = ContentKeys.owner(mount);
        byte[] row = view.get(key);
        return row == null ? BlobOwnerRecord.DEFAULT : NamespaceReads.decoded(key, row, BlobOwnerRecord::decode);
    }

    public static BlobOwnership of(NamespaceReads reads) {
        BlobOwnerRecord record = read(reads.view, reads.mount);
        return new BlobOwnership(owner(reads.view, reads.mount, reads.mountName, record),
                isConfirmed(reads.view, record));
    }

    /** On a full disk, a restored database serves reads before its restore is complete. */
    static boolean isConfirmed(View view, BlobOwnerRecord record) {
        return record.confirmed() && !Restores.isPending(view);
    }

    private static String owner(View view, long mount, String name, BlobOwnerRecord record) {
        return record.owner().isEmpty()
                ? name + "-" + Mounts.state(view, mount, name).record().registeredAtMillis()
                : record.owner();
    }

    /** Returns the names of the mounts that have had blobs and release none, because their ownership is not confirmed. */
    public static List<String> unconfirmed(View view) {
        return Mounts.registered(view).stream()
                .filter(mount -> view.get(ContentKeys.horizon(mount.mount())) != null
                        && !isConfirmed(view, read(view, mount.mount())))
                .map(Mounts.Registered::name).toList();
    }

    /** Returns whether the mount has had blobs, and may release them. */
    public static boolean releasesBlobs(NamespaceReads reads) {
        return reads.view.get(ContentKeys.horizon(reads.mount)) != null && of(reads).confirmed();
    }

    /** Closes the release queue of a mount until {@link #confirm}. */
    public static void suspend(Txn txn, long mount) {
        BlobMoves.forget(txn, mount);
        txn.put(ContentKeys.owner(mount), read(txn, mount).withConfirmed(false).encode());
    }

    public static BlobOwnership confirm(Txn txn, NamespaceReads reads) {
        BlobOwnerRecord record = read(txn, reads.mount);
        if (!record.confirmed()) {
            txn.put(ContentKeys.owner(reads.mount), record.withConfirmed(true).encode());
        }
        return of(reads);
    }

    /** Adds a mount to those that have the blobs of {@code owner}. */
    public static BlobOwnership share(Txn txn, NamespaceReads reads, String owner) {
        if (owner.isEmpty() || owner.getBytes(StandardCharsets.UTF_8).length > MAX_OWNER_BYTES) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the owner of blobs must be 1 to " + MAX_OWNER_BYTES + " bytes long");
        }
        BlobOwnership before = of(reads);
        if (before.owner().equals(owner)) {
            return before;
        }
        txn.check(ContentKeys.horizon(reads.mount));
        BlobOwnerRecord own = read(txn, reads.mount);
        if (txn.get(ContentKeys.horizon(reads.mount)) != null || !own.sharers().isEmpty()) {
            throw new NamespaceException(Reason.BLOB_NOT_FOUND,
                    "mount " + reads.mountName + " cannot use the blobs of " + owner
                            + ", because it has other blobs; use a new mount");
        }
        List<Long> sharers = new ArrayList<>();
        boolean confirmed = false;
        for (Mounts.Registered other : Mounts.registered(txn)) {
            BlobOwnerRecord record = read(txn, other.mount());
            if (owner(txn, other.mount(), other.name(), record).equals(owner)) {
                sharers.add(other.mount());
                confirmed |= record.confirmed();
                txn.put(ContentKeys.owner(other.mount()), new BlobOwnerRecord(record.owner(), record.confirmed(),
                        Stream.concat(record.sharers().stream(), Stream.of(reads.mount)).toList(), record.move())
                        .encode());
            }
        }
        txn.put(ContentKeys.owner(reads.mount), new BlobOwnerRecord(owner, confirmed, sharers, BlobMove.NONE).encode());
        // Orders two mounts that join the same owner at once.
        txn.put(Keys.mountFence(), txn.get(Keys.mountFence()));
        return new BlobOwnership(owner, confirmed);
    }
}
