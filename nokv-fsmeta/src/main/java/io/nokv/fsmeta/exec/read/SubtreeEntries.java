package io.nokv.fsmeta.exec.read;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.base.tree.NameOrderWalk;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView.TreeEntry;
import io.nokv.fsmeta.api.Rows;
import org.jspecify.annotations.Nullable;

/** The rows of {@link io.nokv.fsmeta.api.NamespaceView#walk}: all entries below a directory, depth first. Not thread-safe. */
public final class SubtreeEntries implements Rows<TreeEntry> {
    private final NameOrderWalk<DentryListing> walk;

    /**
     * Fails with NOT_FOUND or NOT_A_DIRECTORY for {@code directory}.
     *
     * @param maxDepth 0 for no limit
     */
    public SubtreeEntries(NamespaceReads reads, long directory, int maxDepth) {
        reads.requireDirectory(directory);
        this.walk = new NameOrderWalk<>(reads.mountName,
                DentryListing.from(TreeReadAhead.of(reads, maxDepth), directory, Bytes.EMPTY), maxDepth);
    }

    @Override
    public @Nullable TreeEntry next() {
        try {
            DentryListing at = walk.nextEntry();
            return at == null ? null : new TreeEntry(at.entryPath(), walk.depth(), at.entry());
        } catch (NokvException e) {
            throw NamespaceException.of(e);
        }
    }

    @Override
    public void close() {
        walk.close();
    }
}
