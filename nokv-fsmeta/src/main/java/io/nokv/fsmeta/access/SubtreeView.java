package io.nokv.fsmeta.access;

import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DirectoryCount;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.NamespaceView.InodeXattr;
import io.nokv.fsmeta.api.NamespaceView.TreeEntry;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.ModeBits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Some directories of a mount at one version, with all that is below them: the rest is not there. What a directory is below of is asked of the
 * same version, by inodes, so that names play no part. What is in the trash counts as being where it was removed. With an identity, what is below
 * a directory that it may not list is not there either, nor is the trash. Safe for one thread at a time.
 */
final class SubtreeView {
    private static final int MOST_REMEMBERED = 100_000;

    private final NamespaceView all;
    private final String mount;
    private final Set<Long> granted;
    /** By directory. */
    private final Map<Long, Boolean> remembered = new HashMap<>();
    /** Null when modes do not count. */
    private final ModeBits modes;
    private final Map<Long, Boolean> listable = new HashMap<>();
    /** Null until one is wanted. */
    private SubtreeScans scans;

    /** @param who null: modes do not count */
    SubtreeView(NamespaceView all, String mount, Set<Long> granted, Identity who) {
        this.modes = who == null ? null : new ModeBits(all, mount, who);
        this.all = all;
        this.mount = mount;
        this.granted = granted;
    }

    boolean isOf(Set<Long> directories, Identity who) {
        return granted.equals(directories) && Objects.equals(who, modes == null ? null : modes.who());
    }

    long version() {
        return all.version();
    }

    /** Whether the inode is one of the directories or has a name below one. */
    boolean has(long inode) {
        if (granted.contains(inode)) {
            return true;
        }
        if (inode <= 0 || inode == Namespace.ROOT_INODE) {
            return false;
        }
        Boolean known = remembered.get(inode);
        if (known == null) {
            known = all.parentsOf(mount, inode).stream()
                    .anyMatch(parent -> parent == Namespace.TRASH_INODE
                            ? modes == null && wasWithin(inode)
                            : lists(parent));
            if (remembered.size() < MOST_REMEMBERED) {
                remembered.put(inode, known);
            }
        }
        return known;
    }

    /** Whether the entries of a directory are there. */
    boolean lists(long directory) {
        return has(directory) && (modes == null || isListable(directory));
    }

    private boolean isListable(long directory) {
        if (listable.size() > MOST_REMEMBERED) {
            listable.clear();
        }
        return listable.computeIfAbsent(directory, _ -> {
            Attributes found = all.batchGetAttr(mount, List.of(directory)).getFirst();
            // What is no directory has no entries to hide.
            return found == null || !found.isDirectory() || modes.mayList(found);
        });
    }

    /** NOT_FOUND, PERMISSION_DENIED. */
    void requireList(long directory) {
        require(directory);
        if (!lists(directory)) {
            throw new NamespaceException(Reason.PERMISSION_DENIED, "user " + Integer.toUnsignedString(modes.who().uid())
                    + " may not list directory " + directory + " of mount " + mount);
        }
    }

    /** Of an inode that is there. */
    boolean mayRead(long inode, XattrName attribute) {
        return modes == null || modes.mayRead(inode, attribute);
    }

    /** @param kept a directory in the trash, which says where its entry was */
    private boolean wasWithin(long kept) {
        // Whoever may change it can write a circle.
        remembered.put(kept, false);
        try (Rows<InodeXattr> xattrs = all.scanXattrs(mount, kept, kept + 1)) {
            for (InodeXattr next = xattrs.next(); next != null; next = xattrs.next()) {
                if (next.xattr().name().equals(Namespace.REMOVED_FROM_INODE)) {
                    return has(Namespace.removedFrom(next.xattr().value()));
                }
            }
        }
        return false;
    }

    /** NOT_FOUND, in the words for an inode that does not exist. */
    void require(long inode) {
        if (!has(inode)) {
            throw new NamespaceException(Reason.NOT_FOUND, "mount " + mount + " has no inode " + inode);
        }
    }

    Entry lookup(long parent, FileName name) {
        requireList(parent);
        return all.lookup(mount, parent, name);
    }

    /** Whatever keeps the path from leading to something that is there, the answer is the same. */
    Entry lookupPath(byte[] path, boolean followLast) {
        Entry found = null;
        try {
            found = all.lookupPath(mount, path, followLast);
        } catch (NamespaceException e) {
            switch (e.reason()) {
                case NOT_FOUND, NOT_A_DIRECTORY, TOO_MANY_SYMLINKS -> {
                    // Said below.
                }
                default -> throw e;
            }
        }
        // A hard-linked file may have another name elsewhere, and this one be hidden.
        if (found == null || !granted.contains(found.inode()) && !lists(found.parent())) {
            throw new NamespaceException(Reason.NOT_FOUND, "the path leads to nothing: " + NameEscapes.escape(path)
                    + " in mount " + mount);
        }
        return found;
    }

    Attributes getAttr(long inode) {
        require(inode);
        return all.getAttr(mount, inode);
    }

    List<Entry> batchLookup(List<EntryKey> keys) {
        List<Entry> found = new ArrayList<>(all.batchLookup(mount, keys));
        for (int i = 0; i < found.size(); i++) {
            if (found.get(i) != null && !lists(keys.get(i).parent())) {
                found.set(i, null);
            }
        }
        return found;
    }

    List<Attributes> batchGetAttr(List<Long> inodes) {
        List<Attributes> found = new ArrayList<>(all.batchGetAttr(mount, inodes));
        found.replaceAll(attributes -> attributes == null || !has(attributes.inode()) ? null : attributes);
        return found;
    }

    List<Long> parentsOf(long inode) {
        return all.parentsOf(mount, inode).stream().filter(this::lists).toList();
    }

    /** By a name that is seen, when the inode has several. */
    byte[] pathOf(long inode) {
        require(inode);
        List<Long> parents = all.parentsOf(mount, inode);
        if (granted.contains(inode) || parents.stream().allMatch(this::lists)) {
            return all.pathOf(mount, inode);
        }
        long parent = parents.stream().filter(this::lists).findFirst().orElseThrow();
        try (Rows<Entry> entries = all.scanEntries(mount, EntryRange.of(parent), false)) {
            Entry entry = entries.next();
            while (entry.inode() != inode) {
                entry = entries.next();
            }
            return new ByteWriter().raw(parent == Namespace.ROOT_INODE ? Bytes.EMPTY : all.pathOf(mount, parent))
                    .u8('/').raw(entry.name().bytes()).toBytes();
        }
    }

    Rows<Entry> scanEntries(EntryRange range, boolean attributes) {
        boolean ofOne = range.toParent() != 0 && (range.toParent() == range.fromParent()
                || range.toParent() == range.fromParent() + 1 && range.toName() == null);
        if (!ofOne) {
            return scans().entries(range, attributes);
        }
        return lists(range.fromParent())
                ? all.scanEntries(mount, range, attributes)
                : new SubtreeScans(this, all, mount, Set.of()).entries(range, attributes);
    }

    Rows<Attributes> scanInodes(long from, long to) {
        return scans().inodes(from, to);
    }

    private SubtreeScans scans() {
        if (scans == null) {
            scans = new SubtreeScans(this, all, mount, granted);
        }
        return scans;
    }

    Rows<InodeXattr> scanXattrs(long from, long to) {
        if (to == from + 1) {
            return of(all.scanXattrs(mount, from, to));
        }
        return where(scans().xattrs(from, to), next -> mayRead(next.inode(), next.xattr().name()));
    }

    /** Those of {@code found} whose inodes are seen. */
    Rows<InodeXattr> of(Rows<InodeXattr> found) {
        return where(found, next -> has(next.inode()) && mayRead(next.inode(), next.xattr().name()));
    }

    private static <T> Rows<T> where(Rows<T> found, Predicate<T> wanted) {
        return new Rows<>() {
            @Override
            public T next() {
                T next = found.next();
                while (next != null && !wanted.test(next)) {
                    next = found.next();
                }
                return next;
            }

            @Override
            public void close() {
                found.close();
            }
        };
    }

    DiskUsage du(long directory, Runnable tick) {
        require(directory);
        return modes == null ? all.du(mount, directory, tick) : sumOfSeen(directory, tick);
    }

    /** What directories count includes what is hidden. */
    private DiskUsage sumOfSeen(long directory, Runnable tick) {
        long files = 0;
        long directories = 1;
        long bytes = all.getAttr(mount, directory).size();
        Set<Long> linked = new HashSet<>();
        try (Rows<TreeEntry> tree = walk(directory, 0)) {
            for (TreeEntry next = tree.next(); next != null; next = tree.next()) {
                tick.run();
                Attributes found = next.entry().attributes();
                if (found.isDirectory()) {
                    directories++;
                    bytes += found.size();
                } else if (found.linkCount() == 1 || linked.add(found.inode())) {
                    files++;
                    bytes += found.size();
                }
            }
        }
        return new DiskUsage(files, directories, bytes);
    }

    Rows<DirectoryCount> countBelow(long directory, int maxDepth) {
        require(directory);
        return all.countBelow(mount, directory, maxDepth);
    }

    Rows<TreeEntry> walk(long directory, int maxDepth) {
        requireList(directory);
        Rows<TreeEntry> tree = all.walk(mount, directory, maxDepth);
        return modes == null ? tree : where(tree, next -> lists(next.entry().parent()));
    }

    List<Quota> quotas() {
        return all.quotas(mount).stream().filter(quota -> lists(quota.scope())).toList();
    }

    List<SnapshotInfo> snapshots() {
        return all.snapshots(mount).stream().filter(snapshot -> has(snapshot.rootInode())).toList();
    }

    List<SubtreeAuthority> authorities() {
        return all.authorities(mount).stream().filter(authority -> has(authority.directory())).toList();
    }
}
