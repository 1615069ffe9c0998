package io.nokv.sql.change;

import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.scratch.RowLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Numbered rows of one statement. The first ones stay in memory, and the others go to a temporary file. Not thread-safe. */
final class StatementRows implements AutoCloseable {
    private static final long MAX_HEAP_BYTES = 2L << 20;

    private final Execution execution;
    private final List<Object[]> first = new ArrayList<>();
    private long heapBytes;
    private @Nullable RowLog log;
    private RowLog.@Nullable Reader reader;
    private int size;

    StatementRows(Execution execution) {
        this.execution = execution;
    }

    void add(Object[] row) {
        long weight = log == null ? MemoryBudget.weight(row) : 0;
        if (log == null && heapBytes + weight <= MAX_HEAP_BYTES && execution.budget().tryCharge(weight)) {
            heapBytes += weight;
            first.add(row);
        } else {
            if (log == null) {
                log = new RowLog(execution.terms().workspace().scratch());
                reader = log.reader(null);
            }
            log.append(row);
        }
        size = Math.incrementExact(size);
    }

    int size() {
        return size;
    }

    /** Returns a row. Access in ascending order is fastest. */
    Object[] get(int number) {
        return number < first.size() ? first.get(number) : Objects.requireNonNull(reader).get(number - first.size());
    }

    /** Returns a cursor that takes over the rows: closing it closes them. */
    Cursor toCursor() {
        return cursor(this::close);
    }

    /** Returns one of any number of cursors over the rows. */
    Cursor newReader() {
        return cursor(() -> {});
    }

    private Cursor cursor(Runnable whenClosed) {
        return new Cursor() {
            private int next;

            @Override
            public Object @Nullable [] next() {
                return next < size ? get(next++) : null;
            }

            @Override
            public void close() {
                next = size;
                whenClosed.run();
            }
        };
    }

    @Override
    public void close() {
        if (log != null) {
            log.close();
        }
    }
}
