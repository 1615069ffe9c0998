package io.nokv.fsmeta.exec.content;

import io.nokv.fsmeta.api.BlobMove;
import io.nokv.fsmeta.api.BlobMove.Phase;
import io.nokv.fsmeta.api.BlobMove.Store;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.ContentKeys;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.settings.MountRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;

/** The state machine of a {@link BlobMove}. Each change also rewrites the mount's row, which orders it with the mount's other commits. */
public final class BlobMoves {
    private BlobMoves() {}

    public static BlobMove of(NamespaceReads reads) {
        return of(reads.view, reads.mount, row(reads.view, reads.mount).storage());
    }

    /** Returns the stored move, unless the mount has been given another store since. */
    static BlobMove of(View view, long mount, MountStorage storage) {
        BlobMove move = BlobOwners.read(view, mount).move();
        return (move.phase().usesTarget() ? move.target() : move.source()).url().equals(storage.blobStore())
                ? move
                : new BlobMove(Phase.NONE, move.sequence(), Store.NONE, Store.NONE, false);
    }

    private static MountRecord row(View view, long mount) {
        return Mounts.state(view, mount, "number " + mount).record();
    }

    /** Implements {@link io.nokv.fsmeta.api.Contents#moveBlobs}. */
    public static BlobMove advance(Txn txn, NamespaceReads reads, Phase phase, long sequence, Store target) {
        BlobMove before = of(reads);
        boolean hasSameTarget = before.target().equals(target);
        if (before.sequence() == sequence + 1 && before.phase() == phase && hasSameTarget) {
            return before; // The request was repeated.
        }
        boolean follows = switch (phase) {
            case NONE -> false;
            case COPYING -> before.phase() != Phase.SWITCHED;
            case FENCED -> hasSameTarget && before.phase() == Phase.COPYING;
            case SWITCHED -> hasSameTarget && before.phase() == Phase.FENCED;
            case DONE -> hasSameTarget && before.phase() == Phase.SWITCHED;
        };
        if (!follows || before.sequence() != sequence) {
            throw rejected(reads, "another command has changed the move, whose phase is " + before.phase()
                    + "; repeat the command");
        }
        Store current = Store.of(row(txn, reads.mount).storage());
        target.applyTo(MountStorage.NONE).validate();
        if (phase == Phase.COPYING && (current.url().isEmpty() || target.url().isEmpty() || current.equals(target))) {
            throw rejected(reads, "it needs a recorded blob store, and a different target");
        }
        BlobMove after = new BlobMove(phase, sequence + 1, phase == Phase.COPYING ? current : before.source(), target,
                phase == Phase.DONE ? before.ownsSource() : BlobOwners.of(reads).confirmed());
        List<Long> group = new ArrayList<>(BlobOwners.read(txn, reads.mount).sharers());
        group.add(reads.mount);
        for (long mount : group) {
            MountStorage storage = row(txn, mount).storage();
            if (!storage.blobStore().equals(current.url())) {
                continue;
            }
            if (phase == Phase.SWITCHED && !of(txn, mount, storage).equals(before)) {
                throw rejected(reads, "another mount has begun to share them; repeat the command");
            }
            write(txn, mount, after, phase == Phase.SWITCHED ? target.applyTo(storage) : storage);
        }
        return after;
    }

    /** Removes the move of a restored or copied mount, because its stores and its fence are those of the original. */
    static void forget(Txn txn, long mount) {
        if (BlobOwners.read(txn, mount).move().phase() != Phase.NONE) {
            write(txn, mount, BlobMove.NONE, row(txn, mount).storage());
        }
    }

    private static void write(Txn txn, long mount, BlobMove move, MountStorage storage) {
        txn.put(ContentKeys.owner(mount), BlobOwners.read(txn, mount).withMove(move).encode());
        txn.put(Keys.mount(mount), row(txn, mount).withStorage(storage).encode());
        Topic.SETTINGS.announce(txn, mount);
    }

    private static NamespaceException rejected(NamespaceReads reads, String reason) {
        return new NamespaceException(Reason.INVALID_ARGUMENT,
                "cannot move the blobs of mount " + reads.mountName + ": " + reason);
    }
}
