package io.nokv.fsmeta.exec.support;

import io.nokv.base.port.Clock;
import io.nokv.fsmeta.record.settings.RestoreRecord;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The namespace's wall clock, and the time by which trash, snapshots and upload leases expire. Thread-safe.
 *
 * <p>Each reading compares the wall clock with the monotonic clock, and records the steps. For an item with a given lifetime, a forward step is ignored
 * until that lifetime has passed: by then, every item from before the step has expired anyway. If several processes share the store, an item also
 * expires no earlier than by the store's versions, which follow the clock that the processes agree on.
 *
 * <p>After a restore, nothing that existed before it expires until a grace period has passed.
 */
public final class ExpiryClock implements Clock {
    private static final long NANOS_PER_MILLI = 1_000_000;
    /** Smaller changes of the offset between the two clocks are not steps. */
    private static final long TOLERANCE_NANOS = 1_000_000_000L;
    private static final int MAX_STEPS = 1_024;

    /** The offset of the wall clock from the monotonic clock before a forward step, and the monotonic time at which the step was detected. */
    private record Step(long offsetNanos, long atNanos) {}

    private final Clock clock;
    private final ClockSkew skew;
    /** Ascending in both fields. Guarded by this. */
    private final Deque<Step> steps = new ArrayDeque<>();
    private volatile long offsetNanos;
    private volatile long graceFromMillis = Long.MIN_VALUE;

    public ExpiryClock(Clock clock, ClockSkew skew) {
        this.clock = clock;
        this.skew = skew;
        this.offsetNanos = clock.wallNanos() - clock.monotonicNanos();
    }

    public ClockSkew skew() {
        return skew;
    }

    @Override
    public long monotonicNanos() {
        return clock.monotonicNanos();
    }

    @Override
    public long bootNanos() {
        return clock.bootNanos();
    }

    @Override
    public long wallNanos() {
        long wall = clock.wallNanos();
        long now = clock.monotonicNanos();
        if (Math.abs(wall - now - offsetNanos) > TOLERANCE_NANOS) {
            recordStep(wall - now, now);
        }
        return wall;
    }

    private synchronized void recordStep(long newOffsetNanos, long now) {
        if (newOffsetNanos > offsetNanos) {
            steps.addLast(new Step(offsetNanos, now));
        }
        while (!steps.isEmpty() && steps.getLast().offsetNanos >= newOffsetNanos) {
            steps.removeLast();
        }
        if (steps.size() > MAX_STEPS) {
            // Merging the two oldest steps can only delay an expiry.
            long lowest = steps.removeFirst().offsetNanos;
            steps.addFirst(new Step(lowest, steps.removeFirst().atNanos));
        }
        offsetNanos = newOffsetNanos;
    }

    /** Returns the time from which the lifetime of an item counts that {@code txn} creates. */
    public long startMillis(View txn) {
        return startMillis(wallMillis(), txn.version());
    }

    /** Returns the time from which a lifetime counts that began at {@code version}, when the writer's clock showed {@code wallMillis}. */
    public long startMillis(long wallMillis, long version) {
        return Math.max(wallMillis, skew.agreedMillis(wallMillis, version));
    }

    /**
     * Returns the time to compare with the deadline of an item.
     *
     * @param view a recent view
     * @param lifetimeMillis the item's whole lifetime, or an upper bound
     */
    public long nowMillis(View view, long lifetimeMillis) {
        long millis = Math.floorDiv(withoutSteps(wallNanos(), lifetimeMillis), NANOS_PER_MILLI);
        return Math.min(millis, skew.agreedMillis(millis, view.version()));
    }

    /** Sets the start of the grace period. Call it before any background work starts. */
    public void startGrace(long fromMillis) {
        graceFromMillis = fromMillis;
    }

    public long graceFromMillis() {
        return graceFromMillis;
    }

    /** Returns how long the grace period still protects an item whose lifetime began at {@code startMillis}, or 0. */
    public long graceLeftMillis(View view, long startMillis) {
        long from = graceFromMillis;
        return startMillis > from
                ? 0
                : Math.max(0, from + RestoreRecord.GRACE_MILLIS - nowMillis(view, RestoreRecord.GRACE_MILLIS));
    }

    private synchronized long withoutSteps(long wall, long windowMillis) {
        long now = clock.monotonicNanos();
        for (Step step : steps) {
            if ((now - step.atNanos) / NANOS_PER_MILLI < windowMillis) {
                return Math.min(wall, now + step.offsetNanos);
            }
        }
        // A concurrent reading from before a step can have removed that step, until the next reading records it again.
        return Math.min(wall, now + offsetNanos + TOLERANCE_NANOS);
    }
}
