package io.nokv.fsmeta.grpc;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Starts calls on virtual threads no faster than the processors can begin them. Thread-safe.
 *
 * <p>Raft, timestamps and commits in progress use the same scheduler, which has no priorities. Behind seconds of new calls they would miss their
 * heartbeats, and an overloaded node would lose its leaderships. Calls beyond a window therefore wait here, in order, and start in batches. A call
 * leaves the window when it begins to run, so calls that wait for each other cannot deadlock.
 */
final class PacedExecutor {
    static final int MIN_WINDOW = 4;
    private static final int MAX_WINDOW = 512;
    /** The window doubles after a batch that began within this time, and halves after one that took four times as long. */
    private static final long TARGET_NANOS = 40_000_000L;
    private static final long IDLE_SECONDS = 1;

    private final ExecutorService threads;
    /** One platform thread, which ends when idle. A virtual thread would be as late as those that it protects. */
    private final Executor pacer = new ThreadPoolExecutor(0, 1, IDLE_SECONDS, TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("nokv-rpc-pacer").factory());
    /** The calls that were handed to the scheduler and have not begun. */
    private final AtomicInteger scheduled = new AtomicInteger();
    /** Guarded by the monitor. */
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private volatile boolean isPacing;
    private volatile int window = MIN_WINDOW;

    PacedExecutor(ExecutorService threads) {
        this.threads = threads;
    }

    /** Runs {@code task} now or later. Returns false if the executor was shut down, in which case the task never runs. */
    boolean execute(Runnable task) {
        return execute(task, false);
    }

    /** As {@link #execute(Runnable)}, but the task goes ahead of those that wait. It must be rare and short. */
    boolean executeFirst(Runnable task) {
        return execute(task, true);
    }

    private boolean execute(Runnable task, boolean isFirst) {
        if (!isPacing && scheduled.get() < window) {
            return schedule(task);
        }
        synchronized (this) {
            if (threads.isShutdown()) {
                return false;
            }
            if (isFirst) {
                waiting.addFirst(task);
            } else {
                waiting.addLast(task);
            }
            if (!isPacing) {
                isPacing = true;
                pacer.execute(this::pace);
            }
        }
        return true;
    }

    /** Starts a task without pacing. Returns false if the executor was shut down. */
    boolean schedule(Runnable task) {
        scheduled.incrementAndGet();
        try {
            threads.execute(() -> {
                scheduled.decrementAndGet();
                task.run();
            });
            return true;
        } catch (RejectedExecutionException _) {
            scheduled.decrementAndGet();
            return false;
        }
    }

    private void pace() {
        do {
            long began = System.nanoTime();
            awaitScheduled();
            long nanos = System.nanoTime() - began;
            if (nanos < TARGET_NANOS) {
                window = Math.min(MAX_WINDOW, window * 2);
            } else if (nanos > 4 * TARGET_NANOS) {
                window = Math.max(MIN_WINDOW, window / 2);
            }
        } while (scheduleBatch());
    }

    /** Waits for an empty task behind the batch. A carrier thread turns to the scheduler's other queues only when its present one is empty. */
    private void awaitScheduled() {
        CompletableFuture<Boolean> reached = new CompletableFuture<>();
        if (schedule(() -> reached.complete(true))) {
            reached.join();
        }
    }

    /** Returns false, and ends the pacing, if no call waits. */
    private synchronized boolean scheduleBatch() {
        if (waiting.isEmpty()) {
            isPacing = false;
            return false;
        }
        for (int count = Math.min(window, waiting.size()); count > 0; count--) {
            schedule(waiting.remove());
        }
        return true;
    }

    /** Rejects further tasks. Those that were accepted still run. */
    synchronized void shutdown() {
        while (!waiting.isEmpty()) {
            schedule(waiting.remove());
        }
        threads.shutdown();
    }

    boolean awaitTermination(long seconds) throws InterruptedException {
        return threads.awaitTermination(seconds, TimeUnit.SECONDS);
    }
}
