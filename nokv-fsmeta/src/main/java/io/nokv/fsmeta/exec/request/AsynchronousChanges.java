package io.nokv.fsmeta.exec.request;

import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.api.CallContext;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Changes that are answered before they are durable. Each is made on a flow of its own, which ends when the change is durable, so nothing else
 * differs from other changes. Thread-safe.
 */
public final class AsynchronousChanges {
    /** When so many are not durable yet, the next ones are answered when they are. */
    private static final int MOST_UNDER_WAY = 4_096;

    private final Scheduler scheduler;
    /** Guards what follows; memory only. */
    private final ReentrantLock lock = new ReentrantLock();
    private int underWay;
    /** Completed when the last one has ended; null when nobody waits for that. */
    private Promise<Void> idle;

    public AsynchronousChanges(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** @param change may tell its answer before it returns it */
    <T> T make(Function<Consumer<T>, T> change) {
        Promise<T> answer = scheduler.promise();
        Consumer<T> early = enter() ? answer::complete : _ -> {};
        CallContext context = CallContext.current();
        scheduler.execute("asynchronous-change", () -> context.call(() -> {
            try {
                return answer.complete(change.apply(early));
            } catch (RuntimeException | Error e) {
                return answer.fail(e);
            } finally {
                leave();
            }
        }));
        return answer.await();
    }

    private boolean enter() {
        lock.lock();
        try {
            return ++underWay <= MOST_UNDER_WAY;
        } finally {
            lock.unlock();
        }
    }

    private void leave() {
        Promise<Void> over = null;
        lock.lock();
        try {
            if (--underWay == 0) {
                over = idle;
                idle = null;
            }
        } finally {
            lock.unlock();
        }
        if (over != null) {
            over.complete(null);
        }
    }

    /** Waits until nothing is under way. */
    public void await() {
        Promise<Void> over;
        lock.lock();
        try {
            if (underWay == 0) {
                return;
            }
            idle = idle == null ? scheduler.promise() : idle;
            over = idle;
        } finally {
            lock.unlock();
        }
        over.await();
    }
}
