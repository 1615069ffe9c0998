package io.nokv.fsmeta.exec.index;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.XattrIndex;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.settings.MountRecord;
import io.nokv.fsmeta.record.settings.MountRecord.IndexState;
import io.nokv.fsmeta.txn.RowErasure;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.function.BooleanSupplier;

/**
 * Removes the rows of a large dropped index as one range. That affects all versions, so it must wait until no readable version has the index. Deleting
 * the rows one by one would free their space no earlier.
 */
final class IndexErasure {
    /** A smaller index is deleted in one transaction, which frees its number at once. */
    private static final int MIN_ROWS = 4_096;

    private IndexErasure() {}

    /**
     * Erases the rows of a dropped index if that is possible and worthwhile.
     *
     * @param latest the latest state of the mount
     * @param retireNumber durably keeps later indexes from taking the number, and returns false if the index is gone
     * @return false if the caller should try again later, and true if it should delete the remaining rows now
     */
    static boolean tryErase(TxnRunner runner, long mount, MountRecord latest, long index, Span rows,
            BooleanSupplier retireNumber) {
        RowErasure ranges = runner.rowErasure();
        // Waiting indexes count towards the limit of the mount, so they must leave room for new ones.
        if (ranges == null || latest.purged() || latest.indexes().size() > XattrIndex.MOST / 2
                || isSmall(runner.latest(), rows)) {
            return true;
        }
        // In this order: until then, another leader can remove the index and give its number to a new one.
        if ((latest.retiredIndexes() < index && !retireNumber.getAsBoolean())
                || isReadable(runner, ranges, mount, index)) {
            return false;
        }
        ranges.erase(rows);
        return true;
    }

    private static boolean isSmall(View view, Span span) {
        try (View.Rows rows = view.scan(span.from(), span.to(), false)) {
            int count = 0;
            while (count < MIN_ROWS && rows.next()) {
                count++;
            }
            return count < MIN_ROWS;
        }
    }

    /** Returns whether a readable version has an index with this number. It may be an earlier index, whose old rows are in the same range. */
    private static boolean isReadable(TxnRunner runner, RowErasure ranges, long mount, long index) {
        byte[] key = Keys.mount(mount);
        try {
            for (long version = runner.readVersion(); version != 0;) {
                View.Versioned row = runner.viewAt(version).getVersioned(key);
                if (row == null) {
                    return false;
                }
                if (NamespaceReads.decoded(key, row.value(), MountRecord::decode).indexes().stream()
                        .anyMatch(listed -> listed.id() == index && listed.state() != IndexState.DROPPED)) {
                    return true;
                }
                version = ranges.readableAtOrBefore(row.version() - 1);
            }
            return false;
        } catch (NokvException e) {
            if (e.code() != FailureCode.VERSION_TOO_OLD) {
                throw e;
            }
            // The safe point has moved meanwhile, and older versions were not checked.
            return true;
        }
    }
}
