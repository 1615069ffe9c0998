package io.nokv.sql.exec;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The paths by which one execution selects the rows that it changes or locks. The transaction conflicts with a concurrent change of these paths. For
 * a statement that uses no paths, or that only reads, nothing is recorded. Used by one thread.
 */
public final class SelectedPaths {
    private static final SelectedPaths NONE = new SelectedPaths(null);

    private final @Nullable NamespaceTxn txn;

    private SelectedPaths(@Nullable NamespaceTxn txn) {
        this.txn = txn;
    }

    /** Returns a recorder for a change that has no plan. */
    public static SelectedPaths in(NamespaceTxn txn) {
        return new SelectedPaths(txn);
    }

    /** Makes an execution record its paths in {@code txn}. Call it before the execution starts. */
    public static void track(Execution execution, NamespaceTxn txn) {
        execution.memos().stateOf(SelectedPaths.class, () -> new SelectedPaths(txn));
    }

    public static SelectedPaths of(Execution execution) {
        return execution.memos().stateOf(SelectedPaths.class, () -> NONE);
    }

    /** Records the paths of inodes. For an entry, pass its directory. */
    public void add(String mount, List<Long> inodes) {
        if (txn != null && !inodes.isEmpty()) {
            txn.dependOnPaths(mount, inodes);
        }
    }

    /** Resolves a path, and records the symlinks that it leads through. They are not among the ancestors of the result. */
    public Entry lookup(NamespacePath path, NamespaceView view, boolean followLast) {
        if (txn == null || txn.version() != view.version()) {
            return path.lookup(view, followLast);
        }
        List<Long> detours = new ArrayList<>(0);
        long[] last = {Namespace.ROOT_INODE};
        Entry found = view.lookupPath(path.mount(), NameEscapes.unescape(path.path()), followLast, (parent, inode) -> {
            if (parent != last[0]) {
                detours.add(last[0]);
            }
            last[0] = inode;
            return true;
        });
        if (found.inode() != last[0]) {
            detours.add(last[0]);
        }
        detours.forEach(inode -> txn.dependOnComponent(path.mount(), inode));
        return found;
    }

    /** Like {@link #lookup}, for a path that must lead to a directory. */
    public Entry directory(NamespacePath path, NamespaceView view) {
        return path.requireDirectory(lookup(path, view, true));
    }
}
