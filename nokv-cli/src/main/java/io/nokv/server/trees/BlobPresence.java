package io.nokv.server.trees;

import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** The check that the blobs of a restored mount are still in their store. It is needed where the target database does not know of their release. */
final class BlobPresence {
    private final MountContents source;
    private final String targetMount;
    private final Consumer<String> warnings;
    private boolean isUnreachable;

    BlobPresence(MountContents source, String targetMount, Consumer<String> warnings) {
        this.source = source;
        this.targetMount = targetMount;
        this.warnings = warnings;
    }

    /** Throws BLOB_NOT_FOUND if the store lacks a blob. It only warns if the store cannot be read, because a restore may run on a machine without it. */
    void require(List<BlobId> blobs) {
        if (isUnreachable) {
            return;
        }
        List<BlobId> missing;
        try {
            missing = source.missingBlobs(blobs);
        } catch (IOException e) {
            isUnreachable = true;
            warnings.accept("cannot verify that the blobs of the restored files still exist (" + e.getMessage()
                    + "); run nokv blobs check --mount " + targetMount + " where the blob store is available");
            return;
        }
        if (!missing.isEmpty()) {
            throw new NamespaceException(Reason.BLOB_NOT_FOUND,
                    "cannot restore the files of mount " + source.mount() + ": blob " + missing.getFirst()
                            + " is no longer in the blob store; restore a newer backup or another --path, or restore"
                            + " the whole database and list the affected files with nokv blobs check");
        }
    }
}
