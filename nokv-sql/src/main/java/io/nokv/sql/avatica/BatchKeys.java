package io.nokv.sql.avatica;

import io.nokv.sql.api.SqlResult;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.limit.SessionMemory;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The rows that the statements of a batch have returned. They count as memory of the session until the client has fetched them. */
final class BatchKeys implements SqlResult {
    private final Deque<Object[]> rows = new ArrayDeque<>();
    private final SessionMemory.Charge memory;
    private long bytes;

    BatchKeys(SessionMemory.Charge memory) {
        this.memory = memory;
    }

    void add(Object[] row) {
        bytes += MemoryBudget.weight(row);
        memory.set(bytes);
        rows.add(row);
    }

    @Override
    public long updateCount() {
        return -1;
    }

    @Override
    public Object @Nullable [] next() {
        return rows.poll();
    }

    @Override
    public void close() {
        rows.clear();
        memory.close();
    }
}
