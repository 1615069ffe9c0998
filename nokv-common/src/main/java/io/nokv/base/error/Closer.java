package io.nokv.base.error;

import java.util.ArrayDeque;
import java.util.Deque;

/** Closes what was registered, the last first, and all of it even when some of it fails. Not thread-safe. */
public final class Closer implements AutoCloseable {
    private final Deque<AutoCloseable> registered = new ArrayDeque<>();

    public void register(AutoCloseable part) {
        registered.push(part);
    }

    /** Idempotent. Throws the first failure, with the others as suppressed ones. */
    @Override
    public void close() {
        RuntimeException first = null;
        while (!registered.isEmpty()) {
            try {
                registered.pop().close();
            } catch (Exception e) {
                RuntimeException failure = e instanceof RuntimeException unchecked
                        ? unchecked
                        : new IllegalStateException(e);
                if (first == null) {
                    first = failure;
                } else {
                    first.addSuppressed(failure);
                }
            }
        }
        if (first != null) {
            throw first;
        }
    }
}
