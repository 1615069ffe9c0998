package io.nokv.base.thread;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The loop that renews a client's lease. It <i>waits</i> for an interval and then <i>renews</i>, until its owner has <i>closed</i> it or the lease is
 * <i>lost</i>. Thread-safe.
 *
 * <p>Invariant: renewals never overlap, and no exception ends the loop. The interval starts when an attempt ends. For example, with an interval of 10
 * seconds, an attempt that starts at second 10 and fails at second 14 is repeated at second 24.
 */
public final class RenewalLoop implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(RenewalLoop.class.getName());

    /** The time source of a loop. */
    public interface Clock {
        Clock SYSTEM = new Clock() {
            @Override
            public long monotonicNanos() {
                return System.nanoTime();
            }

            @Override
            public void pause(long nanos) {
                Thread.interrupted(); // A pending interrupt would end every pause at once.
                LockSupport.parkNanos(nanos);
            }
        };

        long monotonicNanos();

        /** Waits for at most this long. It returns early when the thread is unparked. */
        void pause(long nanos);
    }

    private final String name;
    private final Clock clock;
    private final Supplier<Duration> interval;
    private final BooleanSupplier renewal;
    private volatile @Nullable Thread thread;
    private volatile boolean isRequested;
    private volatile boolean isClosed;

    /**
     * @param name of the thread, and of the lease in the log
     * @param renewal makes one attempt, and returns false if the lease is lost for good
     */
    public RenewalLoop(String name, Clock clock, Supplier<Duration> interval, BooleanSupplier renewal) {
        this.name = name;
        this.clock = clock;
        this.interval = interval;
        this.renewal = renewal;
    }

    /** Runs the loop on a new daemon thread. */
    public void start() {
        start(() -> {});
    }

    /** Runs the loop on a new daemon thread, which calls {@code release} after the close unless the lease is lost. */
    public void start(Runnable release) {
        Thread started = new Thread(null, () -> {
            if (runWhile(() -> true, Duration.ofNanos(Long.MAX_VALUE))) {
                release.run();
            }
        }, name, 0, false);
        started.setDaemon(true);
        thread = started;
        started.start();
    }

    /**
     * Runs the loop on this thread, for an owner that must poll whether it still needs the lease.
     *
     * @return false if the lease is lost
     */
    public boolean runWhile(BooleanSupplier isNeeded, Duration pollInterval) {
        long attemptedNanos = clock.monotonicNanos();
        while (isNeeded.getAsBoolean() && !isClosed) {
            long remainingNanos = interval.get().toNanos() - (clock.monotonicNanos() - attemptedNanos);
            if (remainingNanos > 0 && !isRequested) {
                clock.pause(Math.min(remainingNanos, pollInterval.toNanos()));
            } else if (attempt()) {
                attemptedNanos = clock.monotonicNanos();
            } else {
                return false;
            }
        }
        return true;
    }

    private boolean attempt() {
        isRequested = false;
        try {
            return renewal.getAsBoolean();
        } catch (RuntimeException e) {
            if (!isClosed) {
                LOG.log(System.Logger.Level.WARNING, name + ": the renewal failed, and will be retried: " + e);
            }
            return true;
        }
    }

    /** Requests a renewal that starts after this call, without waiting for the interval. */
    public void renewNow() {
        isRequested = true;
        LockSupport.unpark(thread);
    }

    public boolean isClosed() {
        return isClosed;
    }

    /** Stops the loop. A renewal in flight continues. */
    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(thread);
    }

    /** Stops the loop, and waits for the thread that {@link #start} has created. */
    public void closeAndWait() throws InterruptedException {
        close();
        Thread started = thread;
        if (started != null) {
            started.join();
        }
    }
}
