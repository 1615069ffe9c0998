package io.nokv.server.backup;

import io.nokv.content.DirectoryProof;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.server.database.BlobDirectories;
import java.util.List;
import java.util.Optional;

/** The bytes that a server stores for its clients, and that a backup without blobs lacks. Nobody else is likely to protect them. */
public final class OmittedBlobs {

    public static final String REMEDY = "set \"backup.blobs\" to true, or to false if you protect them in another way";

    private OmittedBlobs() {}

    /** Returns the mounts that serve their blobs, or have them beside the data directory. */
    public static List<String> mounts(Namespace namespace) {
        return namespace.mounts().stream().filter(mount -> {
            String store = mount.storage().blobStore();
            return !store.isEmpty()
                    && (mount.has(MountOption.SERVE_BLOBS) || (store.contains(DirectoryProof.PROJECT_SUFFIX)
                            && BlobDirectories.isLocal(store, namespace.contents().ownership(mount.name()).owner())));
        }).map(Mount::name).toList();
    }

    static Optional<String> warning(Namespace namespace) {
        List<String> mounts = mounts(namespace);
        return mounts.isEmpty()
                ? Optional.empty()
                : Optional.of("this backup contains no blobs, so it cannot restore the bytes of the files in mount "
                        + String.join(", ", mounts) + " after the loss of their store; add --blobs, or " + REMEDY);
    }
}
