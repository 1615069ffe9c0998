package io.nokv.lsm;

import io.nokv.base.error.NokvException;
import io.nokv.lsm.event.Events;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The source of the events that mark the start and the end of a shortage, during which the engine rejects writes. Thread-safe. */
final class WriteAvailability {
    private final Supplier<@Nullable NokvException> shortage;
    private final Events events;
    private final ReentrantLock lock = new ReentrantLock();
    private boolean suspended;

    WriteAvailability(Supplier<@Nullable NokvException> shortage, Events events) {
        this.shortage = shortage;
        this.events = events;
    }

    /** Emits an event if a shortage has started or ended since the last call. */
    void update() {
        lock.lock();
        try {
            NokvException cause = shortage.get();
            if (suspended && cause == null) {
                events.writesResumed();
            } else if (!suspended && cause != null) {
                events.writesSuspended(cause);
            }
            suspended = cause != null;
        } finally {
            lock.unlock();
        }
    }
}
