package io.nokv.kv.postgres;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Scheduler;
import io.nokv.kv.client.BackgroundWork;

/** The background tasks of a store. A task starts one period after its last run has ended. Thread-safe. */
final class PeriodicTasks {
    private static final System.Logger LOG = System.getLogger(PeriodicTasks.class.getName());

    private final Scheduler scheduler;
    private final BackgroundWork background;
    private volatile boolean closed;

    PeriodicTasks(Scheduler scheduler, BackgroundWork background) {
        this.scheduler = scheduler;
        this.background = background;
    }

    void repeat(long nanos, String name, Runnable work) {
        Scheduler.Timer timer = scheduler.after(nanos, name, () -> {
            if (!closed) {
                background.run(name, () -> run(nanos, name, work));
            }
        });
        if (closed) {
            timer.cancel();
        }
    }

    private void run(long nanos, String name, Runnable work) {
        try {
            work.run();
        } catch (NokvException e) {
            // The renewer logs outages.
            if (e.code() != FailureCode.OVERLOADED && e.code() != FailureCode.CLOSED) {
                LOG.log(System.Logger.Level.WARNING, name + " failed and will be retried: " + e.getMessage());
            }
        } finally {
            if (!closed) {
                repeat(nanos, name, work);
            }
        }
    }

    /** Starts no further run. */
    void close() {
        closed = true;
    }
}
