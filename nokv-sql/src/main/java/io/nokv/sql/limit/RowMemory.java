package io.nokv.sql.limit;

import io.nokv.base.memory.BoundedCache;
import io.nokv.base.memory.MemoryPool;
import io.nokv.base.memory.Reservation;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The memory for the large values that one statement has in flight: the operands of the calls that are being evaluated, the value that is being built,
 * and the current row of each cursor. It reserves their peak, so that most rows need no access to the pool. Methods that grow it throw
 * {@link io.nokv.base.memory.MemoryExhausted}. Not thread-safe.
 */
public final class RowMemory implements AutoCloseable {
    /** So much is not reserved, so statements with ordinary rows run even if the budget is exhausted. */
    public static final long ALLOWANCE_BYTES = 64L << 10;

    /** The most copies of a result row that exist while it is encoded for a client. */
    public static final int ENCODING_COPIES = 5;

    /** Arrays and JSON values are built by code that does not know the statement. */
    private static final ThreadLocal<@Nullable RowMemory> BUILDER = new ThreadLocal<>();

    private final Reservation peak;
    private long operandBytes;
    private long rowBytes;

    public RowMemory(MemoryPool pool) {
        peak = new Reservation(pool, ALLOWANCE_BYTES);
    }

    /** The memory of one cursor's current row, or of one of its buffers. */
    public final class Slot {
        private long bytes;

        private Slot() {}

        public void set(long newBytes) {
            if (newBytes != bytes) {
                add(newBytes - bytes);
            }
        }

        /** Sets the size to that of a cache, after a write to it. The cache shrinks first if memory is short. */
        public void track(BoundedCache<?, ?> cache) {
            if (cache.bytes() > ALLOWANCE_BYTES / 4 && peak.pool().isUnderPressure()) {
                cache.trimTo(ALLOWANCE_BYTES / 4);
            }
            set(cache.bytes());
        }

        public void growTo(long minBytes) {
            set(Math.max(bytes, minBytes));
        }

        public void add(long delta) {
            if (delta > 0) {
                require(delta);
            }
            rowBytes += delta;
            bytes += delta;
        }
    }

    public Slot newSlot() {
        return new Slot();
    }

    /** Reserves room for a value that is about to be allocated. */
    public void require(long moreBytes) {
        long needed = operandBytes + rowBytes + moreBytes;
        if (needed > peak.bytes()) {
            peak.resize(needed);
        }
    }

    /** Returns a mark for {@link #releaseOperands}. */
    public long markOperands() {
        return operandBytes;
    }

    public void holdOperand(long bytes) {
        require(bytes);
        operandBytes += bytes;
    }

    public void releaseOperands(long mark) {
        operandBytes = mark;
    }

    /** Runs {@code work}, and reserves the memory that it reports to {@link #building}. */
    public <T extends @Nullable Object> T build(Supplier<T> work) {
        RowMemory outer = BUILDER.get();
        BUILDER.set(this);
        try {
            return work.get();
        } finally {
            BUILDER.set(outer);
        }
    }

    /** Reports the size that the value under construction has reached. Does nothing outside {@link #build}. */
    public static void building(long bytes) {
        RowMemory memory = bytes > ALLOWANCE_BYTES ? BUILDER.get() : null;
        if (memory != null) {
            memory.require(bytes);
        }
    }

    /** Releases the part of the peak that is no longer in use. */
    public void shrink() {
        peak.resize(Math.min(peak.bytes(), operandBytes + rowBytes));
    }

    @Override
    public void close() {
        peak.close();
    }
}
