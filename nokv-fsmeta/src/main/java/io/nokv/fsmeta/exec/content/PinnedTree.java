package io.nokv.fsmeta.exec.content;

import io.nokv.base.tree.Memo;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Inodes;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

/** A directory tree at the version of a fixed snapshot, or of another pin that needs only the blobs below one directory. Thread-safe. */
final class PinnedTree {
    /** A file with more extents is assumed to refer to every blob, so that dropping a huge file does not read it once for each batch. */
    private static final int MAX_SEARCHED_EXTENTS = 20_000;

    private final NamespaceReads reads;
    private final LongPredicate isInside;

    /** @param reads shows the committed rows at the pinned version */
    PinnedTree(NamespaceReads reads, long root, Memo<Boolean> directories) {
        this.reads = reads;
        this.isInside = reads.ancestors().atOrBelow(directory -> directory == root, directories);
    }

    /** Returns whether an inode is a directory of the tree, or has a name in one. */
    boolean contains(long inode) {
        return Inodes.mayBeDirectory(inode)
                ? reads.inode(inode) != null && isInside.test(inode)
                : reads.parentsOf(inode).stream().anyMatch(isInside::test);
    }

    /** Returns those of the blobs, which are given by file, that their file refers to in this tree. */
    Set<BlobId> needed(Map<Long, Set<BlobId>> blobsByFile) {
        Set<BlobId> needed = new HashSet<>();
        List<StoredContent> contents = StoredContent.ofAll(reads, List.copyOf(blobsByFile.keySet()));
        for (StoredContent content : contents) {
            if (content.record().kind() == Content.Kind.EXTENTS && contains(content.inode())) {
                Set<BlobId> asked = blobsByFile.getOrDefault(content.inode(), Set.of());
                List<Extent> extents = content.extents(0, Long.MAX_VALUE, MAX_SEARCHED_EXTENTS + 1);
                (extents.size() > MAX_SEARCHED_EXTENTS
                        ? asked.stream()
                        : extents.stream().map(Extent::blob).filter(asked::contains)).forEach(needed::add);
            }
        }
        return needed;
    }
}
