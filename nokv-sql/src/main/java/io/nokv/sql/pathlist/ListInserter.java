package io.nokv.sql.pathlist;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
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
            throw at(entry, new NamespaceException(Reason.UNSUPPORTED, "a quota cannot be set in a transaction; use nokv load"));
        }
        if (entry.path.length == 0) {
            return;
        }
        while (!entry.isBelow(open.element().path)) {
            closeDirectory();
        }
        for (int i = open.element().path.length + 1; i < entry.path.length; i++) {
            if (entry.path[i] == '/') {
                openDirectory(Arrays.copyOf(entry.path, i), entry, false, true);
            }
        }
        long parent = open.element().inode;
        if (entry.isDirectory()) {
            openDirectory(entry.path, entry, true, isTop);
        } else if (entry.linkTo == null) {
            waiting.add(new Step(new Mutation.Create(mount, parent, TreePaths.lastName(entry.path), entry.newInode(nowNs)), entry));
        } else {
            flush();
            byte[] first = NameEscapes.unescape("/" + NameEscapes.escape(withPrefix(entry.linkTo)));
            long inode = txn.lookupPath(mount, first, false).inode();
            apply(new Step(new Mutation.Link(mount, inode, parent, TreePaths.lastName(entry.path)), entry));
        }
        if (waiting.size() >= BATCH) {
            flush();
        }
    }

    /** @param described whether {@code entry} is the directory itself, and not an entry below it */
    private void openDirectory(byte[] path, PathEntry entry, boolean described, boolean mayExist) {
        Directory parent = open.element();
        FileName name = TreePaths.lastName(path);
        Entry stored = parent.created || !mayExist
                ? null
                : txn.batchLookup(mount, List.of(new EntryKey(parent.inode, name))).getFirst();
        if (stored != null && !stored.attributes().isDirectory()) {
            throw at(entry, new NamespaceException(Reason.NOT_A_DIRECTORY, "/" + NameEscapes.escape(path) + " is not a directory"));
        }
        if (stored != null) {
            open.push(new Directory(path, stored.inode(), false, null));
            return;
        }
        NewInode inode = described ? entry.newInode(nowNs) : NewInode.directory(0755);
        long created = apply(new Step(new Mutation.Create(mount, parent.inode, name, inode), entry)).entry().inode();
        open.push(new Directory(path, created, true, described ? entry : null));
    }

    /** Creating entries has changed the times of the directory. */
    private void closeDirectory() {
        Directory directory = open.pop();
        if (directory.entry != null) {
            addAttributes(directory.inode, directory.entry, waiting);
        }
    }

    private void addAttributes(long inode, PathEntry entry, List<Step> steps) {
        entry.xattrs.forEach(xattr -> steps.add(
                new Step(new Mutation.SetXattr(mount, inode, xattr.name(), xattr.value(), Mutation.XattrMode.ANY), entry)));
        Long mtime = entry.isDirectory() && entry.has(PathField.MTIME) ? entry.get(PathField.MTIME, 0) : null;
        Long ctime = entry.has(PathField.CTIME) && (entry.isDirectory() || !entry.xattrs.isEmpty())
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
