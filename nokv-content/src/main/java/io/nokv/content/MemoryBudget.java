package io.nokv.content;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The process's one limit on buffers of file contents. As it fills, read-ahead stops first, then writers use small buffers, and finally pending writes
 * must be committed. Thread-safe.
 */
public final class MemoryBudget {
    private static final long EIGHTH_BYTES = Math.min(Runtime.getRuntime().maxMemory() / 8, 1L << 30) * 3 / 8;
    static final long READ_AHEAD_BYTES = 4 * EIGHTH_BYTES;
    private static final long READ_BUFFER_BYTES = 5 * EIGHTH_BYTES;
    static final long LARGE_WRITE_BYTES = 6 * EIGHTH_BYTES;
    private static final AtomicLong USED = new AtomicLong();

    private MemoryBudget() {}

    public static long limitBytes() {
        return 8 * EIGHTH_BYTES;
    }

    public static long usedBytes() {
        return USED.get();
    }

    /** Returns whether a reader may keep a buffer between reads. */
    public static boolean allowsReadBuffers() {
        return USED.get() < READ_BUFFER_BYTES;
    }

    static void add(long bytes) {
        USED.addAndGet(bytes);
    }

    /** Adds bytes unless the total would then exceed {@code ceiling}. */
    static boolean tryAdd(long bytes, long ceiling) {
        return USED.getAndUpdate(used -> used + bytes <= ceiling ? used + bytes : used) + bytes <= ceiling;
    }
}
