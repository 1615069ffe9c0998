package io.nokv.content;

import java.lang.ref.Cleaner;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One stream's share of the memory for large buffers. All readers of the process share one limit, and all writers another. A stream that gets no memory
 * continues with small buffers. Thread-safe.
 */
final class MemoryAccount {
    private static final long LIMIT_BYTES = Math.min(Runtime.getRuntime().maxMemory() / 8, 1L << 30);
    private static final AtomicLong FREE_FOR_READS = new AtomicLong(LIMIT_BYTES);
    private static final AtomicLong FREE_FOR_WRITES = new AtomicLong(LIMIT_BYTES);
    private static final AtomicLong FREE_FOR_SMALL_WRITES = new AtomicLong(LIMIT_BYTES);
    private static final Cleaner CLEANER = Cleaner.create();

    private record Refund(AtomicLong free, AtomicLong held) implements Runnable {
        @Override
        public void run() {
            free.addAndGet(held.getAndSet(0));
        }
    }

    private final AtomicLong free;
    private final AtomicLong held = new AtomicLong();
    /** Returns the memory of a stream that is never closed. */
    private Cleaner.@Nullable Cleanable refund;

    private MemoryAccount(AtomicLong free) {
        this.free = free;
    }

    static MemoryAccount forReads() {
        return new MemoryAccount(FREE_FOR_READS);
    }

    static MemoryAccount forWrites() {
        return new MemoryAccount(FREE_FOR_WRITES);
    }

    /** Returns an account for the pending writes that are too small for a blob of their own. They have a third limit. */
    static MemoryAccount forSmallWrites() {
        return new MemoryAccount(FREE_FOR_SMALL_WRITES);
    }

    static boolean smallWritesExceedLimit() {
        return FREE_FOR_SMALL_WRITES.get() < 0;
    }

    /** Counts memory that is already in use, even beyond the limit. */
    synchronized void charge(long bytes) {
        free.addAndGet(-bytes);
        hold(bytes);
    }

    /** Reserves memory, and returns false if the limit does not allow it. */
    synchronized boolean tryReserve(long bytes) {
        if (free.getAndUpdate(left -> left >= bytes ? left - bytes : left) < bytes) {
            return false;
        }
        hold(bytes);
        return true;
    }

    private void hold(long bytes) {
        if (refund == null) {
            refund = CLEANER.register(this, new Refund(free, held));
        }
        held.addAndGet(bytes);
    }

    synchronized void release(long bytes) {
        held.addAndGet(-bytes);
        free.addAndGet(bytes);
    }

    synchronized void releaseAll() {
        if (refund != null) {
            refund.clean();
            refund = null;
        }
    }
}
