package io.nokv.kv.mvcc;

import org.jspecify.annotations.Nullable;

/** A pull iterator over keys in their order. Not thread-safe. */
public interface KeyCursor extends AutoCloseable {
    /** Returns null at the end. */
    byte @Nullable [] next();

    @Override
    void close();
}
