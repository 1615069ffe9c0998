package io.nokv.base.memory;

import io.nokv.base.error.FailureCode;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A limit on reserved bytes. The bytes of a pool also count towards the limits of its ancestors. Thread-safe. */
public final class MemoryPool {
    /** A limit that is never reached, and that a sum of reservations cannot overflow. */
    public static final long UNLIMITED = Long.MAX_VALUE / 4;

    private final String purpose;
    private final long limitBytes;
    private final @Nullable MemoryPool parent;
    private final AtomicLong used = new AtomicLong();

    /** @param purpose completes "out of memory for" in error messages */
    public MemoryPool(String purpose, long limitBytes) {
        this(purpose, limitBytes, null);
    }

    private MemoryPool(String purpose, long limitBytes, @Nullable MemoryPool parent) {
        this.purpose = purpose;
        this.limitBytes = parent == null ? Math.min(limitBytes, UNLIMITED) : Math.min(limitBytes, parent.limitBytes);
        this.parent = parent;
    }

    /** Creates a pool within this one. */
    public MemoryPool child(String childPurpose, long childLimitBytes) {
        return new MemoryPool(childPurpose, childLimitBytes, this);
    }

    /** Creates a pool within this one that has the same purpose. */
    public MemoryPool limitedTo(long childLimitBytes) {
        return child(purpose, childLimitBytes);
    }

    public long limitBytes() {
        return limitBytes;
    }

    public long usedBytes() {
        return used.get();
    }

    /** Reserves bytes. Returns false, with nothing reserved, if that would exceed a limit. */
    public boolean tryReserve(long bytes) {
        if (bytes > limitBytes) {
            return false;
        }
        if (used.addAndGet(bytes) <= limitBytes && (parent == null || parent.tryReserve(bytes))) {
            return true;
        }
        used.addAndGet(-bytes);
        return false;
    }

    /** Counts memory that is already allocated and cannot be dropped, even above the limit. Other requests fail until it is released. */
    public void overdraw(long bytes) {
        for (MemoryPool pool = this; pool != null; pool = pool.parent) {
            pool.used.addAndGet(bytes);
        }
    }

    public void release(long bytes) {
        if (bytes != 0) {
            overdraw(-bytes);
        }
    }

    /** Returns whether {@link #tryReserve} would succeed now. */
    public boolean hasRoomFor(long bytes) {
        return bytes <= limitBytes - used.get() && (parent == null || parent.hasRoomFor(bytes));
    }

    /** Returns whether this pool or an ancestor is more than three quarters full. Data that can move to disk should then do so. */
    public boolean isUnderPressure() {
        return isUnderPressure(0);
    }

    /** Returns whether this pool or an ancestor would be under pressure with {@code moreBytes}. */
    public boolean isUnderPressure(long moreBytes) {
        return used.get() + moreBytes > limitBytes - limitBytes / 4
                || (parent != null && parent.isUnderPressure(moreBytes));
    }

    /** Returns the failure for a request that needs {@code bytes} in total and could not reserve them. */
    public MemoryExhausted exhausted(long bytes) {
        String start = "out of memory for " + purpose + ": the request needs at least " + Math.ceilDiv(bytes, 1024)
                + " KiB";
        return bytes > limitBytes
                ? new MemoryExhausted(FailureCode.TOO_LARGE, start + ", and the limit is " + (limitBytes >> 10)
                        + " KiB; make the request smaller, or give the server more memory")
                : new MemoryExhausted(FailureCode.OVERLOADED, start
                        + ", and too little of the server's memory budget is free; release what is no longer"
                        + " needed, try again later, or give the server more memory");
    }
}
