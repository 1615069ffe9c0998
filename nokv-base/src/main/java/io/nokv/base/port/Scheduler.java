package io.nokv.base.port;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Where and when work runs. Thread-safe. */
public interface Scheduler {
    /** A timer that has not fired yet. */
    interface Timer {
        /** Stops it; false when it already ran or was cancelled. */
        boolean cancel();
    }

    /** Runs {@code work} soon on a flow of its own (a virtual thread; a coroutine in simulation); it may wait. */
    void execute(String name, Runnable work);

    /**
     * As {@link #execute}, for work that may want a core for long: whatever else runs goes on meanwhile, however much of
     * such work there is. It calls {@link #makeWay} at its check points, some hundred microseconds apart at most.
     */
    default void executeLong(String name, Runnable work) {
        execute(name, work);
    }

    /** As {@link #execute}, for work that spends most of its time in system calls. Other tasks keep running while it is blocked there. */
    default void executeBlocking(String name, Runnable work) {
        execute(name, work);
    }

    /**
     * A check point of work that takes long: the calling flow may be suspended for some milliseconds, so that other work of
     * {@link #executeLong} has its turn. Costs as much as reading the clock; nobody calls it who holds what others need.
     */
    default void makeWay() {}

    /** Lets other runnable tasks go first. A task of {@link #execute} is never preempted, so a loop that may never wait must call this. */
    default void yieldToOthers() {}

    /** Keeps the core for at most some tens of microseconds while {@code isBusy} holds, because that can save parking. It may return at once. */
    default void spinWhile(BooleanSupplier isBusy) {}

    /** Returns false if long work on the calling thread would hold up other tasks, so that it belongs in {@link #executeLong}. */
    default boolean mayWorkLong() {
        return true;
    }

    /**
     * Reports a client's call on the current thread. While such calls arrive outside {@link #executeLong}, that work leaves a core to them. Costs as
     * much as reading the clock.
     */
    default void noteCall() {}

    /** Runs {@code work} once, {@code delayNanos} (≥ 0) from now by the monotonic clock, on a flow of its own. */
    Timer after(long delayNanos, String name, Runnable work);

    /** Completes {@code wait} after the delay. A scheduler that closes earlier fails it, because a task that waits forever keeps all its memory. */
    default Timer wakeAfter(long delayNanos, String name, Promise<Void> wait) {
        return after(delayNanos, name, () -> wait.complete(null));
    }

    /**
     * Runs {@code job}, which wants a core and touches no shared mutable state, on a bounded pool of platform threads;
     * in simulation at a random later virtual time. Its result or failure settles the promise.
     */
    <T> Promise<T> offload(String name, Supplier<T> job);

    /** The flow that calls. */
    Waiter currentWaiter();

    /** A new unsettled promise whose waiters park with this scheduler. */
    default <T> Promise<T> promise() {
        return new Promise<>(this, null);
    }

    /**
     * As {@link #promise()}, for somebody whose listeners are not to be trusted: {@code broken} hears the first thing that they throw, on the
     * settling flow, which goes on.
     */
    default <T> Promise<T> promise(Consumer<RuntimeException> broken) {
        return new Promise<>(this, broken);
    }

    /** A promise already settled with {@code value}. */
    default <T> Promise<T> completed(T value) {
        Promise<T> p = promise();
        p.complete(value);
        return p;
    }

    /** Suspends the calling flow for {@code nanos} of this scheduler's time. */
    default void pause(long nanos) {
        Promise<Void> p = promise();
        wakeAfter(nanos, "pause", p);
        p.await();
    }
}
