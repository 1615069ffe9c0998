package io.nokv.gateway.fuse;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * The retries of changes that exceed a quota just after a removal. Another mount's {@link DelayedCloses} may hold the removed file until the event reaches
 * it, or at most for their delay. This mount holds the file until the kernel has released its last handle. Thread-safe.
 */
final class QuotaRetries {
    private static final long WINDOW_NANOS = DelayedCloses.DELAY_NANOS * 3 / 2;
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private volatile long deadlineNanos = System.nanoTime();

    /** Records that this mount has removed the last name of a file, which may still be open. */
    void expectRelease() {
        deadlineNanos = System.nanoTime() + WINDOW_NANOS;
    }

    <T> T call(Supplier<T> change) {
        long deadline = deadlineNanos;
        for (long pause = FIRST_PAUSE_NANOS;; pause *= 2) {
            long remaining = deadline - System.nanoTime();
            try {
                return change.get();
            } catch (NamespaceException e) {
                if (e.reason() != Reason.QUOTA_EXCEEDED || remaining <= 0) {
                    throw e;
                }
                LockSupport.parkNanos(Math.min(pause, remaining));
            }
        }
    }
}
