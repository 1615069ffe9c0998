package io.nokv.base.memory;

/**
 * The memory of one owner in a {@link MemoryPool}. The first bytes are an allowance that is not taken from the pool, so small requests are cheap and
 * succeed even if the pool is full. Not thread-safe.
 */
public final class Reservation implements AutoCloseable {
    /** The pool is updated in multiples of this. A power of two. */
    private static final long STEP_BYTES = 1 << 10;

    private final MemoryPool pool;
    private final long allowanceBytes;
    private long bytes;
    private long takenBytes;

    public Reservation(MemoryPool pool, long allowanceBytes) {
        this.pool = pool;
        this.allowanceBytes = allowanceBytes;
    }

    public MemoryPool pool() {
        return pool;
    }

    public long bytes() {
        return bytes;
    }

    /** Sets the size. Returns false, with nothing changed, if the pool has no room. Shrinking always succeeds. */
    public boolean tryResize(long newBytes) {
        long needed = needed(newBytes);
        if (needed <= takenBytes) {
            pool.release(takenBytes - needed);
        } else if (!pool.tryReserve(needed - takenBytes)) {
            return false;
        }
        bytes = newBytes;
        takenBytes = needed;
        return true;
    }

    /**
     * Sets the size.
     *
     * @throws MemoryExhausted with nothing changed, if the pool has no room
     */
    public void resize(long newBytes) {
        if (!tryResize(newBytes)) {
            throw pool.exhausted(needed(newBytes));
        }
    }

    /** Changes the size by {@code delta}, as {@link #resize} does. */
    public void add(long delta) {
        resize(bytes + delta);
    }

    /** Sets the size even if that exceeds the limit; see {@link MemoryPool#overdraw}. */
    public void overdraw(long newBytes) {
        long needed = needed(newBytes);
        pool.release(takenBytes - needed);
        bytes = newBytes;
        takenBytes = needed;
    }

    private long needed(long size) {
        return size <= allowanceBytes ? 0 : (size - allowanceBytes + STEP_BYTES - 1) & -STEP_BYTES;
    }

    /** Releases everything. The reservation can be used again. */
    @Override
    public void close() {
        overdraw(0);
    }
}
