package io.nokv.base.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemoryPoolTest {
    private static final long KIB = 1 << 10;

    private final MemoryPool total = new MemoryPool("everything", 100 * KIB);
    private final MemoryPool first = total.child("the first", 70 * KIB);
    private final MemoryPool second = total.child("the second", 70 * KIB);

    @Test
    void aReservationCountsTowardsEveryAncestorOrNone() {
        assertTrue(first.tryReserve(70 * KIB));
        assertFalse(first.tryReserve(1));
        assertFalse(second.tryReserve(31 * KIB));
        assertEquals(List.of(70 * KIB, 0L), List.of(total.usedBytes(), second.usedBytes()));
        assertFalse(second.isUnderPressure());
        assertTrue(second.tryReserve(30 * KIB));
        assertTrue(second.isUnderPressure());
        first.release(70 * KIB);
        assertEquals(30 * KIB, total.usedBytes());
    }

    @Test
    void theAllowanceIsAvailableInAFullPool() {
        first.overdraw(200 * KIB);
        try (Reservation small = new Reservation(second, 8 * KIB)) {
            small.resize(8 * KIB);
            assertEquals(FailureCode.OVERLOADED, assertThrows(MemoryExhausted.class, () -> small.add(1)).code());
            assertEquals(8 * KIB, small.bytes());
            first.release(200 * KIB);
            small.add(2 * KIB);
            assertEquals(2 * KIB, total.usedBytes());
            assertEquals(FailureCode.TOO_LARGE, assertThrows(MemoryExhausted.class, () -> small.add(70 * KIB)).code());
        }
        assertEquals(0, total.usedBytes());
    }

    @Test
    void aSharedObjectIsReservedOnce() {
        SharedReservation plan = new SharedReservation(first, 60 * KIB);
        plan.retain();
        plan.retain();
        assertFalse(new SharedReservation(first, 60 * KIB).tryRetain());
        plan.release();
        assertEquals(60 * KIB, total.usedBytes());
        plan.release();
        assertEquals(0, total.usedBytes());
    }

    @Test
    void idleClientsCannotTakeTheWholeBudget() {
        ServerMemory memory = ServerMemory.ofHeap(256L << 20);
        for (MemoryPool pool : List.of(memory.sessions(), memory.transactions(), memory.prefetches())) {
            while (pool.tryReserve(KIB)) {
                assertTrue(pool.usedBytes() <= pool.limitBytes());
            }
        }
        assertTrue(memory.rows().tryReserve(16L << 20));
    }
}
