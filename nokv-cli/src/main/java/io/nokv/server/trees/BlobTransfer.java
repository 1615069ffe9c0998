package io.nokv.server.trees;

import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobMove;
import io.nokv.fsmeta.api.BlobState;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Uploads;
import io.nokv.server.backup.BackupMount;
import io.nokv.server.blobs.MountBlobs;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The step of a partial restore that gives the target the bytes of the files. The target shares the blobs of the original mount, so no bytes are copied.
 * A backup's included blobs are copied instead if the target database does not have all of them intact, or the target mount uses another store. Used once.
 */
final class BlobTransfer implements AutoCloseable {
    private static final int MAX_REMEMBERED_FILES = 200_000;

    private final BackupMount source;
    private final RestoreTarget target;
    private final String owner;
    private final MountStorage storage;
    private final MountStorage targetStorage;
    private final boolean isNew;
    private final boolean isOriginal;
    /** The original mount in the target database, if the backup includes the blobs. */
    private final @Nullable MountContents original;
    /** Null if the target database has the original mount, which rejects the blobs that it has released, and the backup has no others. */
    private final @Nullable BlobPresence presence;
    /** One extent of each blob. */
    private final Map<BlobId, Extent> batch = new LinkedHashMap<>();
    /** The uploaded extents, by those of the backup. */
    private final Map<List<Extent>, List<Extent>> copied = new HashMap<>();
    private boolean remembersCopies;
    private boolean hasBlobs;
    /** Whether the target should get copies of the included blobs. */
    private boolean wantsCopies;
    private @Nullable IncludedBlobCopy copies;

    BlobTransfer(BackupMount source, MountContents contents, RestoreTarget target) {
        this.source = source;
        this.target = target;
        this.owner = source.namespace().contents().ownership(source.name()).owner();
        this.storage = relocated(source.namespace().mount(source.name()).storage(), target.namespace, owner);
        Optional<Mount> existing = target.find();
        this.targetStorage = existing.map(Mount::storage).orElse(MountStorage.NONE);
        this.isNew = existing.isEmpty();
        this.isOriginal = existing.filter(source::isOriginal).isPresent();
        Optional<Mount> live = target.namespace.mounts().stream().filter(mount -> mount.state() != Mount.State.RETIRED
                && owner.equals(mount.name() + "-" + mount.registeredAtMillis())).findFirst();
        this.original = live.isPresent() && source.includesBlobs() ? target.openContents(live.get().name()) : null;
        this.presence = live.isPresent() && original == null
                ? null
                : new BlobPresence(original == null ? contents : original, target.mount, target::warn);
        this.wantsCopies = source.includesBlobs() && (live.isEmpty() || hasOtherStore());
    }

    private boolean hasOtherStore() {
        String store = targetStorage.blobStore();
        return !store.isEmpty() && !storage.blobStore().isEmpty() && !store.equals(storage.blobStore());
    }

    /** Returns the settings of the backup with the store in which the target database has these blobs now. They may have been moved or copied since. */
    private static MountStorage relocated(MountStorage backedUp, Namespace target, String owner) {
        return backedUp.blobStore().isEmpty()
                ? backedUp
                : target.mounts().stream()
                        .filter(mount -> !mount.storage().blobStore().isEmpty()
                                && target.contents().ownership(mount.name()).owner().equals(owner))
                        .min(Comparator.comparingLong(Mount::registeredAtMillis))
                        .map(mount -> BlobMove.Store.of(mount.storage()).applyTo(backedUp)).orElse(backedUp);
    }

    /** Checks the blobs of a file, and writes nothing. */
    void check(@Nullable Content content) {
        add(content, this::requirePresent);
    }

    void finishCheck() {
        flush(this::requirePresent);
        String store = targetStorage.blobStore();
        if (hasBlobs && !wantsCopies && hasOtherStore()) {
            throw new NamespaceException(Reason.BLOB_NOT_FOUND,
                    "cannot restore files with blobs into mount " + target.mount
                            + ": its blob store is " + store + ", but the blobs are in " + storage.blobStore()
                            + "; use a new mount");
        }
    }

    private void requirePresent(List<BlobId> blobs) {
        hasBlobs = true;
        if (wantsCopies || presence == null) {
            return;
        }
        if (original == null) {
            presence.require(blobs);
        } else {
            wantsCopies = !isRetained(original.mount(), blobs) || !presence.missing(blobs).isEmpty()
                    || presence.hasDamage(batch.values());
        }
    }

    /** Returns whether a mount has released none of the blobs. Returns false if the user may not query that. */
    private boolean isRetained(String mount, List<BlobId> blobs) {
        try {
            return MountBlobs.inState(target.namespace, mount, blobs, BlobState.REFERENCED).size() == blobs.size();
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_PERMITTED) {
                throw e;
            }
            return false;
        }
    }

    /**
     * Adopts the checked blobs. If the copy fails, the adoptions expire. A mount that is new or needs the storage settings gets them too.
     *
     * @param isRoot whether all files of the mount are restored. A warning then names storage settings that are not copied
     * @param contents passes the content of each file to its argument
     */
    void adopt(boolean isRoot, Consumer<Consumer<@Nullable Content>> contents) {
        Contents to = target.namespace.contents();
        if (wantsCopies) {
            MountStorage own = target.namespace.mount(target.mount).storage();
            if (original != null || !own.blobStore().isEmpty()) {
                beginCopies(own, isRoot);
                return;
            }
            // A mount of another database that has no store can only share that of the original.
            wantsCopies = false;
            contents.accept(this::check);
            finishCheck();
        }
        MountStorage wanted = targetStorage;
        boolean adopts = hasBlobs && !isOriginal;
        if (adopts || (isNew && !storage.equals(MountStorage.NONE))) {
            to.shareBlobs(target.mount, owner);
            wanted = wanted.equals(MountStorage.NONE)
                    ? storage
                    : wanted.blobStore().isEmpty() ? wanted.withBlobStore(storage.blobStore()) : wanted;
        }
        if (!wanted.equals(targetStorage)) {
            to.setStorage(target.mount, wanted);
        }
        if (isRoot && !storage.equals(MountStorage.NONE) && !storage.equals(wanted)) {
            reportOwnStorage();
        }
        if (adopts) {
            Consumer<List<BlobId>> adoption = blobs -> to.adoptBlobs(target.mount, blobs, Uploads.MAX_LEASE_MILLIS);
            contents.accept(content -> add(content, adoption));
            flush(adoption);
        }
    }

    private void reportOwnStorage() {
        target.leftBehind("the " + OwnedKind.STORAGE.noun(1),
                "mount " + target.mount + " keeps its own, which nokv mount set-storage changes");
    }

    /** Prepares the uploads into the target's own store. A new mount gets all other settings from the backup. */
    private void beginCopies(MountStorage own, boolean isRoot) {
        if (own.blobStore().isEmpty()) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "cannot restore the backup's blobs into mount "
                    + target.mount
                    + ": it has no blob store; set one with nokv mount set-storage, and repeat the command");
        }
        MountStorage wanted = storage.withBlobStore(own.blobStore());
        if (isNew && (!BlobMove.Store.of(own).isBucket() || BlobMove.Store.of(own).equals(BlobMove.Store.of(wanted)))) {
            target.namespace.contents().setStorage(target.mount, wanted);
        } else if (isRoot && !wanted.equals(own)) {
            reportOwnStorage();
        }
        copies = new IncludedBlobCopy(source, target.openContents(target.mount));
    }

    /** Returns the content to give to a restored file, and uploads its bytes if necessary. Call it after {@link #adopt}. */
    Content inTarget(Content content) {
        if (copies == null || content.extents().isEmpty()) {
            return content;
        }
        List<Extent> known = copied.get(content.extents());
        Content copy = known != null ? content.withExtents(known) : copies.copy(content);
        if (remembersCopies && copied.size() < MAX_REMEMBERED_FILES) {
            copied.put(content.extents(), copy.extents());
        }
        return copy;
    }

    /** Makes {@link #inTarget} upload a file once if several trees have it. */
    void rememberCopies() {
        remembersCopies = true;
    }

    @Override
    public void close() {
        if (copies != null) {
            copies.close();
        }
        if (original != null) {
            original.close();
        }
    }

    private void add(@Nullable Content content, Consumer<List<BlobId>> action) {
        for (Extent extent : content == null || (isOriginal && !source.includesBlobs())
                ? List.<Extent>of()
                : content.extents()) {
            batch.put(extent.blob(), extent);
            if (batch.size() == Uploads.MAX_BLOBS) {
                flush(action);
            }
        }
    }

    private void flush(Consumer<List<BlobId>> action) {
        if (!batch.isEmpty()) {
            try {
                action.accept(List.copyOf(batch.keySet()));
            } finally {
                batch.clear();
            }
        }
    }
}
