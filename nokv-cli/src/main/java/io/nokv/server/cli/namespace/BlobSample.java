package io.nokv.server.cli.namespace;

import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentSearch;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.sqlline.ControlCharacters;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** A quick check that a mount's blob store has the bytes of its files. */
public final class BlobSample {
    private static final int MAX_BLOBS = 20;
    private static final int MAX_ENTRIES = 10_000;

    private BlobSample() {}

    /** Returns why files are unreadable, if the sample shows that. The store is not contacted for a mount without blobs. */
    public static Optional<String> problem(MountContents contents) {
        Namespace namespace = contents.namespace();
        Set<BlobId> blobs = new LinkedHashSet<>();
        Predicate<Content> isEnough = content -> {
            content.extents().stream().limit(1).forEach(extent -> blobs.add(extent.blob()));
            return blobs.size() >= MAX_BLOBS;
        };
        try {
            ContentSearch.find(namespace.contents(), contents.mount(), Namespace.ROOT_INODE, 0, isEnough, MAX_ENTRIES);
            int missing = blobs.isEmpty() ? 0 : contents.missingBlobs(List.copyOf(blobs)).size();
            return missing == 0
                    ? Optional.empty()
                    : Optional.of(missing + " of " + blobs.size()
                            + " sampled blobs are not in the blob store, so their files cannot be read");
        } catch (IOException | NamespaceException e) {
            return Optional.of("cannot verify that the files are readable: "
                    + ControlCharacters.escape(String.valueOf(e.getMessage())));
        }
    }
}
