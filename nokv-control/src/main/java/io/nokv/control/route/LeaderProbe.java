package io.nokv.control.route;

import io.nokv.base.port.Clock;

/** The state of the calls that check whether one node still responds. At most one is in flight. Thread-safe. */
final class LeaderProbe {
    private static final long INTERVAL_NANOS = 200_000_000L;
    /** Shorter than an election, so that a new leader is found as soon as it exists. */
    private static final long SILENCE_NANOS = 500_000_000L;

    /** How long a waiting call relies on an answered probe. */
    private static final long TRUST_NANOS = 1_000_000_000L;

    private final Clock clock;
    private long answeredNanos;
    private long begunNanos;
    private boolean isInFlight;
    private boolean hasFailed;

    LeaderProbe(Clock clock) {
        this.clock = clock;
        this.begunNanos = clock.monotonicNanos() - INTERVAL_NANOS;
        this.answeredNanos = begunNanos - TRUST_NANOS;
    }

    /** Returns whether a probe is due. If so, the caller sends it and calls {@link #end}. */
    synchronized boolean begin() {
        long now = clock.monotonicNanos();
        if (isInFlight || now - begunNanos < INTERVAL_NANOS) {
            return false;
        }
        begunNanos = now;
        isInFlight = true;
        return true;
    }

    synchronized void end(boolean wasAnswered) {
        isInFlight = false;
        hasFailed = !wasAnswered;
        if (wasAnswered) {
            answeredNanos = clock.monotonicNanos();
        }
    }

    /** Returns how long a call may wait for this node before it checks for a new leader. */
    synchronized long checkNanos() {
        return hasFailed
                ? INTERVAL_NANOS
                : Math.max(INTERVAL_NANOS, answeredNanos + TRUST_NANOS - clock.monotonicNanos());
    }

    /** Returns the time of the last response. */
    synchronized long answeredNanos() {
        return answeredNanos;
    }

    /** Returns whether the last probe failed, or the present one is overdue. */
    synchronized boolean isSilent() {
        return hasFailed || (isInFlight && clock.monotonicNanos() - begunNanos > SILENCE_NANOS);
    }
}
