package io.nokv.testing;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Delays that are the input of a test. Neither method is a way to wait for a result; use {@link Await} for that. */
public final class Delays {
    private Delays() {}

    /** Invites a thread switch at this point, to provoke a race. */
    @SuppressWarnings("ThreadPriorityCheck")
    public static void preempt() {
        Thread.yield();
    }

    /** Blocks for the duration of an injected fault or a sampling interval. Only real-time tests and measurements may call it. */
    public static void hold(Duration duration) {
        long end = System.nanoTime() + duration.toNanos();
        for (long left = duration.toNanos(); left > 0; left = end - System.nanoTime()) {
            if (Thread.currentThread().isInterrupted()) {
                throw new AssertionError("interrupted during a delay of " + duration.toMillis() + " ms");
            }
            LockSupport.parkNanos(left);
        }
    }
}
