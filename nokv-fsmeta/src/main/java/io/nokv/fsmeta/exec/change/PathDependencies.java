package io.nokv.fsmeta.exec.change;

import io.nokv.base.memory.BoundedCache;
import io.nokv.base.tree.Ancestors;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.exec.read.AncestorCache;
import io.nokv.fsmeta.exec.read.FileParents;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The rows on which the paths and conditions of one transaction depend. The commit fails if one has changed. Not thread-safe.
 *
 * <p>A check of an ancestor's row would latch or lock it, so all changes below that ancestor would queue. The commit therefore
 * {@linkplain Txn#checkByTopic checks} the ancestor's {@linkplain Topic#ofPathComponent topic} instead. A move of a directory, a change of its
 * permissions and the removal of a symlink announce it. The removal of an empty directory does not, because it conflicts with every change that
 * depends on an entry of that directory.
 */
public final class PathDependencies {
    /** Further ancestors of a client's transaction are checked by row, because the transaction can spill such checks to disk. */
    private static final int MAX_ANCESTORS = 4_096;
    private static final int ANCESTOR_BYTES = 40;

    /** An ancestor: a directory, or one name of a symlink. */
    private record Ancestor(long mount, long inode, long parent, @Nullable FileName name) {
        static Ancestor of(long mount, long inode) {
            return new Ancestor(mount, inode, 0, null);
        }

        /** Returns the row that every announcing change writes. */
        byte[] key() {
            return name == null ? Keys.inode(mount, inode) : Keys.dentry(mount, parent, name);
        }

        long topic() {
            return Topic.ofPathComponent(mount, inode);
        }
    }

    private final Txn txn;
    private final TxnRunner runner;
    private final SequencedSet<Ancestor> ancestors = new LinkedHashSet<>();
    private final List<byte[]> rows = new ArrayList<>();
    /** A cache of the directories whose whole path has been added. */
    private final BoundedCache<Ancestor, Boolean> walked = new BoundedCache<>(
            MAX_ANCESTORS * (BoundedCache.ENTRY_BYTES + ANCESTOR_BYTES), (_, _) -> ANCESTOR_BYTES);

    PathDependencies(Txn txn, TxnRunner runner) {
        this.txn = txn;
        this.runner = runner;
    }

    /** Requires that a directory keeps its name and its permissions, unless it is removed when empty. */
    public void onDirectory(long mount, long directory) {
        ancestors.add(Ancestor.of(mount, directory));
    }

    /** Requires that a symlink keeps this name. */
    public void onSymlink(long mount, NamespaceReads.Found symlink) {
        ancestors.add(new Ancestor(mount, symlink.inode(), symlink.parent(), symlink.name()));
    }

    /** Requires that a row stays unchanged, or absent. */
    public void onRow(byte[] key) {
        rows.add(key);
    }

    /** Adds the directories among {@code inodes}, and all directories above any name of these inodes. Missing inodes are ignored. */
    public void onPathsOf(NamespaceReads reads, AncestorCache cache, List<Long> inodes) {
        List<Long> unknown = inodes.stream()
                .filter(inode -> inode > 0 && !Inodes.isRoot(inode)
                        && walked.get(Ancestor.of(reads.mount, inode)) == null)
                .distinct().toList();
        RemoteReads remote = unknown.size() > 1 ? reads.remote() : null;
        if (remote != null) {
            remote.prefetch(unknown.stream().map(inode -> Keys.inode(reads.mount, inode)).toList());
        }
        List<Long> files = new ArrayList<>();
        for (long inode : unknown) {
            if (!Inodes.mayBeDirectory(inode)) {
                files.add(inode);
            } else if (cache.exists(reads, inode)) {
                walk(reads, cache, inode);
            }
        }
        FileParents.of(reads, files).forEach(parent -> walk(reads, cache, parent));
    }

    /** Adds a symlink or directory that a path leads through, and all directories above it. */
    public void onComponent(NamespaceReads reads, AncestorCache cache, long inode) {
        add(Ancestor.of(reads.mount, inode));
        onPathsOf(reads, cache, List.of(inode));
    }

    private void walk(NamespaceReads reads, AncestorCache cache, long directory) {
        List<Ancestor> path = new ArrayList<>();
        for (Ancestors.Cursor at = cache.ancestors(reads).from(directory); !Inodes.isRoot(at.directory())
                && walked.get(Ancestor.of(reads.mount, at.directory())) == null; at.up()) {
            path.add(Ancestor.of(reads.mount, at.directory()));
        }
        // The upper directories come first, because more transactions share them.
        for (Ancestor ancestor : path.reversed()) {
            add(ancestor);
            walked.put(ancestor, true);
        }
    }

    private void add(Ancestor ancestor) {
        // A row that the transaction writes is checked anyway, and may not exist in the store.
        if (ancestors.contains(ancestor) || txn.written(ancestor.key()) != null) {
            return;
        }
        if (ancestors.size() < MAX_ANCESTORS) {
            ancestors.add(ancestor);
        } else {
            txn.check(ancestor.key());
        }
    }

    /** Drops the cached paths, after the transaction has moved a directory. */
    void directoryMoved() {
        walked.clear();
    }

    /** Returns a mark for {@link #rollbackTo}. */
    public int mark() {
        return ancestors.size();
    }

    /** Removes the ancestors that were added since the mark. */
    public void rollbackTo(int mark) {
        walked.clear();
        while (ancestors.size() > mark) {
            ancestors.removeLast();
        }
    }

    /**
     * Returns the key of an ancestor that has changed after the transaction's version, or null.
     *
     * @param later opens the version to compare with; it is not called if no topic has changed
     */
    public byte @Nullable [] findChanged(Supplier<View> later) {
        if (ancestors.isEmpty()) {
            return null;
        }
        List<byte[]> keys = ancestors.stream()
                .filter(ancestor -> runner.commitLog().lastChange(ancestor.topic()) > txn.version())
                .map(Ancestor::key).toList();
        View view = keys.isEmpty() ? null : later.get();
        if (view == null || view.version() <= txn.version()) {
            return null;
        }
        List<View.Versioned> now = view.multiGetVersioned(keys);
        for (int i = 0; i < keys.size(); i++) {
            if (now.get(i) == null || now.get(i).version() > txn.version()) {
                return keys.get(i);
            }
        }
        return null;
    }

    /** Adds the checks to the transaction. */
    void prepareCommit() {
        if (txn.isReadOnly()) {
            // Such a transaction takes effect at its read version.
            return;
        }
        rows.forEach(txn::check);
        ancestors.forEach(ancestor -> txn.checkByTopic(ancestor::key, ancestor.topic()));
    }
}
