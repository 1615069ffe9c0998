package io.nokv.sql.exec.subquery;

import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.scratch.RowLog;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of an IN subquery that does not fit in memory: a sorted temporary file with a sparse index. Not thread-safe. */
final class SpilledRowSet extends SubQueryAnswer implements AutoCloseable {
    /** The index is not charged to the statement, so that spilling succeeds even if no memory can be reserved. */
    private static final long MAX_INDEX_BYTES = 512L << 10;

    private final Execution x;
    private final RowOrder order;
    private final RowLog withoutNull;
    private final RowLog withNull;
    private final RowLog.Reader reader;
    private final RowLog.Reader nullReader;
    /** The rows of {@link #withoutNull} whose number is a multiple of {@link #stride}. */
    private List<Object[]> index = new ArrayList<>();
    private long indexBytes;
    private long stride = 1;

    SpilledRowSet(Execution x, RowOrder order) {
        super(0);
        this.x = x;
        this.order = order;
        withoutNull = new RowLog(x.terms().workspace().scratch());
        withNull = new RowLog(x.terms().workspace().scratch());
        reader = withoutNull.reader(null);
        nullReader = withNull.reader(null);
    }

    /** Stores the rows of an operator, which must be distinct and sorted in this set's order. */
    void load(Operator sorted) {
        try (Cursor rows = sorted.open(x)) {
            for (Object[] row = rows.next(); row != null; row = rows.next()) {
                if (hasNull(row)) {
                    withNull.append(row);
                } else if (withoutNull.append(row) % stride == 0) {
                    addToIndex(row);
                }
            }
        }
    }

    private void addToIndex(Object[] row) {
        index.add(row);
        indexBytes += MemoryBudget.weight(row);
        if (indexBytes > MAX_INDEX_BYTES) {
            List<Object[]> half = new ArrayList<>();
            for (int i = 0; i < index.size(); i += 2) {
                half.add(index.get(i));
            }
            index = half;
            indexBytes = half.stream().mapToLong(MemoryBudget::weight).sum();
            stride *= 2;
        }
    }

    private static boolean hasNull(Object[] row) {
        return Arrays.asList(row).contains(null);
    }

    @Override
    @Nullable
    Object of(Object[] left) {
        boolean hasNull = hasNull(left);
        if (!hasNull && contains(left)) {
            return true;
        }
        boolean unknown = mayContain(left, nullReader, withNull.size())
                || (hasNull && mayContain(left, reader, withoutNull.size()));
        return unknown ? null : false;
    }

    private boolean contains(Object[] row) {
        int found = Collections.binarySearch(index, row, order);
        if (found >= -1) {
            return found >= 0;
        }
        long low = (-found - 2) * stride;
        long high = Math.min(low + stride, withoutNull.size());
        while (high - low > 1) {
            long middle = (low + high) / 2;
            int comparison = order.compare(reader.get((int) middle), row);
            if (comparison == 0) {
                return true;
            } else if (comparison < 0) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return false;
    }

    private boolean mayContain(Object[] left, RowLog.Reader rows, int count) {
        for (int i = 0; i < count; i++) {
            x.tick();
            if (mayEqual(left, rows.get(i))) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void close() {
        try (RowLog _ = withNull) {
            withoutNull.close();
        }
    }
}
