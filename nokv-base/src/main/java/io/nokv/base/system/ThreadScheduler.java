package io.nokv.base.system;

import io.nokv.base.port.CallBatch;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.base.port.Waiter;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Flows are virtual threads, those of long work platform threads, offloaded jobs run on a bounded pool of daemon platform threads, one daemon thread keeps
 * the timers. {@link #close()} stops timers and pool; flows end by themselves, at the latest when they want to wait for a time.
 */
public final class ThreadScheduler implements Scheduler, AutoCloseable {
    private static final int MAX_SPINS = 1_000;

    private final ExecutorService pool;
    private final ScheduledThreadPoolExecutor timers;
    private final LongThreads longThreads;
    private final Set<Promise<Void>> timedWaits = ConcurrentHashMap.newKeySet();
    /** Never shut down, because callers wait for its tasks. An idle thread ends after a second. */
    private final Executor blocking = new ThreadPoolExecutor(0, Integer.MAX_VALUE, 1, TimeUnit.SECONDS,
            new SynchronousQueue<>(), daemons("nokv-blocking-"));

    /** @param offloadThreads how many jobs may use a core at once, at least 1 */
    public ThreadScheduler(int offloadThreads) {
        pool = Executors.newFixedThreadPool(offloadThreads, daemons("nokv-offload-"));
        timers = new ScheduledThreadPoolExecutor(1, daemons("nokv-timer-"));
        timers.setRemoveOnCancelPolicy(true);
        longThreads = new LongThreads(Runtime.getRuntime().availableProcessors());
    }

    /** One offload thread per core. */
    public ThreadScheduler() {
        this(Runtime.getRuntime().availableProcessors());
    }

    private static ThreadFactory daemons(String prefix) {
        return Thread.ofPlatform().daemon().name(prefix, 0).factory();
    }

    @Override
    public void execute(String name, Runnable work) {
        Thread.ofVirtual().name(name).start(endingAtClose(work));
    }

    /** Returns a task that ends silently when it needs a timer or the pool after {@link #close}. */
    private Runnable endingAtClose(Runnable work) {
        return () -> {
            try {
                work.run();
            } catch (RejectedExecutionException e) {
                if (!timers.isShutdown()) {
                    throw e;
                }
            }
        };
    }

    /** On a platform thread of its own. OutOfMemoryError when the system has none to give. */
    @Override
    public void executeLong(String name, Runnable work) {
        longThreads.execute(name, endingAtClose(work));
    }

    @Override
    public void executeBlocking(String name, Runnable work) {
        try {
            blocking.execute(endingAtClose(work));
        } catch (OutOfMemoryError noThread) {
            execute(name, work);
        }
    }

    @Override
    public boolean mayWorkLong() {
        return !Thread.currentThread().isVirtual();
    }

    @Override
    public void makeWay() {
        LongThreads.makeWay();
    }

    @Override
    public void spinWhile(BooleanSupplier isBusy) {
        for (int spins = 0; spins < MAX_SPINS && isBusy.getAsBoolean(); spins++) {
            Thread.onSpinWait();
        }
    }

    @Override
    public void yieldToOthers() {
        CallBatch.leave();
        Thread.yield();
    }

    @Override
    public void noteCall() {
        longThreads.noteCall();
    }

    private static <T> void settle(Promise<T> promise, Supplier<T> work) {
        T value;
        try {
            value = work.get();
        } catch (Throwable t) {
            promise.fail(t);
            return;
        }
        promise.complete(value);
    }

    @Override
    public Timer after(long delayNanos, String name, Runnable work) {
        Future<?> future = timers.schedule(() -> execute(name, work), delayNanos, TimeUnit.NANOSECONDS);
        return () -> future.cancel(false);
    }

    @Override
    public Timer wakeAfter(long delayNanos, String name, Promise<Void> wait) {
        timedWaits.add(wait);
        Timer timer = after(delayNanos, name, () -> {
            timedWaits.remove(wait);
            wait.complete(null);
        });
        return () -> {
            timedWaits.remove(wait);
            return timer.cancel();
        };
    }

    @Override
    public <T> Promise<T> offload(String name, Supplier<T> job) {
        Promise<T> promise = promise();
        pool.execute(() -> settle(promise, job));
        return promise;
    }

    /** WouldWait on a {@link WaitFree} thread. */
    @Override
    public Waiter currentWaiter() {
        WaitFree.refuse();
        return new ThreadWaiter(Thread.currentThread());
    }

    @Override
    public void close() {
        timers.shutdownNow();
        pool.shutdown();
        timedWaits.forEach(wait -> wait.fail(new RejectedExecutionException("the scheduler is closed")));
    }

    /** Parks a thread. An interrupt does not end the wait: it is kept and set again when the wait is over. */
    private static final class ThreadWaiter implements Waiter {
        private final Thread thread;

        ThreadWaiter(Thread thread) {
            this.thread = thread;
        }

        /**
         * Clears the interrupt first, since an interrupted thread would not park at all, and sets it again afterwards. One
         * park per call: a second one could swallow the permit of an unpark that came together with the interrupt.
         */
        @Override
        public void park() {
            LongThreads.beforeWait();
            boolean interrupted = Thread.interrupted();
            LockSupport.park(this);
            if (interrupted) {
                thread.interrupt();
            }
        }

        @Override
        public void unpark() {
            LockSupport.unpark(thread);
        }
    }
}
