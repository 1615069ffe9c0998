package io.nokv.sql.exec.joinorder;

import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;

/** The size of a built-in or temporary table, from a count of the rows within its key bounds. */
public final class CountedInput implements InputSize {
    /** The assumed size until the count ends. It makes the join look the table up if it can. */
    private static final double UNKNOWN_ROWS = 1e9;
    private static final double FILTER_SELECTIVITY = 0.25;

    private final Operator extent;
    private final boolean isFiltered;
    private final Execution x;
    private long count;
    private boolean isComplete;

    /** @param extent has one row for each row that the input reads */
    public CountedInput(Operator extent, boolean isFiltered, Execution x) {
        this.extent = extent;
        this.isFiltered = isFiltered;
        this.x = x;
    }

    @Override
    public boolean measure(long limit) {
        if (isComplete) {
            return false;
        }
        long used = x.budget().used();
        count = 0;
        try (Cursor rows = extent.open(x)) {
            while (count <= limit && rows.next() != null) {
                count++;
            }
        }
        x.budget().release(x.budget().used() - used);
        isComplete = count <= limit;
        return isComplete;
    }

    @Override
    public double rows() {
        return total() * (isFiltered ? FILTER_SELECTIVITY : 1);
    }

    @Override
    public double total() {
        return isComplete ? count : UNKNOWN_ROWS;
    }
}
