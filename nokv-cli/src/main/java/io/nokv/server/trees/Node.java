package io.nokv.server.trees;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Xattr;
import java.util.List;

/**
 * A name with everything that can be set about what it names.
 *
 * @param mount whose it is
 * @param path from the directory where the tree begins, which is "/" itself
 * @param attributes of the inode; the number says which names are of one inode, and nothing else
 * @param limitBytes of a directory's quota; 0 for none
 * @param limitInodes the same
 */
public record Node(String mount, byte[] path, Attributes attributes, List<Xattr> xattrs, long limitBytes,
        long limitInodes) {
    public Node {
        xattrs = List.copyOf(xattrs);
    }
}
