package io.nokv.sql.postgres;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.expr.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Executes the INSERT of a COPY for batches of rows. An error names the line and the column instead of the parameter. */
final class CopyBatches {
    private static final int BATCH = 500;
    /** A batch stays in memory while the server waits for more rows. */
    private static final long MAX_BATCH_BYTES = 256L << 10;

    private final List<String> columns;
    private final ToLongFunction<List<List<Object>>> execute;
    private final String unit;
    private final List<List<Object>> rows = new ArrayList<>();
    private final long[] numbers = new long[BATCH];
    private long bytes;
    private long inserted;

    /**
     * @param execute inserts rows and returns their number
     * @param unit "line" or "row"
     */
    CopyBatches(List<String> columns, ToLongFunction<List<List<Object>>> execute, String unit) {
        this.columns = columns;
        this.execute = execute;
        this.unit = unit;
    }

    void add(long number, List<Object> values) {
        numbers[rows.size()] = number;
        rows.add(values);
        for (Object value : values) {
            bytes += Values.weight(value);
        }
        if (rows.size() == BATCH || bytes >= MAX_BATCH_BYTES) {
            flush();
        }
    }

    long bufferedBytes() {
        return bytes;
    }

    /** Inserts the waiting rows, and returns the number of all rows. */
    long flush() {
        try {
            inserted += rows.isEmpty() ? 0 : execute.applyAsLong(rows);
        } catch (SqlFailure e) {
            throw e.batchRow() < 0 ? e : at(numbers[e.batchRow()], null, e);
        }
        rows.clear();
        bytes = 0;
        return inserted;
    }

    /** Returns the failure with its place in the input. */
    SqlFailure at(long number, @Nullable Integer column, SqlFailure failure) {
        Integer index = failure.parameter() > 0 ? (Integer) (failure.parameter() - 1) : column;
        return failure.inData(unit + " " + number + (index == null ? "" : ", column \"" + columns.get(index) + "\""));
    }
}
