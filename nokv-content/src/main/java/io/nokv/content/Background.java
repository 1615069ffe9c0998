package io.nokv.content;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The threads of a {@link MountContents}. They start on demand, and do not keep the process alive. Work that arrives after the close is dropped. */
final class Background implements AutoCloseable {
    private static final Logger LOG = System.getLogger(Background.class.getName());
    private static final int TRANSFER_THREADS = 32;
    /** The release queue and an application's tasks must not delay each other. */
    private static final int PERIODIC_THREADS = 4;
    private static final long IDLE_SECONDS = 30;

    private final ThreadPoolExecutor transfers = pool(TRANSFER_THREADS, "nokv-content-transfer");
    private final ScheduledThreadPoolExecutor compactions = new ScheduledThreadPoolExecutor(1,
            daemons("nokv-content-compaction"), new ThreadPoolExecutor.DiscardPolicy());
    private final ScheduledThreadPoolExecutor periodic = new ScheduledThreadPoolExecutor(PERIODIC_THREADS,
            daemons("nokv-content-periodic"), new ThreadPoolExecutor.DiscardPolicy());

    private static ThreadPoolExecutor pool(int threads, String name) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(threads, threads, IDLE_SECONDS, TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(), daemons(name), new ThreadPoolExecutor.DiscardPolicy());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    private static ThreadFactory daemons(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    Executor transfers() {
        return transfers;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The task logs its failures.
    void compact(String action, Duration delay, MountContents.Task task) {
        compactions.schedule(() -> runLogged(action, task), delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The task logs its failures.
    void repeat(String action, Duration interval, MountContents.Task task) {
        periodic.scheduleWithFixedDelay(() -> runLogged(action, task), interval.toMillis(), interval.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    private void runLogged(String action, MountContents.Task task) {
        try {
            task.run();
        } catch (IOException | RuntimeException e) {
            if (!periodic.isShutdown()) {
                LOG.log(Level.WARNING, "cannot " + action + ": " + e);
            }
        }
    }

    @Override
    public void close() {
        periodic.shutdownNow();
        compactions.shutdownNow();
        transfers.shutdown();
    }
}
