package io.nokv.gateway.fuse;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.UploadHeaders;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.client.lease.LeasedDirectories;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The requests about extended attributes, which are cached by the version of their inode. {@code ls -l} sends one for each file, so the first request
 * after a listing with attributes reads those of all its inodes. Thread-safe.
 */
final class XattrRequests {
    private final Namespace namespace;
    private final String mount;
    private final Inodes inodes;
    private final FileData data;
    private final KernelMount kernel;
    private final LeasedDirectories leases;

    XattrRequests(Namespace namespace, String mount, Inodes inodes, FileData data, KernelMount kernel,
            LeasedDirectories leases) {
        this.leases = leases;
        this.kernel = kernel;
        this.namespace = namespace;
        this.mount = mount;
        this.inodes = inodes;
        this.data = data;
    }

    /** Returns the cached attributes of an inode, after reading those of all that were listed with it. */
    private CachedXattrs cached(Node node) {
        List<Xattr> leased = leases.xattrs(node.inode());
        if (leased != null) {
            return CachedXattrs.of(leased);
        }
        long[] siblings = node.swapSiblings(null);
        if (siblings != null && !node.xattrs().isComplete()) {
            List<Node> nodes = new ArrayList<>(List.of(node));
            for (long inode : siblings) {
                Node sibling = inodes.find(inode);
                if (sibling != null && sibling.swapSiblings(null) != null && !sibling.xattrs().isComplete()) {
                    nodes.add(sibling);
                }
            }
            int[] epochs = nodes.stream().mapToInt(Node::xattrEpoch).toArray();
            List<List<Xattr>> found = namespace.batchListXattrs(mount, nodes.stream().map(Node::inode).toList(), 0);
            for (int i = 0; i < found.size(); i++) {
                CachedXattrs all = CachedXattrs.of(found.get(i));
                nodes.get(i).sawXattrs(epochs[i], _ -> all);
            }
        }
        return node.xattrs();
    }

    void list(Request r) {
        Node node = inodes.get(r.inode());
        CachedXattrs cached = cached(node);
        int epoch = node.xattrEpoch();
        if (!cached.isComplete()) {
            CachedXattrs all = CachedXattrs.of(namespace.listXattrs(mount, r.inode(), 0));
            node.sawXattrs(epoch, _ -> all);
            cached = all;
        }
        Xattrs.putNames(r, cached.present());
    }

    void get(Request r) {
        int room = r.nextInt();
        r.skip(4);
        XattrName name = Xattrs.nextName(r);
        Node node = inodes.get(r.inode());
        boolean ofCapability = name.equals(Inodes.CAPABILITY); // The kernel requests it before each write.
        if (ofCapability && !node.mayBeCapable()) {
            throw Xattrs.missing(name);
        }
        CachedXattrs cached = cached(node);
        byte[] value = cached.knows(name) ? cached.value(name) : read(node, name);
        if (value == null) {
            if (ofCapability) {
                node.mayBeCapable(false);
            }
            throw Xattrs.missing(name);
        }
        Xattrs.put(r, room, r.shown(node.known(), name, value));
    }

    /** Reads an attribute from the server and caches it. Returns null if it is missing. */
    private byte @Nullable [] read(Node node, XattrName name) {
        int epoch = node.xattrEpoch();
        try {
            byte[] value = namespace.getXattr(mount, node.inode(), name, 0);
            node.sawXattrs(epoch, known -> known.with(name, value));
            return value;
        } catch (NamespaceException e) {
            if (e.reason() == Reason.XATTR_NOT_FOUND) {
                node.sawXattrs(epoch, known -> known.with(name, null));
                return null;
            } else if (e.reason() == Reason.NOT_FOUND && name.equals(PosixAcl.ACCESS)) {
                // Another client may have replaced the file. The open then fails with ESTALE, and the kernel looks the name up again.
                return null;
            }
            throw e;
        }
    }

    /** Removes an attribute. As on a local disk, removing a missing ACL succeeds. */
    void remove(Request r) {
        XattrName name = Xattrs.nextName(r);
        Node node = inodes.get(r.inode());
        try {
            node.saw(inodes.apply(new Mutation.RemoveXattr(mount, r.inode(), name)).entry().attributes());
        } catch (NamespaceException e) {
            if (e.reason() != Reason.XATTR_NOT_FOUND || !PosixAcl.isAcl(name)) {
                throw e;
            }
        }
    }

    /** Returns whether an ACL from this caller clears the set-group-ID bit. Only the extended request has that field. */
    private boolean nextClearsSetgid(Request r, Attributes inode) {
        if (kernel.has(Protocol.SETXATTR_EXT)) {
            int flags = r.nextInt();
            r.skip(4);
            return (flags & Protocol.SETXATTR_KILL_SGID) != 0;
        }
        int group = r.shown(inode).gid();
        return (inode.mode() & Node.SETGID) != 0 && r.uid() != 0 && r.gid() != group
                && !Caller.hasGroup(r.reply().thread, group);
    }

    void set(Request r) {
        int size = r.nextInt();
        int flags = r.nextInt();
        Node node = inodes.get(r.inode());
        boolean clearsSetgid = nextClearsSetgid(r, node.known());
        XattrName name = Xattrs.nextName(r);
        Mutation.XattrMode how = switch (flags) {
            case 0 -> Mutation.XattrMode.ANY;
            case 1 -> Mutation.XattrMode.CREATE;
            case 2 -> Mutation.XattrMode.REPLACE;
            default -> throw new Errno.Refusal(Errno.EINVAL);
        };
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
