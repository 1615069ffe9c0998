package io.nokv.sql.foreignkey;

import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.limit.RowMemory;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/** Distinct keys of one foreign key in bounded memory, in the order of their arrival. */
final class KeyBatch {
    /** A child table without an index is scanned once for each batch, so batches are large. */
    private static final long MAX_BYTES = 2L << 20;
    private static final int ENTRY_BYTES = 130;

    final Map<ByteBuffer, Object[]> keys = new LinkedHashMap<>();
    private final RowMemory.Slot memory;
    private long bytes;

    KeyBatch(Execution execution) {
        this.memory = execution.rowMemory().newSlot();
    }

    void add(ByteBuffer encoded, Object[] key) {
        if (keys.putIfAbsent(encoded, key) == null) {
            bytes += ENTRY_BYTES + encoded.remaining() + MemoryBudget.weight(key);
            memory.set(bytes);
        }
    }

    boolean isFull() {
        return bytes >= MAX_BYTES;
    }

    void clear() {
        keys.clear();
        bytes = 0;
        memory.set(0);
    }
}
