package io.nokv.fsmeta.fsck;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.exec.totals.TotalsReader;
import io.nokv.fsmeta.exec.totals.TotalsView;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.usage.DirectoryTotals;
import io.nokv.fsmeta.record.usage.TotalsHeader;
import io.nokv.fsmeta.record.usage.TotalsPage;
import io.nokv.fsmeta.txn.TxnRunner;

/**
 * The comparison of a mount's subtree totals with the counters and parents of its directories, by a checksum that spans can compute separately.
 *
 * <p>The checksum is the sum of each directory's own counters, weighted by a hash of the directory. A directory's own counters are its totals minus
 * those of its children. So the same sum results from weighting each directory's totals by its own hash minus the hash of its parent.
 */
final class TotalsCheck {
    private long checksum;

    private TotalsCheck() {}

    /** Throws CORRUPTION if a header or page cannot be decoded. */
    static void row(RowKey.Totals key, byte[] value) {
        var _ = key.page() == 0 ? TotalsHeader.decode(value) : TotalsPage.decode(key.page(), value);
    }

    /** Returns the term of the checksum for the own counters of a directory. */
    static long term(long directory, DirectoryTotals own) {
        return weight(directory) * combine(own) + edge(directory, own.parent());
    }

    /** Reports a finding unless the totals have the checksum of the directories. Totals that no reader can use are not compared. */
    static void compare(CheckContext context, TxnRunner runner, long expected) {
        TotalsCheck check = new TotalsCheck();
        try {
            TotalsView totals = TotalsReader.stored(runner, context.view, context.mount.number(), context.mount.name());
            if (totals == null) {
                return;
            }
            totals.forEach(check::add);
            if (check.checksum == expected) {
                return;
            }
        } catch (NokvException e) {
            if (e.code() != FailureCode.CORRUPTION) {
                throw e;
            }
        }
        context.finding(Finding.Kind.TOTALS, 0, null,
                "the subtree totals do not match the counters of the directories; run nokv quota check --repair");
    }

    private void add(long directory, DirectoryTotals totals) {
        checksum += term(directory, totals) - weight(totals.parent()) * combine(totals);
    }

    private static long weight(long directory) {
        return directory == 0 ? 0 : mix(directory) | 1;
    }

    private static long edge(long directory, long parent) {
        return parent == 0 ? 0 : mix(mix(directory) + parent);
    }

    private static long combine(DirectoryTotals counts) {
        return counts.entries() * 0x9E3779B97F4A7C15L + counts.directories() * 0xC2B2AE3D27D4EB4FL
                + counts.inodes() * 0x165667B19E3779F9L + counts.allocatedBytes() * 0xD6E8FEB86659FD93L
                + counts.bytes();
    }

    private static long mix(long value) {
        long mixed = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }
}
