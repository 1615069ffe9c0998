package io.nokv.server.trees;

import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Uploads;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Lets a mount refer to the blobs of another mount, of the same or another database. Both then share the blobs, so no bytes are copied. Used once. */
final class BlobTransfer {
    private final Namespace from;
    private final Namespace to;
    private final Mount source;
    private final String name;
    private final @Nullable Mount target;
    /** Null if the target database has the original mount, which rejects the blobs that it has released. */
    private final @Nullable BlobPresence presence;
    private final Set<BlobId> batch = new LinkedHashSet<>();
    private boolean shares;

    BlobTransfer(MountContents contents, Namespace to, String toMount, Consumer<String> warnings) {
        this.from = contents.namespace();
        this.to = to;
        this.source = from.mount(contents.mount());
        this.name = toMount;
        List<Mount> mounts = to.mounts();
        this.target = mounts.stream().filter(mount -> mount.name().equals(toMount)).findFirst().orElse(null);
        String owner = from.contents().ownership(source.name()).owner();
        boolean hasOriginal = mounts.stream().anyMatch(mount -> mount.state() != Mount.State.RETIRED
                && owner.equals(mount.name() + "-" + mount.registeredAtMillis()));
        this.presence = hasOriginal ? null : new BlobPresence(contents, toMount, warnings);
    }

    /** Adopts the blobs of a file. If the copy fails, the adoptions expire. */
    void add(@Nullable Content content) {
        boolean isSource = target != null && name.equals(source.name())
                && target.registeredAtMillis() == source.registeredAtMillis();
        for (Extent extent : content == null || isSource ? List.<Extent>of() : content.extents()) {
            batch.add(extent.blob());
            if (batch.size() == Uploads.MAX_BLOBS) {
                adopt();
            }
        }
    }

    /** Adopts the remaining blobs. A new mount also gets the storage settings of the source. */
    void finish() {
        if (!batch.isEmpty()) {
            adopt();
        } else if (target == null && !source.storage().equals(MountStorage.NONE)) {
            share();
        }
    }

    private void adopt() {
        if (presence != null) {
            presence.require(List.copyOf(batch));
        }
        share();
        to.contents().adoptBlobs(name, List.copyOf(batch), Uploads.MAX_LEASE_MILLIS);
        batch.clear();
    }

    private void share() {
        if (shares) {
            return;
        }
        MountStorage storage = (target == null ? to.registerMount(name) : target).storage();
        String store = source.storage().blobStore();
        if (!storage.blobStore().isEmpty() && !store.isEmpty() && !storage.blobStore().equals(store)) {
            throw new NamespaceException(Reason.BLOB_NOT_FOUND,
                    "cannot restore files with blobs into mount " + name + ": its blob store is "
                            + storage.blobStore() + ", but the blobs are in " + store + "; use a new mount");
        }
        to.contents().shareBlobs(name, from.contents().ownership(source.name()).owner());
        MountStorage wanted = storage.equals(MountStorage.NONE)
                ? source.storage()
                : storage.blobStore().isEmpty() ? storage.withBlobStore(store) : storage;
        if (!wanted.equals(storage)) {
            to.contents().setStorage(name, wanted);
        }
        shares = true;
    }
}
