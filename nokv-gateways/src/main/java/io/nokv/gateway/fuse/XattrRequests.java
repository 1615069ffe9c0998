package io.nokv.gateway.fuse;

import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import java.util.ArrayList;
import java.util.List;

/**
 * The requests about extended attributes. {@code ls -l} sends one for each file, so the first request after a listing with attributes finds all of its
 * inodes that have none. That is cached like their other attributes. Thread-safe.
 */
final class XattrRequests {
    private final Namespace namespace;
    private final String mount;
    private final Inodes inodes;

    XattrRequests(Namespace namespace, String mount, Inodes inodes) {
        this.namespace = namespace;
        this.mount = mount;
        this.inodes = inodes;
    }

    /** Returns whether an inode is known to have no extended attributes. */
    private boolean hasNone(Node node) {
        long[] siblings = node.swapSiblings(null);
        if (siblings != null && !node.hasNoXattrs()) {
            List<Node> nodes = new ArrayList<>(List.of(node));
            for (long inode : siblings) {
                Node sibling = inodes.find(inode);
                if (sibling != null && sibling.swapSiblings(null) != null && !sibling.hasNoXattrs()) {
                    nodes.add(sibling);
                }
            }
            int[] epochs = nodes.stream().mapToInt(Node::xattrEpoch).toArray();
            List<List<Xattr>> found = namespace.batchListXattrs(mount, nodes.stream().map(Node::inode).toList(), 0);
            for (int i = 0; i < found.size(); i++) {
                if (found.get(i).isEmpty()) {
                    nodes.get(i).hadNoXattrs(epochs[i]);
                }
            }
        }
        return node.hasNoXattrs();
    }

    void list(Request r) {
        Xattrs.putNames(r, hasNone(inodes.get(r.inode())) ? List.of() : namespace.listXattrs(mount, r.inode(), 0));
    }

    void get(Request r) {
        int room = r.nextInt();
        r.skip(4);
        XattrName name = Xattrs.nextName(r);
        Node node = inodes.get(r.inode());
        boolean ofCapability = name.equals(Inodes.CAPABILITY); // asked for before each file is written to
        if ((ofCapability && !node.mayBeCapable()) || hasNone(node)) {
            throw new Errno.Refusal(Errno.ENODATA);
        }
        try {
            Xattrs.put(r, room, namespace.getXattr(mount, r.inode(), name, 0));
        } catch (NamespaceException e) {
            if (ofCapability && e.reason() == Reason.XATTR_NOT_FOUND) {
                node.mayBeCapable(false);
            }
            throw e;
        }
    }

    void set(Request r) {
        int size = r.nextInt();
        int flags = r.nextInt();
        r.skip(8);
        XattrName name = Xattrs.nextName(r);
        Mutation.XattrMode how = switch (flags) {
            case 0 -> Mutation.XattrMode.ANY;
            case 1 -> Mutation.XattrMode.CREATE;
            case 2 -> Mutation.XattrMode.REPLACE;
            default -> throw new Errno.Refusal(Errno.EINVAL);
        };
        Node node = inodes.get(r.inode());
        node.saw(inodes.apply(new Mutation.SetXattr(mount, r.inode(), name, r.nextBytes(size), how)).entry()
                .attributes());
        node.mayBeCapable(true);
    }
}
