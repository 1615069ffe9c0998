package io.nokv.kv.replica;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.base.system.WaitFree;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * A call to other nodes that concurrent callers share. A caller joins the next call that has not begun yet, so its result is never older than the
 * caller's request. One call is in flight at a time. Thread-safe.
 */
final class BatchedCall<T> {
    private final Scheduler scheduler;
    private final String name;
    private final Supplier<T> call;

    /** Guards the fields below; nobody waits in it. */
    private final ReentrantLock guard = new ReentrantLock();
    /** For the callers that came after the last call began. */
    private Promise<T> next;
    private boolean inFlight;

    /** @param name of the tasks that make the call */
    BatchedCall(Scheduler scheduler, String name, Supplier<T> call) {
        this.scheduler = scheduler;
        this.name = name;
        this.call = call;
    }

    /** The result of the next call, or what it throws. OVERLOADED after {@code timeoutNanos}; {@link Long#MAX_VALUE}: no limit. */
    T get(long timeoutNanos) {
        WaitFree.refuse();
        Promise<T> mine;
        boolean first;
        guard.lock();
        try {
            next = next == null ? scheduler.promise() : next;
            mine = next;
            first = !inFlight;
            inFlight = true;
        } finally {
            guard.unlock();
        }
        if (timeoutNanos == Long.MAX_VALUE) {
            if (first) {
                callUntil(mine);
            }
            return mine.await();
        }
        if (first) {
            // Other callers of the batch may wait for longer.
            scheduler.execute(name, () -> callUntil(null));
        }
        return awaitFor(timeoutNanos, mine);
    }

    private T awaitFor(long nanos, Promise<T> answer) {
        Promise<T> own = scheduler.promise();
        Scheduler.Timer limit = scheduler.after(Math.max(0, nanos), "call-limit",
                () -> own.fail(new NokvException(FailureCode.OVERLOADED, "the leader has not answered yet")));
        answer.whenDone((result, failure) -> {
            if (failure == null) {
                own.complete(result);
            } else {
                own.fail(failure);
            }
        });
        try {
            return own.await();
        } finally {
            limit.cancel();
        }
    }

    /** Calls for one batch after the other, until {@code mine} is answered (null: until nobody waits); another task takes the rest. */
    private void callUntil(Promise<T> mine) {
        for (Promise<T> batch = take(); batch != null; batch = take()) {
            try {
                batch.complete(call.get());
            } catch (RuntimeException | Error e) {
                batch.fail(e);
            }
            if (batch == mine) {
                handOn();
                return;
            }
        }
    }

    /** Closes the waiting batch; null when it is empty, and then the next caller makes the call. */
    private Promise<T> take() {
        guard.lock();
        try {
            Promise<T> batch = next;
            next = null;
            inFlight = batch != null;
            return batch;
        } finally {
            guard.unlock();
        }
    }

    private void handOn() {
        guard.lock();
        try {
            inFlight = next != null;
            if (!inFlight) {
                return;
            }
        } finally {
            guard.unlock();
        }
        scheduler.execute(name, () -> callUntil(null));
    }
}
