package io.nokv.sql.exec.scan;

import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One way to read the rows of a permanent table that may satisfy some conditions. */
public interface TableRead {
    /** Returns the number of rows that it would read. It may stop counting once that exceeds {@code limit}. */
    long count(Execution x, long limit);

    /** Returns the {@link io.nokv.sql.exec.ReadCost} of each row. */
    int rowCost();

    /** Returns the operator that reads the rows, except those with the given keys. */
    Operator without(Set<ByteBuffer> keys);

    /** Returns the name in the output of EXPLAIN ANALYZE. */
    String label();

    /** Returns the first of some reads that costs at most {@code limit}, or null. */
    static @Nullable TableRead firstWithin(List<? extends TableRead> reads, long limit, Execution x) {
        for (TableRead read : reads) {
            long rows = limit / read.rowCost();
            if (read.count(x, rows) <= rows) {
                return read;
            }
        }
        return null;
    }

    /** Returns a read that costs at most {@code enough}, or at most twice as much as the cheapest. */
    static TableRead cheapest(List<? extends TableRead> reads, long enough, Execution x) {
        TableRead found = reads.size() == 1 ? reads.getFirst() : null;
        for (long limit = enough; found == null; limit *= 2) {
            found = firstWithin(reads, limit, x);
        }
        return found;
    }
}
