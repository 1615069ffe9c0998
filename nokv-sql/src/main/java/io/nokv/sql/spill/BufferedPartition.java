package io.nokv.sql.spill;

import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.window.PartitionRows;
import io.nokv.sql.limit.RowMemory;
import io.nokv.sql.scratch.RowLog;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A window partition of any size. A small one stays in memory, and a large one moves to a temporary file. It can be cleared and used again. */
final class BufferedPartition implements PartitionRows, AutoCloseable {
    private static final long MAX_MEMORY_BYTES = 16L << 20;
    /** A partition of this size stays in memory even if the pool of the operators is full. It is then charged as rows in flight. */
    private static final long MIN_MEMORY_BYTES = 256L << 10;
    /** The rows around the current one are read several times, so those that are not wide are cached. A power of two. */
    private static final int CACHED_ROWS = 512;
    private static final long MAX_CACHED_ROW_BYTES = MIN_MEMORY_BYTES / CACHED_ROWS;

    private final Execution x;
    private final MemoryBudget budget;
    private final RowMemory.Slot inFlight;
    private final List<RowLog.Reader> readers = new ArrayList<>();
    private final List<RowMemory.Slot> readerSlots = new ArrayList<>();
    private final Object[] @Nullable [] cache = new Object[CACHED_ROWS][];
    private final int[] cachedNumbers = new int[CACHED_ROWS];
    private List<Object[]> rows = new ArrayList<>();
    private long rowBytes;
    private int size;
    private @Nullable RowLog log;

    BufferedPartition(Execution x) {
        this.x = x;
        this.budget = x.memory().newBudget();
        this.inFlight = x.rowMemory().newSlot();
    }

    void add(Object[] row) {
        if (log != null) {
            log.append(row);
        } else {
            long weight = MemoryBudget.weight(row);
            rowBytes += weight;
            inFlight.set(Math.min(rowBytes, MIN_MEMORY_BYTES));
            rows.add(row);
            if (rowBytes > MAX_MEMORY_BYTES || (rowBytes > MIN_MEMORY_BYTES && !budget.tryCharge(weight))) {
                log = new RowLog(x.terms().workspace().scratch());
                rows.forEach(log::append);
                releaseRows();
            }
        }
        size++;
    }

    private void releaseRows() {
        rows = new ArrayList<>();
        rowBytes = 0;
        budget.release(budget.used());
        budget.shrink();
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public Object[] get(int pointer, int number) {
        if (log == null) {
            return rows.get(number);
        }
        int slot = number & (CACHED_ROWS - 1);
        Object[] row = cache[slot];
        if (row == null || cachedNumbers[slot] != number) {
            while (readers.size() <= pointer) {
                readerSlots.add(x.rowMemory().newSlot());
                readers.add(log.reader(null, readerSlots.getLast()));
            }
            row = readers.get(pointer).get(number);
            cache[slot] = MemoryBudget.weight(row) <= MAX_CACHED_ROW_BYTES ? row : null;
            cachedNumbers[slot] = number;
        }
        return row;
    }

    void clear() {
        releaseRows();
        inFlight.set(0);
        size = 0;
        if (log != null) {
            Arrays.fill(cache, null);
            readers.clear();
            readerSlots.forEach(slot -> slot.set(0));
            readerSlots.clear();
            log.close();
            log = null;
        }
    }

    @Override
    public void close() {
        clear();
        budget.close();
    }
}
