package io.nokv.hadoop.shaded;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.nokv.hadoop.shaded.NameCall.Action;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/** Threads that read one file in a loop while it grows. Each read must return a prefix of the final bytes, with all appends that had ended before it. */
final class ConcurrentReaders implements AutoCloseable {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> results = new ArrayList<>();
    private final AtomicInteger committedBytes;
    private volatile boolean isClosed;

    ConcurrentReaders(List<NameCall.Client> readers, String path, int initialBytes, String finalBytes) {
        committedBytes = new AtomicInteger(initialBytes);
        for (NameCall.Client reader : readers) {
            results.add(threads.submit(() -> {
                while (!isClosed) {
                    int committed = committedBytes.get();
                    String read = reader.caller().call(new NameCall(Action.READ, path, ""));
                    assertTrue(read.length() >= committed && finalBytes.startsWith(read),
                            () -> reader.name() + " read " + read.length() + " bytes of the growing file " + path
                                    + ", which had at least " + committed + "; the first difference is at "
                                    + Arrays.mismatch(read.toCharArray(), finalBytes.toCharArray()));
                }
                return null;
            }));
        }
    }

    void appended(int bytes) {
        committedBytes.addAndGet(bytes);
    }

    /** Stops the threads, and fails if a read was wrong. */
    @Override
    public void close() {
        isClosed = true;
        threads.close();
        results.stream().filter(result -> result.state() == Future.State.FAILED)
                .forEach(result -> fail(result.exceptionNow()));
    }
}
