package io.nokv.sql.exec.scan;

import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Fragment;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.Pushdown;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.ScanExtent;
import io.nokv.sql.exec.StatementFragments;
import io.nokv.sql.exec.column.BatchColumn;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The reads of a permanent table as the scan of fragments. Whichever {@link StoredScan} an execution chooses receives the offer, and accepts it if
 * it reads the rows in key order and proves long. A region then reads the rows of its slice.
 */
public final class StoredSource implements Fragment.Scan {
    private final Operator reads;
    private final StoredScan allRows;
    private final Fragment fragment;

    private StoredSource(StatementFragments statement, Operator reads, StoredScan allRows, String description) {
        this.reads = reads;
        this.allRows = allRows;
        this.fragment = Fragment.of(statement, this, false, description);
    }

    /**
     * Returns {@code reads} as an operator that may run in the regions. The operators above it must check all conditions, also those that bound it.
     *
     * @param allRows a scan of the whole table that returns the same fields
     */
    public static Operator of(Operator reads, StoredScan allRows, String description) {
        StatementFragments statement = StatementFragments.planned();
        return statement == null ? reads : new StoredSource(statement, reads, allRows, description);
    }

    @Override
    public boolean acceptsLate() {
        return true;
    }

    @Override
    public boolean countsCachedRows() {
        return true;
    }

    @Override
    public List<@Nullable BatchColumn> batchColumns() {
        return allRows.batchColumns();
    }

    @Override
    public Fragment fragment() {
        return fragment;
    }

    @Override
    public Cursor open(Execution x, ReadRequest request) {
        ScanExtent.Slice slice = x.slice(this);
        if (slice != null) {
            return allRows.openPart(x, slice.view());
        }
        Pushdown offer = request.pushdownTo(this);
        // Encoding all rows again would cost more than fetching them.
        return reads.open(x, offer == null || offer.fragment().reduces() ? request : request.with(null));
    }
}
