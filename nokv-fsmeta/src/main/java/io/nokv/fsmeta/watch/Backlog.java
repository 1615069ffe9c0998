package io.nokv.fsmeta.watch;

import io.nokv.base.memory.MemoryPool;
import io.nokv.fsmeta.api.WatchEvent;
import org.jspecify.annotations.Nullable;

/**
 * The memory of one watch's unread events. When the budget has no room, the watch stops queueing events, and later reads them from the change log.
 * An empty backlog always admits an event, so every reader makes progress. Thread-safe.
 */
final class Backlog {
    /** A watch that keeps up stays within this, and touches no shared counter. */
    private static final long UNRESERVED_BYTES = 2 << 10;
    /** The objects of a queued event, without the bytes of its names. */
    private static final long EVENT_BYTES = 160;

    private final MemoryPool pool;
    private long bytes;
    private long lastCursor;
    /** The cursor before the first event that was not admitted, or 0. */
    private long stoppedAt;
    private boolean closed;

    Backlog(MemoryPool pool) {
        this.pool = pool;
    }

    /**
     * Charges an event, or returns false if the watch must not queue it. Events with the same cursor are admitted together. After a rejection none is
     * admitted until {@link #resume}.
     *
     * @param event null for a removed tree
     */
    synchronized boolean admit(long cursor, @Nullable WatchEvent event) {
        long size = size(event);
        if (stoppedAt == 0 && cursor != lastCursor && bytes >= UNRESERVED_BYTES && !pool.hasRoomFor(size)) {
            stoppedAt = cursor - 1;
        }
        if (stoppedAt != 0) {
            return false;
        }
        lastCursor = cursor;
        resize(bytes + size);
        return true;
    }

    synchronized boolean isStopped() {
        return stoppedAt != 0;
    }

    /** Admits events again. Returns the cursor up to which all events were admitted, or {@code reached} if none was rejected. */
    synchronized long resume(long reached) {
        long position = stoppedAt == 0 ? reached : stoppedAt;
        stoppedAt = 0;
        return position;
    }

    /** Releases the memory of an event that has left the queue. */
    synchronized void release(@Nullable WatchEvent event) {
        resize(bytes - size(event));
    }

    /** Releases all memory for good. */
    synchronized void close() {
        resize(0);
        closed = true;
    }

    private void resize(long newBytes) {
        if (!closed) {
            pool.release(Math.max(0, bytes - UNRESERVED_BYTES) - Math.max(0, newBytes - UNRESERVED_BYTES));
            bytes = newBytes;
        }
    }

    private static long size(@Nullable WatchEvent event) {
        if (event == null) {
            return EVENT_BYTES;
        }
        return EVENT_BYTES + (event.name() == null ? 0 : event.name().length())
                + (event.otherName() == null ? 0 : event.otherName().length());
    }
}
