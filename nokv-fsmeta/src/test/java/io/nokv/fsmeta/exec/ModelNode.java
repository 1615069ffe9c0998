package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Mutation.SetAttrOption;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.record.Inodes;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** An inode of {@link ModelFs}. */
final class ModelNode {
    /** Where a name is. */
    record Name(long parent, FileName name) implements Comparable<Name> {
        @Override
        public int compareTo(Name other) {
            return Comparator.comparingLong(Name::parent).thenComparing(Name::name).compare(this, other);
        }
    }

    private static final int SETGID = 02000;

    final long inode;
    final FileType type;
    int mode;
    int uid;
    int gid;
    long size;
    long rdev;
    long atimeNs;
    long mtimeNs;
    long ctimeNs;
    long createdNs;
    byte[] target;
    final TreeSet<Name> names = new TreeSet<>();
    /** Of a directory. */
    final TreeMap<FileName, Long> children = new TreeMap<>();
    final TreeMap<XattrName, Xattr> xattrs = new TreeMap<>();

    ModelNode(long inode, FileType type) {
        this.inode = inode;
        this.type = type;
    }

    boolean isDirectory() {
        return type == FileType.DIRECTORY;
    }

    /** "/a/b" of a directory. */
    static byte[] pathOf(Map<Long, ModelNode> nodes, long directory) {
        ByteArrayOutputStream path = new ByteArrayOutputStream();
        Deque<FileName> names = new ArrayDeque<>();
        for (long at = directory; at != Namespace.ROOT_INODE; at = nodes.get(at).names.first().parent()) {
            names.push(nodes.get(at).names.first().name());
        }
        names.forEach(name -> {
            path.write('/');
            path.writeBytes(name.bytes());
        });
        return names.isEmpty() ? new byte[]{'/'} : path.toByteArray();
    }

    /** The directory and its ancestors, nearest first; empty for what is no directory. */
    static List<Long> pathUp(Map<Long, ModelNode> nodes, long directory) {
        List<Long> path = new ArrayList<>();
        for (ModelNode at = nodes.get(directory); at != null && at.isDirectory();) {
            path.add(at.inode);
            at = at.names.isEmpty() ? null : nodes.get(at.names.first().parent());
        }
        return path;
    }

    /** Whether the change would bring something into the trash, or back from what was removed for good. */
    static boolean isRemoved(Map<Long, ModelNode> nodes, Mutation mutation) {
        if (pathUp(nodes, ChangeSet.directoryOfNewName(mutation)).stream().anyMatch(Inodes::isTrash)) {
            return true;
        }
        return mutation instanceof Mutation.Rename r && pathUp(nodes, r.fromParent()).stream().anyMatch(
                at -> at == Inodes.RECLAIMED || at == Inodes.TRASH && r.mode() == Mutation.RenameMode.EXCHANGE);
    }

    /** Returns whether the mutation changes the attributes of a directory directly below the trash. */
    static boolean changesTrashEntry(Map<Long, ModelNode> nodes, Mutation mutation) {
        long inode = switch (mutation) {
            case Mutation.SetAttr set -> set.inode();
            case Mutation.SetXattr set -> set.inode();
            case Mutation.RemoveXattr remove -> remove.inode();
            default -> 0;
        };
        return pathUp(nodes, inode).indexOf(Inodes.TRASH) == 1;
    }

    /** As a create makes it. */
    static ModelNode of(NewInode n, long inode, ModelNode parent, long nowNs) {
        ModelNode node = new ModelNode(inode, n.type());
        boolean inherits = n.inheritsGroup() && (parent.mode & SETGID) != 0;
        node.mode = inherits && node.isDirectory() ? n.mode() | SETGID : n.mode();
        node.uid = n.uid();
        node.gid = inherits ? parent.gid : n.gid();
        node.size = n.target() == null ? n.size() : n.target().length;
        node.rdev = n.rdev();
        node.target = n.target();
        node.atimeNs = n.times() == null ? nowNs : n.times().atimeNs();
        node.mtimeNs = n.times() == null ? nowNs : n.times().mtimeNs();
        node.ctimeNs = n.times() == null ? nowNs : n.times().ctimeNs();
        node.createdNs = nowNs;
        return node;
    }

    long sizeAfter(Mutation.SetAttr s) {
        return s.size() == null ? size : s.has(SetAttrOption.SIZE_AT_LEAST) ? Math.max(size, s.size()) : s.size();
    }

    void set(Mutation.SetAttr s, long nowNs) {
        mode = s.mode() == null ? mode : s.mode();
        uid = s.uid() == null ? uid : s.uid();
        gid = s.gid() == null ? gid : s.gid();
        size = sizeAfter(s);
        atimeNs = s.has(SetAttrOption.ATIME_NOW) ? nowNs : s.atimeNs() == null ? atimeNs : s.atimeNs();
        mtimeNs = s.has(SetAttrOption.MTIME_NOW) ? nowNs : s.mtimeNs() == null ? mtimeNs : s.mtimeNs();
    }

    ModelNode copy() {
        ModelNode copy = new ModelNode(inode, type);
        copy.mode = mode;
        copy.uid = uid;
        copy.gid = gid;
        copy.size = size;
        copy.rdev = rdev;
        copy.atimeNs = atimeNs;
        copy.mtimeNs = mtimeNs;
        copy.ctimeNs = ctimeNs;
        copy.createdNs = createdNs;
        copy.target = target;
        copy.names.addAll(names);
        copy.children.putAll(children);
        copy.xattrs.putAll(xattrs);
        return copy;
    }
}
