package io.nokv.sql.exec;

import io.nokv.base.port.Clock;
import io.nokv.base.port.Scheduler;
import io.nokv.base.port.TimeLimit;
import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.error.SqlState;
import java.util.Comparator;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The check points at which an execution notices a cancellation or its time limit, and yields the CPU to other statements. Used by one thread, except
 * for {@link #cancel}.
 */
public final class Cancellation {
    /** A power of two. */
    private static final int TICKS_PER_CHECK_POINT = 64;
    private static final int SHORT_CHECK_POINTS = 32;
    private static final long SLEEP_SLICE_NANOS = 20_000_000L;

    private final Clock clock;
    private final Scheduler scheduler;
    private final long timeoutNanos;
    /** The cancellation of the whole statement, if this belongs to a part of a parallel scan. */
    private final @Nullable Cancellation whole;
    /** 0 without a time limit. */
    private long deadlineNanos;
    private boolean paused;
    private long pausedAtNanos;
    private int ticks;
    private int freeCheckPoints;
    private @Nullable IntConsumer rowLimit;
    private volatile boolean cancelled;
    private volatile boolean partsCancelled;

    /** @param timeoutNanos 0 for no time limit */
    public Cancellation(Clock clock, Scheduler scheduler, long timeoutNanos) {
        this.clock = clock;
        this.scheduler = scheduler;
        this.timeoutNanos = timeoutNanos;
        this.deadlineNanos = timeoutNanos == 0 ? 0 : clock.monotonicNanos() + timeoutNanos;
        this.whole = null;
    }

    /** Creates the check points of a part, which has the deadline of {@code whole} and is cancelled with it. */
    Cancellation(Cancellation whole) {
        this.clock = whole.clock;
        this.scheduler = whole.scheduler;
        this.timeoutNanos = whole.timeoutNanos;
        this.deadlineNanos = whole.deadlineNanos;
        this.whole = whole;
    }

    /** Makes the statement fail at its next row, and its parts at their next check point. Any thread may call it. */
    public void cancel() {
        cancelled = true;
    }

    /** Returns whether {@link #cancel} has been called. */
    public boolean wasCancelled() {
        return cancelled;
    }

    /** Cancels the parts of the statement until {@code awaitEnd} returns. The statement itself can continue. */
    void cancelParts(Runnable awaitEnd) {
        partsCancelled = true;
        awaitEnd.run();
        partsCancelled = false;
    }

    /** Counts one row. Throws 57014 if the statement was cancelled or has exceeded its time limit. */
    void tick() {
        if (cancelled) {
            throw cancelledFailure();
        }
        if ((ticks++ & (TICKS_PER_CHECK_POINT - 1)) == 0) {
            if (rowLimit != null) {
                rowLimit.accept(ticks);
            }
            checkPoint();
        }
    }

    /** Counts several cheap rows, and always runs a check point. */
    void tick(int rows) {
        ticks = (ticks + rows) & -TICKS_PER_CHECK_POINT;
        tick();
    }

    /** Runs a check point after a block of rows. */
    public void tickOfBlock() {
        tick(TICKS_PER_CHECK_POINT);
    }

    /** Runs a check point during a wait. */
    public void tickOfWait() {
        tick();
        // A wait does not count towards the row limit.
        ticks -= rowLimit == null ? 0 : 1;
        checkPoint();
    }

    /** Returns {@code order} with a tick for each comparison. */
    public <T> Comparator<T> ticking(Comparator<T> order) {
        return (a, b) -> {
            tick();
            return order.compare(a, b);
        };
    }

    /** Waits for the duration, unless the statement is cancelled or times out. */
    public void sleep(long nanos) {
        long start = clock.monotonicNanos();
        for (long left = nanos; left > 0; left = nanos - (clock.monotonicNanos() - start)) {
            scheduler.pause(Math.min(left, SLEEP_SLICE_NANOS));
            tickOfWait();
        }
    }

    /** Runs the long part of a commit, with check points between its batches. */
    public void prepare(NamespaceTxn txn) {
        whileQueued(() -> txn.prepare(this::tickOfWait));
    }

    /** Commits a transaction. A cancellation ends the commit between its batches, and whenever a cluster has had no room for it. */
    public void commit(NamespaceTxn txn) {
        prepare(txn);
        whileQueued(txn::commit);
    }

    private void whileQueued(Runnable step) {
        try {
            TimeLimit.untilCancelled(this::wasCancelled, step);
        } catch (RuntimeException e) {
            throw cancelled && SqlErrors.of(e).reason().equals(SqlState.OVERLOADED.name()) ? cancelledFailure() : e;
        }
    }

    /** Suspends the time limit until {@link #resumeTimer}. */
    public void pauseTimer() {
        if (deadlineNanos != 0 && !paused) {
            paused = true;
            pausedAtNanos = clock.monotonicNanos();
        }
    }

    public void resumeTimer() {
        if (paused) {
            paused = false;
            deadlineNanos += clock.monotonicNanos() - pausedAtNanos;
        }
    }

    /**
     * Takes no turn for the first rows. Among many workers a short claim is often delayed, and would then count as long work.
     *
     * @param limit regularly receives the number of rows so far, and may throw to end the execution
     */
    public void expectShort(@Nullable IntConsumer limit) {
        rowLimit = limit;
        freeCheckPoints = SHORT_CHECK_POINTS;
    }

    /** Ends an attempt on an event loop, before work that does not count its rows. */
    public void leaveEventLoop() {
        if (rowLimit != null && WaitFree.isHere()) {
            rowLimit.accept(Integer.MAX_VALUE);
        }
    }

    private void checkPoint() {
        if (whole != null && (whole.cancelled || whole.partsCancelled)) {
            throw cancelledFailure();
        }
        if (freeCheckPoints > 0) {
            freeCheckPoints--;
        } else {
            scheduler.makeWay();
        }
        if (deadlineNanos != 0 && clock.monotonicNanos() - deadlineNanos >= 0) {
            throw SqlState.CANCELLED
                    .failure("the statement took longer than its limit of " + timeoutNanos / 1_000_000L + " ms");
        }
    }

    private static RuntimeException cancelledFailure() {
        return SqlState.CANCELLED.failure("the statement was cancelled");
    }
}
