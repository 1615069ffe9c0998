package io.nokv.sql.api;

import org.jspecify.annotations.Nullable;

/** The changes below a directory, each as a JSON object. For one thread at a time. */
public interface Notifications extends AutoCloseable {
    /** Returns the next change, or null if none came within the time. Throws a {@link SqlFailure} if changes would be missed. */
    @Nullable
    String next(long timeoutMillis);

    @Override
    void close();
}
