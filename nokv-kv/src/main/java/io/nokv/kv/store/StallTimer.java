package io.nokv.kv.store;

import io.nokv.base.port.Clock;

/** A timer for work that is pending while its progress counter stands still. A pause of the process between two samples counts only briefly. Thread-safe. */
public final class StallTimer {
    /** Work that makes no progress for this long has stalled. Clients have given up by then. */
    public static final long LIMIT_NANOS = 10_000_000_000L;

    private static final long MAX_INTERVAL_NANOS = 2_000_000_000L;

    private final Clock clock;
    private boolean wasPending;
    private long lastProgress;
    private long sampledAtNanos;
    private long stalledNanos;

    public StallTimer(Clock clock) {
        this.clock = clock;
    }

    /** Takes a sample, and returns for how long work has been pending without a change of {@code progress}. */
    public synchronized long sample(boolean isPending, long progress) {
        long now = clock.monotonicNanos();
        stalledNanos = isPending && wasPending && progress == lastProgress
                ? stalledNanos + Math.min(now - sampledAtNanos, MAX_INTERVAL_NANOS)
                : 0;
        wasPending = isPending;
        lastProgress = progress;
        sampledAtNanos = now;
        return stalledNanos;
    }
}
