package io.nokv.gateway.fuse;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.UploadHeaders;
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
    private final FileData data;

    XattrRequests(Namespace namespace, String mount, Inodes inodes, FileData data) {
        this.namespace = namespace;
        this.mount = mount;
        this.inodes = inodes;
        this.data = data;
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
        boolean ofAcl = name.equals(PosixAcl.ACCESS); // The kernel requests it after each lookup, except for the owner.
        if ((ofCapability && !node.mayBeCapable()) || (ofAcl && node.hasNoAcl()) || hasNone(node)) {
            throw Xattrs.missing(name);
        }
        int epoch = node.xattrEpoch();
        try {
            Xattrs.put(r, room, namespace.getXattr(mount, r.inode(), name, 0));
        } catch (NamespaceException e) {
            if (ofAcl && e.reason() == Reason.NOT_FOUND) {
                // Another client may have replaced the file. The open then fails with ESTALE, and the kernel looks the name up again.
                throw Xattrs.missing(name);
            } else if (e.reason() != Reason.XATTR_NOT_FOUND) {
                throw e;
            } else if (ofCapability) {
                node.mayBeCapable(false);
            } else if (ofAcl) {
                node.hadNoAcl(epoch);
            }
            throw Xattrs.missing(name);
        }
    }

    /** Removes an attribute. As on a local disk, removing a missing ACL succeeds. */
    void remove(Request r) {
        XattrName name = Xattrs.nextName(r);
        try {
            inodes.apply(new Mutation.RemoveXattr(mount, r.inode(), name));
        } catch (NamespaceException e) {
            if (e.reason() != Reason.XATTR_NOT_FOUND || !PosixAcl.isAcl(name)) {
                throw e;
            }
        }
    }

    void set(Request r) {
        int size = r.nextInt();
        int flags = r.nextInt();
        boolean clearsSetgid = (r.nextInt() & Protocol.SETXATTR_KILL_SGID) != 0;
        r.skip(4);
        XattrName name = Xattrs.nextName(r);
        Mutation.XattrMode how = switch (flags) {
            case 0 -> Mutation.XattrMode.ANY;
            case 1 -> Mutation.XattrMode.CREATE;
            case 2 -> Mutation.XattrMode.REPLACE;
            default -> throw new Errno.Refusal(Errno.EINVAL);
        };
        Node node = inodes.get(r.inode());
        Mutation set = new Mutation.SetXattr(mount, r.inode(), name, r.nextBytes(size), how);
        if (node.isOpen() && UploadHeaders.describesBytes(name)) {
            data.flush(node); // A later commit of earlier writes would remove the attribute.
        }
        r.reply().enter(PendingReply.Stage.CHANGING);
        int mode = node.known().mode();
        MutationResult result = clearsSetgid && name.equals(PosixAcl.ACCESS) && (mode & Node.SETGID) != 0
                ? inodes.transact(List.of(
                        new Mutation.SetAttr(mount, r.inode(), mode & ~Node.SETGID, null, null, null, null, null, null),
                        set)).getLast()
                : inodes.apply(set);
        node.saw(result.entry().attributes());
        node.mayBeCapable(true);
    }
}
