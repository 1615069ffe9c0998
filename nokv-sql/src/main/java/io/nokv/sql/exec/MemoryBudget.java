package io.nokv.sql.exec;

import io.nokv.base.memory.MemoryPool;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Values;
import java.util.ArrayList;
import java.util.List;

/**
 * Heap that one statement may keep rows in. It is taken from what all statements share in steps, and given back at the end.
 * One thread.
 */
public final class MemoryBudget implements AutoCloseable {
    /** 64 MiB. */
    public static final long DEFAULT_BYTES = 64L << 20;

    private static final long FIRST_STEP = 64L << 10;
    private static final long LARGEST_STEP = 1L << 20;

    /** So much is not reserved, so that small statements run even if the pool is full. It is less for a small pool. */
    private static final long MAX_ALLOWANCE_BYTES = 32L << 10;
    private static final int ALLOWANCES_PER_POOL = 1_024;

    private final long limitBytes;
    private final long allowanceBytes;
    private final MemoryPool shared;
    private final List<Runnable> forgettable = new ArrayList<>(0);
    private long usedBytes;
    private long rememberedBytes;
    /** The reserved bytes and the allowance. */
    private long takenBytes;

    public MemoryBudget(long limitBytes, MemoryPool shared) {
        this.limitBytes = limitBytes;
        this.shared = shared;
        this.allowanceBytes = Math.min(Math.min(limitBytes, MAX_ALLOWANCE_BYTES),
                shared.limitBytes() / ALLOWANCES_PER_POOL);
        this.takenBytes = allowanceBytes;
    }

    public long limit() {
        return limitBytes;
    }

    /** 53200 when it is used up, also without what can be found out again. */
    public void charge(long bytes) {
        usedBytes += bytes;
        require();
    }

    /** As {@link #charge}; false, with nothing charged, when it is used up. */
    public boolean tryCharge(long bytes) {
        usedBytes += bytes;
        boolean fits = usedBytes + rememberedBytes <= takenBytes || take();
        usedBytes -= fits ? 0 : bytes;
        return fits;
    }

    public void release(long bytes) {
        usedBytes -= bytes;
    }

    /** What is charged: whoever closes an operator that he opened again and again releases what that added. */
    public long used() {
        return usedBytes;
    }

    /** As {@link #charge}, for what outlives the operator that charges it; nothing is charged when it fails. */
    public void remember(long bytes) {
        rememberedBytes += bytes;
        try {
            require();
        } catch (SqlFailure full) {
            rememberedBytes -= bytes;
            throw full;
        }
    }

    public void forget(long bytes) {
        rememberedBytes -= bytes;
    }

    /** @param forget forgets what can be found out again */
    public void forgettable(Runnable forget) {
        forgettable.add(forget);
    }

    private void require() {
        if (usedBytes + rememberedBytes <= takenBytes || take()) {
            return;
        }
        if (rememberedBytes > 0) {
            forgettable.forEach(Runnable::run);
        }
        if (usedBytes + rememberedBytes > limitBytes) {
            throw SqlState.OUT_OF_MEMORY.failure("the statement exceeds its memory limit of " + (limitBytes >> 20)
                    + " MiB for sorting, grouping or joining; make it process fewer rows or smaller values");
        }
        if (usedBytes + rememberedBytes > takenBytes && !take()) {
            throw SqlState.OUT_OF_MEMORY.failure("running statements exceed their shared memory limit of "
                    + (shared.limitBytes() >> 20) + " MiB for sorting, grouping or joining (this one needs "
                    + (usedBytes + rememberedBytes >> 10)
                    + " KiB); try again when fewer statements are running, or increase the heap size");
        }
    }

    /** In steps that double, so that the many small statements take little. */
    private boolean take() {
        long wanted = usedBytes + rememberedBytes;
        if (wanted > limitBytes) {
            return false;
        }
        long step = Math.max(wanted - takenBytes, Math.clamp(takenBytes, FIRST_STEP, LARGEST_STEP));
        if (!shared.tryReserve(step)) {
            return false;
        }
        takenBytes += step;
        return true;
    }

    /** Returns to the other statements the memory that is no longer charged. */
    public void shrink() {
        long spare = Math.max(0, takenBytes - Math.max(allowanceBytes, usedBytes + rememberedBytes));
        shared.release(spare);
        takenBytes -= spare;
    }

    /** Gives everything back. Idempotent. */
    @Override
    public void close() {
        shared.release(takenBytes - allowanceBytes);
        takenBytes = allowanceBytes;
    }

    public static long weight(Object[] row) {
        long bytes = 32;
        for (Object value : row) {
            bytes += Values.weight(value);
        }
        return bytes;
    }
}
