package io.nokv.server.blobs;

import io.nokv.base.error.NokvException;
import io.nokv.content.s3.S3Settings;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobMove;
import io.nokv.fsmeta.api.BlobMove.Phase;
import io.nokv.fsmeta.api.BlobMove.Store;
import io.nokv.fsmeta.api.BlobState;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.sqlline.ControlCharacters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The move of a mount's blobs to another store. The phase is stored in the database and the copies are in the target, so a repeated move resumes. Used once.
 *
 * <p>Invariant: at the switch, the target has every referenced blob, and no upload lease exists. The fence stops new leases, and the last pass aborts or
 * copies the others.
 */
public final class BlobMover {
    /** How long the fence stays after the switch. Clients of all releases cache a mount's settings for five seconds. */
    public static final Duration CACHE_WAIT = Duration.ofSeconds(7);

    /** The caller's part in a move. Each method may wait or fail. */
    public interface Listener {
        /** Receives the size of each blob that has been verified in the target. */
        void copied(long bytes);

        /** Receives each recorded phase. For SWITCHED, it must wait for {@link #CACHE_WAIT} if the database has other clients. */
        void reached(Phase phase);

        /** Receives needed blobs that are missing or damaged in the source. The work continues without them unless this fails. */
        void lost(String mount, List<BlobId> blobs);
    }

    private final Namespace namespace;
    private final String mount;
    private final String owner;
    private final S3Settings s3;
    private final Listener listener;
    private final BlobSet handled = new BlobSet();
    private BlobMove move;

    public BlobMover(Namespace namespace, String mount, S3Settings s3, Listener listener) {
        this.namespace = namespace;
        this.mount = mount;
        this.s3 = s3;
        this.listener = listener;
        this.move = namespace.contents().moveBlobs(mount, Phase.NONE, 0, Store.NONE);
        this.owner = namespace.contents().ownership(mount).owner();
    }

    /** Moves the blobs, and returns the final state. */
    public BlobMove moveTo(Store target) {
        target.applyTo(MountStorage.NONE).validate();
        liftFence();
        try (OpenStore to = new OpenStore(target, s3)) {
            if (move.phase() != Phase.DONE || !move.target().equals(target)) {
                try (OpenStore from = OpenStore.of(namespace, mount, s3)) {
                    begin(to);
                    if (move.ownsSource()) {
                        from.noteMove(target);
                    }
                    copyAndSwitch(from, to);
                }
                liftFence();
                // The blobs that were released during the move have been deleted only from the source.
                to.delete(blobs -> MountBlobs.inState(namespace, mount, blobs, BlobState.UNKNOWN));
            }
        }
        return move;
    }

    /** Lets the mount accept uploads again, in the store that it records now. */
    public BlobMove liftFence() {
        if (move.phase() == Phase.SWITCHED) {
            listener.reached(Phase.SWITCHED);
            record(Phase.DONE, move.target());
        } else if (move.phase() == Phase.FENCED) {
            record(Phase.COPYING, move.target());
        }
        return move;
    }

    private void record(Phase phase, Store target) {
        move = namespace.contents().moveBlobs(mount, phase, move.sequence(), target);
        if (phase != Phase.SWITCHED) {
            listener.reached(phase);
        }
    }

    /** Records the target before it is marked. A mark without that record is therefore another database's, even if it names this mount. */
    private void begin(OpenStore to) {
        Store target = to.address();
        for (Mount one : group()) {
            MountStorage storage = one.storage();
            if (!storage.s3Endpoint().equals(target.endpoint())
                    && storage.locationPrefixes().stream().anyMatch(prefix -> prefix.startsWith("s3"))) {
                throw NokvException.invalid("mount " + one.name() + " reads imported files from another S3 service, "
                        + "and a mount has only one endpoint; choose a bucket of that service");
            }
        }
        if (move.phase() != Phase.COPYING || !move.target().equals(target)) {
            to.create();
            String mark = to.mark();
            if (mark != null && !OpenStore.isForward(mark, owner)) {
                throw NokvException.invalid("the blob store " + target.url() + " is already used by "
                        + ControlCharacters.escape(mark) + "; choose an empty one");
            }
            to.requireEmpty();
            record(Phase.COPYING, target);
        }
        to.claim(owner);
        requireServerAccess();
    }

    /** The server would otherwise fail all clients that have no direct access. */
    private void requireServerAccess() {
        BlobTransfers server = namespace.contents().transfers();
        if (server != null && group().stream().anyMatch(one -> one.has(MountOption.SERVE_BLOBS))
                && !server.reachesMoveTarget(mount)) {
            throw NokvException.invalid("the server cannot access " + move.target().url()
                    + ", and its log has the cause; give it the"
                    + " credentials or the directory, or run nokv mount set-storage " + mount + " --serve-blobs=false");
        }
    }

    private void copyAndSwitch(OpenStore from, OpenStore to) {
        // The second pass copies the blobs that were written during the first, which shortens the fence.
        copy(from, to);
        copy(from, to);
        try {
            record(Phase.FENCED, to.address());
            copy(from, to);
            record(Phase.SWITCHED, to.address());
        } catch (RuntimeException e) {
            try {
                liftFence();
            } catch (RuntimeException notLifted) {
                e.addSuppressed(notLifted);
            }
            throw e;
        }
    }

    private List<Mount> sharers() {
        return namespace.mounts().stream()
                .filter(one -> namespace.contents().ownership(one.name()).owner().equals(owner))
                .toList();
    }

    /** Returns the mounts that move together. */
    private List<Mount> group() {
        String store = namespace.mount(mount).storage().blobStore();
        return sharers().stream().filter(one -> one.storage().blobStore().equals(store)).toList();
    }

    private void copy(OpenStore from, OpenStore to) {
        for (Mount one : group()) {
            BlobCopier copier = copier(one.name(), from, to);
            MountBlobs.forEachPage(namespace, one.name(), page -> {
                List<BlobId> blobs = new ArrayList<>(page.referenced());
                if (move.phase() == Phase.FENCED) {
                    blobs.addAll(MountBlobs.abortUploads(namespace, one.name(), page));
                }
                copier.copy(blobs.stream().filter(handled::add).toList());
            });
            List<BlobId> lost = copier.finish();
            if (!lost.isEmpty()) {
                listener.lost(one.name(), lost);
            }
        }
    }

    private BlobCopier copier(String of, OpenStore from, OpenStore to) {
        return new BlobCopier(namespace, of, from, new BlobCopier.Sink() {
            @Override
            public void write(BlobId blob, BlobBytes bytes) {
                to.put(blob, bytes);
            }

            @Override
            public void written(BlobId blob, long bytes) {
                listener.copied(bytes);
            }
        });
    }

    /**
     * Deletes the blobs in the source of the finished move, and returns their number. It first compares each needed one with the target, and repairs that.
     *
     * @param deletesUnknown decides on each blob that this database does not know. A restored copy may have written it
     */
    public long deleteSource(String url, Predicate<BlobId> deletesUnknown) {
        requireDeletable(url);
        try (OpenStore from = new OpenStore(move.source(), s3); OpenStore to = OpenStore.of(namespace, mount, s3)) {
            to.requireOwner(owner);
            String mark = from.mark();
            if (mark != null && !OpenStore.isForward(mark, owner)) {
                from.requireOwner(owner);
            }
            from.requireMoveNote(move.target());
            from.forward(owner, to.address());
            if (!owner.equals(to.mark())) {
                to.claim(owner);
                throw NokvException.invalid("cannot delete " + url + ": it leads to the mount's current blob store");
            }
            return from.delete(blobs -> {
                Set<BlobId> unknown = Set.copyOf(MountBlobs.inState(namespace, mount, blobs, BlobState.UNKNOWN));
                // An upload here is that of a stalled writer. It must not commit after its bytes are deleted.
                MountBlobs.batches(MountBlobs.inState(namespace, mount, blobs, BlobState.UPLOADING)).forEach(
                        late -> group().forEach(one -> namespace.contents().abortUploads(one.name(), late)));
                BlobCopier copier = copier(mount, from, to);
                copier.copy(MountBlobs.inState(namespace, mount, blobs, BlobState.REFERENCED));
                List<BlobId> lost = copier.unverified().stream().filter(blob -> to.find(blob) == null).toList();
                if (!lost.isEmpty()) {
                    BlobCopier rest = copier(mount, from, to);
                    rest.copy(lost);
                    lost = rest.finish();
                }
                if (!lost.isEmpty()) {
                    listener.lost(mount, lost);
                }
                return blobs.stream().filter(blob -> !unknown.contains(blob) || deletesUnknown.test(blob)).toList();
            });
        }
    }

    private void requireDeletable(String url) {
        String problem = null;
        if (move.phase() != Phase.DONE) {
            problem = "mount " + mount + " has no finished move; run nokv blobs move first";
        } else if (!url.replaceFirst("/+$", "").equals(move.source().url().replaceFirst("/+$", ""))) {
            problem = "the source of the last move is " + move.source().url();
        } else if (!move.ownsSource()) {
            problem = "the database was restored or copied, and its original may still use that store; "
                    + "if it does not, delete the store with other tools";
        } else if (sharers().size() != group().size()) {
            problem = "another mount shares the blobs and has not moved; see nokv mount list";
        }
        if (problem != null) {
            throw NokvException.invalid("cannot delete " + url + ": " + problem);
        }
    }
}
