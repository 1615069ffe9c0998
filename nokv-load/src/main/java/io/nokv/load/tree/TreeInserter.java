package io.nokv.load.tree;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.Reason;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Inserts a stream of entries in depth-first order in the caller's transaction, and creates missing parents. As with INSERT, an existing
 * path is an error. It belongs to one thread.
 */
public final class TreeInserter implements Consumer<PathEntry> {
    private static final int BATCH = 500;

    /** A lookup of paths in the transaction. */
    @FunctionalInterface
    public interface PathLookup {
        /**
         * Returns the entry at a path without a leading slash, and makes the transaction depend on that path.
         *
         * @throws NamespaceException NOT_FOUND if there is none
         */
        Entry find(byte[] path, boolean followLast);
    }

    private final NamespaceTxn txn;
    private final TreeSource source;
    private final PathLookup paths;
    private final byte[] prefix;
    private final EntryPlanner planner;
    /** The directories on the way to the current entry. One that existed before has no {@link Directory#entry}. */
    private final Deque<Directory> open = new ArrayDeque<>();

    /** @param prefix the directory that corresponds to the top of the source, without a leading slash */
    public TreeInserter(NamespaceTxn txn, String mount, byte[] prefix, TreeSource source, PathLookup paths,
            long nowNs) {
        this.txn = txn;
        this.source = source;
        this.paths = paths;
        this.prefix = prefix;
        this.planner = new EntryPlanner(mount, source, ScanRecord.NONE, new StepBatch(BATCH, source, this::apply),
                nowNs);
        pushExisting(new byte[0], Namespace.ROOT_INODE);
    }

    @Override
    public void accept(PathEntry entry) {
        boolean isTop = entry.path.length == 0;
        entry.path = TreePaths.join(prefix, entry.path);
        if (entry.get(EntryField.LIMIT_BYTES, 0) != 0 || entry.get(EntryField.LIMIT_INODES, 0) != 0) {
            throw StepBatch.at(source, entry, new NamespaceException(Reason.UNSUPPORTED,
                    "COPY cannot set the quota that the input specifies; use nokv load"));
        }
        if (entry.path.length == 0) {
            return;
        }
        EntryAcls.correct(entry);
        while (!TreePaths.isBelow(entry.path, open.element().path)) {
            closeDirectory();
        }
        if (isTop && openExisting(entry.path, entry)) {
            return;
        }
        openParent(entry);
        if (entry.isDirectory()) {
            createDirectory(entry.path, entry, entry);
        } else if (entry.linkTo == null) {
            planner.create(open.element(), TreePaths.lastName(entry.path), entry);
        } else {
            planner.batch.commit();
            long inode = paths.find(TreePaths.join(prefix, entry.linkTo), false).inode();
            planner.link(open.element(), TreePaths.lastName(entry.path), inode, entry);
        }
        planner.batch.endEntry();
    }

    /** Applies everything that is left. */
    public void finish() {
        while (open.size() > 1) {
            closeDirectory();
        }
        planner.batch.commit();
    }

    /** Searches from the parent upwards, because a user may have rights in a directory without seeing its ancestors. */
    private void openParent(PathEntry entry) {
        byte[] path = entry.path;
        int known = open.element().path.length;
        int slash = path.length - 1;
        while (slash > known && (path[slash] != '/' || !openExisting(Arrays.copyOf(path, slash), entry))) {
            slash--;
        }
        for (int i = slash + 1; i < path.length; i++) {
            if (path[i] == '/') {
                createDirectory(Arrays.copyOf(path, i), null, entry);
            }
        }
    }

    /** Opens a directory that exists already, and returns false if there is none. */
    private boolean openExisting(byte[] path, PathEntry cause) {
        if (open.element().empty) {
            return false;
        }
        if (planner.batch.createsDirectories()) {
            // A symlink may give one of these directories a second path.
            planner.batch.commit();
        }
        try {
            Entry stored = paths.find(path, true);
            if (!stored.attributes().isDirectory()) {
                throw new NamespaceException(Reason.NOT_A_DIRECTORY,
                        "/" + NameEscapes.escape(path) + " is not a directory");
            }
            pushExisting(path, stored.inode());
            return true;
        } catch (NamespaceException e) {
            if (e.reason() == Reason.NOT_FOUND) {
                return false;
            }
            throw StepBatch.at(source, cause, e);
        }
    }

    private void pushExisting(byte[] path, long inode) {
        Directory directory = new Directory(open.peek(), path);
        directory.inode = inode;
        open.push(directory);
    }

    /** @param entry null for a parent that the source only implies */
    private void createDirectory(byte[] path, @Nullable PathEntry entry, PathEntry cause) {
        Directory directory = new Directory(open.element(), path);
        directory.entry = entry;
        directory.empty = true;
        if (entry == null) {
            createParent(directory, cause);
        } else {
            planner.createDirectory(directory, cause);
        }
        open.push(directory);
    }

    /** Creates a directory that a concurrent transaction may create too. */
    private void createParent(Directory directory, PathEntry cause) {
        if (open.element().inode < 0) {
            planner.batch.commit();
        }
        try {
            directory.inode = txn.createParent(planner.creationOf(directory)).entry().inode();
        } catch (NamespaceException e) {
            throw StepBatch.at(source, cause, e);
        }
    }

    private void closeDirectory() {
        Directory directory = open.pop();
        if (directory.entry != null) {
            planner.completeNew(directory, directory.entry);
        }
    }

    /** An open transaction does not resolve references to earlier steps. The creates therefore run first, one level of the tree at a time. */
    private List<MutationResult> apply(List<Mutation> steps) {
        MutationResult[] results = new MutationResult[steps.size()];
        List<Integer> remaining = IntStream.range(0, steps.size()).boxed().toList();
        while (!remaining.isEmpty()) {
            List<Integer> creates = remaining.stream()
                    .filter(index -> steps.get(index) instanceof Mutation.Create create
                            && (create.parent() >= 0 || results[(int) (-1 - create.parent())] != null))
                    .toList();
            List<Integer> wave = creates.isEmpty() ? remaining : creates;
            List<MutationResult> applied = applyAll(wave,
                    wave.stream().map(index -> resolve(steps.get(index), results)).toList());
            for (int i = 0; i < wave.size(); i++) {
                results[wave.get(i)] = applied.get(i);
            }
            remaining = remaining.stream().filter(index -> results[index] == null).toList();
        }
        return List.of(results);
    }

    private static Mutation resolve(Mutation step, MutationResult[] results) {
        return switch (step) {
            case Mutation.Create s -> new Mutation.Create(s.mount(), resolve(s.parent(), results), s.name(), s.inode());
            case Mutation.SetAttr s -> s.of(resolve(s.inode(), results));
            case Mutation.WriteContent s -> s.of(resolve(s.inode(), results));
            case Mutation.SetXattr s ->
                new Mutation.SetXattr(s.mount(), resolve(s.inode(), results), s.name(), s.value(), s.mode());
            default -> step;
        };
    }

    private static long resolve(long inode, MutationResult[] results) {
        return inode >= 0 ? inode : results[(int) (-1 - inode)].entry().inode();
    }

    /** After a failure it repeats the steps one by one, to find the index of the one that fails. */
    private List<MutationResult> applyAll(List<Integer> indexes, List<Mutation> steps) {
        int mark = txn.mark();
        try {
            return txn.applyAll(steps);
        } catch (NamespaceException e) {
            if (e.reason().retryable()) {
                throw e;
            }
            txn.rollbackTo(mark);
            return IntStream.range(0, steps.size()).mapToObj(i -> applyOne(indexes.get(i), steps.get(i))).toList();
        } finally {
            txn.release(mark);
        }
    }

    private MutationResult applyOne(int index, Mutation step) {
        try {
            return txn.apply(step);
        } catch (NamespaceException e) {
            throw e.inStep(index);
        }
    }
}
