package io.nokv.control.rpc;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NodeIsolated;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.base.port.TimeLimit;
import io.nokv.base.retry.Backoff;
import io.nokv.base.system.WaitFree;
import java.util.function.BooleanSupplier;

/** How long one operation waits for leaders: until its deadline, or until its node is isolated. Not thread-safe; {@link #copy} gives one to another flow. */
public final class Patience {
    /** The deadline of a client's call. It covers several elections. */
    public static final long CLIENT_NANOS = 10_000_000_000L;
    private static final Backoff BACKOFF = new Backoff(1_000_000L, 40_000_000L, 0.5, 1);

    /** Heartbeats extend a wait to at most this many times its length, because a node that responds may still have lost the request. */
    private static final int MAX_EXTENSION = 10;

    private final Ports ports;
    private final BooleanSupplier givenUp;
    private final long startNanos;
    private final long lengthNanos;
    /** The time from the start to the caller's {@link TimeLimit}. */
    private final long limitNanos;
    private final BooleanSupplier isCancelled;
    private long endNanos;
    private long latestEndNanos;
    private int pauses;

    /** @param givenUp whether waiting has become pointless */
    public Patience(Ports ports, BooleanSupplier givenUp, long nanos) {
        this(ports, givenUp, ports.clock().monotonicNanos(), nanos, Long.MAX_VALUE, () -> false);
    }

    private Patience(Ports ports, BooleanSupplier givenUp, long startNanos, long nanos, long limitNanos,
            BooleanSupplier isCancelled) {
        this.ports = ports;
        this.givenUp = givenUp;
        this.startNanos = startNanos;
        this.lengthNanos = Math.min(nanos, limitNanos);
        this.limitNanos = limitNanos;
        this.isCancelled = isCancelled;
        this.endNanos = startNanos + lengthNanos;
        this.latestEndNanos = startNanos + MAX_EXTENSION * lengthNanos;
    }

    /** Returns the patience of a client's call, which also ends at the {@link TimeLimit} of the calling flow. */
    public static Patience ofClient(Ports ports, BooleanSupplier givenUp) {
        return ofClient(ports, givenUp, CLIENT_NANOS);
    }

    /** Works like {@link #ofClient(Ports, BooleanSupplier)}, with another deadline. */
    public static Patience ofClient(Ports ports, BooleanSupplier givenUp, long nanos) {
        return new Patience(ports, givenUp, ports.clock().monotonicNanos(), nanos, TimeLimit.leftNanos(),
                TimeLimit.cancellation());
    }

    public Patience copy() {
        Patience copy = new Patience(ports, givenUp, startNanos, lengthNanos, limitNanos, isCancelled);
        copy.endNanos = endNanos;
        copy.latestEndNanos = latestEndNanos;
        return copy;
    }

    /** Gives an operation that has had no effect its whole time again, as far as the caller's {@link TimeLimit} allows. A cancelled operation gets no time. */
    public void restart() {
        long waitedNanos = waitedNanos();
        endNanos = startNanos + Math.min(waitedNanos + (isCancelled.getAsBoolean() ? 0 : lengthNanos), limitNanos);
        latestEndNanos = startNanos + waitedNanos + MAX_EXTENSION * lengthNanos;
    }

    /** Counts the wait for a request in flight from a later time, at which its server was seen to work. */
    public void extendFrom(long nanos) {
        if (nanos + lengthNanos - endNanos > 0) {
            endNanos = nanos + lengthNanos - latestEndNanos > 0 ? latestEndNanos : nanos + lengthNanos;
        }
    }

    /** Returns the time since the operation began. */
    public long waitedNanos() {
        return ports.clock().monotonicNanos() - startNanos;
    }

    public long leftNanos() {
        return endNanos - ports.clock().monotonicNanos();
    }

    public boolean isOver() {
        return leftNanos() <= 0 || givenUp.getAsBoolean();
    }

    /** Returns the failure of an operation whose patience is over. */
    public NokvException failure(String reason) {
        return givenUp.getAsBoolean() ? new NodeIsolated() : new NokvException(FailureCode.OVERLOADED, reason);
    }

    /** Pauses before the next attempt, each time for longer. */
    public void pause() {
        ports.scheduler().pause(BACKOFF.delayNanos(++pauses, ports.entropy().nextDouble()));
    }

    /** Waits until {@code promise} is settled, for at most {@code nanos} and not beyond the deadline. Returns whether it is. */
    public boolean await(Promise<?> promise, long nanos) {
        return await(ports.scheduler(), promise, Math.min(nanos, leftNanos()));
    }

    /** Waits until {@code promise} is settled, for at most {@code nanos}. Returns whether it is. */
    public static boolean await(Scheduler scheduler, Promise<?> promise, long nanos) {
        if (promise.isDone() || nanos <= 0) {
            return promise.isDone();
        }
        WaitFree.refuse();
        Promise<Void> woken = scheduler.promise();
        Scheduler.Timer timer = scheduler.wakeAfter(nanos, "wait-limit", woken);
        promise.whenDone((_, _) -> woken.complete(null));
        woken.await();
        timer.cancel();
        return promise.isDone();
    }
}
