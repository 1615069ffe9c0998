package io.nokv.benchmark.scale;

import io.nokv.benchmark.group.Pause;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntConsumer;

/** Clients that each repeat one operation without a pause. */
final class Load implements AutoCloseable {
    private final List<Thread> threads = new ArrayList<>();
    private final LongAdder completed = new LongAdder();
    private final AtomicReference<RuntimeException> failure = new AtomicReference<>();
    private volatile boolean stopped;

    /** Starts the clients. {@code operation} gets the number of the client. */
    Load(int clients, IntConsumer operation) {
        for (int i = 0; i < clients; i++) {
            int client = i;
            threads.add(Thread.ofVirtual().start(() -> run(client, operation)));
        }
    }

    private void run(int client, IntConsumer operation) {
        try {
            while (!stopped) {
                operation.accept(client);
                completed.increment();
            }
        } catch (RuntimeException e) {
            failure.compareAndSet(null, e);
        }
    }

    /**
     * Returns the number of operations that have succeeded.
     *
     * @throws IOException if one has failed
     */
    long completed() throws IOException {
        RuntimeException failed = failure.get();
        if (failed != null) {
            throw new IOException("an operation failed: " + failed.getMessage(), failed);
        }
        return completed.sum();
    }

    /** Lets the clients run for {@code seconds}. */
    void runFor(double seconds) throws IOException {
        long end = System.nanoTime() + (long) (seconds * 1e9);
        while (System.nanoTime() - end < 0) {
            Pause.millis(20);
            completed();
        }
    }

    /** Waits for the operations in flight. */
    @Override
    public void close() throws IOException {
        stopped = true;
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for the clients", e);
        }
        completed();
    }
}
