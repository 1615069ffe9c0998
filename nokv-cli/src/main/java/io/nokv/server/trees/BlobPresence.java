package io.nokv.server.trees;

import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/** The check that the blobs of a restored mount are still in their store. */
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

    /** Returns the blobs that the store lacks. It only warns if the store cannot be read, because a restore may run on a machine without it. */
    List<BlobId> missing(List<BlobId> blobs) {
        try {
            return isUnreachable ? List.of() : source.missingBlobs(blobs);
        } catch (IOException e) {
            warnOfStore(e);
            return List.of();
        }
    }

    /** Reads the blobs of some extents, and returns whether one is damaged. Like {@link #missing}, it only warns if the store cannot be read. */
    boolean hasDamage(Collection<Extent> extents) {
        try {
            return !isUnreachable && !source.areIntact(extents);
        } catch (IOException e) {
            warnOfStore(e);
            return false;
        }
    }

    private void warnOfStore(IOException failure) {
        isUnreachable = true;
        warnings.accept("cannot verify that the blobs of the restored files still exist (" + failure.getMessage()
                + "); run nokv blobs check --mount " + targetMount + " where the blob store is available");
    }

    /** Throws BLOB_NOT_FOUND if a blob is {@link #missing}. */
    void require(List<BlobId> blobs) {
        List<BlobId> missing = missing(blobs);
        if (!missing.isEmpty()) {
            throw new NamespaceException(Reason.BLOB_NOT_FOUND,
                    "cannot restore the files of mount " + source.mount() + ": blob " + missing.getFirst()
                            + " is no longer in the blob store; restore a newer backup or another --path, or restore"
                            + " the whole database and list the affected files with nokv blobs check");
        }
    }
}
