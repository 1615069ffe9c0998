package io.nokv.sql.exec.tree;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DirectoryCount;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.TreeEntry;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.catalog.TableFunction.DuRow;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.NamespacePath;
import io.nokv.sql.exec.SnapshotPaths;
import io.nokv.sql.exec.scan.CountSource;
import io.nokv.sql.exec.scan.Source;
import io.nokv.sql.expr.Values;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * DU: the directory alone is one sum of counters; with directories below it is one walk, directories after what is in them,
 * as du(1) lists them. Below the depth that is asked for it reads counters, unless an inode has two names in the tree.
 * Memory grows with the depth and with the number of hard-linked inodes, which are charged to the budget.
 */
final class DuScan implements Source {
    private static final long BYTES_PER_SEEN_INODE = 56;

    private static final class Directory {
        final String path;
        final int depth;
        final long inode;
        long files;
        long directories = 1;
        long bytes;
        long allocatedBytes;
        final boolean isMeasured;

        Directory(String path, int depth, Attributes attributes) {
            this.path = path;
            this.depth = depth;
            this.inode = attributes.inode();
            this.isMeasured = attributes.facts().knownAllocatedBytes() != null;
            addSizes(attributes);
        }

        void addSizes(Attributes attributes) {
            bytes += attributes.size();
            allocatedBytes += attributes.facts().countedBytes();
        }

        void set(DiskUsage usage) {
            files = usage.files();
            directories = usage.directories();
            bytes = usage.bytes();
            allocatedBytes = usage.allocatedBytes();
        }

        /** Totals do not count the known values, so a sum of 0 is unknown unless the directory has a value itself. */
        DuRow row() {
            return new DuRow(path, depth, inode, files, directories, bytes,
                    isMeasured || allocatedBytes != 0 ? (Long) allocatedBytes : null);
        }
    }

    private final Execution x;
    private final Rows<TreeEntry> walk;
    private final NamespaceView view;
    private final String mount;
    private final boolean byCounters;
    private final String base;
    private final long maxDepth;
    private final Deque<Directory> open = new ArrayDeque<>();
    private final Set<Long> seen = new HashSet<>();
    private TreeEntry ahead;
    private boolean ended;

    private DuScan(Execution x, NamespaceView view, NamespacePath path, Entry root, long maxDepth) {
        this.x = x;
        this.view = view;
        this.mount = path.mount();
        this.byCounters = maxDepth <= Integer.MAX_VALUE && hasEachInodeOnce(root.inode());
        this.walk = view.walk(mount, root.inode(), byCounters ? (int) maxDepth : 0);
        this.base = path.base();
        this.maxDepth = maxDepth;
        open.push(new Directory(base.isEmpty() ? "/" : base, 0, root.attributes()));
    }

    private boolean hasEachInodeOnce(long root) {
        long names = 1;
        try (Rows<DirectoryCount> counts = CountSource.subtree(x, view, mount, root, true)) {
            for (DirectoryCount count = counts.next(); count != null; count = counts.next()) {
                x.tick();
                if (count.bytes() == DirectoryCount.UNKNOWN) {
                    return false;
                }
                names += count.entries();
            }
        }
        DiskUsage inodes = view.du(mount, root, x::tick);
        return names == inodes.files() + inodes.directories();
    }

    /** @param a path, depth, snapshot */
    static Source open(Execution x, Object[] a) {
        long depth = a[1] == null ? 0 : Values.whole(a[1]);
        if (depth < 0) {
            throw SqlState.INVALID_PARAMETER.failure("the argument depth of DU must not be negative: " + depth);
        }
        NamespaceView view = x.views().ofSnapshot(a[2]);
        NamespacePath path = NamespacePath.parse(FunctionScans.path(a[0]), x.mount());
        Entry root = SnapshotPaths.of(x).directory(path, view);
        if (depth > 0) {
            return new DuScan(x, view, path, root, depth);
        }
        Directory top = new Directory(path.base().isEmpty() ? "/" : path.base(), 0, root.attributes());
        top.set(view.du(path.mount(), root.inode(), x::tick));
        return Source.of(List.of(top.row()));
    }

    @Override
    public Object next() {
        while (!open.isEmpty()) {
            if (ahead == null && !ended) {
                x.tick();
                ahead = walk.next();
                ended = ahead == null;
            }
            if (ended || ahead.depth() <= open.peek().depth) {
                Directory done = close(open.pop());
                if (done.depth <= maxDepth) {
                    return done.row();
                }
                continue;
            }
            add(ahead);
            ahead = null;
        }
        return null;
    }

    private Directory close(Directory done) {
        Directory parent = open.peek();
        if (parent != null) {
            parent.files += done.files;
            parent.directories += done.directories;
            parent.bytes += done.bytes;
            parent.allocatedBytes += done.allocatedBytes;
        }
        return done;
    }

    private void sum(Directory directory) {
        try {
            directory.set(view.du(mount, directory.inode, x::tick));
        } catch (NamespaceException e) {
            // A walk finds nothing in a directory that the user may not list.
            if (e.reason() != Reason.PERMISSION_DENIED) {
                throw e;
            }
        }
    }

    private void add(TreeEntry entry) {
        Attributes attributes = entry.entry().attributes();
        if (attributes.isDirectory()) {
            String path = entry.depth() <= maxDepth ? base + "/" + NameEscapes.escape(entry.path()) : null;
            open.push(new Directory(path, entry.depth(), attributes));
            if (byCounters && entry.depth() == maxDepth) {
                sum(open.peek());
            }
            return;
        }
        if (attributes.linkCount() > 1) {
            if (!seen.add(attributes.inode())) {
                return;
            }
            x.budget().charge(BYTES_PER_SEEN_INODE);
        }
        open.peek().files++;
        open.peek().addSizes(attributes);
    }

    @Override
    public void close() {
        walk.close();
    }
}
