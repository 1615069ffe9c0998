package io.nokv.fsmeta.exec.change;

import io.nokv.base.tree.Ancestors;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;

/**
 * The checks for a directory that gets another parent. The commit verifies the I rows on the paths from both parents up to, but not including, their
 * lowest common ancestor. Every move of a directory writes its I row, so at the commit both parents are still below that ancestor by the same paths.
 *
 * <p>That excludes a cycle: the directory is below the ancestor, so it is not above it, and it is not on the new parent's path. It also means that the
 * move stays in one tree, wherever the ancestor has gone. Moves in different subtrees, or below the same ancestors, check no common row.
 *
 * <p>Parents without a common ancestor are on different sides of the trash, and both paths are verified up to their roots. The reclaimer empties a
 * directory by its number, so no directory may leave {@link Inodes#RECLAIMED}.
 */
final class MoveCheck {
    private MoveCheck() {}

    /** Throws INTO_ITSELF if the directory would be below itself, and NOT_FOUND if it is being reclaimed. */
    static void run(MountChanges m, long directory, long fromParent, long toParent) {
        SequencedSet<Long> from = new LinkedHashSet<>(List.of(fromParent));
        SequencedSet<Long> to = new LinkedHashSet<>(List.of(toParent));
        Ancestors.Cursor aboveFrom = m.reads.ancestors().from(fromParent);
        Ancestors.Cursor aboveTo = m.reads.ancestors().from(toParent);
        long ancestor = 0;
        while (ancestor == 0 && !(Inodes.isRoot(aboveFrom.directory()) && Inodes.isRoot(aboveTo.directory()))) {
            ancestor = climb(aboveTo, to, from);
            if (ancestor == 0) {
                ancestor = climb(aboveFrom, from, to);
            }
        }
        if (to.contains(directory)) {
            throw new NamespaceException(Reason.INTO_ITSELF, "cannot move directory " + directory + " of mount "
                    + m.reads.mountName + " into its own subtree (directory " + toParent + ")");
        }
        if (ancestor == 0) {
            if (from.getLast() == Inodes.RECLAIMED) {
                throw TrashKnowledge.removedForGood(m, fromParent);
            }
            m.trashCrossed();
        }
        checkBelow(m, from, ancestor);
        checkBelow(m, to, ancestor);
    }

    /** Extends {@code path} by one directory. Returns that directory if {@code other} contains it, and otherwise 0. */
    private static long climb(Ancestors.Cursor cursor, Set<Long> path, Set<Long> other) {
        if (!cursor.up()) {
            return 0;
        }
        path.add(cursor.directory());
        return other.contains(cursor.directory()) ? cursor.directory() : 0;
    }

    private static void checkBelow(MountChanges m, SequencedSet<Long> path, long ancestor) {
        for (long at : path) {
            if (at == ancestor || Inodes.isRoot(at)) {
                return;
            }
            m.txn.check(Keys.inode(m.mount, at));
        }
    }
}
