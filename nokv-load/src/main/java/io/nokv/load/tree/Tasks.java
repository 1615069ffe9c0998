package io.nokv.load.tree;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;

/** Waits for the background tasks of a load. */
public final class Tasks {
    private Tasks() {}

    /** Applies a function that waits to all inputs, with at most {@code threads} calls at once. It rethrows the first failure. */
    public static <T, R> List<R> map(List<T> inputs, int threads, Function<T, R> function) {
        if (inputs.size() < 2) {
            return inputs.stream().map(function).toList();
        }
        try (ExecutorService workers = Executors.newFixedThreadPool(threads, Thread.ofVirtual().factory())) {
            try {
                List<Future<R>> results = inputs.stream().map(input -> workers.submit(() -> function.apply(input)))
                        .toList();
                return results.stream().map(Tasks::await).toList();
            } finally {
                workers.shutdownNow();
            }
        }
    }

    /** Returns the result of a task, or rethrows its failure. */
    public static <T> T await(Future<T> task) {
        try {
            return task.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NamespaceException(Reason.CANCELLED, "the load was interrupted", e);
        }
    }
}
