package io.nokv.base.memory;

/** The memory of an object that several owners share. It is reserved once, for as long as it has an owner. Thread-safe. */
public final class SharedReservation {
    private final MemoryPool pool;
    private final long bytes;
    private int owners;

    public SharedReservation(MemoryPool pool, long bytes) {
        this.pool = pool;
        this.bytes = bytes;
    }

    public long bytes() {
        return bytes;
    }

    /** Adds an owner. Returns false if it would be the first and the pool has no room. */
    public synchronized boolean tryRetain() {
        if (owners == 0 && !pool.tryReserve(bytes)) {
            return false;
        }
        owners++;
        return true;
    }

    /**
     * Adds an owner.
     *
     * @throws MemoryExhausted if it would be the first and the pool has no room
     */
    public void retain() {
        if (!tryRetain()) {
            throw pool.exhausted(bytes);
        }
    }

    public synchronized void release() {
        if (--owners == 0) {
            pool.release(bytes);
        }
    }
}
