package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The rows on which the paths and conditions of one transaction depend. The commit fails if one has changed. Not thread-safe.
 *
 * <p>A check of an ancestor's row would latch or lock it, so all changes below that ancestor would queue. The commit therefore requires the
 * ancestor's {@linkplain Topic#ofPathComponent topic} instead. A move of a directory, a change of its permissions and the removal of a symlink
 * announce it. The removal of an empty directory does not, because it conflicts with every change that depends on an entry of that directory.
 *
 * <p>Many inodes share a topic. If a topic has moved, the commit checks the row instead, so unrelated renames cannot starve a transaction.
 */
public final class PathDependencies {
    /** An ancestor: a directory, or one name of a symlink. */
    private record Ancestor(long mount, long inode, long parent, @Nullable FileName name) {
        /** Returns the row that every announcing change writes. */
        byte[] key() {
            return name == null ? Keys.inode(mount, inode) : Keys.dentry(mount, parent, name);
        }
    }

    private final Set<Ancestor> ancestors = new LinkedHashSet<>();
    private final List<byte[]> rows = new ArrayList<>();

    PathDependencies() {}

    /** Requires that a directory keeps its name and its permissions, unless it is removed when empty. */
    public void onDirectory(long mount, long directory) {
        ancestors.add(new Ancestor(mount, directory, 0, null));
    }

    /** Requires that a symlink keeps this name. */
    public void onSymlink(long mount, NamespaceReads.Found symlink) {
        ancestors.add(new Ancestor(mount, symlink.inode(), symlink.parent(), symlink.name()));
    }

    /** Requires that a row stays unchanged, or absent. */
    public void onRow(byte[] key) {
        rows.add(key);
    }

    /** Adds the checks to the transaction. Without {@code usesTopics} it checks the row of every ancestor. */
    void prepareCommit(Txn txn, TxnRunner runner, boolean usesTopics) {
        if (txn.isReadOnly()) {
            // Such a transaction takes effect at its read version.
            return;
        }
        rows.forEach(txn::check);
        for (Ancestor ancestor : ancestors) {
            long topic = Topic.ofPathComponent(ancestor.mount(), ancestor.inode());
            if (usesTopics && runner.lastChange(topic) <= txn.version()) {
                txn.requireUnchanged(topic, txn.version());
            } else {
                txn.check(ancestor.key());
            }
        }
    }
}
