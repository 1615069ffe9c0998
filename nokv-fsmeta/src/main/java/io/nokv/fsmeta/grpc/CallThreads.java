package io.nokv.fsmeta.grpc;

import io.nokv.fsmeta.grpc.wire.Rpc;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads that answer calls, one a task. Thread-safe.
 *
 * @param threads virtual ones, for calls that are over soon: they run until they wait
 * @param longThreads platform threads, for calls that want a core for milliseconds or more; further ones wait
 * @param requests has the requests of such calls, those included that wait
 * @param admitsTransactions whether the namespace has admission control, which queues large transactions and then gives them threads
 */
record CallThreads(PacedExecutor threads, ExecutorService longThreads, RequestMemory requests,
        boolean admitsTransactions) {

    /** What a call is told that comes while the server closes. */
    static final String CLOSING = "the server is shutting down; the call was not started";

    private static final int LONG_THREADS_PER_CORE = 4;
    private static final long IDLE_SECONDS = 10;

    static CallThreads start(RequestMemory requests, boolean admitsTransactions) {
        int most = LONG_THREADS_PER_CORE * Runtime.getRuntime().availableProcessors();
        ThreadPoolExecutor longThreads = new ThreadPoolExecutor(most, most, IDLE_SECONDS, TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(), Thread.ofPlatform().daemon().name("nokv-rpc-long-", 0).factory());
        longThreads.allowCoreThreadTimeOut(true);
        return new CallThreads(
                new PacedExecutor(Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("nokv-rpc").factory())),
                longThreads, requests, admitsTransactions);
    }

    /** Whether {@code task} will run: false when the server closes, and then the caller answers its call. */
    boolean start(Runnable task) {
        return threads.execute(task);
    }

    /**
     * As {@link #start(Runnable)}, and releases the request's memory afterwards.
     *
     * @param takesLong whether the task works for long without a wait
     * @param size of its request, which {@link RequestMemory#admit} has let in
     */
    boolean start(Rpc<?, ?> rpc, boolean takesLong, int size, Runnable task) {
        Runnable releasing = size == 0 ? task : () -> {
            try {
                task.run();
            } finally {
                requests.release(size);
            }
        };
        // A transaction that waits for its admission, here or at another node, must not occupy one of the few threads for long reads.
        boolean started = takesLong && !(admitsTransactions && rpc == Rpc.TRANSACT)
                ? startLong(releasing)
                : start(releasing);
        if (!started) {
            requests.release(size);
        }
        return started;
    }

    /** Starts a task that continues calls which have begun. It is not paced, and runs even while the server closes. */
    void resume(Runnable task) {
        if (!threads.schedule(task)) {
            Thread.ofVirtual().name("nokv-rpc").start(task);
        }
    }

    private boolean startLong(Runnable task) {
        try {
            longThreads.execute(task);
            return true;
        } catch (RejectedExecutionException _) {
            return false;
        }
    }

    /** Takes no further task. */
    void shutdown() {
        threads.shutdown();
        longThreads.shutdown();
    }

    /** Waits for the tasks that run, no longer than {@code seconds} for each kind; whether none runs any more. */
    boolean await(long seconds) throws InterruptedException {
        return threads.awaitTermination(seconds)
                & longThreads.awaitTermination(seconds, TimeUnit.SECONDS);
    }
}
