package io.nokv.sql.exec.join;

import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.StreamingOperator;
import io.nokv.sql.exec.scan.StoredScan;
import org.jspecify.annotations.Nullable;

/**
 * The choice of the side that drives a join of a permanent table. Plans are cached and know no sizes, so each execution estimates the rows of both
 * sides. That costs a fraction of the plan that it chooses.
 *
 * @param table the scan of the table in the plans
 * @param other reads as many rows as the other side does
 * @param fromTable reads the table, and looks up the other side
 * @param fromOther reads the other side, and looks up the table; null if the table has no index for that
 * @param hashed keeps the other side in a hash table, and reads the table
 */
public record JoinChoice(StoredScan table, Operator other, Operator fromTable, @Nullable Operator fromOther,
        Operator hashed) implements StreamingOperator {
    /** So few rows of the table drive the join, whatever the size of the other side is. */
    private static final long FEW_ROWS = 256;

    /** A larger other side may not fit into a statement's memory. */
    private static final long MAX_HASHED_ROWS = 250_000;

    /** The table must be so many times larger than the other side for lookups to take less time than its scan. */
    private static final long ROWS_PER_LOOKUP = 64;

    @Override
    public Cursor open(Execution x, ReadRequest request) {
        return x.memos().stateOf(this, () -> choose(x)).open(x, request);
    }

    private Operator choose(Execution x) {
        long tableRows = table.estimateRows(x, MAX_HASHED_ROWS);
        if (tableRows <= FEW_ROWS) {
            return fromTable;
        }
        long limit = Math.min(tableRows, MAX_HASHED_ROWS);
        long otherRows = count(other, limit, x);
        if (otherRows > limit) {
            return fromTable;
        }
        return fromOther != null && otherRows * ROWS_PER_LOOKUP < tableRows ? fromOther : hashed;
    }

    /** Returns the number of rows, or one more than the limit. */
    private static long count(Operator rows, long limit, Execution x) {
        long count = 0;
        long used = x.budget().used();
        try (Cursor cursor = rows.open(x)) {
            while (count <= limit && cursor.next() != null) {
                count++;
            }
        }
        x.budget().release(x.budget().used() - used);
        return count;
    }
}
