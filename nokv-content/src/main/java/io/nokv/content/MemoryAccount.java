package io.nokv.content;

import java.lang.ref.Cleaner;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** One stream's share of the {@link MemoryBudget}. A stream that gets no reservation continues with small buffers. Thread-safe. */
final class MemoryAccount {
    private static final Cleaner CLEANER = Cleaner.create();

    private record Refund(AtomicLong held) implements Runnable {
        @Override
        public void run() {
            MemoryBudget.add(-held.getAndSet(0));
        }
    }

    /** The use of the budget up to which this account gets reservations. */
    private final long ceiling;
    private final AtomicLong held = new AtomicLong();
    /** Returns the memory of a stream that is never closed. */
    private Cleaner.@Nullable Cleanable refund;

    private MemoryAccount(long ceiling) {
        this.ceiling = ceiling;
    }

    static MemoryAccount forReads() {
        return new MemoryAccount(MemoryBudget.READ_AHEAD_BYTES);
    }

    static MemoryAccount forWrites() {
        return new MemoryAccount(MemoryBudget.LARGE_WRITE_BYTES);
    }

    /** Counts memory that is already in use, even beyond the limit. */
    synchronized void charge(long bytes) {
        MemoryBudget.add(bytes);
        hold(bytes);
    }

    /** Reserves memory, and returns false if the limit does not allow it. */
    synchronized boolean tryReserve(long bytes) {
        if (!MemoryBudget.tryAdd(bytes, ceiling)) {
            return false;
        }
        hold(bytes);
        return true;
    }

    private void hold(long bytes) {
        if (refund == null) {
            refund = CLEANER.register(this, new Refund(held));
        }
        held.addAndGet(bytes);
    }

    synchronized void release(long bytes) {
        held.addAndGet(-bytes);
        MemoryBudget.add(-bytes);
    }

    synchronized void releaseAll() {
        if (refund != null) {
            refund.clean();
            refund = null;
        }
    }
}
