package io.nokv.load.directory;

import io.nokv.load.posix.Posix;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The threads that read a file system, each with its own {@link Posix}. They are platform threads, because a native call would pin the carrier of a
 * virtual one. Idle threads end.
 */
final class ScanThreads implements AutoCloseable {
    private static final long IDLE_SECONDS = 10;
    private static final ScopedValue<Posix> POSIX = ScopedValue.newInstance();

    private final ThreadPoolExecutor pool;

    ScanThreads(int count, Supplier<Posix> opener) {
        pool = new ThreadPoolExecutor(count, count, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
                worker -> Thread.ofPlatform().daemon().name("nokv-scan").unstarted(() -> {
                    try (Posix posix = opener.get()) {
                        ScopedValue.where(POSIX, posix).run(worker);
                    }
                }));
        pool.allowCoreThreadTimeOut(true);
    }

    int count() {
        return pool.getMaximumPoolSize();
    }

    void execute(Consumer<Posix> task) {
        pool.execute(() -> task.accept(POSIX.get()));
    }

    Future<?> submit(Consumer<Posix> task) {
        return pool.submit(() -> task.accept(POSIX.get()));
    }

    /** Changes the number of threads, to make up for those that hang. */
    synchronized void resize(int count) {
        pool.setMaximumPoolSize(Math.max(count, pool.getMaximumPoolSize()));
        pool.setCorePoolSize(count);
        pool.setMaximumPoolSize(count);
    }

    /** Starts no further task. It does not wait, because a call to an unreachable file server may never return. */
    @Override
    public void close() {
        pool.shutdownNow();
    }
}
