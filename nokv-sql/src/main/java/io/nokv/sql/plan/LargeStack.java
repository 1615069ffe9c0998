package io.nokv.sql.plan;

import io.nokv.sql.error.SqlErrors;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Calcite goes down into a statement by recursion, and how deep it gets depends on the caller's stack and on what is compiled
 * by then. What is within the limits of the parser has room here in any case.
 */
final class LargeStack {
    private static final long BYTES = 64L << 20;

    private LargeStack() {}

    /** Calls {@code work}, and once more on a thread with a large stack if the caller's is too small. */
    static <T> T call(Callable<T> work) throws Exception {
        try {
            return work.call();
        } catch (Exception | StackOverflowError e) {
            if (!SqlErrors.isStackOverflow(e)) {
                throw e;
            }
        }
        FutureTask<T> task = new FutureTask<>(work);
        Thread thread = new Thread(null, task, "nokv-sql-deep", BYTES);
        thread.setDaemon(true);
        thread.setContextClassLoader(Thread.currentThread().getContextClassLoader());
        thread.start();
        return await(task);
    }

    /** An interrupt is kept for later: planning has a deadline and asks by itself whether it is cancelled. */
    private static <T> T await(FutureTask<T> task) throws Exception {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return task.get();
                } catch (InterruptedException _) {
                    interrupted = true;
                } catch (ExecutionException e) {
                    if (e.getCause() instanceof Exception failure) {
                        throw failure;
                    }
                    throw (Error) e.getCause();
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
