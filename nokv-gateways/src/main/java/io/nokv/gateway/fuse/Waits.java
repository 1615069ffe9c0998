package io.nokv.gateway.fuse;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Bounded waits for work whose result belongs to another thread. */
final class Waits {
    private Waits() {}

    /** Waits until the work has ended in any way, or the time has passed. */
    static void atMost(Future<?> work, long millis) {
        try {
            work.get(millis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException _) {
            // The caller continues in either case.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
