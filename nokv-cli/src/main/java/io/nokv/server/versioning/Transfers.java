package io.nokv.server.versioning;

import io.nokv.base.error.WarningCode;
import io.nokv.load.posix.SharedSyncs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongFunction;
import java.util.stream.Gatherers;

/** The parallel execution of the phases of a push or pull, and their progress. Thread-safe. */
public final class Transfers {
    /** The receiver of progress. Several threads call it. An exception from it ends the command. */
    public interface Listener {
        /** Starts a phase that reads so many bytes, or 0 if it reads none. */
        default void phase(String name, long bytes) {}

        default void advance(long bytes) {}

        void notice(String message);

        default void warn(WarningCode code, String text) {
            notice("warning: " + text);
        }

        /** Returns only if the user agrees to publish a folder that is private throughout. */
        default void confirmSharing(String fact) throws IOException {
            throw new IOException(fact);
        }
    }

    /** The work on one path. */
    interface Task {
        void run(String path) throws IOException;
    }

    /** The work on one item. */
    interface Work<T> {
        void run(T item) throws IOException;
    }

    final Listener listener;
    /** Returns the syncs for writing a number of files. */
    final LongFunction<SharedSyncs> syncs;
    private final int threads;

    public Transfers(int threads, Listener listener) {
        this(threads, listener, SharedSyncs::forFiles);
    }

    Transfers(int threads, Listener listener, LongFunction<SharedSyncs> syncs) {
        this.syncs = syncs;
        this.threads = threads;
        this.listener = listener;
    }

    /** Starts a phase that runs a task for files of a tree. */
    void forEach(String phase, FileTree tree, Collection<String> paths, Task task) throws IOException {
        listener.phase(phase, paths.stream().mapToLong(path -> tree.item(path).size()).sum());
        forEach(paths, task);
    }

    /** Runs a task for each path. After a failure it starts no further task, and waits for the running ones. */
    void forEach(Collection<String> paths, Task task) throws IOException {
        runAll(paths, task::run);
    }

    /** Works like {@link #forEach(Collection, Task)} for consecutive batches of paths. */
    void forEachBatch(List<String> paths, int size, Work<List<String>> work) throws IOException {
        runAll(paths.stream().gather(Gatherers.windowFixed(size)).toList(), work);
    }

    private <T> void runAll(Collection<T> items, Work<T> work) throws IOException {
        Queue<T> waiting = new ConcurrentLinkedQueue<>(items);
        List<Future<?>> workers = new ArrayList<>();
        try (ExecutorService pool = Executors
                .newThreadPerTaskExecutor(Thread.ofPlatform().name("nokv-folder-", 0).factory())) {
            for (int i = 0; i < Math.min(threads, items.size()); i++) {
                workers.add(pool.submit(() -> {
                    try {
                        for (T item = waiting.poll(); item != null; item = waiting.poll()) {
                            work.run(item);
                        }
                        return true;
                    } finally {
                        waiting.clear();
                    }
                }));
            }
        }
        for (Future<?> worker : workers) {
            if (worker.state() == Future.State.FAILED) {
                switch (worker.exceptionNow()) {
                    case IOException e -> throw e;
                    case RuntimeException e -> throw e;
                    case Error e -> throw e;
                    case Throwable e -> throw new IllegalStateException(e);
                }
            }
        }
    }
}
