package io.nokv.server.trees;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Xattr;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A name with everything that can be set about what it names.
 *
 * @param mount whose it is
 * @param path from the directory where the tree begins, which is "/" itself
 * @param attributes of the inode; the number says which names are of one inode, and nothing else
 * @param content with all extents; null unless the file has references or a checksum
 * @param limitBytes of a directory's quota; 0 for none
 * @param limitInodes the same
 */
public record Node(String mount, byte[] path, Attributes attributes, List<Xattr> xattrs, @Nullable Content content,
        long limitBytes,
        long limitInodes) {
    public Node {
        xattrs = List.copyOf(xattrs);
    }
}
