package io.nokv.fsmeta.exec.change;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.txn.View;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/**
 * Quota accounting of hard-linked inodes. Such an inode counts once in every directory scope that contains at least one of its names, so the usage
 * of a scope equals what {@code Du} reports. The counters of directories and the usage of the mount count it only in its accounting directory.
 */
final class LinkedScopes {
    private LinkedScopes() {}

    /** Charges the inode in the scopes that it enters with a name in {@code directory}. Call before the link row is written. */
    static void beforeNameAdded(MountChanges m, Effects effects, long inode, InodeRecord.Whole whole, long directory) {
        for (long scope : withoutName(m, inode, m.scopesAround(directory), NamespaceReads.NONE)) {
            effects.chargeScope(scope, whole.body().size(), 1);
        }
        effects.conflictWithMoves(whole.home());
    }

    /** Discharges the inode from the scopes that it leaves with a name in {@code directory}. Call after the link row is deleted. */
    static void afterNameRemoved(MountChanges m, Effects effects, long inode, InodeRecord.Whole whole, long directory) {
        for (long scope : withoutName(m, inode, m.scopesAround(directory), NamespaceReads.NONE)) {
            effects.chargeScope(scope, -whole.body().size(), -1);
        }
        effects.conflictWithMoves(whole.home());
    }

    /** Charges a change of size in the accounting directory and in every scope that contains a name of the inode. */
    static void resized(MountChanges m, Effects effects, long inode, long home, long bytes) {
        effects.chargeLinked(home, bytes, 0);
        m.dependencies.onPlace(inode);
        if (!m.quotas().hasScopesBelowRoot()) {
            return;
        }
        Set<Long> scopes = new TreeSet<>();
        for (long parent = nextParent(m, inode, 0); parent != 0; parent = nextParent(m, inode, parent)) {
            for (long scope : m.scopesAround(parent)) {
                scopes.add(scope);
            }
        }
        scopes.forEach(scope -> effects.chargeScope(scope, bytes, 0));
    }

    /** Returns those of {@code scopes} that contain no name of the inode, not counting names in {@code ignored} directories. */
    static Set<Long> withoutName(MountChanges m, long inode, long[] scopes, LongPredicate ignored) {
        Set<Long> left = new TreeSet<>();
        for (long scope : scopes) {
            left.add(scope);
        }
        long parent = 0;
        while (!left.isEmpty()) {
            parent = nextParent(m, inode, parent);
            if (parent == 0) {
                break;
            }
            if (!ignored.test(parent)) {
                for (long scope : m.scopesAround(parent)) {
                    left.remove(scope);
                }
            }
        }
        return left;
    }

    /** Returns the next directory above number {@code after} that has a name of the inode, or 0. One seek skips all names of a directory. */
    private static long nextParent(MountChanges m, long inode, long after) {
        try (View.Rows rows = m.txn.scan(Keys.linkNamesIn(m.mount, inode, after + 1),
                Bytes.prefixEnd(Keys.linkNames(m.mount, inode)), false)) {
            return rows.next() ? ((RowKey.LinkName) RowKey.parse(rows.key())).parent() : 0;
        }
    }
}
