package io.nokv.content;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** A read or a write that may run in the background. */
final class Transfer<T> extends FutureTask<T> {
    Transfer(Callable<T> work) {
        super(work);
    }

    /** Returns the result. The caller does the work itself if no thread has started it, so a busy pool delays nobody. */
    @SuppressWarnings("IfChainToSwitch") // Java 17 has no patterns in a switch.
    T await() throws IOException {
        run();
        try {
            return get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for a transfer of file contents");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            } else if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            } else if (e.getCause() instanceof Error failure) {
                throw failure;
            }
            throw new IOException(e.getCause());
        }
    }
}
