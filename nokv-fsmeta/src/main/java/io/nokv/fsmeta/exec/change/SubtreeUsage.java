package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.read.RowPrefetch;
import io.nokv.fsmeta.exec.read.SubtreeDirectories;
import io.nokv.fsmeta.exec.read.TreeUsage;
import io.nokv.fsmeta.exec.support.InodeSet;
import io.nokv.fsmeta.exec.support.Limits;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.Usage;
import io.nokv.fsmeta.record.inode.InodeRecord;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/** The usage of the entries below a directory, as quota scopes count it. */
final class SubtreeUsage {
    private SubtreeUsage() {}

    /**
     * Moves the usage below {@code directory} from the scopes around its old parent to those around its new one. A hard-linked inode is unaffected
     * in a scope where it has a name outside the subtree. The commit checks the counters that were read. TOO_LARGE.
     */
    static void move(MountChanges m, Effects effects, long directory, long fromParent, long toParent) {
        long[] left = difference(m.scopesAround(fromParent), m.scopesAround(toParent));
        long[] entered = difference(m.scopesAround(toParent), m.scopesAround(fromParent));
        InodeSet directories = new InodeSet();
        Map<Long, Integer> linkedNames = new LinkedHashMap<>();
        Usage moved = Usage.NONE;
        SubtreeDirectories walk = SubtreeDirectories.all(m.reads, directory, state -> state.entries() > 0);
        int count = 0;
        for (SubtreeDirectories.Visited at = walk.next(); at != null; at = walk.next()) {
            m.txn.check(Keys.directory(m.mount, at.inode()));
            if (++count > Limits.MAX_TRANSACTION_KEYS || m.changes.isTooLarge()) {
                throw new NamespaceException(Reason.TOO_LARGE,
                        "cannot move directory " + directory + " between quotas: it contains more than "
                                + Limits.MAX_TRANSACTION_KEYS + " directories; move it in smaller parts");
            }
            directories.add(at.inode());
            moved = moved.plus(at.counts().bytes(), at.counts().inodes());
            if (at.counts().entries() > at.counts().directories()) {
                TreeUsage.forEachLinked(walk.reads(), at.inode(), inode -> linkedNames.merge(inode, 1, Integer::sum));
            }
        }
        RowPrefetch rows = new RowPrefetch(m.reads).ancestors(true);
        linkedNames.keySet().forEach(rows::inode);
        rows.run();
        for (Map.Entry<Long, Integer> linked : linkedNames.entrySet()) {
            long inode = linked.getKey();
            InodeRecord.Whole whole = (InodeRecord.Whole) m.reads.requireWhole(inode).record();
            if (whole.links() == linked.getValue()) {
                continue;
            }
            long size = whole.body().size();
            if (directories.contains(whole.home())) {
                moved = moved.plus(-size, -1);
            } else {
                m.txn.check(Keys.directory(m.mount, whole.home()));
            }
            LinkedScopes.withoutName(m, inode, left, directories::contains)
                    .forEach(scope -> effects.chargeScope(scope, -size, -1));
            LinkedScopes.withoutName(m, inode, entered, directories::contains)
                    .forEach(scope -> effects.chargeScope(scope, size, 1));
        }
        for (long scope : left) {
            effects.chargeScope(scope, -moved.bytes(), -moved.inodes());
        }
        for (long scope : entered) {
            effects.chargeScope(scope, moved.bytes(), moved.inodes());
        }
    }

    private static long[] difference(long[] scopes, long[] sortedOthers) {
        return Arrays.stream(scopes).filter(scope -> Arrays.binarySearch(sortedOthers, scope) < 0).toArray();
    }
}
