package io.nokv.fsmeta.exec.support;

import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/** Work that one flow does in the background, round after round, until nothing is due. Thread-safe. */
public final class BackgroundRounds {
    /** Nothing is due until somebody {@linkplain #wake says so}. */
    public static final long NEVER = Long.MAX_VALUE;
    public static final long RETRY_NANOS = 1_000_000_000L;
    private static final long REST_STEP_NANOS = 100_000_000L;

    private final Scheduler scheduler;
    private final String name;
    private final LongSupplier round;
    private final ReentrantLock lock = new ReentrantLock();
    /** Completed when all that is due is done; null when nobody works. */
    private Promise<Void> working;
    private boolean again;
    private Scheduler.Timer timer;
    private volatile boolean closed;

    /**
     * @param name of the flow
     * @param round does what is due, and answers in how many nanoseconds more will be; to end early when this {@link #isClosed}
     */
    public BackgroundRounds(Scheduler scheduler, String name, LongSupplier round) {
        this.scheduler = scheduler;
        this.name = name;
        this.round = round;
    }

    public boolean isClosed() {
        return closed;
    }

    /** Pauses the calling thread, but not much beyond {@link #stop}. */
    public void rest(long nanos) {
        long left = nanos;
        do {
            scheduler.pause(Math.min(left, REST_STEP_NANOS));
            left -= REST_STEP_NANOS;
        } while (left > 0 && !closed);
    }

    /** There may be something to do. */
    public void wake() {
        lock.lock();
        try {
            again = true;
            if (closed || working != null) {
                return;
            }
            working = scheduler.promise();
        } finally {
            lock.unlock();
        }
        scheduler.executeLong(name, this::work);
    }

    /** Waits until all that is due is done. */
    public void await() {
        Promise<Void> end;
        lock.lock();
        try {
            end = working;
        } finally {
            lock.unlock();
        }
        if (end != null) {
            end.await();
        }
    }

    /** As {@link #await()}, but returns after {@code nanos} at the latest. */
    public void await(long nanos) {
        Promise<Void> over = scheduler.promise();
        Scheduler.Timer timeout = scheduler.after(nanos, name, () -> over.complete(null));
        scheduler.execute(name, () -> {
            await();
            over.complete(null);
        });
        over.await();
        timeout.cancel();
    }

    /** Waits for the round under way. */
    public void close() {
        stop();
        await();
    }

    /** Starts no further round. */
    public void stop() {
        lock.lock();
        try {
            closed = true;
            if (timer != null) {
                timer.cancel();
            }
        } finally {
            lock.unlock();
        }
    }

    private void work() {
        boolean ended = false;
        try {
            while (!ended) {
                begin();
                ended = end(round.getAsLong(), false);
            }
        } finally {
            if (!ended) {
                end(RETRY_NANOS, true);
            }
        }
    }

    private void begin() {
        lock.lock();
        try {
            again = false;
        } finally {
            lock.unlock();
        }
    }

    /** Ends the work until more is due; false when there is more to do at once. */
    private boolean end(long dueNanos, boolean failed) {
        Promise<Void> end;
        lock.lock();
        try {
            if (again && !closed && !failed) {
                return false;
            }
            if (timer != null) {
                timer.cancel();
            }
            timer = closed || dueNanos == NEVER
                    ? null
                    : scheduler.after(dueNanos, name, this::wake);
            end = working;
            working = null;
        } finally {
            lock.unlock();
        }
        end.complete(null);
        return true;
    }
}
