package io.nokv.server.backup;

import io.nokv.content.DirectoryProof;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.server.blobs.MountBlobs;
import io.nokv.server.database.BlobDirectories;

/** The bytes that a server stores for its clients. A backup includes them by default, because nothing else is likely to protect them. */
public final class ServerBlobs {
    private ServerBlobs() {}

    /** Returns whether a mount has blobs that it serves, or that are stored beside the data directory. */
    public static boolean exist(Namespace namespace) {
        return namespace.mounts().stream()
                .anyMatch(mount -> isOfServer(namespace, mount) && MountBlobs.hasAny(namespace, mount.name()));
    }

    private static boolean isOfServer(Namespace namespace, Mount mount) {
        String store = mount.storage().blobStore();
        return !store.isEmpty()
                && (mount.has(MountOption.SERVE_BLOBS) || (store.contains(DirectoryProof.PROJECT_SUFFIX)
                        && BlobDirectories.isLocal(store, namespace.contents().ownership(mount.name()).owner())));
    }
}
