package io.nokv.fsmeta.exec.change;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.txn.View;
import java.util.Arrays;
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
        for (long scope : withoutNameAround(m, inode, whole, directory)) {
            effects.chargeScope(scope, whole.body().size(), 1);
        }
        effects.conflictWithMoves(whole.home());
    }

    /** Discharges the inode from the scopes that it leaves with a name in {@code directory}. Call after the link row is deleted. */
    static void afterNameRemoved(MountChanges m, Effects effects, long inode, InodeRecord.Whole whole, long directory) {
        for (long scope : withoutNameAround(m, inode, whole, directory)) {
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

    /**
     * Returns the scopes around a directory that contain no name of the inode. Directories of one tree tend to have
     * close numbers, so a search among many names goes outwards from this directory.
     */
    private static Set<Long> withoutNameAround(MountChanges m, long inode, InodeRecord.Whole whole, long directory) {
        long[] scopes = m.scopesAround(directory);
        if (scopes.length == 0 || whole.links() < FirstNames.MANY) {
            return withoutName(m, inode, scopes, NamespaceReads.NONE);
        }
        Set<Long> left = new TreeSet<>();
        Arrays.stream(scopes).forEach(left::add);
        removeScopes(m, left, nextParent(m, inode, 0));
        long above = directory - 1;
        long below = directory;
        for (boolean hasAbove = true; !left.isEmpty() && (hasAbove || below != 0);) {
            if (hasAbove) {
                above = nextParent(m, inode, above);
                hasAbove = above != 0;
                removeScopes(m, left, above);
            }
            if (below != 0 && !left.isEmpty()) {
                below = previousParent(m, inode, below);
                removeScopes(m, left, below);
            }
        }
        return left;
    }

    /** Removes the scopes around a directory from a set. The directory 0 has none. */
    private static void removeScopes(MountChanges m, Set<Long> scopes, long directory) {
        if (directory != 0) {
            Arrays.stream(m.scopesAround(directory)).forEach(scopes::remove);
        }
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

    /** Returns the last directory below number {@code before} that has a name of the inode, or 0. */
    private static long previousParent(MountChanges m, long inode, long before) {
        try (View.Rows rows = m.txn.scan(Keys.linkNames(m.mount, inode), Keys.linkNamesIn(m.mount, inode, before),
                true)) {
            return rows.next() ? ((RowKey.LinkName) RowKey.parse(rows.key())).parent() : 0;
        }
    }
}
