package io.nokv.sql.postgres;

import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.load.list.PathEntry;
import io.nokv.load.list.PathField;
import io.nokv.load.list.PathList;
import io.nokv.load.list.TreePaths;
import io.nokv.sql.exec.NamespacePath;
import io.nokv.sql.exec.SelectedPaths;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Inserts the entries of a checked list in one transaction, and creates missing parents. As with INSERT, an existing path is an error. */
public final class ListInserter {
    private static final int BATCH = 500;

    /** A directory on the way to the current entry. Its entry is null unless the list describes it and it is new. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Directory(byte[] path, long inode, boolean created, @Nullable PathEntry entry) {}

    private record Step(Mutation mutation, PathEntry entry) {}

    private final NamespaceTxn txn;
    private final PathList list;
    private final String mount;
    private final byte[] prefix;
    private final long nowNs;
    private final Deque<Directory> open = new ArrayDeque<>();
    private final List<Step> waiting = new ArrayList<>();

    private ListInserter(NamespaceTxn txn, PathList list, String mount, byte[] prefix, long nowNs) {
        this.txn = txn;
        this.list = list;
        this.mount = mount;
        this.prefix = prefix;
        this.nowNs = nowNs;
        open.push(new Directory(new byte[0], Namespace.ROOT_INODE, false, null));
    }

    /**
     * Inserts all entries.
     *
     * @param prefix the directory that corresponds to the top of the list, without a leading slash
     */
    public static void insert(PathList list, NamespaceTxn txn, byte[] prefix, long nowNs, Runnable tick) {
        for (String mount : list.mounts()) {
            ListInserter inserter = new ListInserter(txn, list, mount, prefix, nowNs);
            list.read(mount, entry -> {
                tick.run();
                inserter.add(entry);
            });
            while (inserter.open.size() > 1) {
                inserter.closeDirectory();
            }
            inserter.flush();
        }
    }

    private byte[] withPrefix(byte[] path) {
        if (prefix.length == 0 || path.length == 0) {
            return prefix.length == 0 ? path : prefix;
        }
        byte[] whole = Arrays.copyOf(prefix, prefix.length + 1 + path.length);
        whole[prefix.length] = '/';
        System.arraycopy(path, 0, whole, prefix.length + 1, path.length);
        return whole;
    }

    private void add(PathEntry entry) {
        boolean isTop = entry.path.length == 0;
        entry.path = withPrefix(entry.path);
        if (entry.get(PathField.LIMIT_BYTES, 0) != 0 || entry.get(PathField.LIMIT_INODES, 0) != 0) {
            throw at(entry, new NamespaceException(Reason.UNSUPPORTED,
                    "COPY cannot set the quota that the input specifies; use nokv load"));
        }
        if (entry.path.length == 0) {
            return;
        }
        while (!entry.isBelow(open.element().path)) {
            closeDirectory();
        }
        if (isTop && openExisting(entry.path, entry)) {
            return;
        }
        openParent(entry.path, entry);
        long parent = open.element().inode;
        if (entry.isDirectory()) {
            createDirectory(entry.path, entry, true);
        } else if (entry.linkTo == null) {
            waiting.add(new Step(
                    new Mutation.Create(mount, parent, TreePaths.lastName(entry.path), entry.newInode(nowNs)), entry));
        } else {
            flush();
            long inode = lookUp(withPrefix(entry.linkTo), false).inode();
            apply(new Step(new Mutation.Link(mount, inode, parent, TreePaths.lastName(entry.path)), entry));
        }
        if (waiting.size() >= BATCH) {
            flush();
        }
    }

    /** Searches from the parent upwards, because a user may have rights in a directory without seeing its ancestors. */
    private void openParent(byte[] path, PathEntry entry) {
        int known = open.element().path.length;
        int slash = path.length - 1;
        while (slash > known && (path[slash] != '/' || !openExisting(Arrays.copyOf(path, slash), entry))) {
            slash--;
        }
        for (int i = slash + 1; i < path.length; i++) {
            if (path[i] == '/') {
                createDirectory(Arrays.copyOf(path, i), entry, false);
            }
        }
    }

    /** Opens a directory that existed before the statement, and returns false if there is none. */
    private boolean openExisting(byte[] path, PathEntry entry) {
        if (open.element().created) {
            return false;
        }
        try {
            Entry stored = lookUp(path, true);
            if (!stored.attributes().isDirectory()) {
                throw new NamespaceException(Reason.NOT_A_DIRECTORY,
                        "/" + NameEscapes.escape(path) + " is not a directory");
            }
            open.push(new Directory(path, stored.inode(), false, null));
            return true;
        } catch (NamespaceException e) {
            if (e.reason() == Reason.NOT_FOUND) {
                return false;
            }
            throw at(entry, e);
        }
    }

    private Entry lookUp(byte[] path, boolean followLast) {
        SelectedPaths paths = SelectedPaths.in(txn);
        Entry found = paths.lookup(new NamespacePath(mount, "/" + NameEscapes.escape(path)), txn, followLast);
        paths.add(mount, List.of(found.inode()));
        return found;
    }

    /** Creates and opens a directory: {@code entry} itself if it is {@code described}, else a parent of it. */
    private void createDirectory(byte[] path, PathEntry entry, boolean described) {
        NewInode inode = described ? entry.newInode(nowNs) : NewInode.directory(0755);
        Mutation create = new Mutation.Create(mount, open.element().inode, TreePaths.lastName(path), inode);
        open.push(new Directory(path, apply(new Step(create, entry)).entry().inode(), true, described ? entry : null));
    }

    /** Creating entries has changed the times of the directory. */
    private void closeDirectory() {
        Directory directory = open.pop();
        if (directory.entry != null) {
            addAttributes(directory.inode, directory.entry, waiting);
        }
    }

    private void addAttributes(long inode, PathEntry entry, List<Step> steps) {
        List<ContentChange> content = entry.contentChanges(entry.get(PathField.SIZE, 0));
        content.forEach(
                change -> steps.add(new Step(new Mutation.WriteContent(mount, inode, change, entry.mtimeNs()), entry)));
        entry.xattrs.forEach(xattr -> steps.add(
                new Step(new Mutation.SetXattr(mount, inode, xattr.name(), xattr.value(), Mutation.XattrMode.ANY),
                        entry)));
        Long mtime = entry.isDirectory() && entry.has(PathField.MTIME) ? entry.get(PathField.MTIME, 0) : null;
        Long ctime = entry.has(PathField.CTIME)
                && (entry.isDirectory() || !entry.xattrs.isEmpty() || !content.isEmpty())
                        ? entry.get(PathField.CTIME, 0)
                        : null;
        if (mtime != null || ctime != null) {
            steps.add(new Step(new Mutation.SetAttr(mount, inode, null, null, null, null, null, mtime, ctime), entry));
        }
    }

    private void flush() {
        List<MutationResult> results = applyAll(waiting);
        List<Step> attributes = new ArrayList<>();
        for (int i = 0; i < results.size(); i++) {
            if (waiting.get(i).mutation instanceof Mutation.Create) {
                addAttributes(results.get(i).entry().inode(), waiting.get(i).entry, attributes);
            }
        }
        applyAll(attributes);
        waiting.clear();
    }

    /** After a failure it repeats the steps one by one, to find the line. */
    private List<MutationResult> applyAll(List<Step> steps) {
        int mark = txn.mark();
        try {
            return txn.applyAll(steps.stream().map(Step::mutation).toList());
        } catch (NamespaceException e) {
            if (e.reason().retryable()) {
                throw e;
            }
            txn.rollbackTo(mark);
            return steps.stream().map(this::apply).toList();
        } finally {
            txn.release(mark);
        }
    }

    private MutationResult apply(Step step) {
        try {
            return txn.apply(step.mutation);
        } catch (NamespaceException e) {
            throw at(step.entry, e);
        }
    }

    private NamespaceException at(PathEntry entry, NamespaceException failure) {
        return new NamespaceException(failure.reason(), list.place(entry) + ": " + entry.shownPath() + ": "
                + failure.getMessage() + (failure.reason() == Reason.TOO_LARGE ? "; use nokv load" : ""), failure);
    }
}
