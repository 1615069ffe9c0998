package io.nokv.server.backup;

import io.nokv.base.port.Clock;
import java.util.concurrent.TimeUnit;

/** A clock whose wall time stands still. Its monotonic time runs, so that waits and timeouts work. */
record StoppedClock(long millis, Clock running) implements Clock {
    @Override
    public long wallNanos() {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    @Override
    public long monotonicNanos() {
        return running.monotonicNanos();
    }
}
