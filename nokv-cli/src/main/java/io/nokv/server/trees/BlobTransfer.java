package io.nokv.server.trees;

import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobMove;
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
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Lets a mount refer to the blobs of another mount, of the same or another database. Both then share the blobs, so no bytes are copied. Used once. */
final class BlobTransfer {
    private final RestoreTarget target;
    private final String owner;
    private final MountStorage storage;
    private final MountStorage targetStorage;
    private final boolean isNew;
    private final boolean isOriginal;
    /** Null if the target database has the original mount, which rejects the blobs that it has released. */
    private final @Nullable BlobPresence presence;
    private final Set<BlobId> batch = new LinkedHashSet<>();
    private boolean hasBlobs;

    BlobTransfer(BackupMount source, MountContents contents, RestoreTarget target) {
        this.target = target;
        this.owner = source.namespace().contents().ownership(source.name()).owner();
        this.storage = relocated(source.namespace().mount(source.name()).storage(), target.namespace, owner);
        Optional<Mount> existing = target.find();
        this.targetStorage = existing.map(Mount::storage).orElse(MountStorage.NONE);
        this.isNew = existing.isEmpty();
        this.isOriginal = existing.filter(source::isOriginal).isPresent();
        boolean hasOriginal = target.namespace.mounts().stream().anyMatch(mount -> mount.state() != Mount.State.RETIRED
                && owner.equals(mount.name() + "-" + mount.registeredAtMillis()));
        this.presence = hasOriginal ? null : new BlobPresence(contents, target.mount, target::warn);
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
        if (hasBlobs && !store.isEmpty() && !storage.blobStore().isEmpty() && !store.equals(storage.blobStore())) {
            throw new NamespaceException(Reason.BLOB_NOT_FOUND,
                    "cannot restore files with blobs into mount " + target.mount
                            + ": its blob store is " + store + ", but the blobs are in " + storage.blobStore()
                            + "; use a new mount");
        }
    }

    private void requirePresent(List<BlobId> blobs) {
        hasBlobs = true;
        if (presence != null) {
            presence.require(blobs);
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
        MountStorage wanted = targetStorage;
        if (hasBlobs || (isNew && !storage.equals(MountStorage.NONE))) {
            to.shareBlobs(target.mount, owner);
            wanted = wanted.equals(MountStorage.NONE)
                    ? storage
                    : wanted.blobStore().isEmpty() ? wanted.withBlobStore(storage.blobStore()) : wanted;
        }
        if (!wanted.equals(targetStorage)) {
            to.setStorage(target.mount, wanted);
        }
        if (isRoot && !storage.equals(MountStorage.NONE) && !storage.equals(wanted)) {
            target.leftBehind("the " + OwnedKind.STORAGE.noun(1),
                    "mount " + target.mount + " keeps its own, which nokv mount set-storage changes");
        }
        if (hasBlobs) {
            Consumer<List<BlobId>> adoption = blobs -> to.adoptBlobs(target.mount, blobs, Uploads.MAX_LEASE_MILLIS);
            contents.accept(content -> add(content, adoption));
            flush(adoption);
        }
    }

    private void add(@Nullable Content content, Consumer<List<BlobId>> action) {
        for (Extent extent : content == null || isOriginal ? List.<Extent>of() : content.extents()) {
            batch.add(extent.blob());
            if (batch.size() == Uploads.MAX_BLOBS) {
                flush(action);
            }
        }
    }

    private void flush(Consumer<List<BlobId>> action) {
        if (!batch.isEmpty()) {
            action.accept(List.copyOf(batch));
            batch.clear();
        }
    }
}
