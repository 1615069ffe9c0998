package io.nokv.load.tree;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/** Waits for the background tasks of a load. */
final class Tasks {
    private Tasks() {}

    /** Returns the result of a task, or rethrows its failure. */
    static <T> T await(Future<T> task) {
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
